"""Pairs whose output is Kafka."""

import ends
import pair


class ScopedOutput(ends.KafkaOutput):
    def output(self):
        scope = {"exactly_once_scope": "copy"} if self.cell.is_exactly_once else {}
        return {"kafka": super().output()["kafka"] | scope}


class KafkaToAnotherCluster(pair.Pair):
    source_kind = ends.KafkaSource
    output_kind = ScopedOutput


class LongJetStreamToKafka(pair.LongRun):
    source_kind = ends.JetStreamSource
    output_kind = ends.KafkaOutput
