package mqbridge.debezium;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/** Turns the route's options, which the host has checked against the manifest, into the engine's properties. */
final class Settings {
    private record Connector(String className, String driver, String artifact) {}

    private static final Map<String, Connector> CONNECTORS = Map.of(
            "sqlserver", new Connector("sqlserver.SqlServerConnector", null, null),
            "oracle", new Connector("oracle.OracleConnector", "oracle/jdbc/OracleDriver", "com.oracle.database.jdbc:ojdbc11"),
            "db2", new Connector("db2.Db2Connector", "com/ibm/db2/jcc/DB2Driver", "com.ibm.db2:jcc"),
            "postgres", new Connector("postgresql.PostgresConnector", null, null),
            "mysql", new Connector("mysql.MySqlConnector", "com/mysql/cj/jdbc/Driver", "com.mysql:mysql-connector-j"));

    private static final Map<String, String> DEFAULTS = Map.of(
            "event.converting.failure.handling.mode", "fail",
            "max.queue.size.in.bytes", "33554432",
            "offset.mismatch.strategy", "trust_offset",
            "skipped.operations", "none", // the encoder then skips truncates, and says so
            "plugin.name", "pgoutput");

    private static final Map<String, String> FIXED = Map.of(
            "name", "mqbridge",
            "tasks.max", "1",
            "errors.max.retries", "0", // the host restarts the capture, and shows the outage
            "record.processing.threads", "1",
            "bootstrap.servers", "127.0.0.1:9", // required, but never used
            "offset.flush.interval.ms", "0",
            "offset.storage", OffsetStore.class.getName(),
            "schema.history.internal", HistoryStore.class.getName());

    private static final String REPLACED = "connector\\.class|(transforms|predicates|(key|value|header)\\.converter|offset\\.storage"
            + "|schema\\.history\\.internal\\.(kafka|file|producer|consumer))(\\..*)?";

    private Settings() {}

    static boolean publishesHeartbeats(JsonNode options) {
        return options.path("properties").path("heartbeat.interval.ms").asLong() > 0;
    }

    static Properties of(JsonNode options, State state, Path home) {
        String kind = options.path("connector").asText();
        Connector connector = CONNECTORS.get(kind);
        if (connector.driver != null && ClassLoader.getSystemResource(connector.driver + ".class") == null) {
            throw new Refusal("the JDBC driver is missing. Save " + connector.artifact + " from Maven Central as "
                    + home.resolve("drivers/" + kind + ".jar"));
        }
        Properties result = new Properties();
        for (Map.Entry<String, JsonNode> entry : options.path("properties").properties()) {
            String key = entry.getKey();
            if (FIXED.containsKey(key) || key.matches(REPLACED)) {
                throw new Refusal("properties: remove " + key + ", because the route runs, converts and saves the capture itself");
            }
            if (!entry.getValue().isNull()) result.put(key, entry.getValue().asText());
        }
        String connectorClass = "io.debezium.connector." + connector.className;
        String extensions = result.getProperty("converters", "") + "," + result.getProperty("post.processors", "");
        PropertyNames.check(result.stringPropertyNames(), connectorClass, extensions.split(","));
        DEFAULTS.forEach(result::putIfAbsent);
        result.putAll(FIXED);
        result.put("connector.class", connectorClass);
        if (options.hasNonNull("username")) result.put("database.user", options.get("username").asText());
        if (options.hasNonNull("password")) result.put("database.password", options.get("password").asText());
        // Heartbeats carry the position while no captured table changes.
        if (!publishesHeartbeats(options)) result.put("heartbeat.interval.ms", "1000");
        if (state.lacksHistory) result.put("snapshot.mode", "recovery");
        return result;
    }
}
