package mqbridge.debezium;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.msgpack.core.MessageBufferPacker;
import org.msgpack.core.MessagePack;
import org.msgpack.value.Value;
import org.msgpack.value.ValueFactory;

/** Turns Debezium's records into messages of the child protocol, and finds those after which a capture can resume. */
final class Encoder {
    private final MessageBufferPacker packer = MessagePack.newDefaultBufferPacker();
    private final JsonConverter headers = converter(false);
    private final JsonConverter records;
    private final boolean publishesHeartbeats;
    private final boolean hasTombstones;
    private final boolean skipsTruncates;
    private Struct lastSource;

    Encoder(JsonNode options) {
        records = converter(options.path("connect_schema").asBoolean(true));
        publishesHeartbeats = Settings.publishesHeartbeats(options);
        skipsTruncates = !options.path("properties").hasNonNull("skipped.operations");
        hasTombstones = options.path("properties").path("tombstones.on.delete").asBoolean(true);
    }

    private static JsonConverter converter(boolean hasSchemas) {
        JsonConverter converter = new JsonConverter();
        converter.configure(Map.of("schemas.enable", hasSchemas, "replace.null.with.default", false), false);
        return converter;
    }

    private static Object field(Object value, String name) {
        return value instanceof Struct struct && struct.schema().field(name) != null ? struct.get(name) : null;
    }

    static boolean isInSnapshot(SourceRecord record) {
        Map<String, ?> offset = record.sourceOffset();
        if (offset == null || offset.get("snapshot") == null) return false;
        String kind = offset.get("snapshot").toString();
        return !kind.equalsIgnoreCase("false") && !kind.equalsIgnoreCase("incremental")
                && !Boolean.TRUE.equals(offset.get("snapshot_completed"));
    }

    /** A delete, its tombstone and the insert of a changed key share an offset. Resuming after the first would skip the others. */
    boolean isResumable(SourceRecord record) {
        if (record.sourceOffset() == null || record.sourceOffset().isEmpty() || isInSnapshot(record)) return false;
        if (record.headers().lastWithName("__debezium.newkey") != null) return false;
        return !hasTombstones || !"d".equals(field(record.value(), "op"));
    }

    boolean isPublished(SourceRecord record) {
        if (skipsTruncates && "t".equals(field(record.value(), "op"))) {
            System.err.println("WARN A truncate of " + record.topic() + " is skipped. Set skipped.operations to none to publish it");
            return false;
        }
        return publishesHeartbeats || record.valueSchema() == null
                || !"io.debezium.connector.common.Heartbeat".equals(record.valueSchema().name());
    }

    byte[] message(SourceRecord record) throws IOException {
        Value payload = ValueFactory.newNil();
        if (record.value() != null) {
            payload = ValueFactory.newBinary(records.fromConnectData(record.topic(), record.valueSchema(), record.value()), true);
            lastSource = field(record.value(), "source") instanceof Struct source ? source : null;
        }
        packer.clear();
        packer.packMapHeader(2);
        packer.packString("payload").packValue(payload);
        packer.packString("metadata").packValue(metadata(record));
        return packer.toByteArray();
    }

    // A tombstone has the table of the delete before it.
    private Value metadata(SourceRecord record) {
        ValueFactory.MapBuilder entries = ValueFactory.newMapBuilder();
        if (record.key() != null) put(entries, "key", records.fromConnectData(record.topic(), record.keySchema(), record.key()));
        Object schema = field(lastSource, "schema");
        put(entries, "cdc.topic", record.topic());
        put(entries, "cdc.schema", schema != null ? schema : field(lastSource, "db"));
        put(entries, "cdc.table", field(lastSource, "table"));
        for (Header header : record.headers()) {
            Object value = header.value();
            put(entries, header.key(), value instanceof Struct key ? headers.fromConnectData(record.topic(), key.schema(), key) : value);
        }
        return entries.build();
    }

    private static void put(ValueFactory.MapBuilder entries, String name, Object value) {
        if (value == null) return;
        Value text = value instanceof byte[] bytes ? ValueFactory.newString(bytes, true) : ValueFactory.newString(value.toString());
        entries.put(ValueFactory.newString(name), text);
    }
}
