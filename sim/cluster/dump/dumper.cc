#include "sim/cluster/dump/dumper.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/metadata.h"
#include "sim/cluster/dump/registry_lines.h"
#include "sim/cluster/replication.h"
#include "sim/controller/names.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/kafka/groups/options.h"

namespace wt::cluster::dump {
namespace {

constexpr std::size_t kDumpPage_bytes = std::size_t{4} << 20;
// With latency each read takes time, and a caller waits only so long for a page.
constexpr int kReadsPerPage = 200;
constexpr std::size_t kDumpRead_bytes = std::size_t{1} << 20;
constexpr std::size_t kMaxDumpedBatch_bytes = std::size_t{64} << 20;

std::string label_of(const PartitionFields& place) {
  return absl::StrCat(place.topic, "-", place.partition);
}

Status unreadable_log(const PartitionFields& place, const std::string& problem) {
  return make_status(StatusCode::kUnavailable,
                     "The partition " + label_of(place) + " cannot be dumped: " + problem + ".");
}

bool is_committed(const broker::TransactionIndex& transactions, const formats::EntryHeader& entry) {
  if (entry.control) return false;
  if (!entry.transactional) return true;
  const std::optional<std::int64_t> open_since = transactions.open_since(broker::owner_of(entry));
  return !transactions.is_aborted(entry) && (!open_since || entry.base_offset < *open_since);
}

bool is_coordinator_ready(const Cluster& cluster, std::int32_t broker, std::int32_t index) {
  const auto& shards = cluster.group_coordinator(broker)->shards();
  const auto shard = shards.find(index);
  return shard != shards.end() && shard->second->state() == kafka::GroupShard::State::ready;
}

// `serve --data` makes such a loss permanent, so a dump must not keep quiet about it.
void note_losses(Cluster& cluster, const std::set<Uuid>& topic_ids, std::vector<std::string>& notes) {
  if (cluster.replication() == nullptr) return;
  for (const broker::replicated::Loss& loss : cluster.replication()->oracle().losses()) {
    if (loss.acknowledged == 0 || !topic_ids.contains(loss.topic_id)) continue;
    notes.push_back("The dump lacks acknowledged records that the cluster has lost, for example in " +
                    label_of({loss.topic, loss.partition}) + ".");
    return;
  }
}

}  // namespace

void Dumper::next_page(std::function<void(StatusOr<Page>)> done) {
  const auto steps = std::make_shared<Steps>(cluster_);
  reads_ = 0;
  steps->add("the leaders and coordinators", [this, &own = *steps] {
    if (!has_begun_ && !is_ready(own)) return false;
    if (!std::exchange(has_begun_, true)) begin();
    return continue_page(own);
  });
  Steps::run(steps, [self = shared_from_this(), done = std::move(done)](const Status& status) {
    done(status.ok() ? StatusOr<Page>(self->take_page()) : StatusOr<Page>(status));
  });
}

bool Dumper::includes(const std::string& topic) const {
  return !controller::is_internal_topic(topic) && (topics_.empty() || topics_.contains(topic));
}

// A dump that lacked a partition or a group would look complete, so it fails instead.
bool Dumper::is_ready(Steps& steps) const {
  bool is_ready = true;
  cluster_.image()->for_each_topic([&](const controller::TopicState& topic) {
    const bool has_groups = topic.name == kafka::kOffsetsTopic;
    for (std::int32_t index = 0; (has_groups || includes(topic.name)) && index < topic.partition_count();
         ++index) {
      const std::int32_t leader = topic.partition(index)->leader;
      if (leader < 0 && cluster_.settled())
        steps.fail(unreadable_log({topic.name, index}, "it has no leader"));
      is_ready = is_ready && open_partition(cluster_, topic.name, index) != nullptr &&
                 (!has_groups || is_coordinator_ready(cluster_, leader, index));
    }
  });
  return is_ready;
}

void Dumper::begin() {
  append_line(text_, HeaderLine());
  append_metadata_lines(text_, cluster_, notes_);
  append_registry_lines(text_, cluster_);
  const controller::ImagePtr image = cluster_.image();
  bool has_compacted_copy = false;
  std::set<Uuid> topic_ids;
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (!includes(topic.name)) return;
    topic_ids.insert(topic.topic_id);
    append_topic_line(text_, *image, topic);
    for (std::int32_t index = 0; index < topic.partition_count(); ++index)
      add_log(topic, index, has_compacted_copy);
  });
  append_pulsar_schema_lines(text_, cluster_, topics_);
  append_committed_offsets();
  note_losses(cluster_, topic_ids, notes_);
  if (has_compacted_copy) notes_.emplace_back("The copies that Pulsar's compaction has made are left out.");
  const auto open =
      std::ranges::find_if(logs_, [](const Log& log) { return !log.transactions.open().empty(); });
  if (open != logs_.end())
    notes_.push_back("The records of open transactions are left out, for example in " +
                     label_of(open->bounds) + ".");
}

