"""The long run into a table."""

import ends
import pair


class LongKafkaToPostgres(pair.LongRun):
    source_kind = ends.KafkaSource
    output_kind = ends.PostgresOutput
