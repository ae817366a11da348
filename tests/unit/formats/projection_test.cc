// How the clients of one protocol see what the clients of the other one wrote.

#include "sim/formats/crc32c.h"
#include "sim/formats/records/batch_cleaner.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/records/pulsar_headers.h"
#include "sim/formats/records/pulsar_view.h"
#include "sim/formats/records/record_batch.h"
#include "tests/catch.h"

namespace projection_test {

using namespace wt;
using namespace wt::formats;

namespace {

Entry kafka_entry(const Slice& batch, EntryFormat format) {
  ValidationOptions how;
  how.now_ms = 5000;
  const BatchVerdict verdict = validate_append(batch, how);
  REQUIRE(verdict.ok());
  Entry entry = make_kafka_entry(
      verdict, {.base_offset = 100, .leader_epoch = 7, .append_time_ms = 5000, .format = format});
  entry.header.base_ordinal = 40;
  return entry;
}

Entry pulsar_entry(const MessageMetadata& metadata, std::string_view content) {
  const Slice payload = make_pulsar_payload(metadata, Slice::copy_of(content));
  const EntryStamp stamp{.base_offset = 100, .leader_epoch = 7, .append_time_ms = 5000};
  return make_pulsar_entry(metadata, payload, crc32c(payload.bytes()), stamp);
}

struct Served {
  BatchHeader header;
  std::vector<RecordView> records;
  Slice batch;
  BatchRecords content;
};
Served serve(const Entry& entry) {
  Served served;
  served.batch = flatten(project_kafka(entry));
  const auto header = parse_batch_header(served.batch.bytes());
  REQUIRE(header.ok());
  CHECK(header->crc == compute_batch_crc(served.batch.bytes()));
  served.header = *header;
  auto content = BatchRecords::open(served.batch, *header, 1 << 20);
  REQUIRE(content.ok());
  served.content = std::move(*content);
  RecordReader reader(served.header, served.content.bytes());
  RecordView record;
  while (reader.next(record)) served.records.push_back(record);
  CHECK(reader.ok());
  return served;
}
std::string text_of(const std::optional<std::span<const std::uint8_t>>& bytes) {
  return bytes ? std::string(bytes->begin(), bytes->end()) : "<null>";
}

NewRecord record(std::optional<std::string_view> key, std::optional<std::string_view> value) {
  NewRecord made;
  made.timestamp_ms = 1234;
  made.key = key;
  made.value = value;
  return made;
}

}  // namespace

TEST_CASE("a Kafka batch is one batch of messages to Pulsar") {
  NewRecord first = record("k", "one");
  first.headers = {{"a", "1"}, {"b", "\xFF"}, {"a", "json"}, {"c", std::nullopt}};
  const Slice batch =
      BatchBuilder().add(first).add(record("", "")).add(record(std::nullopt, std::nullopt)).build();
  const std::vector<PulsarView> views = project_pulsar(kafka_entry(batch, EntryFormat::kPulsar));
  REQUIRE(views.size() == 1);
  CHECK(views[0].ordinal == 40);
  CHECK(views[0].base_offset == 100);
  CHECK(views[0].message_count == 3);
  CHECK(views[0].crc == crc32c(views[0].payload.bytes()));
  const auto stored = read_pulsar_payload(views[0].payload);
  REQUIRE(stored.ok());
  CHECK(stored->metadata.publish_time == 5000);
  CHECK(stored->metadata.num_messages_in_batch == 3);
  const auto messages = split_pulsar_batch(stored->payload, 3);
  REQUIRE(messages.ok());

  const SingleMessageMetadata& one = (*messages)[0].metadata;
  CHECK((*messages)[0].payload.text() == "one");
  CHECK(one.partition_key == "aw==");
  CHECK(one.partition_key_b64_encoded);
  CHECK(one.ordering_key->text() == "k");
  CHECK(one.event_time == 1234);
  // The last of two headers counts; bytes that are no text become base64; text that could be base64 is
  // listed.
  REQUIRE(one.properties.size() == 4);
  CHECK(one.properties[0].key == "b");
  CHECK(one.properties[0].value == "/w==");
  CHECK(one.properties[1].value == "json");
  CHECK(one.properties[2].value.empty());
  CHECK(one.properties[3].key == kHeaderFormatProperty);
  CHECK(one.properties[3].value == R"({"a":"text","c":"null"})");

  const SingleMessageMetadata& empty = (*messages)[1].metadata;
  CHECK(empty.partition_key == "");
  CHECK_FALSE(empty.null_value);
  const SingleMessageMetadata& null = (*messages)[2].metadata;
  CHECK_FALSE(null.partition_key);
  CHECK(null.null_value);
}

TEST_CASE("a Kafka batch that is large when unpacked is packed again for Pulsar") {
  const std::string large(std::size_t{6} << 20, 'x');
  BatchOptions options;
  options.codec = Codec::kZstd;
  const Slice batch = BatchBuilder(options).add(record("k", large)).build();
  const std::vector<PulsarView> views = project_pulsar(kafka_entry(batch, EntryFormat::kPulsar));
  REQUIRE(views.size() == 1);
  CHECK(views[0].payload.size() < 100'000);
  const auto stored = read_pulsar_payload(views[0].payload);
  REQUIRE(stored.ok());
  CHECK(stored->metadata.compression == PulsarCodec::zstd);
  CHECK(stored->metadata.uncompressed_size > large.size());
  const auto content = decompress(Codec::kZstd, stored->payload.bytes(), std::size_t{8} << 20);
  REQUIRE(content.ok());
  CHECK(content->size() == stored->metadata.uncompressed_size);
}

TEST_CASE("without batches each record is an entry of its own; the opaque form holds the batch") {
  const Slice batch = BatchBuilder().add(record("k", "one")).add(record("k", "two")).build();
  const std::vector<PulsarView> each = project_pulsar(kafka_entry(batch, EntryFormat::kPulsarNonBatched));
  REQUIRE(each.size() == 2);
  CHECK(each[1].ordinal == 41);
  CHECK(each[1].base_offset == 101);
  CHECK_FALSE(each[1].is_batch);
  CHECK(read_pulsar_payload(each[1].payload)->payload.text() == "two");

  const std::vector<PulsarView> opaque = project_pulsar(kafka_entry(batch, EntryFormat::kKafka));
  REQUIRE(opaque.size() == 1);
  const auto stored = read_pulsar_payload(opaque[0].payload);
  REQUIRE(stored.ok());
  CHECK(stored->metadata.properties[0].value == "kafka");
  CHECK(parse_batch_header(stored->payload.bytes())->base_offset == 100);
}

TEST_CASE("what compaction leaves of a batch keeps its places") {
  BatchBuilder builder;
  for (const char* value : {"a", "b", "c", "d"}) builder.add(record("k", value));
  const Slice batch = builder.build();
  const auto left_of = [&](EntryFormat format, std::string_view kept) {
    const auto stays = [kept](const RecordView& one) {
      return kept.find(text_of(one.value)) != std::string_view::npos;
    };
    const BatchCleaning cleaning{.keeps = stays, .keeps_empty = true};
    return *clean_batch(kafka_entry(batch, format), cleaning);
  };
  const Entry together = left_of(EntryFormat::kPulsar, "bc");
  const std::vector<PulsarView> views = project_pulsar(together);
  REQUIRE(views.size() == 1);
  CHECK(views[0].message_count == 4);
  CHECK(views[0].filled == std::vector<std::int64_t>{0b0110});
  CHECK(last_place(together)->slot == 2);

  const Entry apart = left_of(EntryFormat::kPulsarNonBatched, "bc");
  const std::vector<PulsarView> each = project_pulsar(apart);
  REQUIRE(each.size() == 2);
  CHECK(each[0].ordinal == 41);
  CHECK(each[1].ordinal == 42);
  CHECK(last_place(apart)->ordinal == 42);

  for (const EntryFormat format :
       {EntryFormat::kPulsar, EntryFormat::kPulsarNonBatched, EntryFormat::kKafka}) {
    CHECK(project_pulsar(left_of(format, "")).empty());
    CHECK_FALSE(last_place(left_of(format, "")));
    const Entry whole = kafka_entry(batch, format);
    const std::vector<PulsarView> all = project_pulsar(whole);
    CHECK(all.back().filled.empty());
    CHECK(last_place(whole)->ordinal == all.back().ordinal);
    CHECK(last_place(whole)->slot == (all.back().is_batch ? 3 : -1));
  }
}

TEST_CASE("control batches show nothing to Pulsar") {
  Entry entry = kafka_entry(BatchBuilder().add(record("k", "v")).build(), EntryFormat::kPulsar);
  entry.header.control = true;
  CHECK(project_pulsar(entry).empty());
}

TEST_CASE("a Pulsar message is a record to Kafka") {
  MessageMetadata metadata;
  metadata.producer_name = "p";
  metadata.publish_time = 4000;
  metadata.partition_key = "key";
  metadata.properties.resize(2);
  metadata.properties[0] = {.key = "a", .value = "1", .unknown_tags = {}};
  metadata.properties[1] = {.key = "a", .value = "2", .unknown_tags = {}};
  const Served plain = serve(pulsar_entry(metadata, "hello"));
  CHECK(plain.header.base_offset == 100);
  CHECK(plain.header.partition_leader_epoch == 7);
  REQUIRE(plain.records.size() == 1);
  CHECK(text_of(plain.records[0].key) == "key");
  CHECK(text_of(plain.records[0].value) == "hello");
  CHECK(plain.records[0].timestamp == 4000);
  CHECK(plain.records[0].headers().size() == 2);

  metadata.partition_key = "/w==";
  metadata.partition_key_b64_encoded = true;
  metadata.event_time = 77;
  metadata.null_value = true;
  const Served binary = serve(pulsar_entry(metadata, ""));
  CHECK(text_of(binary.records[0].key) == "\xFF");
  CHECK(text_of(binary.records[0].value) == "<null>");
  CHECK(binary.records[0].timestamp == 77);
  metadata.ordering_key = Slice::copy_of("order");
  CHECK(text_of(serve(pulsar_entry(metadata, "")).records[0].key) == "order");
}

TEST_CASE("a batch keeps its offsets, also where messages are gone") {
  ByteWriter content;
  SingleMessageMetadata message;
  message.payload_size = 1;
  append_batched_message(content, message, Slice::copy_of("a").bytes());
  message.compacted_out = true;
  message.payload_size = 0;
  append_batched_message(content, message, {});
  MessageMetadata metadata;
  metadata.num_messages_in_batch = 2;
  const std::string bytes(content.view().begin(), content.view().end());
  const Served served = serve(pulsar_entry(metadata, bytes));
  REQUIRE(served.records.size() == 1);
  CHECK(served.header.last_offset_delta == 1);
}

TEST_CASE("what nobody can read is a control batch over the same offsets") {
  MessageMetadata metadata;
  metadata.num_messages_in_batch = 3;
  const Served broken = serve(pulsar_entry(metadata, "?"));
  CHECK(broken.header.control());
  CHECK(broken.header.last_offset_delta == 2);
  metadata.compression = PulsarCodec::lz4;
  metadata.uncompressed_size = 4'000'000'000;
  CHECK(serve(pulsar_entry(metadata, "?")).header.control());
  MessageMetadata marker;
  marker.marker_type = 21;
  CHECK(serve(pulsar_entry(marker, "")).header.control());
  Entry garbage;
  garbage.header.kind = PayloadKind::kPulsarEntry;
  CHECK(serve(garbage).header.control());
}

}  // namespace projection_test