void Dumper::add_log(const controller::TopicState& topic, std::int32_t index, bool& has_compacted_copy) {
  const std::shared_ptr<broker::Partition> partition = open_partition(cluster_, topic.name, index);
  Log log;
  log.bounds = {{topic.name, index},
                partition->log_start_offset(),
                partition->high_watermark(),
                flag_of(partition->is_sealed())};
  log.topic_id = topic.topic_id;
  log.next_offset = partition->log_start_offset();
  log.transactions = partition->transactions();
  if (cluster_.options().pulsar) log.cursors = stored_cursors(cluster_, topic, index, has_compacted_copy);
  if (partition->high_watermark() > 0 || partition->is_sealed() || !log.cursors.empty())
    logs_.push_back(std::move(log));
}

void Dumper::append_committed_offsets() {
  const controller::ImagePtr image = cluster_.image();
  bool has_share_groups = false;
  for (const std::string& id : cluster_.groups()) {
    const std::optional<GroupView> group = cluster_.group(id);
    has_share_groups = has_share_groups || (group && group->kind == "share");
    if (!group || group->kind == "share") continue;
    for (const GroupView::Offset& offset : group->offsets) {
      if (!includes(offset.topic) || image->partition(offset.topic, offset.partition) == nullptr) continue;
      const auto metadata = offset.metadata.empty() ? std::nullopt : std::optional(offset.metadata);
      append_line(text_, CommittedOffsetLine{{offset.topic, offset.partition}, id, offset.offset, metadata});
    }
  }
  if (has_share_groups)
    notes_.emplace_back(
        "Share groups are left out. After a load they start at share.auto.offset.reset, so they skip or "
        "repeat "
        "records.");
}

// Writes what needs no reading, and starts the next read unless the page is full.
bool Dumper::continue_page(Steps& steps) {
  while (!logs_.empty() && text_.size() - taken_bytes_ < kDumpPage_bytes && reads_ < kReadsPerPage) {
    Log& log = logs_.front();
    if (!std::exchange(log.has_begun, true)) append_line(text_, log.bounds);
    if (log.next_offset >= *log.bounds.end_offset) {
      for (CursorTranslation& cursor : log.cursors) append_line(text_, cursor.finish(*log.bounds.end_offset));
      logs_.pop_front();
      continue;
    }
    const controller::ImagePtr image = cluster_.image();
    if (image->topic(log.topic_id) == nullptr)
      steps.fail(unreadable_log(log.bounds, "it was deleted meanwhile"));
    const auto partition = open_partition(cluster_, log.bounds.topic, log.bounds.partition);
    if (partition == nullptr) return false;
    ++reads_;
    steps.start(cluster_.broker(partition->identity().broker)->process(),
                [self = shared_from_this(), &log] { return self->read_on(log); });
    steps.add("the leader of " + label_of(log.bounds), [this, &steps] { return continue_page(steps); });
    return true;
  }
  if (logs_.empty() && !std::exchange(has_ended_, true)) append_line(text_, EndLine());
  return true;
}

