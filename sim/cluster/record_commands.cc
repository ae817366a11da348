// Records without a client: what a test writes into a topic before it begins, and what it finds there.
//
// They go to the partition's leader as those of clients do, behind the front end: rules at kafka.* points see
// nothing of them, those at append.* points do.
#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "sim/broker/broker.h"
#include "sim/cluster/control_commands.h"
#include "sim/controller/names.h"
#include "sim/formats/record_batch.h"
#include "sim/formats/utf8.h"
#include "sim/kafka/handlers/partition_errors.h"
#include "sim/kernel/kernel.h"

namespace wt::cluster {
namespace {

constexpr std::int64_t kMostRecords = 10'000;  // of a partition, in one call
constexpr std::size_t kMostRead_bytes = 8U << 20;
constexpr std::size_t kMostBatch_bytes = 64U << 20;

std::string refused(std::string_view sentence) {
  return error_answer("invalid_argument", sentence);
}

Status bad(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

// --- the records of a call ---

struct GivenRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::string>> headers;
  std::optional<std::int64_t> timestamp_ms;
  std::int32_t partition = -1;  // by its key, else in turn
};

// A text as it is, null as nothing; anything else as JSON, for those who send such records.
std::optional<std::string> content_of(const json::value& from) {
  if (from.is_null()) return std::nullopt;
  if (from.is_string()) return std::string(view(from.get_string()));
  return std::string(json::serialize(from));
}

Status take_bytes(const json::value& from, std::optional<std::string>& out) {
  std::string bytes;
  if (!from.is_string() ||
      !absl::Base64Unescape({from.get_string().data(), from.get_string().size()}, &bytes))
    return bad("'key_base64' and 'value_base64' must be texts in base64.");
  out = std::move(bytes);
  return ok_status();
}

Status take_headers(const json::value& from, GivenRecord& record) {
  if (!from.is_object()) return bad("'headers' must be an object.");
  for (const auto& header : from.get_object()) {
    record.headers.emplace_back(std::string(header.key().data(), header.key().size()),
                                content_of(header.value()).value_or(""));
  }
  return ok_status();
}

Status take_field(std::string_view name, const json::value& from, GivenRecord& record) {
  if (name == "key") {
    record.key = content_of(from);
  } else if (name == "value") {
    record.value = content_of(from);
  } else if (name == "key_base64" || name == "value_base64") {
    return take_bytes(from, name == "key_base64" ? record.key : record.value);
  } else if (name == "headers") {
    return take_headers(from, record);
  } else if (name == "timestamp_ms" && from.is_int64()) {
    record.timestamp_ms = from.get_int64();
  } else if (name == "partition" && from.is_int64() && from.get_int64() >= 0 &&
             from.get_int64() < 1'000'000) {
    record.partition = static_cast<std::int32_t>(from.get_int64());
  } else {
    return bad("A record has no field '" + std::string(name) +
               "' like that; there are key, value, headers, " +
               "partition, timestamp_ms, key_base64 and value_base64.");
  }
  return ok_status();
}

StatusOr<std::vector<GivenRecord>> records_from(const json::array* from) {
  if (from == nullptr || from->empty()) return bad("'records' must be a list of at least one record.");
  if (from->size() > static_cast<std::size_t>(kMostRecords))
    return bad("One call takes at most 10000 records.");
  std::vector<GivenRecord> records;
  records.reserve(from->size());
  for (const json::value& one : *from) {
    if (!one.is_object())
      return bad("Each record must be an object such as {\"key\":\"a\",\"value\":\"1\"}.");
    GivenRecord& record = records.emplace_back();
    for (const auto& field : one.get_object()) {
      Status taken = take_field({field.key().data(), field.key().size()}, field.value(), record);
      if (!taken.ok()) return taken;
    }
  }
  return records;
}

// The hash by which Kafka's own producer chooses the partition of a key (murmur2).
std::uint32_t key_hash(std::string_view key) {
  constexpr std::uint32_t kFactor = 0x5BD1E995;
  const auto byte = [&](std::size_t at) { return std::uint32_t{static_cast<std::uint8_t>(key[at])}; };
  std::uint32_t hash = 0x9747B28C ^ static_cast<std::uint32_t>(key.size());
  std::size_t at = 0;
  for (; at + 4 <= key.size(); at += 4) {
    std::uint32_t word = byte(at) | byte(at + 1) << 8 | byte(at + 2) << 16 | byte(at + 3) << 24;
    word *= kFactor;
    word ^= word >> 24;
    hash = hash * kFactor ^ word * kFactor;
  }
  for (std::size_t left = key.size() - at; left > 0; --left) {
    hash ^= byte(at + left - 1) << 8 * (left - 1);
    if (left == 1) hash *= kFactor;
  }
  hash ^= hash >> 13;
  hash *= kFactor;
  return hash ^ hash >> 15;
}

std::int32_t partition_of(const GivenRecord& record, std::size_t turn, std::int32_t partitions) {
  if (record.partition >= 0) return record.partition;
  const std::size_t chosen = record.key ? key_hash(*record.key) & 0x7FFFFFFF : turn;
  return static_cast<std::int32_t>(chosen % static_cast<std::size_t>(partitions));
}

// --- partitions, at their leaders ---

struct Part {
  std::int32_t number = 0;
  std::shared_ptr<broker::Partition> partition;
  Slice batch;                      // to write
  std::vector<std::size_t> places;  // of its records in the call
  std::int64_t next = 0;            // to read
  json::array records;              // that were read
  std::size_t read_bytes = 0;
};

// One call on its way. The tasks run in the brokers' processes and own it; one that dies with its broker
// leaves the call without an answer, as it does any client.
struct Work {
  std::vector<Part> parts;
  std::size_t open = 0;
  std::string error;
  json::array written;
  std::int64_t limit = kMostRecords;
  bool uncommitted = false;
  std::function<void(Work&)> done;

