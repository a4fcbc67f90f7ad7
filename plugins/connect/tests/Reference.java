// Runs records through Kafka Connect's own converters, transforms and predicates, as a source task does.
// It reads {name: {config, records}} from standard input, and writes {name: [record, "dropped" or "failed"]}.

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

public class Reference {
    public static void main(String[] arguments) throws Exception {
        var json = new ObjectMapper();
        var results = new TreeMap<String, List<Object>>();
        for (var scenario : json.readTree(System.in).properties()) {
            var outcomes = new ArrayList<Object>();
            for (var input : scenario.getValue().get("records")) outcomes.add(outcome(scenario.getValue().get("config"), input));
            results.put(scenario.getKey(), outcomes);
        }
        json.writeValue(System.out, results);
    }

    static Object outcome(JsonNode config, JsonNode input) throws ReflectiveOperationException {
        try {
            var record = read(input);
            for (var alias : config.path("transforms").asText().split(",")) {
                if (!alias.isEmpty()) record = transform(config, alias, record);
                if (record == null) return "dropped";
            }
            return write(config, record);
        } catch (RuntimeException error) {
            return "failed";
        }
    }

    static SourceRecord read(JsonNode input) {
        var reader = new JsonConverter();
        reader.configure(Map.of("replace.null.with.default", "false"), false);
        var key = reader.toConnectData("", bytes(input.get("key")));
        var value = reader.toConnectData("", bytes(input.get("value")));
        var record = new SourceRecord(null, null, input.get("topic").asText(), null, key.schema(), key.value(), value.schema(),
                                      value.value(), input.get("timestamp").asLong());
        for (var header : input.get("headers").properties()) record.headers().addString(header.getKey(), header.getValue().asText());
        return record;
    }

    static SourceRecord transform(JsonNode config, String alias, SourceRecord record) throws ReflectiveOperationException {
        var settings = section(config, "transforms." + alias + ".");
        if (settings.containsKey("predicate")) {
            var condition = section(config, "predicates." + settings.get("predicate") + ".");
            Predicate<SourceRecord> predicate = create(condition.get("type"));
            predicate.configure(condition);
            if (predicate.test(record) == Boolean.parseBoolean(settings.get("negate"))) return record;
        }
        Transformation<SourceRecord> transformation = create(settings.get("type"));
        transformation.configure(settings);
        return transformation.apply(record);
    }

    static Object write(JsonNode config, SourceRecord record) throws ReflectiveOperationException {
        var headers = new TreeMap<String, String>();
        for (var header : record.headers())
            headers.put(header.key(), text(new SimpleHeaderConverter().fromConnectHeader("", "", header.schema(), header.value())));
        var result = new TreeMap<String, Object>(Map.of("topic", record.topic(), "timestamp", record.timestamp(), "headers", headers));
        result.put("key", text(converter(config, "key").fromConnectData("", record.keySchema(), record.key())));
        result.put("value", text(converter(config, "value").fromConnectData("", record.valueSchema(), record.value())));
        return result;
    }

    static Converter converter(JsonNode config, String part) throws ReflectiveOperationException {
        Converter converter = create(config.get(part + ".converter").asText());
        converter.configure(section(config, part + ".converter."), part.equals("key"));
        return converter;
    }

    static Map<String, String> section(JsonNode config, String prefix) {
        var settings = new TreeMap<String, String>();
        for (var entry : config.properties())
            if (entry.getKey().startsWith(prefix)) settings.put(entry.getKey().substring(prefix.length()), entry.getValue().asText());
        return settings;
    }

    @SuppressWarnings("unchecked")
    static <T> T create(String name) throws ReflectiveOperationException {
        return (T) Class.forName(name).getConstructor().newInstance();
    }

    static byte[] bytes(JsonNode text) { return text.isNull() ? null : text.asText().getBytes(UTF_8); }

    static String text(byte[] bytes) { return bytes == null ? null : new String(bytes, UTF_8); }
}