Task<Status> Dumper::read_on(Log& log) {
  const auto partition = open_partition(cluster_, log.bounds.topic, log.bounds.partition);
  if (partition == nullptr) co_return ok_status();  // The next step waits for the new leader.
  broker::LogReadLimits limits;
  limits.upper_offset = *log.bounds.end_offset;
  limits.max_bytes = kDumpRead_bytes;
  limits.first_may_overflow = true;
  if (partition->log_end_offset() < limits.upper_offset)
    co_return unreadable_log(log.bounds, "it was truncated meanwhile");
  // What retention deletes during the dump becomes a gap.
  log.next_offset = std::max(log.next_offset, partition->log_start_offset());
  if (log.next_offset >= limits.upper_offset) co_return ok_status();
  const StatusOr<broker::LogRead> read = co_await partition->read(log.next_offset, limits);
  if (!read.ok()) {
    const bool is_trimmed = log.next_offset < partition->log_start_offset();
    co_return is_trimmed ? ok_status() : unreadable_log(log.bounds, std::string(message_of(read.status())));
  }
  if (read->entries.empty()) log.next_offset = limits.upper_offset;
  for (const formats::Entry& entry : read->entries) {
    if (is_committed(log.transactions, entry.header)) {
      if (Status appended = append_entry(log, entry); !appended.ok()) co_return appended;
    }
    log.next_offset = entry.header.next_offset();
    if (text_.size() - taken_bytes_ >= kDumpPage_bytes) break;
  }
  co_return ok_status();
}

Status Dumper::append_entry(Log& log, const formats::Entry& entry) {
  const formats::EntryHeader& stored = entry.header;
  if (stored.kind == formats::PayloadKind::kPulsarEntry) {
    const StatusOr<formats::PulsarPayload> message = formats::read_pulsar_payload(entry.payload);
    if (message.ok() && message->metadata.marker_type) return ok_status();  // No consumer gets a marker.
    append_line(text_, PulsarEntryLine{{log.bounds.topic, log.bounds.partition},
                                       stored.base_offset,
                                       absl::Base64Escape(std::string(entry.payload.text()))});
    for (CursorTranslation& cursor : log.cursors) {
      for (std::int64_t offset = stored.base_offset; offset < stored.next_offset(); ++offset)
        cursor.see(stored, offset);
    }
    return ok_status();
  }
  const Slice batch = flatten(formats::project_kafka(entry));
  const StatusOr<formats::BatchHeader> header = formats::parse_batch_header(batch.bytes());
  const StatusOr<formats::BatchRecords> content =
      header.ok() ? formats::BatchRecords::open(batch, *header, kMaxDumpedBatch_bytes) : header.status();
  if (!content.ok()) return unreadable_log(log.bounds, std::string(message_of(content.status())));
  const std::string start = record_line_start(log.bounds.topic, log.bounds.partition);
  // A broker stores whatever offset deltas a client sends, but a file needs offsets that ascend.
  const bool is_whole = header->record_count == stored.record_count;
  formats::RecordReader reader(*header, content->bytes());
  formats::RecordView record;
  std::int64_t next = log.next_offset;
  for (std::int64_t index = 0; reader.next(record); ++index) {
    const std::int64_t offset = stored.base_offset + (is_whole ? index : record.offset_delta);
    if (offset < next || offset > stored.last_offset()) continue;
    next = offset + 1;
    append_record_line(text_, start, offset, header->timestamp_type(), record);
    for (CursorTranslation& cursor : log.cursors) cursor.see(stored, offset);
  }
  return reader.ok() ? ok_status() : unreadable_log(log.bounds, reader.error());
}

Page Dumper::take_page() {
  const std::size_t end =
      std::min(text_.find('\n', taken_bytes_ + 2 * kDumpPage_bytes), text_.size() - 1) + 1;
  Page page;
  page.text = text_.substr(taken_bytes_, end - taken_bytes_);
  taken_bytes_ = end;
  if (taken_bytes_ == text_.size()) {
    text_.clear();
    taken_bytes_ = 0;
  }
  total_bytes_ += std::ssize(page.text);
  page.is_last = has_ended_ && text_.empty();
  if (!page.is_last) return page;
  if (total_bytes_ > ParserLimits().file_bytes)
    notes_.emplace_back("The dump is too large to be loaded as one file.");
  page.notes = std::move(notes_);
  return page;
}

}  // namespace wt::cluster::dump
