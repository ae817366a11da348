// Records go from Kafka to Pulsar and back without a loss that the rules do not name.
#include <lz4.h>
#include <rapidcheck.h>
#include <snappy.h>
#include <zlib.h>
#include <zstd.h>

#include "sim/formats/crc32c.h"
#include "sim/formats/records/pulsar_batch_scan.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/records/pulsar_view.h"
#include "sim/formats/records/record_batch.h"
#include "tests/catch.h"

namespace projection_property_test {

using namespace wt;
using namespace wt::formats;

namespace {

using MaybeText = std::optional<std::string>;

struct Model {
  std::int64_t timestamp_ms = 0;
  MaybeText key, value;
  std::map<std::string, std::string> headers;
  friend bool operator==(const Model&, const Model&) = default;
};

MaybeText any_text() {
  if (*rc::gen::inRange(0, 4) == 0) return std::nullopt;
  return *rc::gen::arbitrary<std::string>();
}
std::vector<Model> any_records() {
  std::vector<Model> records(static_cast<std::size_t>(*rc::gen::inRange(1, 6)));
  for (Model& record : records) {
    record.timestamp_ms = *rc::gen::inRange(1, 1'000'000);
    record.key = any_text();
    record.value = any_text();
    // A hyphen is in no base64, so that the text stands for itself.
    for (int i = *rc::gen::inRange(0, 3); i > 0; --i)
      record.headers["h" + std::to_string(i)] = std::to_string(i) + "-x";
  }
  return records;
}

Slice build(const std::vector<Model>& records) {
  BatchOptions options;
  options.codec = *rc::gen::elementOf(std::vector<Codec>(std::begin(kAllCodecs), std::end(kAllCodecs)));
  BatchBuilder builder(options);
  for (const Model& model : records) {
    NewRecord record;
    record.timestamp_ms = model.timestamp_ms;
    if (model.key) record.key = *model.key;
    if (model.value) record.value = *model.value;
    for (const auto& [key, value] : model.headers) record.headers.emplace_back(key, value);
    builder.add(record);
  }
  return builder.build();
}

void read_into(const Slice& batch, std::vector<Model>& out) {
  const auto header = parse_batch_header(batch.bytes());
  RC_ASSERT(header.ok());
  const auto content = BatchRecords::open(batch, *header, 1 << 24);
  RC_ASSERT(content.ok());
  RecordReader reader(*header, content->bytes());
  RecordView view;
  const auto text = [](const auto& bytes) {
    return bytes ? MaybeText(std::string(bytes->begin(), bytes->end())) : MaybeText();
  };
  while (reader.next(view)) {
    Model& model = out.emplace_back();
    model.timestamp_ms = view.timestamp;
    model.key = text(view.key);
    model.value = text(view.value);
    for (const HeaderView& field : view.headers()) model.headers[std::string(field.key)] = *text(field.value);
  }
  RC_ASSERT(reader.ok());
}

std::string compressed(PulsarCodec codec, const std::string& content) {
  std::string out(content.size() * 2 + 1024, '\0');
  std::size_t size_bytes = 0;
  if (codec == PulsarCodec::lz4) {
    size_bytes = static_cast<std::size_t>(LZ4_compress_default(
        content.data(), out.data(), static_cast<int>(content.size()), static_cast<int>(out.size())));
  } else if (codec == PulsarCodec::zlib) {
    uLongf written = out.size();
    compress(reinterpret_cast<Bytef*>(out.data()), &written, reinterpret_cast<const Bytef*>(content.data()),
             content.size());
    size_bytes = written;
  } else if (codec == PulsarCodec::zstd) {
    size_bytes = ZSTD_compress(out.data(), out.size(), content.data(), content.size(), 3);
  } else if (codec == PulsarCodec::snappy) {
    snappy::RawCompress(content.data(), content.size(), out.data(), &size_bytes);
  } else {
    return content;
  }
  out.resize(size_bytes);
  return out;
}

// The view as a client would write it, with its content compressed.
Entry stored_again(const PulsarView& view, PulsarCodec codec) {
  auto parts = read_pulsar_payload(view.payload);
  RC_ASSERT(parts.ok());
  parts->metadata.compression = codec;
  parts->metadata.uncompressed_size = static_cast<std::uint32_t>(parts->payload.size());
  const Slice content = Slice::copy_of(compressed(codec, std::string(parts->payload.text())));
  const Slice payload = make_pulsar_payload(parts->metadata, content);
  return make_pulsar_entry(parts->metadata, payload, crc32c(payload.bytes()),
                           {.base_offset = view.base_offset});
}

}  // namespace

TEST_CASE("from Kafka to Pulsar and back") {
  CHECK(rc::check([] {
    const std::vector<Model> records = any_records();
    ValidationOptions how;
    how.now_ms = 1'000'000;
    const BatchVerdict verdict = validate_append(build(records), how);
    RC_ASSERT(verdict.ok());
    EntryStamp stamp;
    stamp.format = *rc::gen::element(EntryFormat::kPulsar, EntryFormat::kPulsarNonBatched);
    const Entry entry = make_kafka_entry(verdict, stamp);
    const std::vector<PulsarView> views = project_pulsar(entry);
    RC_ASSERT(static_cast<std::int32_t>(views.size()) == entry.header.pulsar_ordinal_count);
    const auto codec = static_cast<PulsarCodec>(*rc::gen::inRange(0, 5));
    std::vector<Model> back;
    std::int64_t next_offset = 0;
    for (const PulsarView& view : views) {
      const Entry again = stored_again(view, codec);
      RC_ASSERT(again.header.base_offset == next_offset);
      next_offset = again.header.next_offset();
      read_into(flatten(project_kafka(again)), back);
    }
    RC_ASSERT(next_offset == static_cast<std::int64_t>(records.size()));
    RC_ASSERT(back == records);
  }));
}

TEST_CASE("from Pulsar to Kafka and back") {
  CHECK(rc::check([] {
    std::vector<Model> messages = any_records();
    MessageMetadata metadata;
    metadata.publish_time = 1;
    metadata.num_messages_in_batch = static_cast<std::int32_t>(messages.size());
    ByteWriter content;
    for (const Model& message : messages) {
      const Slice value = Slice::copy_of(message.value.value_or(""));
      SingleMessageMetadata single;
      single.partition_key = message.key;
      single.null_value = !message.value;
      single.payload_size = static_cast<std::int32_t>(value.size());
      single.event_time = static_cast<std::uint64_t>(message.timestamp_ms);
      for (const auto& [key, text] : message.headers) single.properties.push_back({key, text});
      append_batched_message(content, single, value.bytes());
    }
    PulsarView sent;
    sent.payload = make_pulsar_payload(metadata, content.to_slice());
    const Slice batch =
        flatten(project_kafka(stored_again(sent, static_cast<PulsarCodec>(*rc::gen::inRange(0, 5)))));
    std::vector<Model> seen;
    read_into(batch, seen);
    RC_ASSERT(seen == messages);

    ValidationOptions how;
    how.now_ms = 1'000'000;
    const BatchVerdict verdict = validate_append(batch, how);
    RC_ASSERT(verdict.ok());
    EntryStamp stamp;
    stamp.format = EntryFormat::kPulsarNonBatched;
    const std::vector<PulsarView> views = project_pulsar(make_kafka_entry(verdict, stamp));
    RC_ASSERT(views.size() == messages.size());
    for (std::size_t i = 0; i < views.size(); ++i) {
      const auto back = read_pulsar_payload(views[i].payload);
      RC_ASSERT(back.ok());
      RC_ASSERT(std::string(back->payload.text()) == messages[i].value.value_or(""));
      RC_ASSERT(back->metadata.null_value == !messages[i].value);
      RC_ASSERT(back->metadata.partition_key.has_value() == messages[i].key.has_value());
    }
  }));
}

TEST_CASE("scanning a Pulsar batch for its latest time agrees with decoding it") {
  REQUIRE(rc::check([] {
    constexpr std::uint64_t kPublished_ms = 500'000;
    const std::vector<Model> messages = any_records();
    ByteWriter content;
    for (const Model& message : messages) {
      const Slice value = Slice::copy_of(message.value.value_or(""));
      SingleMessageMetadata single;
      single.partition_key = message.key;
      single.payload_size = static_cast<std::int32_t>(value.size());
      single.sequence_id = *rc::gen::inRange<std::uint64_t>(0, 1'000'000);
      if (message.value) single.event_time = static_cast<std::uint64_t>(message.timestamp_ms);
      append_batched_message(content, single, value.bytes());
    }
    std::string bytes(content.to_slice().text());
    const bool is_damaged = *rc::gen::arbitrary<bool>();
    if (is_damaged) bytes[*rc::gen::inRange<std::size_t>(0, bytes.size())] = *rc::gen::arbitrary<char>();
    const Slice batch = Slice::copy_of(bytes);
    const auto count = static_cast<std::int32_t>(messages.size());
    const std::optional<std::uint64_t> scanned = scan_latest_time(batch.bytes(), count, kPublished_ms);
    RC_ASSERT(scanned.has_value() || is_damaged);
    if (!scanned) return;
    const auto decoded = split_pulsar_batch(batch, count);
    RC_ASSERT(decoded.ok());
    std::uint64_t latest_ms = 0;
    for (const BatchedMessage& one : *decoded)
      latest_ms = std::max(latest_ms, one.metadata.event_time != 0 ? one.metadata.event_time : kPublished_ms);
    RC_ASSERT(*scanned == latest_ms);
  }));
}

}  // namespace projection_property_test
