// Prints the ConfigDefs of connectors, converters and transforms as lines of CLASS, PROPERTY and DEFAULT with tabs between them.
// The arguments are directories of jars. The class path has the worker.
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.jar.JarFile;
import org.apache.kafka.common.config.ConfigDef;

public class Definitions {
    static final String PLUGINS = ".*/(\\w+Connector|JsonConverter|StringConverter|transforms/[\\w/]+(\\$Value)?)\\.class";

    static void print(Class<?> type) throws Exception {
        Object plugin = type.getConstructor().newInstance();
        ConfigDef definition = (ConfigDef) type.getMethod("config").invoke(plugin);
        for (ConfigDef.ConfigKey key : new TreeMap<>(definition.configKeys()).values()) {
            String value = key.hasDefault() && key.defaultValue != null ? ConfigDef.convertToString(key.defaultValue, key.type) : "";
            System.out.println(type.getName() + "\t" + key.name + "\t" + value.replaceAll("\\s", " "));
        }
    }

    static void scan(File jar, ClassLoader loader) throws Exception {
        try (JarFile archive = new JarFile(jar)) {
            for (String entry : archive.stream().map(Object::toString).filter(name -> name.matches(PLUGINS)).toList()) {
                try {
                    print(loader.loadClass(entry.replace(".class", "").replace('/', '.')));
                } catch (Exception | LinkageError error) {
                    System.err.println("skipped " + entry + ": " + error);
                }
            }
        }
    }

    public static void main(String[] directories) throws Exception {
        for (String directory : directories) {
            File[] jars = new File(directory).listFiles();
            List<URL> urls = new ArrayList<>();
            for (File jar : jars) urls.add(jar.toURI().toURL());
            ClassLoader loader = new URLClassLoader(urls.toArray(new URL[0]));
            Thread.currentThread().setContextClassLoader(loader);
            for (File jar : jars)
                if (jar.getName().matches("(connect|debezium|mongo-kafka)-.*")) scan(jar, loader);
        }
    }
}
