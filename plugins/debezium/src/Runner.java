package mqbridge.debezium;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.connect.source.SourceRecord;
import org.msgpack.core.MessageBufferPacker;
import org.msgpack.core.MessagePack;

/**
 * The input's side of the child protocol.
 *
 * <p>A position is first unacknowledged, then acknowledged, then saved, and then confirmed. It is acknowledged when all messages up to it
 * are. The reply after a save has `sync`, so the next request proves that the state server has the file, and confirms the position.
 * The engine and the database learn only of confirmed positions.
 *
 * <p>Nothing follows a partition's first position until that is confirmed, because a capture without one restarts at the end of the log.
 */
public final class Runner {
    private static final long SAVE_INTERVAL_NANOS = 1_000_000_000;
    private static final int FRAME_OVERHEAD = 32;

    private final MessageBufferPacker reply = MessagePack.newDefaultBufferPacker();
    private final Capture capture = new Capture();
    /** For each batch, the last position of each partition. */
    private final Deque<Map<Object, SourceRecord>> unacknowledged = new ArrayDeque<>();
    private final Map<Object, SourceRecord> acknowledged = new HashMap<>();
    private final List<SourceRecord> saved = new ArrayList<>();
    private final Set<Object> partitions = new HashSet<>();
    private final Path home;
    private JsonNode newestPartition;
    private long nextSave = System.nanoTime();
    private long maxBytes;
    private State state;
    private Encoder encoder;

    private Runner(Path home) {
        this.home = home;
    }

    /** The first argument is the plugin's directory. The manifest names the others so that the host checks their owners. */
    public static void main(String[] arguments) {
        Logger.getLogger("").setLevel(Level.WARNING); // for the drivers
        try {
            Constructor<FileDescriptor> descriptor = FileDescriptor.class.getDeclaredConstructor(int.class);
            descriptor.setAccessible(true);
            new Runner(Path.of(arguments[0])).serve(descriptor.newInstance(3));
            Runtime.getRuntime().halt(0); // the engine holds nothing that needs saving
        } catch (Throwable error) {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private void serve(FileDescriptor socket) throws IOException, InterruptedException {
        DataInputStream input = new DataInputStream(new BufferedInputStream(new FileInputStream(socket)));
        DataOutputStream output = new DataOutputStream(new BufferedOutputStream(new FileOutputStream(socket)));
        try {
            while (true) {
                byte[] request = new byte[input.readInt()];
                input.readFully(request);
                answer(State.JSON.readTree(MessagePack.newDefaultUnpacker(request).unpackValue().toJson()));
                byte[] frame = reply.toByteArray();
                output.writeInt(frame.length);
                output.write(frame);
                output.flush();
            }
        } catch (EOFException end) {
            return;
        } finally {
            if (!acknowledged.isEmpty()) state.save(acknowledged.values());
        }
    }

    private void answer(JsonNode request) throws IOException, InterruptedException {
        reply.clear();
        try {
            confirm();
            if (request.path("drain").asBoolean()) {
                throw new Refusal("Debezium cannot tell when it has read all changes. Use `mqbridge run` without --drain");
            }
            switch (request.path("op").asText()) {
                case "open" -> open(request);
                case "receive" -> receive(request);
                case "ack" -> acknowledge();
                default -> throw new Refusal("debezium is only an input");
            }
        } catch (IOException | RuntimeException error) {
            boolean isPlain = error instanceof Refusal || error instanceof IllegalStateException;
            reply.clear();
            reply.packMapHeader(2);
            reply.packString("error").packString(isPlain ? String.valueOf(error.getMessage()) : error.toString());
            reply.packString("permanent").packBoolean(error instanceof Refusal);
        }
    }

    private void open(JsonNode request) throws IOException, InterruptedException {
        String directory = request.path("state_dir").asText("");
        if (directory.isEmpty()) throw new Refusal("the capture needs a state directory for its position. Pass --state-dir");
        JsonNode options = State.JSON.readTree(request.path("config").asText());
        if (options.get("secret_properties") instanceof ObjectNode secrets) options.withObjectProperty("properties").setAll(secrets);
        maxBytes = request.path("max_frame_bytes").asLong() - FRAME_OVERHEAD;
        state = new State(Path.of(directory), options);
        State.current = state;
        encoder = new Encoder(options);
        capture.connect(Settings.of(options, state, home));
        reply.packMapHeader(2);
        reply.packString("protocol").packInt(1);
        reply.packString("guarantees").packArrayHeader(2).packString("at_least_once").packString("keeps_position");
    }

    private void receive(JsonNode request) throws IOException, InterruptedException {
        Queue<SourceRecord> records = capture.records(request.path("wait_ms").asLong());
        List<byte[]> messages = new ArrayList<>();
        Map<Object, SourceRecord> positions = new HashMap<>();
        long room = Math.min(maxBytes, request.path("max_bytes").asLong());
        boolean needsSync = save();
        while (!records.isEmpty() && messages.size() < request.path("max_messages").asLong()) {
            if (newestPartition != null && !state.confirmed.containsKey(newestPartition)) break;
            SourceRecord record = records.element();
            if (state.lacksHistory && !Encoder.isInSnapshot(record)) finishTakeover();
            if (encoder.isPublished(record)) {
                byte[] message = encoder.message(record);
                room -= message.length;
                if (room < 0 && !messages.isEmpty()) break;
                if (message.length > maxBytes) {
                    throw new Refusal("an event of " + record.topic() + " has " + message.length + " bytes. Raise max_message_bytes");
                }
                messages.add(message);
            }
            if (Encoder.isInSnapshot(record)) needsSync |= state.markSnapshot();
            if (encoder.isResumable(record)) {
                positions.put(record.sourcePartition(), record);
                if (partitions.add(record.sourcePartition())) newestPartition = State.JSON.valueToTree(record.sourcePartition());
            }
            records.remove();
        }
        if (!messages.isEmpty()) unacknowledged.add(positions);
        else if (!unacknowledged.isEmpty()) unacknowledged.getLast().putAll(positions);
        else acknowledged.putAll(positions);
        reply.packMapHeader(2);
        reply.packString("sync").packBoolean(needsSync);
        reply.packString("messages").packArrayHeader(messages.size());
        for (byte[] message : messages) reply.writePayload(message);
    }

    // Debezium checks that the log still has its offsets only if it starts with a history.
    private void finishTakeover() throws IOException {
        state.save(List.of());
        throw new IllegalStateException("the schema history is built, and the capture restarts once to check start_offsets");
    }

    private void acknowledge() throws IOException {
        acknowledged.putAll(unacknowledged.remove());
        boolean needsSync = save();
        reply.packMapHeader(1).packString("sync").packBoolean(needsSync);
    }

    private boolean save() throws IOException {
        if (acknowledged.isEmpty() || System.nanoTime() - nextSave < 0) return false;
        boolean hasChanged = state.save(acknowledged.values());
        saved.addAll(acknowledged.values());
        acknowledged.clear();
        nextSave = System.nanoTime() + SAVE_INTERVAL_NANOS;
        return hasChanged;
    }

    private void confirm() {
        if (saved.isEmpty()) return;
        state.confirm();
        capture.release(saved);
        saved.clear();
    }
}