  void end_part() {
    if (--open == 0) done(*this);
  }
};

// The partition where it is led now; a sentence when it is not.
std::string find_leader(Cluster& cluster, const std::string& topic, Part& part) {
  const std::string name = topic + "-" + std::to_string(part.number);
  const std::optional<PartitionView> known = cluster.partition(topic, part.number);
  if (!known) return "There is no partition " + name + ".";
  broker::Broker* const leader = known->leader < 0 ? nullptr : cluster.broker(known->leader);
  if (leader != nullptr) part.partition = leader->find(topic, part.number).partition;
  return part.partition == nullptr ? "Nobody leads " + name + " now." : std::string();
}

void start(Cluster& cluster, const std::shared_ptr<Work>& work,
           Task<void> (*run)(std::shared_ptr<Work>, std::size_t)) {
  work->open = work->parts.size();
  for (std::size_t at = 0; at < work->parts.size(); ++at) {
    cluster.broker(work->parts[at].partition->identity().broker)->process().spawn(run(work, at));
  }
}

Task<void> write_part(std::shared_ptr<Work> work, std::size_t at) {
  Part& part = work->parts[at];
  broker::AdmissionOptions admission;
  admission.all_in_sync = true;
  const broker::ProduceResult result = co_await part.partition->produce(part.batch, admission);
  if (result.refusal != broker::Refusal::none) {
    const bool bad_batch = result.refusal == broker::Refusal::bad_batch;
    const ErrorCode code = bad_batch ? result.verdict.error_code : kafka::error_of(result.refusal);
    work->error = "The records were refused: " + std::string(error_name(code));
    if (!result.verdict.message.empty()) work->error += ": " + result.verdict.message;
  }
  for (std::size_t i = 0; i < part.places.size(); ++i) {
    json::object place;
    place["partition"] = part.number;
    place["offset"] = result.base_offset + static_cast<std::int64_t>(i);
    work->written[part.places[i]] = std::move(place);
  }
  work->end_part();
}

// --- reading ---

void put_bytes(json::object& out, const std::string& name,
               const std::optional<std::span<const std::uint8_t>>& bytes) {
  if (!bytes) {
    out[name] = nullptr;
    return;
  }
  const std::string text(bytes->begin(), bytes->end());
  if (as_utf8(text) == text) {
    out[name] = text;
  } else {
    out[name + "_base64"] = absl::Base64Escape(text);
  }
}

json::object describe_record(const Part& part, std::int64_t offset, const formats::RecordView& record) {
  json::object out;
  out["partition"] = part.number;
  out["offset"] = offset;
  out["timestamp_ms"] = record.timestamp;
  put_bytes(out, "key", record.key);
  put_bytes(out, "value", record.value);
  if (record.header_count == 0) return out;
  json::object headers;
  for (const formats::HeaderView& header : record.headers())
    put_bytes(headers, as_utf8(std::string(header.key)), header.value);
  out["headers"] = std::move(headers);
  return out;
}

bool is_aborted(const broker::Partition& partition, const formats::EntryHeader& header) {
  if (!header.transactional) return false;
  const std::vector<broker::AbortedTransaction> all =
      partition.transactions().aborted(header.base_offset, header.next_offset());
  return std::any_of(all.begin(), all.end(), [&](const broker::AbortedTransaction& aborted) {
    return static_cast<std::int64_t>(aborted.owner.id) == header.producer_id &&
           aborted.first_offset <= header.base_offset && header.base_offset < aborted.marker_offset;
  });
}

void take_entry(const Work& work, const formats::Entry& entry, std::int64_t from, Part& part) {
  if (entry.header.control || (!work.uncommitted && is_aborted(*part.partition, entry.header))) return;
  const Slice batch = flatten(formats::project_kafka(entry));
  const auto header = formats::parse_batch_header(batch.bytes());
  if (!header.ok()) return;  // not a Kafka batch
  const auto content = formats::BatchRecords::open(batch, *header, kMostBatch_bytes);
  if (!content.ok()) return;
  formats::RecordReader reader(*header, content->bytes());
  formats::RecordView record;
  while (reader.next(record) && part.records.size() < static_cast<std::size_t>(work.limit)) {
    const std::int64_t offset = header->base_offset + record.offset_delta;
    if (offset < from) continue;
    part.read_bytes += record.size_bytes;
    part.records.emplace_back(describe_record(part, offset, record));
  }
}

Task<void> read_part(std::shared_ptr<Work> work, std::size_t at) {
  Part& part = work->parts[at];
  broker::LogReadLimits limits;
  limits.upper_offset =
      work->uncommitted ? part.partition->high_watermark() : part.partition->last_stable_offset();
  limits.max_bytes = 1U << 20;
  limits.first_may_overflow = true;
  part.next = std::max(part.next, part.partition->log_start_offset());
  const std::int64_t from = part.next;
  while (part.next < limits.upper_offset && part.read_bytes < kMostRead_bytes &&
         part.records.size() < static_cast<std::size_t>(work->limit)) {
    const StatusOr<broker::LogRead> read = co_await part.partition->read(part.next, limits);
    if (!read.ok()) work->error = "The log cannot be read: " + std::string(message_of(read.status())) + ".";
    if (!read.ok() || read->entries.empty()) break;
    for (const formats::Entry& entry : read->entries) take_entry(*work, entry, from, part);
    part.next = read->entries.back().header.next_offset();
  }
  work->end_part();
}

// How many partitions a topic has; 0: there is none of that name.
std::int32_t partitions_of(const Cluster& cluster, const std::string& topic) {
  const controller::ImagePtr image = cluster.image();
  const controller::TopicState* const known = image == nullptr ? nullptr : image->topic(topic);
  return known == nullptr ? 0 : known->partition_count();
}

// The records as one batch for each partition that any of them goes to.
void pack(const std::vector<GivenRecord>& records, std::int32_t partitions, std::int64_t now_ms, Work& work) {
  std::map<std::int32_t, std::pair<formats::BatchBuilder, Part>> packing;
  for (std::size_t i = 0; i < records.size(); ++i) {
    const GivenRecord& given = records[i];
    auto& [batch, part] = packing[partition_of(given, i, partitions)];
    formats::NewRecord record;
    record.timestamp_ms = given.timestamp_ms.value_or(now_ms);
    if (given.key) record.key = *given.key;
    if (given.value) record.value = *given.value;
    for (const auto& [name, value] : given.headers) record.headers.emplace_back(name, value);
    batch.add(record);
    part.places.push_back(i);
  }
  for (auto& [number, packed] : packing) {
    packed.second.number = number;
    packed.second.batch = packed.first.build();
    work.parts.push_back(std::move(packed.second));
  }
  work.written.resize(records.size());
}

}  // namespace

std::string ControlCommands::write_records(Commands& commands, Fields& fields) {
  const std::string topic = controller::kafka_topic_name(fields.text("topic"));
  const StatusOr<std::vector<GivenRecord>> records = records_from(fields.array("records"));
  fields.finish();
  if (!fields.ok()) return refused(fields.error());
  if (!records.ok()) return refused(message_of(records.status()));
  Cluster& target = cluster(commands);
  const std::int32_t partitions = partitions_of(target, topic);
  if (partitions == 0) return error_answer("not_found", "There is no topic '" + topic + "'.");
  const auto work = std::make_shared<Work>();
  pack(*records, partitions, to_ms(target.kernel().now()), *work);
  for (Part& part : work->parts) {
    const std::string missing = find_leader(target, topic, part);
    if (!missing.empty()) return error_answer("not_found", missing);
  }
  const std::uint64_t operation = commands.begin();
  work->done = [&commands, operation](Work& ended) {
    json::object answer;
    answer["records"] = std::move(ended.written);
    commands.finish(operation, ended.error.empty() ? ok_answer(answer) : refused(ended.error));
  };
  start(target, work, write_part);
  return commands.settle(operation);
}

std::string ControlCommands::read_records(Commands& commands, Fields& fields) {
  const std::string topic = controller::kafka_topic_name(fields.text("topic"));
  const auto only = static_cast<std::int32_t>(fields.number("partition", -1, -1, 1'000'000));
  const std::int64_t from = fields.number("from", 0, 0);
  const auto work = std::make_shared<Work>();
  work->limit = fields.number("limit", kMostRecords, 1, kMostRecords);
  work->uncommitted = fields.flag("uncommitted", false);
  fields.finish();
  if (!fields.ok()) return refused(fields.error());
  Cluster& target = cluster(commands);
  const std::int32_t partitions = partitions_of(target, topic);
  if (partitions == 0) return error_answer("not_found", "There is no topic '" + topic + "'.");
  for (std::int32_t number = std::max(only, 0); number < (only < 0 ? partitions : only + 1); ++number) {
    Part& part = work->parts.emplace_back();
    part.number = number;
    part.next = from;
    const std::string missing = find_leader(target, topic, part);
    if (!missing.empty()) return error_answer("not_found", missing);
  }
  const std::uint64_t operation = commands.begin();
  work->done = [&commands, operation](Work& ended) {
    json::array all;
    for (Part& part : ended.parts) {
      for (json::value& record : part.records) all.push_back(std::move(record));
    }
    json::object answer;
    answer["records"] = std::move(all);
    commands.finish(operation, ended.error.empty() ? ok_answer(answer) : refused(ended.error));
  };
  start(target, work, read_part);
  return commands.settle(operation);
}

}  // namespace wt::cluster
