// What is left of a compacted log: batch by batch what a real broker leaves, and when it is cleaned.

#include "tests/catch.h"
#include "tests/unit/broker/leaders.h"

namespace cleaning_test {

using namespace wt;
using namespace wt::broker;

namespace {

constexpr std::int64_t kPlain = -1;

// A key and its value; nothing: a tombstone.
struct Pair {
  const char* key;
  const char* value;
};

struct Topic : Leaders {
  Topic() {
    settings.compacted = true;
    settings.cleaner_backoff_ms = 1000;
    settings.segments.segment_ms = 3000;
    settings.cleaning.min_dirty_millionths = 0;
    settings.cleaning.delete_retention_ms = 12'000;
    lead(0);
  }

  // One batch; producers from 2 on are transactional.
  void send(std::int64_t producer, std::initializer_list<Pair> pairs) {
    formats::BatchOptions options;
    if (producer != kPlain) {
      options.producer_id = producer;
      options.producer_epoch = 0;
      options.base_sequence = sequences[producer];
      options.transactional = producer >= 2;
      sequences[producer] += static_cast<std::int32_t>(pairs.size());
    }
    formats::BatchBuilder builder(options);
    for (const Pair& pair : pairs) {
      formats::NewRecord record;
      record.timestamp_ms = to_ms(world.kernel.now());
      record.key = pair.key;
      if (pair.value != nullptr) record.value = pair.value;
      builder.add(record);
    }
    REQUIRE(produce(builder.build()).refusal == Refusal::none);
  }
  void end(std::int64_t producer, bool commits) {
    TransactionEnd end;
    end.producer_id = producer;
    end.producer_epoch = 0;
    end.coordinator_epoch = 0;
    end.commits = commits;
    const AdmissionOptions options;
    REQUIRE(world.run(leader, partition->end_transaction(end, options))->refusal == Refusal::none);
  }
  // Closes the segment and lets the cleaner come.
  void close(const char* key) {
    pass(3200 * kMillisecond_ns);
    send(kPlain, {{key, "0"}});
    pass(2500 * kMillisecond_ns);
  }

  std::vector<formats::Entry> entries() {
    LogReadLimits limits;
    limits.upper_offset = partition->log_end_offset();
    limits.max_bytes = 1 << 20;
    auto read = world.run(leader, partition->read(partition->log_start_offset(), limits));
    REQUIRE(read->ok());
    return (*read)->entries;
  }
  // A line for each batch: offsets, producer and first sequence, what it is, its records.
  std::string text() {
    std::string text = "\n";
    for (const formats::Entry& entry : entries())
      text += text_of(flatten(formats::project_kafka(entry))) + "\n";
    return text;
  }
  static std::string text_of(const Slice& batch) {
    const auto header = formats::parse_batch_header(batch.bytes());
    REQUIRE(header.ok());
    CHECK(formats::compute_batch_crc(batch.bytes()) == header->crc);
    std::string text = std::to_string(header->base_offset) + "-" + std::to_string(header->last_offset());
    if (header->producer_id >= 0)
      text += " p" + std::to_string(header->producer_id) + ":" + std::to_string(header->base_sequence);
    if (header->transactional()) text += " txn";
    if (header->control()) text += " marker";
    if (header->has_delete_horizon()) text += " horizon";
    const auto records = formats::BatchRecords::open(batch, *header, 1 << 20);
    REQUIRE(records.ok());
    formats::RecordReader reader(*header, records->bytes());
    formats::RecordView record;
    while (reader.next(record)) {
      text += " " + std::to_string(header->base_offset + record.offset_delta) + ":";
      if (header->control()) {
        text += formats::parse_control_record(record)->type == formats::kControlCommit ? "COMMIT" : "ABORT";
        continue;
      }
      text.append(record.key->begin(), record.key->end());
      if (record.value) text.append("=").append(record.value->begin(), record.value->end());
    }
    CHECK(reader.ok());
    return text;
  }

