// Runs the class of kafka-acls, which the argument names, once for each line of standard input, in one JVM.
import java.io.BufferedReader;
import java.io.InputStreamReader;

public class AclCommands {
    public static void main(String[] arguments) throws ReflectiveOperationException {
        var command = Class.forName(arguments[0]).getMethod("main", String[].class);
        for (String line : new BufferedReader(new InputStreamReader(System.in)).lines().toList()) {
            command.invoke(null, (Object) line.split(" "));
        }
    }
}
