package mqbridge.debezium;

import io.debezium.document.DocumentReader;
import io.debezium.document.DocumentWriter;
import io.debezium.relational.history.AbstractSchemaHistory;
import io.debezium.relational.history.HistoryRecord;
import io.debezium.relational.history.SchemaHistoryException;
import java.io.IOException;
import java.util.function.Consumer;

/** Keeps the schema history in the route's state, which saves it with the next offset. */
public final class HistoryStore extends AbstractSchemaHistory {
    @Override
    protected void storeRecord(HistoryRecord record) {
        try {
            State.current.history.add(DocumentWriter.defaultWriter().write(record.document()));
        } catch (IOException error) {
            throw new SchemaHistoryException(error);
        }
    }

    @Override
    protected void recoverRecords(Consumer<HistoryRecord> reader) {
        try {
            for (String text : State.current.history) reader.accept(new HistoryRecord(DocumentReader.defaultReader().read(text)));
        } catch (IOException error) {
            throw new SchemaHistoryException(error);
        }
    }

    @Override
    public boolean exists() {
        return !State.current.history.isEmpty();
    }

    @Override
    public boolean storageExists() {
        return true;
    }
}
