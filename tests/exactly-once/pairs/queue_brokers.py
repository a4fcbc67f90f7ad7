"""The pairs of queues that need the clients of further brokers."""

import ends
import pair
from adapters import amqp, amqp1, ibmmq

from pairs.queues import DeclaredId


class RabbitQueue(DeclaredId, amqp.Queue):
    pass


class ArtemisQueue(DeclaredId, amqp1.Queue):
    pass


class IbmMqToKafka(pair.Pair):
    source_kind = ibmmq.Queue
    output_kind = ends.KafkaOutput


class AmqpToMariaDb(pair.Pair):
    source_kind = RabbitQueue
    output_kind = ends.MariaDbOutput


class Amqp1ToPostgres(pair.Pair):
    source_kind = ArtemisQueue
    output_kind = ends.PostgresOutput
