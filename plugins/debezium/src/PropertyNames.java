package mqbridge.debezium;

import io.debezium.config.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceConnector;

/** Reports the names that Debezium would ignore. Its lists are incomplete, so only a name that resembles a listed one is refused. */
final class PropertyNames {
    private static final int MAX_TYPOS = 2;
    private static final String FAMILIES = "driver\\..+|snapshot\\.select\\.statement\\.overrides\\..+"
            + "|column\\.(mask\\.with|truncate\\.to)\\.\\d+\\.chars|column\\.mask\\.hash\\..+\\.with\\.salt\\..+"
            + "|topic\\.(delimiter|cache\\.size|transaction|heartbeat\\..+)|signal\\.(file|(kafka|consumer)\\..+)";

    private PropertyNames() {}

    /** `extensions` are the names of the user's converters and post-processors, which prefix their own properties. */
    static void check(Collection<String> names, String connectorClass, String[] extensions) {
        Set<String> known = knownTo(connectorClass);
        for (String name : names) {
            if (known.contains(name) || name.matches(FAMILIES)) continue;
            if (Stream.of(extensions).anyMatch(extension -> ("." + name).contains("." + extension.trim() + "."))) continue;
            String current = name.replace("whitelist", "include.list").replace("blacklist", "exclude.list");
            String nearest = Collections.min(known, Comparator.comparingInt(other -> distance(current, other)));
            boolean reachesDriver = name.startsWith("database.");
            String problem = "properties: the connector does not define " + name;
            if (distance(current, nearest) <= MAX_TYPOS) {
                String alternative = reachesDriver ? " A property of the JDBC driver starts with `driver.`" : "";
                throw new Refusal(problem + ". Did you mean " + nearest + "?" + alternative);
            }
            if (name.startsWith("column.")) throw new Refusal(problem + ", and would publish these columns in full. Correct the name");
            System.err.println("WARN " + problem + (reachesDriver ? ", and leaves it to the JDBC driver" : ", so it may have no effect"));
        }
    }

    private static Set<String> knownTo(String connectorClass) {
        try {
            SourceConnector connector = (SourceConnector) Class.forName(connectorClass).getConstructor().newInstance();
            Set<String> known = new TreeSet<>(connector.config().names());
            for (Class<?> owner = Class.forName(connectorClass + "Config"); owner != null; owner = owner.getSuperclass()) {
                for (var constant : owner.getDeclaredFields()) {
                    if (constant.getType() == Field.class && constant.trySetAccessible()) known.add(((Field) constant.get(null)).name());
                }
            }
            return known;
        } catch (ReflectiveOperationException error) {
            throw new Refusal("the connector cannot be loaded (" + error + "). Install the plugin again");
        }
    }

    /** Levenshtein's distance. */
    private static int distance(String left, String right) {
        int[] costs = IntStream.rangeClosed(0, right.length()).toArray();
        for (char letter : left.toCharArray()) {
            int[] previous = costs.clone();
            costs[0]++;
            for (int end = 1; end < costs.length; end++) {
                int replacement = previous[end - 1] + (letter == right.charAt(end - 1) ? 0 : 1);
                costs[end] = Math.min(replacement, Math.min(previous[end], costs[end - 1]) + 1);
            }
        }
        return costs[right.length()];
    }
}
