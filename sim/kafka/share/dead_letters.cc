#include "sim/kafka/share/dead_letters.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/formats/records/batch_builder.h"
#include "sim/kafka/events.h"
#include "sim/kafka/handlers/partition_errors.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

// The backoffs add up to 16 s, which is about as long as Kafka tries.
constexpr int kDeadLetterAttempts = 12;
constexpr DurationNs kDeadLetterBackoff_ns = 4 * kMillisecond_ns;
constexpr DurationNs kDeadLetterTimeout_ns = 30 * kSecond_ns;
constexpr std::size_t kDeadLetterRead_bytes = std::size_t{1} << 20;
constexpr std::size_t kDeadLetterContent_bytes = std::size_t{64} << 20;
// This is the most that a record needs for its lengths, its attributes and the names of its headers.
constexpr std::size_t kDeadLetterOverhead_bytes = 256;

struct CopiedRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;

  std::size_t size_bytes() const { return (key ? key->size() : 0) + (value ? value->size() : 0); }
};

// The keys and values of the records below `end`.
struct CopiedRecords {
  std::map<std::int64_t, CopiedRecord> by_offset;
  std::int64_t end = 0;
};

std::optional<std::string> copy_bytes(const std::optional<std::span<const std::uint8_t>>& bytes) {
  if (!bytes) return std::nullopt;
  return std::string(bytes->begin(), bytes->end());
}

// A record that is gone, unreadable or larger than `max_bytes` gets a dead letter without key and value.
Task<CopiedRecords> copy_records(broker::Partition& source, std::int64_t from, std::int64_t end,
                                 std::size_t max_bytes) {
  CopiedRecords copied;
  copied.end = end;
  broker::LogReadLimits limits;
  limits.upper_offset = end;
  limits.max_bytes = kDeadLetterRead_bytes;
  limits.first_may_overflow = true;
  if (source.role() != broker::Role::leader) co_return copied;
  const StatusOr<broker::LogRead> read = co_await source.read(from, limits);
  if (!read.ok()) co_return copied;
  std::size_t copied_bytes = 0;
  for (const formats::Entry& entry : read->entries) {
    if (copied_bytes >= kDeadLetterRead_bytes) break;
    copied.end = std::clamp(entry.header.next_offset(), from + 1, end);
    const Slice batch = flatten(formats::project_kafka(entry));
    const auto header = formats::parse_batch_header(batch.bytes());
    if (!header.ok() || header->control()) continue;
    const auto records = formats::BatchRecords::open(batch, *header, kDeadLetterContent_bytes);
    if (!records.ok()) continue;
    formats::RecordReader reader(*header, records->bytes());
    formats::RecordView record;
    while (reader.next(record)) {
      const std::int64_t offset = entry.header.base_offset + record.offset_delta;
      if (offset < from || offset >= end || record.size_bytes > max_bytes) continue;
      copied.by_offset[offset] = {copy_bytes(record.key), copy_bytes(record.value)};
      copied_bytes += record.size_bytes;
    }
  }
  co_return copied;
}

// Returns why the topic must not be written to, or an empty text.
std::string dead_letter_obstacle(const broker::Broker& broker, const std::string& topic) {
  const config::Resolver configs = controller::topic_configs(broker.image(), topic, broker.id());
  const std::string prefix(configs.get(config::broker::kErrorsDeadletterqueueTopicNamePrefix));
  if (!topic.starts_with(prefix)) {
    return absl::StrCat("its name does not begin with '", prefix, "', as ",
                        std::string(config::broker::kErrorsDeadletterqueueTopicNamePrefix.name), " demands");
  }
  if (broker.image().topic(topic) != nullptr) {
    if (configs.get(config::topic::kErrorsDeadletterqueueGroupEnable)) return "";
    return absl::StrCat("it lacks the config ",
                        std::string(config::topic::kErrorsDeadletterqueueGroupEnable.name), "=true");
  }
  if (configs.get(config::broker::kErrorsDeadletterqueueAutoCreateTopicsEnable)) return "";
  return absl::StrCat("it does not exist, and ",
                      std::string(config::broker::kErrorsDeadletterqueueAutoCreateTopicsEnable.name),
                      " is false");
}

}  // namespace