  std::map<std::int64_t, std::int32_t> sequences;
};

}  // namespace

// The same steps against a broker of release 4.4 left exactly these batches.
TEST_CASE("every cleaning leaves the batches that a real broker leaves") {
  Topic topic;
  topic.send(1, {{"c", "1"}, {"d", "1"}});
  topic.send(kPlain, {{"a", "1"}, {"b", "1"}, {"a", "2"}});
  topic.send(1, {{"c", "2"}});
  topic.send(2, {{"b", "2"}});
  topic.send(2, {{"e", "1"}});
  topic.end(2, true);
  topic.send(3, {{"a", "x"}, {"f", "x"}});
  topic.end(3, false);
  topic.send(kPlain, {{"g", "1"}, {"h", "1"}});
  topic.send(kPlain, {{"g", nullptr}});
  CHECK(topic.entries().size() == 10);
  topic.close("z");
  const std::string once = R"(
0-1 p1:0 1:d=1
2-4 4:a=2
5-5 p1:2 5:c=2
6-6 p2:0 txn 6:b=2
7-7 p2:1 txn 7:e=1
8-8 p2:-1 txn marker 8:COMMIT
9-10 p3:0 txn
11-11 p3:-1 txn marker 11:ABORT
12-13 13:h=1
14-14 horizon 14:g
15-15 15:z=0
)";
  CHECK(topic.text() == once);
  topic.close("y");
  CHECK(topic.text() == once + "16-16 16:y=0\n");
  topic.pass(8 * kSecond_ns);
  topic.close("x");
  CHECK(topic.text() == R"(
0-1 p1:0 1:d=1
2-4 4:a=2
5-5 p1:2 5:c=2
6-6 p2:0 txn 6:b=2
7-7 p2:1 txn 7:e=1
8-8 p2:-1 txn marker 8:COMMIT
9-10 p3:0 txn
11-11 p3:-1 txn marker 11:ABORT
12-13 13:h=1
15-15 15:z=0
16-16 16:y=0
17-17 17:x=0
)");
  topic.send(2, {{"b", "3"}, {"e", "2"}});
  topic.end(2, true);
  topic.send(3, {{"f", "2"}});
  topic.end(3, true);
  topic.send(1, {{"c", "3"}, {"d", "2"}});
  topic.close("z");
  const std::string newer = R"(18-19 p2:2 txn 18:b=3 19:e=2
20-20 p2:-1 txn marker 20:COMMIT
21-21 p3:2 txn 21:f=2
22-22 p3:-1 txn marker 22:COMMIT
23-24 p1:3 23:c=3 24:d=2
25-25 25:z=0
)";
  CHECK(topic.text() == R"(
2-4 4:a=2
8-8 p2:-1 txn marker 8:COMMIT
11-11 p3:-1 txn marker 11:ABORT
12-13 13:h=1
15-15 15:z=0
16-16 16:y=0
17-17 17:x=0
)" + newer);
  topic.close("y");
  CHECK(topic.text() == R"(
2-4 4:a=2
8-8 p2:-1 txn marker horizon 8:COMMIT
11-11 p3:-1 txn marker horizon 11:ABORT
12-13 13:h=1
16-16 16:y=0
17-17 17:x=0
)" + newer + "26-26 26:y=0\n");
  topic.pass(8 * kSecond_ns);
  topic.close("x");
  CHECK(topic.text() == R"(
2-4 4:a=2
12-13 13:h=1
17-17 17:x=0
)" + newer + "26-26 26:y=0\n27-27 27:x=0\n");
  // Who leads next knows the same, also of producers.
  const std::string last = topic.text();
  topic.lead(1);
  CHECK(topic.text() == last);
  topic.send(1, {{"c", "4"}});
  CHECK(topic.partition->log_end_offset() == 29);
  CHECK_FALSE(topic.world.kernel.finding());
}

TEST_CASE("a log is cleaned when enough of it is dirty, and never its last segment") {
  Topic topic;
  topic.settings.cleaning.min_dirty_millionths = 500'000;
  topic.partition->set_settings(topic.settings);
  const auto close_with = [&topic](int batches) {
    for (int i = 0; i < batches; ++i) topic.send(kPlain, {{"k", "v"}});
    topic.pass(4 * kSecond_ns);
  };
  close_with(8);
  CHECK(topic.partition->clean_end_offset() == 0);
  close_with(1);
  CHECK(topic.partition->clean_end_offset() == 8);
  CHECK(topic.entries().size() == 2);
  // One clean batch, and one that is dirty: not more than half.
  close_with(2);
  CHECK(topic.partition->clean_end_offset() == 8);
  close_with(1);
  CHECK(topic.partition->clean_end_offset() == 11);
  // Nothing is left to do, and nothing is done.
  const std::uint64_t events = topic.world.kernel.steps();
  topic.pass(30 * kDay_ns);
  CHECK(topic.world.kernel.steps() - events < 5);
}

TEST_CASE("records wait for their compaction lag, and no longer than the largest") {
  Topic topic;
  SECTION("at least") {
    topic.settings.cleaning.min_lag_ms = 60'000;
    topic.partition->set_settings(topic.settings);
    topic.send(kPlain, {{"k", "1"}, {"k", "2"}});
    topic.close("z");
    topic.pass(50 * kSecond_ns);
    CHECK(topic.partition->clean_end_offset() == 0);
    topic.pass(10 * kSecond_ns);
    CHECK(topic.partition->clean_end_offset() == 2);
  }
  SECTION("at most") {
    topic.settings.cleaning.min_dirty_millionths = 1'000'000;
    topic.settings.cleaning.max_lag_ms = 60'000;
    topic.partition->set_settings(topic.settings);
    topic.send(kPlain, {{"k", "1"}, {"k", "2"}});
    topic.close("z");
    topic.pass(50 * kSecond_ns);
    CHECK(topic.partition->clean_end_offset() == 0);
    topic.pass(10 * kSecond_ns);
    CHECK(topic.partition->clean_end_offset() == 2);
  }
}

