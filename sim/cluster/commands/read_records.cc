// The command that reads records without a client. It is recorded, because reading a log takes simulated
// steps.
#include "absl/strings/escaping.h"
#include "sim/cluster/commands/partition_tasks.h"
#include "sim/cluster/commands/record_bytes.h"
#include "sim/cluster/commands/record_schema.h"
#include "sim/controller/names.h"
#include "sim/formats/records/record_batch.h"
#include "sim/formats/text/utf8.h"

namespace wt::cluster::commands {
namespace {

constexpr std::size_t kMaxPage_bytes = 8U << 20;
constexpr std::size_t kMaxOpenedBatch_bytes = 64U << 20;
constexpr std::size_t kMaxDecoded_bytes = 64U << 20;

struct ReadRecordsRequest {
  std::string topic;
  std::int32_t partition = -1;
  std::int64_t from = 0;
  std::int32_t limit = kMaxRecordsAtOnce;
  bool uncommitted = false;
  bool decode = true;
  bool only_aborted = false;

  void describe(Table& table) {
    table.name("ReadRecords");
    table.field("topic", topic, "The name of the topic.").required();
    table.field("partition", partition, "The index of the partition; -1 means all partitions.")
        .between(-1, kMaxId);
    table.field("from", from, "The first offset to read.").at_least(0);
    table.field("limit", limit, "The greatest number of records from each partition.")
        .between(1, kMaxRecordsAtOnce);
    table.field("uncommitted", uncommitted,
                "Whether to include the records of open and aborted transactions.");
    table.field("decode", decode, "Whether to decode keys and values with their schemas.");
    table.field("only_aborted", only_aborted,
                "Whether to return only the records of aborted transactions, also beyond the LSO.");
  }
};

struct StoredRecord {
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int64_t timestamp_ms = 0;
  std::optional<Nullable<std::string>> key;
  std::optional<std::string> key_base64;
  std::optional<Nullable<std::string>> value;
  std::optional<std::string> value_base64;
  std::optional<Map<Nullable<std::string>>> headers;
  std::optional<RecordSchema> schema;
  std::optional<RecordSchema> key_schema;
  std::optional<std::vector<StoredHeader>> header_list;
  std::optional<std::string> value_json;
  std::optional<std::string> key_json;
  std::optional<std::string> value_error;
  std::optional<std::string> key_error;

  void describe(Table& table) {
    table.name("StoredRecord");
    table.field("partition", partition, "The index of the partition.");
    table.field("offset", offset, "The offset.");
    table.field("timestamp_ms", timestamp_ms, "The timestamp.");
    table.field("key", key, "The key, if it is UTF-8 or null.");
    table.field("key_base64", key_base64, "Any other key, in base64.");
    table.field("value", value, "The value, if it is UTF-8 or null.");
    table.field("value_base64", value_base64, "Any other value, in base64.");
    table.field("headers", headers,
                "The last header of each name. One that is not UTF-8 is in base64, and its name ends in "
                "`_base64`.");
    table.field("schema", schema, "The schema of the value, if the record names one that a registry has.");
    table.field("key_schema", key_schema, "The same for the key.");
    table.field("header_list", header_list, "All headers in their order, under their own names.");
    table.field("value_json", value_json, "The value as JSON text, if it was decoded with its schema.");
    table.field("key_json", key_json, "The same for the key.");
    table.field("value_error", value_error,
                "The reason, if the value should have a schema and does not decode.");
    table.field("key_error", key_error, "The same for the key.");
  }
};

struct Continuation {
  std::int32_t partition = 0;
  std::int64_t offset = 0;

  void describe(Table& table) {
    table.name("Continuation");
    table.field("partition", partition, "The index of the partition.");
    table.field("offset", offset, "The value of `from` that reads on.");
  }
};

struct RecordPage {
  std::vector<StoredRecord> records;
  std::optional<std::vector<Continuation>> more;