struct DeadLetterQueues::Job {
  std::string group;
  std::string topic;  // It is the dead-letter topic.
  broker::PartitionIdentity source;
  ShareWindow::DeadRange range;

  // Returns the job for the offsets from `first` to before `end`.
  Job part(std::int64_t first, std::int64_t end) const {
    Job narrowed = *this;
    narrowed.range.first_offset = first;
    narrowed.range.last_offset = end - 1;
    return narrowed;
  }

  void trace_outcome(Process& process, ErrorCode code) const {
    process.trace("share.dead_letters.range"_label, hash_text(source.name()), range.first_offset,
                  range.last_offset + 1 - range.first_offset);
    const TraceValue who = hash_text(group);
    process.trace("share.dead_letters"_label, who, hash_text(topic), code);
    observe(process, events::DeadLetters{group, source, range.first_offset,
                                         range.last_offset + 1 - range.first_offset, topic, code});
  }

  void add(std::int64_t offset, const CopiedRecord& copied, std::int64_t now_ms,
           formats::BatchBuilder& builder) const {
    const std::string partition_text = std::to_string(source.index);
    const std::string offset_text = std::to_string(offset);
    const std::string count_text = std::to_string(range.delivery_count);
    formats::NewRecord record;
    record.timestamp_ms = now_ms;
    record.key = copied.key;
    record.value = copied.value;
    record.headers = {
        {"__dlq.errors.topic", source.topic},
        {"__dlq.errors.partition", partition_text},
        {"__dlq.errors.offset", offset_text},
        {"__dlq.errors.group", group},
        {"__dlq.errors.delivery.count", count_text},
        {"__dlq.errors.message",
         range.is_rejected ? "Offset rejected by client." : "Offset delivery count exceeded the threshold."}};
    builder.add(record);
  }
};

DeadLetterQueues::DeadLetterQueues(broker::Broker& broker, broker::Peers& peers)
    : broker_(broker), peers_(peers) {
  peers_.serve<DeadLetterAppend>(*this);
}

void DeadLetterQueues::warn_of_loss(const Job& job, const std::string& why) {
  warn(broker_.process().kernel(), WarningKind::dropped_dead_letter, "dead letters of " + job.group,
       absl::StrCat("The share group '", job.group, "' has dropped a record instead of writing it to '",
                    job.topic, "', because ", why, "."));
}

// Creates the topic if that is allowed, and returns whether it may be written to.
Task<bool> DeadLetterQueues::find_topic(const Job& job) {
  if (const std::string why = dead_letter_obstacle(broker_, job.topic); !why.empty()) {
    warn_of_loss(job, why);
    co_return false;
  }
  if (broker_.image().topic(job.topic) != nullptr) co_return true;
  controller::CreateTopics request;
  controller::CreateTopics::Topic& topic = request.topics.emplace_back();
  topic.name = job.topic;
  topic.configs.push_back({std::string(config::topic::kErrorsDeadletterqueueGroupEnable.name), "true"});
  topic.configs.push_back({std::string(config::topic::kMessageTimestampType.name), "CreateTime"});
  const auto response = co_await broker_.follower().ask(request, kDeadLetterTimeout_ns);
  if (!response.ok()) co_return false;
  const controller::Error& error = response->results.front().error;
  if (error.ok() || error.code == ErrorCode::kTopicAlreadyExists) co_return true;
  warn_of_loss(job, "it cannot be created (" + error.message + ")");
  co_return false;
}

