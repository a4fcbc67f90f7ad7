package mqbridge.debezium;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.connect.storage.MemoryOffsetBackingStore;

/** Gives the engine the confirmed offsets of the route. What the engine writes here is never read. */
public final class OffsetStore extends MemoryOffsetBackingStore {
    /** A key is the JSON array of the engine's name and a partition. */
    @Override
    public Future<Map<ByteBuffer, ByteBuffer>> get(Collection<ByteBuffer> keys) {
        Map<ByteBuffer, ByteBuffer> values = new HashMap<>();
        try {
            for (ByteBuffer key : keys) {
                JsonNode partition = State.JSON.readTree(key.array()).required(1);
                JsonNode offset = State.current.confirmed.get(partition);
                // The rows of PostgreSQL's COPY share a position, and Debezium skips them all if it knows that the last event was one.
                // Without the type, it repeats their transaction.
                if (offset instanceof ObjectNode fields) offset = fields.deepCopy().without("messageType");
                values.put(key, offset == null ? null : ByteBuffer.wrap(State.JSON.writeValueAsBytes(offset)));
            }
        } catch (IOException error) {
            return CompletableFuture.failedFuture(error);
        }
        return CompletableFuture.completedFuture(values);
    }

    @Override
    public Set<Map<String, Object>> connectorPartitions(String connector) {
        throw new UnsupportedOperationException("only Kafka Connect's REST API lists partitions");
    }
}
