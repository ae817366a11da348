"""The table of pairs: releases of a library with and without a publicly reported bug."""
from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent


@dataclass(frozen=True)
class Pair:
    name: str
    library: str  # Its name in PyPI, the Go module proxy, npm or Maven Central.
    affected: str
    repaired: str
    report: str
    harm: str
    verdicts: tuple[str, ...]  # The verdicts that count as this bug.
    unrelated: tuple[str, ...] = ()  # The kinds of fault that give such a verdict for another reason.
    service: str = ""  # The folder below services/, unless it has the pair's name.
    requirements: tuple[str, ...] = ()  # Further packages of PyPI for the two old releases.
    extras: str = ""  # The library's extras in PyPI.
    topics: tuple[str, ...] = ("invoices",)

    @property
    def sources(self) -> Path:
        return HERE / "services" / (self.service or self.name)


_FASTSTREAM_0_6 = ("aiokafka==0.12.0", "fast-depends==3.0.3", "pydantic==2.10.6", "anyio==4.8.0")

PAIRS = (
    Pair("aiokafka_coordinator", "aiokafka", affected="0.12.0", repaired="0.14.0",
         report="https://github.com/aio-libs/aiokafka/issues/1134",
         harm="A transactional producer keeps calling its dead coordinator.",
         verdicts=("stuck",)),
    Pair("aiokafka_marker", "aiokafka", affected="0.7.2", repaired="0.8.0",
         report="https://github.com/aio-libs/aiokafka/issues/781",
         harm="A consumer cannot pass an abort marker without records.",
         verdicts=("stuck",), unrelated=("evict",), requirements=("kafka-python==2.0.2", "setuptools==65.5.0")),
    Pair("arroyo_backpressure", "sentry-arroyo", affected="2.14.16", repaired="2.14.17",
         report="https://github.com/getsentry/arroyo/pull/299",
         harm="After a rebalance under backpressure, a record is submitted twice.",
         verdicts=("duplicate",), requirements=("confluent-kafka==2.3.0",)),
    Pair("arroyo_unfold", "sentry-arroyo", affected="2.20.5", repaired="2.20.6",
         report="https://github.com/getsentry/arroyo/pull/433",
         harm="Backpressure leads into an endless loop.",
         verdicts=("stuck",), requirements=("confluent-kafka==2.8.2",)),
    Pair("concurrent_commit", "faststream-concurrent-aiokafka", affected="0.3.3", repaired="0.3.4",
         report="https://github.com/modern-python/faststream-concurrent-aiokafka/pull/10",
         harm="A commit for a partition that has moved away is retried for ever.",
         verdicts=("stuck",), requirements=("faststream==0.6.7", *_FASTSTREAM_0_6)),
    Pair("faststream_autocommit", "faststream", affected="0.6.2", repaired="0.6.3",
         report="https://github.com/ag2ai/faststream/pull/2612",
         harm="Offsets are committed automatically, whatever the policy for acknowledgements.",
         verdicts=("lost",), requirements=_FASTSTREAM_0_6, extras="[kafka]"),
    Pair("faststream_nack", "faststream", affected="0.5.17", repaired="0.5.18",
         report="https://github.com/ag2ai/faststream/pull/1678",
         harm="A record whose handler has failed is not delivered again.",
         verdicts=("lost",), extras="[kafka]",
         requirements=("aiokafka==0.11.0", "fast-depends==2.4.12", "pydantic==2.8.2", "anyio==4.8.0")),
    Pair("faststream_publish", "faststream", affected="0.5.22", repaired="0.5.23",
         report="https://github.com/ag2ai/faststream/issues/1748",
         harm="The input is committed before the output is acknowledged.",
         verdicts=("lost",), requirements=("aiokafka==0.11.0", "pydantic<2.10"), extras="[kafka]"),
    Pair("franz_append_timeout", "github.com/twmb/franz-go", affected="1.20.6", repaired="1.20.7",
         report="https://github.com/twmb/franz-go/issues/1217",
         harm="A record reuses the sequence of a cancelled one, and is dropped as a copy.",
         verdicts=("lost",), topics=("invoices", "orders-dlq")),
    Pair("franz_takeover", "github.com/twmb/franz-go", affected="1.21.3", repaired="1.21.4",
         report="https://github.com/twmb/franz-go/pull/1348",
         harm="A successor takes its predecessor's open transaction for a fatal error.",
         verdicts=("stuck",)),
    Pair("goka_rebalance", "github.com/lovoo/goka", affected="1.1.0", repaired="1.1.1",
         report="https://github.com/lovoo/goka/commit/9827bf2",
         harm="A processor shuts down at a rebalance.",
         verdicts=("stuck",)),
    Pair("kafka_go_compaction", "github.com/segmentio/kafka-go", affected="0.4.27", repaired="0.4.28",
         report="https://github.com/segmentio/kafka-go/commit/999d0b3",
         harm="A reader cannot pass a batch whose last records are compacted away.",
         verdicts=("stuck",)),
    Pair("kafka_python_reset", "kafka-python", affected="2.2.8", repaired="2.2.9",
         report="https://github.com/dpkp/kafka-python/pull/2629",
         harm="A consumer resets its position when OffsetFetch fails for one poll.",
         verdicts=("duplicate",)),
    Pair("kafka_python_skip", "kafka-python", affected="2.1.1", repaired="2.1.2",
         report="https://github.com/dpkp/kafka-python/pull/2555",
         harm="A paused consumer skips the records that it has fetched but not returned.",
         verdicts=("lost", "stuck")),
    Pair("kafkajs_outage", "kafkajs", affected="1.16.0", repaired="2.0.0",
         report="https://github.com/tulios/kafkajs/pull/1304",
         harm="A consumer does not restart after connection errors.",
         verdicts=("stuck",), unrelated=("kill",)),
    Pair("kafkajs_throttle", "kafkajs", affected="2.2.3", repaired="2.2.4",
         report="https://github.com/tulios/kafkajs/pull/1532",
         harm="A request stays queued after a very short throttle time.",
         verdicts=("stuck",)),
    Pair("librdkafka_timeout", "confluent-kafka", affected="2.1.1", repaired="2.3.0",
         report="https://github.com/confluentinc/librdkafka/pull/4438",
         harm="An idempotent producer dies when the first of two requests times out.",
         verdicts=("stuck",)),
    Pair("pulsar_go_transaction", "github.com/apache/pulsar-client-go", affected="0.12.1", repaired="0.13.0",
         report="https://github.com/apache/pulsar-client-go/issues/1227",
         harm="A client never reconnects to its transaction coordinator.",
         verdicts=("stuck",)),
    Pair("pulsar_zero_queue", "pulsar-client", affected="3.5.0", repaired="3.8.0",
         report="https://github.com/apache/pulsar-client-cpp/pull/473",
         harm="A consumer without a queue asks for no message after a reconnection.",
         verdicts=("stuck",)),
    Pair("quix_latest", "quixstreams", affected="3.13.0", repaired="3.13.1",
         report="https://github.com/quixio/quix-streams/pull/817",
         harm="With `latest`, the recovery of state begins at the end of the changelog, and never finishes.",
         verdicts=("stuck",), requirements=("confluent-kafka==2.8.2",)),
    Pair("quix_recovery", "quixstreams", affected="3.24.0", repaired="3.25.0",
         report="https://github.com/quixio/quix-streams/pull/1125",
         harm="A partition stays paused after a rebalance during the recovery of state.",
         verdicts=("stuck",), requirements=("confluent-kafka==2.11.1",)),
    # 1.32.0 has the repair, but stalls after the same fault for another reason.
    Pair("sarama_in_flight", "github.com/Shopify/sarama", affected="1.31.1", repaired="1.33.0",
         report="https://github.com/IBM/sarama/pull/2133",
         harm="A producer deadlocks when a connection with several requests breaks.",
         verdicts=("stuck",)),
    Pair("sarama_order", "github.com/IBM/sarama", affected="1.47.0", repaired="1.60.1",
         report="https://github.com/IBM/sarama/issues/2619",
         harm="A retry reorders records although only one request may be open.",
         verdicts=("reordered",), unrelated=("refuse",)),
    Pair("sarama_retries", "github.com/Shopify/sarama", affected="1.37.2", repaired="1.38.0",
         report="https://github.com/IBM/sarama/pull/2378",
         harm="An idempotent producer hangs when a batch has used up its retries.",
         verdicts=("stuck",)),
    Pair("sarama_stall", "github.com/IBM/sarama", affected="1.60.0", repaired="1.60.1",
         report="https://github.com/IBM/sarama/issues/3689",
         harm="A producer stalls after a broken connection.",
         verdicts=("stuck",), service="sarama_order"),
    Pair("spring_batch_retry", "org.springframework.kafka:spring-kafka", affected="2.8.7", repaired="2.8.8",
         report="https://github.com/spring-projects/spring-kafka/issues/2340",
         harm="After a rebalance, the retries of a batch discard further records.",
         verdicts=("lost", "stuck")),
)