// As in Kafka, only a missing leader or response is worth another attempt, which may write a duplicate.
Task<void> DeadLetterQueues::append(const Job& job, const Slice& batch) {
  using broker::Refusal;
  Process& process = broker_.process();
  Refusal refusal = Refusal::not_leader;
  bool may_be_written = false;
  for (int attempt = 0; attempt < kDeadLetterAttempts; ++attempt) {
    const DurationNs backoff_ns = kDeadLetterBackoff_ns << attempt;
    if (attempt > 0) co_await process.sleep(backoff_ns, TimerKind::park);
    const controller::TopicState* const topic = broker_.image().topic(job.topic);
    if (topic == nullptr) continue;
    const std::int32_t partition = job.source.index % topic->partition_count();
    const std::int32_t leader = topic->partition(partition)->leader;
    const broker::PeerCall about;
    auto message =
        std::make_unique<Message<DeadLetterAppend>>(DeadLetterAppend{{topic->topic_id, partition}, batch});
    const auto response = co_await peers_.ask(leader, about, std::move(message));
    if (response.ok()) refusal = response->refusal;
    may_be_written |= response.ok() ? refusal == Refusal::storage_unknown : leader >= 0;
    if (refusal != Refusal::not_leader && refusal != Refusal::opening) break;
  }
  const ErrorCode code = refusal == Refusal::bad_batch ? ErrorCode::kInvalidRecord : error_of(refusal);
  job.trace_outcome(process, refusal != Refusal::none && may_be_written ? ErrorCode::kRequestTimedOut : code);
  if (refusal == Refusal::bad_batch)
    warn_of_loss(job, "it is compacted and the record has no key, or the record exceeds max.message.bytes");
}

Task<void> DeadLetterQueues::write(const std::string& group, broker::Partition& source,
                                   const ShareWindow::DeadRange& range) {
  const config::Resolver of_group = controller::group_configs(broker_.image(), group, broker_.id());
  const bool copies = of_group.get(config::group::kErrorsDeadletterqueueCopyRecordEnable);
  const Job job{group, std::string(of_group.get(config::group::kErrorsDeadletterqueueTopicName)),
                source.identity(), range};
  // Deleted records get no dead letters, and a state that a client has written may lie beyond the log.
  std::int64_t offset = std::max(range.first_offset, source.log_start_offset());
  const std::int64_t end = std::min(range.last_offset + 1, source.log_end_offset());
  if (job.topic.empty() || offset >= end) co_return;
  const bool has_topic = co_await find_topic(job);
  if (!has_topic) {
    const bool exists = broker_.image().topic(job.topic) != nullptr;
    job.part(offset, end)
        .trace_outcome(broker_.process(),
                       exists ? ErrorCode::kInvalidConfig : ErrorCode::kUnknownTopicOrPartition);
    co_return;
  }
  const auto max_bytes =
      static_cast<std::size_t>(controller::topic_configs(broker_.image(), job.topic, broker_.id())
                                   .get(config::topic::kMaxMessageBytes));
  const std::size_t overhead_bytes = kDeadLetterOverhead_bytes + job.group.size() + job.source.topic.size();
  CopiedRecords copied;
  while (offset < end) {
    if (copies && offset >= copied.end) copied = co_await copy_records(source, offset, end, max_bytes);
    formats::BatchBuilder builder;
    const std::int64_t first = offset;
    for (; offset < (copies ? copied.end : end); ++offset) {
      const CopiedRecord& record = copied.by_offset[offset];
      const bool fits = builder.size_bytes() + record.size_bytes() + overhead_bytes <= max_bytes;
      if (!fits && builder.record_count() > 0) break;
      job.add(offset, record, to_ms(broker_.process().now()), builder);
      copied.by_offset.erase(offset);
    }
    const Slice batch = builder.build();
    const Job part = job.part(first, offset);
    co_await append(part, batch);
  }
}

Task<DeadLetterAppend::Response> DeadLetterQueues::answer(const DeadLetterAppend& call) {
  DeadLetterAppend::Response response;
  const broker::Found found = broker_.find(call.partition.first, call.partition.second);
  if (found.partition == nullptr || !found.partition->settings().entry_format) co_return response;
  broker::AdmissionOptions admission;
  admission.all_in_sync = true;
  // The sender would take a later response for a lost one, and write the records again.
  admission.replication_timeout_ns = kDeadLetterTimeout_ns - kSecond_ns;
  const broker::ProduceResult result = co_await found.partition->produce(call.batch, admission);
  response.refusal = result.refusal;
  co_return response;
}

}  // namespace wt::kafka
