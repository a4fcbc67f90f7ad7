package mqbridge.debezium;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.connect.source.SourceRecord;

/** The offsets and the schema history. They share a file, so that no copy has an offset without the history that leads to it. */
final class State {
    static final ObjectMapper JSON = new ObjectMapper();
    /** For the stores, which the engine creates by their class names. */
    static volatile State current;

    final Queue<String> history = new ConcurrentLinkedQueue<>();
    /** The offset of each partition that the state server has too. The engine sees only these, and may release the log up to them. */
    volatile Map<JsonNode, JsonNode> confirmed;
    /** The offsets are those of another program, so the history has to be read from the current tables. */
    boolean lacksHistory;

    private final Map<JsonNode, JsonNode> saved = new HashMap<>();
    private final Path file;
    private final Path snapshotMarker;
    private boolean hasMarkedSnapshot;

    State(Path directory, JsonNode options) throws IOException {
        file = directory.resolve("capture.json");
        snapshotMarker = directory.resolve("snapshot-started");
        Files.createDirectories(directory);
        String prefix = options.path("properties").path("topic.prefix").asText();
        if (!Files.notExists(file)) {
            load(Files.readString(file), prefix, file.toString(), "Restore it, or remove it to capture from the start");
        } else if (options.hasNonNull("start_offsets")) {
            lacksHistory = !options.path("connector").asText().equals("postgres");
            load(options.get("start_offsets").asText(), prefix, "start_offsets", "Use the response of GET /connectors/NAME/offsets");
        } else if (Files.exists(snapshotMarker)) {
            System.err.println("WARN The interrupted snapshot starts again. A row that it has sent and that was deleted since then "
                    + "may get no delete event, so compare the target with the source afterwards.");
        }
        confirm();
    }

    private void load(String text, String prefix, String place, String fix) {
        JsonNode content;
        try {
            content = JSON.readTree(text);
        } catch (JsonProcessingException error) {
            throw new Refusal(place + " is not JSON. " + fix);
        }
        for (JsonNode entry : content.path("offsets")) {
            JsonNode partition = entry.path("partition");
            if (entry.path("offset").isEmpty()) throw new Refusal(place + " has an entry without an offset. " + fix);
            if (!partition.path("server").asText().equals(prefix)) {
                throw new Refusal(place + " belongs to the topic.prefix " + partition.path("server") + ". Set that prefix");
            }
            saved.put(partition, entry.get("offset"));
        }
        if (saved.isEmpty()) throw new Refusal(place + " has no offsets. " + fix);
        content.path("history").forEach(entry -> history.add(entry.asText()));
    }

    /** Notes that rows of a snapshot are about to leave. Returns whether it has written a file. */
    boolean markSnapshot() throws IOException {
        if (hasMarkedSnapshot) return false;
        replace(snapshotMarker, new byte[] {'\n'});
        hasMarkedSnapshot = true;
        return true;
    }

    /** Returns whether it has written the file. */
    boolean save(Collection<SourceRecord> positions) throws IOException {
        for (SourceRecord position : positions) {
            saved.put(JSON.valueToTree(position.sourcePartition()), JSON.valueToTree(position.sourceOffset()));
        }
        if (saved.equals(confirmed) && !lacksHistory) return false;
        ObjectNode content = JSON.createObjectNode();
        ArrayNode offsets = content.putArray("offsets");
        saved.forEach((partition, offset) -> offsets.addObject().setAll(Map.of("partition", partition, "offset", offset)));
        history.forEach(content.putArray("history")::add);
        replace(file, JSON.writeValueAsBytes(content));
        Files.deleteIfExists(snapshotMarker);
        return true;
    }

    void confirm() {
        confirmed = Map.copyOf(saved);
    }

    private static void replace(Path target, byte[] content) throws IOException {
        Path staged = Path.of(target + ".new");
        try (FileOutputStream stream = new FileOutputStream(staged.toFile())) {
            stream.write(content);
            stream.getFD().sync();
        }
        Files.move(staged, target, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel directory = FileChannel.open(target.getParent())) {
            directory.force(true);
        }
    }
}
