import com.ibm.mq.constants.MQConstants;
import com.ibm.mq.jmqi.JmqiDefaultPropertyHandler;
import com.ibm.mq.jmqi.JmqiDefaultThreadPoolFactory;
import com.ibm.mq.jmqi.JmqiFactory;
import com.ibm.mq.jmqi.system.JmqiSystemEnvironment;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import org.json.JSONObject;

/** Answers each line of JSON from ibm_oracle.py with what IBM's classes make of it. It opens no connection. */
public final class Oracle {
    private final Structures structures;
    private final JmsMessages messages;

    private Oracle() throws Exception {
        var environment = (JmqiSystemEnvironment) JmqiFactory.getInstance(new JmqiDefaultThreadPoolFactory(), new JmqiDefaultPropertyHandler());
        structures = new Structures(environment);
        messages = new JmsMessages(environment, structures);
    }

    public static void main(String[] arguments) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        var output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.setOut(System.err);
        var oracle = new Oracle();
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            var response = new JSONObject();
            try {
                response.put("result", oracle.answer(new JSONObject(line)));
            } catch (Exception failure) {
                for (Throwable cause = failure; cause != null; cause = cause.getCause()) response.append("errors", cause.toString());
            }
            output.println(response);
        }
    }

    private Object answer(JSONObject request) throws Exception {
        String operation = request.getString("operation");
        return switch (operation) {
            case "constants" -> constants();
            case "structure" -> structures.describe(request);
            case "write_header" -> Headers.write(request);
            case "read_header" -> Headers.read(request);
            case "write_jms" -> messages.write(request);
            case "read_jms" -> messages.read(request);
            case "code_pages" -> CodePages.names();
            case "characters" -> CodePages.characters(request.getInt("ccsid"));
            case "encode" -> Values.hex(CodePages.encode(request.getString("text"), request.getInt("ccsid")));
            case "decode" -> CodePages.decode(Values.bytes(request.getString("data")), request.getInt("ccsid"));
            default -> throw new IllegalArgumentException(operation);
        };
    }

    private static JSONObject constants() throws Exception {
        var constants = new JSONObject();
        for (Field field : MQConstants.class.getFields()) constants.put(field.getName(), Values.toJson(field.get(null)));
        return constants;
    }
}