TEST_CASE("an open transaction keeps its segment and all behind it from being cleaned") {
  Topic topic;
  topic.send(kPlain, {{"k", "1"}, {"k", "2"}});
  topic.close("k");
  CHECK(topic.partition->clean_end_offset() == 2);
  topic.send(2, {{"k", "open"}});
  topic.close("k");
  topic.close("k");
  CHECK(topic.partition->clean_end_offset() == 2);
  topic.end(2, true);
  topic.pass(2 * kSecond_ns);
  CHECK(topic.partition->clean_end_offset() == 5);
  CHECK(topic.text() == "\n3-3 p2:0 txn\n4-4 4:k=0\n5-5 5:k=0\n6-6 p2:-1 txn marker 6:COMMIT\n");
}

TEST_CASE("what is compacted away is freed") {
  Topic topic;
  for (int round = 0; round < 5; ++round) {
    for (int i = 0; i < 200; ++i) topic.send(kPlain, {{i % 2 == 0 ? "a" : "b", "value"}});
    topic.close("z");
    CHECK(topic.world.objects.size() < 12);
    CHECK(topic.partition->size_bytes() < 1000);
  }
  topic.lead(1);
  CHECK(topic.entries().size() == 4);
  CHECK(topic.partition->size_bytes() < 1000);
  CHECK(topic.partition->readable_bytes(0, topic.partition->log_end_offset()) ==
        topic.partition->size_bytes());
}

TEST_CASE("a leader that dies at any step of a cleaning leaves the log as it was or clean") {
  for (const char* point : {"clean.started", "clean.copied", "clean.activated"}) {
    DYNAMIC_SECTION(point) {
      Topic topic;
      topic.send(kPlain, {{"a", "1"}, {"b", "1"}, {"a", "2"}});
      topic.world.rule(point, FaultAction::crash);
      topic.close("z");
      CHECK_FALSE(topic.world.processes.contains(0));
      topic.partition = nullptr;
      topic.follow(1);
      topic.pass(2 * kSecond_ns);
      CHECK(topic.text() == "\n0-2 1:b=1 2:a=2\n3-3 3:z=0\n");
      CHECK(topic.partition->clean_end_offset() == 3);
      topic.pass(kMinute_ns);
      CHECK(topic.world.objects.items("c1/g/").size() == 2);
    }
  }
}

TEST_CASE("the index describes a compacted copy as soon as reads see it") {
  Topic topic;
  topic.send(kPlain, {{"a", "1"}});
  topic.send(kPlain, {{"a", "2"}});
  const RuleId held = topic.world.rule("clean.activated", FaultAction::hold);
  topic.close("z");
  REQUIRE(topic.text() == "\n1-1 1:a=2\n2-2 2:z=0\n");
  std::int64_t size_bytes = 0;
  for (const formats::Entry& entry : topic.entries())
    size_bytes += static_cast<std::int64_t>(entry.payload.size());
  CHECK(topic.partition->readable_bytes(0, 3) == size_bytes);
  CHECK(topic.partition->size_bytes() == size_bytes);
  CHECK(topic.partition->entries().find(0, 0).value().begin == 1);
  CHECK(topic.partition->clean_end_offset() == 2);
  // The old data is freed only after the fault point.
  CHECK(topic.world.objects.items("c1/w/").size() == 3);
  topic.world.rules.release(held);
  topic.pass(kSecond_ns);
  CHECK(topic.world.objects.items("c1/w/").size() == 1);
}

TEST_CASE("a leader that was replaced while it cleaned does no harm") {
  Topic topic;
  topic.send(kPlain, {{"a", "1"}, {"b", "1"}, {"a", "2"}});
  const RuleId held = topic.world.rule("clean.copied", FaultAction::hold);
  topic.close("z");
  topic.follow(1);
  topic.close("a");
  CHECK(topic.partition->clean_end_offset() == 4);
  const std::string expected = topic.text();
  topic.world.rules.release(held);
  topic.pass(kMinute_ns);
  CHECK(topic.text() == expected);
  CHECK_FALSE(topic.world.kernel.finding());
}

TEST_CASE("records that are deleted while their log is cleaned do not come back") {
  Topic topic;
  topic.send(kPlain, {{"a", "1"}, {"b", "1"}});
  topic.send(kPlain, {{"c", "1"}});
  const RuleId held = topic.world.rule("objects.put", FaultAction::hold, 1, 1);  // not that of the append
  topic.close("z");
  REQUIRE(topic.delete_before(2) == Refusal::none);
  topic.world.rules.release(held);
  topic.pass(5 * kSecond_ns);
  CHECK(topic.text() == "\n2-2 2:c=1\n3-3 3:z=0\n");
  CHECK(topic.partition->clean_end_offset() == 3);
}

}  // namespace cleaning_test
