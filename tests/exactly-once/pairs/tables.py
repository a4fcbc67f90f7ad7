"""PostgreSQL with bulk_copy, and MariaDB or MySQL."""

import ends
import pair


class CopyOutput(ends.PostgresOutput):
    def output(self):
        return self.table(bulk_copy=True)


class JetStreamToPostgresCopy(pair.Pair):
    source_kind = ends.JetStreamSource
    output_kind = CopyOutput


class JetStreamToMariaDb(pair.Pair):
    source_kind = ends.JetStreamSource
    output_kind = ends.MariaDbOutput