  void describe(Table& table) {
    table.name("RecordPage");
    table.field("records", records, "The records, by partition and offset.").in_scenarios("record", "Record");
    table.field("more", more,
                "The partitions in which reading stopped early, at `limit` records, after 8 MiB, or after "
                "64 MiB of decoded JSON in all partitions.");
  }
};

// All partitions of a request share this.
struct Decoding {
  RecordCodecs codecs;
  std::size_t decoded_bytes = 0;
};

struct ReadPart : LeaderPart {
  std::shared_ptr<Decoding> decoding;
  std::shared_ptr<const ReadRecordsRequest> request;
  std::vector<StoredRecord> records;
  std::size_t read_bytes = 0;
  std::optional<std::int64_t> stopped_at;
  // The response ends after so many records, because the next one was not decoded. The log is read on
  // regardless, so that decoding has no influence on the run.
  std::optional<std::size_t> decoded_count;

  bool is_full() const { return std::ssize(records) >= request->limit; }
};
using ReadTasks = PartitionTasks<ReadPart>;

// Bytes as JSON can hold them.
struct EncodedBytes {
  std::optional<Nullable<std::string>> text;
  std::optional<std::string> base64;
};

EncodedBytes encode_bytes(const std::optional<std::span<const std::uint8_t>>& bytes) {
  if (!bytes) return {Nullable<std::string>()};
  std::string text(bytes->begin(), bytes->end());
  if (as_utf8(text) != text) return {std::nullopt, absl::Base64Escape(text)};
  return {Nullable<std::string>{std::move(text)}};
}

StoredRecord stored_record(std::int32_t partition, std::int64_t offset, const formats::RecordView& record) {
  EncodedBytes key = encode_bytes(record.key);
  EncodedBytes value = encode_bytes(record.value);
  StoredRecord out{partition,
                   offset,
                   record.timestamp,
                   std::move(key.text),
                   std::move(key.base64),
                   std::move(value.text),
                   std::move(value.base64)};
  if (record.header_count == 0) return out;
  auto& headers = out.headers.emplace(Map<Nullable<std::string>>()).entries;
  std::vector<StoredHeader>& list = out.header_list.emplace();
  for (const formats::HeaderView& header : record.headers()) {
    const std::string name = as_utf8(std::string(header.key));
    const EncodedBytes bytes = encode_bytes(header.value);
    headers.emplace_back(name + (bytes.base64 ? "_base64" : ""),
                         bytes.text.value_or(Nullable<std::string>{bytes.base64}));
    list.push_back({name, bytes.text, bytes.base64});
  }
  return out;
}

void decode_last_record(const formats::RecordView& record, const EntrySchema* of_pulsar, ReadPart& part) {
  Decoding& decoding = *part.decoding;
  const bool is_full = decoding.decoded_bytes >= kMaxDecoded_bytes;
  if (is_full) decoding.codecs.stop_decoding();
  if (is_full && !part.decoded_count) part.decoded_count = part.records.size() - 1;
  DecodedRecord decoded = decoding.codecs.decode(part.request->topic, record, of_pulsar);
  for (const DecodedPart* const one : {&decoded.key, &decoded.value})
    decoding.decoded_bytes += one->json ? one->json->size() : one->error.value_or("").size();
  StoredRecord& stored = part.records.back();
  stored.schema = std::move(decoded.value.schema);
  stored.value_json = std::move(decoded.value.json);
  stored.value_error = std::move(decoded.value.error);
  stored.key_schema = std::move(decoded.key.schema);
  stored.key_json = std::move(decoded.key.json);
  stored.key_error = std::move(decoded.key.error);
}

void take_records(const formats::Entry& entry, std::int64_t from, ReadPart& part) {
  if (entry.header.control) return;
  const bool is_aborted = part.partition->transactions().is_aborted(entry.header);
  if (part.request->only_aborted ? !is_aborted : is_aborted && !part.request->uncommitted) return;
  const Slice batch = flatten(formats::project_kafka(entry));
  const auto header = formats::parse_batch_header(batch.bytes());
  if (!header.ok()) return;
  const auto content = formats::BatchRecords::open(batch, *header, kMaxOpenedBatch_bytes);
  if (!content.ok()) return;
  const auto of_pulsar = part.decoding->codecs.schema_of_entry(part.partition->identity().topic, entry);
  formats::RecordReader reader(*header, content->bytes());
  formats::RecordView record;
  while (reader.next(record) && !part.is_full()) {
    const std::int64_t offset = header->base_offset + record.offset_delta;
    if (offset < from) continue;
    part.read_bytes += record.size_bytes;
    part.records.push_back(stored_record(part.index, offset, record));
    decode_last_record(record, of_pulsar.get(), part);
  }
}

Task<void> read_part(std::shared_ptr<ReadTasks> tasks, std::size_t at) {
  ReadPart& part = tasks->parts[at];
  broker::LogReadLimits limits;
  const bool reads_all = part.request->uncommitted || part.request->only_aborted;
  limits.upper_offset = reads_all ? part.partition->high_watermark() : part.partition->decided_offset();
  limits.max_bytes = 1U << 20;
  limits.first_may_overflow = true;
  const std::int64_t from = std::max(part.request->from, part.partition->log_start_offset());
  std::int64_t next = from;
  while (next < limits.upper_offset) {
    if (part.read_bytes >= kMaxPage_bytes || part.is_full()) {
      part.stopped_at = next;
      break;
    }
    const StatusOr<broker::LogRead> chunk = co_await part.partition->read(next, limits);
    if (!chunk.ok())
      tasks->error = "The log cannot be read: " + std::string(message_of(chunk.status())) + ".";
    if (!chunk.ok() || chunk->entries.empty()) break;
    for (const formats::Entry& entry : chunk->entries) take_records(entry, from, part);
    next = part.is_full() ? part.records.back().offset + 1 : chunk->entries.back().header.next_offset();
  }
  tasks->end_part(part);
}

Result<RecordPage> record_page(ReadTasks& tasks) {
  if (!tasks.error.empty()) return invalid(tasks.error);
  RecordPage page;
  std::vector<Continuation> more;
  for (ReadPart& part : tasks.parts) {
    if (part.decoded_count) {
      part.stopped_at = part.records[*part.decoded_count].offset;
      part.records.resize(*part.decoded_count);
    }
    std::ranges::move(part.records, std::back_inserter(page.records));
    if (part.stopped_at) more.push_back({part.index, *part.stopped_at});
  }
  if (!more.empty()) page.more = std::move(more);
  return page;
}

Result<RecordPage> read_records(const Context& context, const ReadRecordsRequest& request) {
  const std::string topic = controller::kafka_topic_name(request.topic);
  const std::int32_t partitions = partition_count(context.cluster, topic);
  if (partitions == 0) return no_topic(topic);
  const auto tasks = std::make_shared<ReadTasks>();
  const auto shared_request = std::make_shared<ReadRecordsRequest>(request);
  shared_request->topic = topic;
  const auto decoding = std::make_shared<Decoding>(Decoding{RecordCodecs(context.cluster)});
  if (!request.decode) decoding->codecs.stop_decoding();
  const std::int32_t end = request.partition < 0 ? partitions : request.partition + 1;
  for (std::int32_t index = std::max(request.partition, 0); index < end; ++index) {
    ReadPart& part = tasks->parts.emplace_back();
    part.index = index;
    part.decoding = decoding;
    part.request = shared_request;
  }
  if (const std::optional<Failure> failure = tasks->find_leaders(context.cluster, topic)) return *failure;
  for (const ReadPart& part : tasks->parts) {
    // A log that is not open has no valid offsets, so it would look empty or shorter than it is.
    if (part.partition->role() == broker::Role::leader) continue;
    return Failure{"unavailable", "The leader of " + part.partition->identity().name() +
                                      " has not opened its log, so the records cannot be read now."};
  }
  return run_tasks<RecordPage>(context, tasks, &read_part, &record_page, "the read");
}

}  // namespace

Subject record_commands() {
  return {
      "Records",
      {
          write_records_command(),
          command<&read_records>("read_records",
                                 "Reads records without a client, as a `read_committed` consumer gets them.")
              .with(Trait::needs_leaders)
              .with(Trait::only_reads)
              .route("GET", "/v1/topics/{name:topic}/records")
              .example(R"({"topic":"orders","partition":0,"limit":100})"),
      },
  };
}

}  // namespace wt::cluster::commands
