package mqbridge.debezium;

import io.debezium.embedded.Connect;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.RecordChangeEvent;
import io.debezium.engine.format.ChangeEventFormat;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.source.SourceRecord;

/** Runs Debezium's engine on its own threads, and hands its records to the thread that talks to the host. */
final class Capture implements DebeziumEngine.ChangeConsumer<RecordChangeEvent<SourceRecord>>, DebeziumEngine.ConnectorCallback {
    private final BlockingQueue<List<SourceRecord>> batches = new ArrayBlockingQueue<>(1);
    private final Queue<SourceRecord> unread = new ArrayDeque<>();
    private final Map<Object, SourceRecord> released = new ConcurrentHashMap<>();
    private final CountDownLatch start = new CountDownLatch(1);
    private volatile RuntimeException failure;

    void connect(Properties settings) throws InterruptedException {
        DebeziumEngine.CompletionCallback completion = (isSuccess, text, error) -> {
            failure = classify(text, error);
            start.countDown();
        };
        var builder = DebeziumEngine.create(ChangeEventFormat.of(Connect.class));
        new Thread(builder.using(settings).using(completion).using(this).notifying(this).build(), "engine").start();
        start.await();
        if (failure != null) throw failure;
    }

    // Debezium has one exception class for outages, wrong properties and lost positions.
    private static RuntimeException classify(String summary, Throwable error) {
        String text = error == null ? summary : "";
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            String part = cause.getMessage() == null ? cause.toString() : cause.getMessage();
            if (!text.contains(part)) text += text.isEmpty() ? part : ": " + part;
        }
        boolean isPermanent = text.contains("' value is invalid") || text.contains("no longer available");
        return isPermanent ? new Refusal(text) : new IllegalStateException(text);
    }

    @Override
    public void pollingStarted() {
        start.countDown();
    }

    @Override
    public void handleBatch(List<RecordChangeEvent<SourceRecord>> events,
            DebeziumEngine.RecordCommitter<RecordChangeEvent<SourceRecord>> committer) throws InterruptedException {
        // A commit lets the database discard its log, so it names the confirmed offset instead of the event's own.
        if (events.isEmpty()) return;
        RecordChangeEvent<SourceRecord> event = events.get(0);
        SourceRecord position = released.remove(event.record().sourcePartition());
        if (position != null) {
            DebeziumEngine.Offsets offsets = committer.buildOffsets();
            position.sourceOffset().forEach(offsets::set);
            committer.markProcessed(event, offsets);
        }
        committer.markBatchFinished();
        batches.put(events.stream().map(RecordChangeEvent::record).toList());
    }

    /** The records at hand, from which the caller removes those that it takes. */
    Queue<SourceRecord> records(long waitMillis) throws InterruptedException {
        if (!unread.isEmpty()) return unread;
        List<SourceRecord> batch = batches.poll(waitMillis, TimeUnit.MILLISECONDS);
        if (batch == null && failure != null) throw failure;
        if (batch != null) unread.addAll(batch);
        return unread;
    }

    /** Lets the database discard its log up to these positions. */
    void release(Collection<SourceRecord> positions) {
        for (SourceRecord position : positions) released.put(position.sourcePartition(), position);
    }
}
