#include "sim/cluster/dump/dumper.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "sim/cluster/commands/open_transactions.h"
#include "sim/cluster/dump/metadata.h"
#include "sim/cluster/dump/registry_lines.h"
#include "sim/cluster/dump/restart.h"
#include "sim/cluster/events.h"
#include "sim/cluster/replication.h"
#include "sim/cluster/transactions.h"
#include "sim/controller/names.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/kafka/groups/options.h"
#include "sim/kafka/transactions/settings.h"

namespace wt::cluster::dump {
namespace {

constexpr std::size_t kDumpPage_bytes = std::size_t{4} << 20;
// No client is served while a page is made, and the saves of `serve --data` come unasked.
constexpr std::size_t kSavedPage_bytes = std::size_t{128} << 10;
// With latency each read takes time, and a caller waits only so long for a page.
constexpr int kReadsPerPage = 200;
constexpr std::size_t kMaxDumpedBatch_bytes = std::size_t{64} << 20;

std::string label_of(const PartitionFields& place) {
  return absl::StrCat(place.topic, "-", place.partition);
}

Status unreadable_log(const PartitionFields& place, const std::string& problem) {
  return make_status(StatusCode::kUnavailable,
                     "The partition " + label_of(place) + " cannot be dumped: " + problem + ".");
}

bool is_committed(const broker::TransactionIndex& transactions,
                  const std::set<broker::TransactionOwner>& committing, const formats::EntryHeader& entry) {
  if (entry.control) return false;
  if (!entry.transactional) return true;
  const std::optional<std::int64_t> open_since = transactions.open_since(broker::owner_of(entry));
  return !transactions.is_aborted(entry) &&
         (!open_since || entry.base_offset < *open_since || committing.contains(broker::owner_of(entry)));
}

bool is_pulsar_marker(const formats::Entry& entry) {
  if (entry.header.kind != formats::PayloadKind::kPulsarEntry) return false;
  const StatusOr<formats::PulsarPayload> message = formats::read_pulsar_payload(entry.payload);
  return message.ok() && message->metadata.marker_type;
}

std::vector<TransactionView> decided_commits(Cluster& cluster) {
  std::vector<TransactionView> decided;
  for (const std::string& id : transactional_ids(cluster)) {
    std::optional<TransactionView> found = find_transaction(cluster, id);
    if (found && (found->state == "PrepareCommit" || found->state == "COMMITTING"))
      decided.push_back(*std::move(found));
  }
  return decided;
}

// Records count before their marker has come, but committed offsets and Pulsar's acknowledgements do not.
bool awaits_positions(const TransactionView& commit) {
  return commit.state == "COMMITTING" || std::ranges::any_of(commit.partitions, [](const auto& partition) {
           return partition.topic == kafka::kOffsetsTopic && !partition.ended;
         });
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
  steps->add("the leaders, the coordinators and the markers of committed transactions",
             [this, &own = *steps] {
               if (!has_begun_ && !is_ready(own)) return false;
               if (!std::exchange(has_begun_, true)) begin();
               return continue_page(own);
             });
  Steps::run(steps, [self = shared_from_this(), done = std::move(done)](const Status& status) {
    done(status.ok() ? StatusOr<Page>(self->take_page()) : StatusOr<Page>(status));
  });
}

bool Dumper::includes(const std::string& topic) const {
  return !controller::is_internal_topic(topic) &&
         (options_.topics.empty() || options_.topics.contains(topic));
}

std::size_t Dumper::page_bytes() const {
  return options_.is_for_restart ? kSavedPage_bytes : kDumpPage_bytes;
}

// A dump that lacked a partition or a group would look complete, so it fails instead.
bool Dumper::is_ready(Steps& steps) const {
  bool is_ready = true;
  bool has_open_transactions = false;
  const auto require_leaders = [&](const controller::TopicState& topic) {
    for (std::int32_t index = 0; index < topic.partition_count(); ++index) {
      const std::int32_t leader = topic.partition(index)->leader;
      if (leader < 0 && cluster_.settled())
        steps.fail(unreadable_log({topic.name, index}, "it has no leader"));
      const std::shared_ptr<broker::Partition> partition = open_partition(cluster_, topic.name, index);
      is_ready = is_ready && partition != nullptr &&
                 (topic.name != kafka::kOffsetsTopic || is_coordinator_ready(cluster_, leader, index));
      has_open_transactions =
          has_open_transactions || (is_ready && !partition->transactions().open().empty());
    }
  };
  const controller::ImagePtr image = cluster_.image();
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (options_.is_for_restart || topic.name == kafka::kOffsetsTopic || includes(topic.name))
      require_leaders(topic);
  });
  // After a restart, the coordinators complete their transactions themselves.
  if (options_.is_for_restart) return is_ready;
  // Only its coordinator knows whether a transaction that is open in a partition has been committed.
  for (const std::string_view name : {kafka::kTransactionsTopic, controller::kPulsarCoordinatorTopic}) {
    if (has_open_transactions && image->topic(name) != nullptr) require_leaders(*image->topic(name));
  }
  return is_ready && (!has_open_transactions || commands::are_coordinators_ready(cluster_)) &&
         std::ranges::none_of(decided_commits(cluster_), awaits_positions);
}

void Dumper::count_decided_commits() {
  for (const TransactionView& commit : decided_commits(cluster_)) {
    const broker::TransactionOwner owner{broker::TransactionKind::kafka,
                                         static_cast<std::uint64_t>(commit.producer_id)};
    for (Log& log : logs_) {
      const auto is_here = [&log](const TransactionView::Partition& one) {
        return one.partition == log.bounds.partition && one.topic == log.bounds.topic;
      };
      if (log.transactions.open_since(owner) && std::ranges::any_of(commit.partitions, is_here))
        log.committing.insert(owner);
    }
  }
}

void Dumper::append_end() {
  EndLine end;
  if (options_.is_for_restart)
    end.checksum = extend_checksum(checksum_, std::string_view(text_).substr(taken_bytes_));
  append_line(text_, end);
}

void Dumper::begin() {
  if (options_.is_for_restart) observe(cluster_.kernel(), events::SaveStart{});
  append_line(text_, HeaderLine{options_.is_for_restart ? kSavedFormatVersion : kFormatVersion});
  if (options_.is_for_restart) append_line(text_, cluster_line(cluster_, options_.is_shut_down));
  append_metadata_lines(text_, cluster_, options_.is_for_restart, notes_);
  append_registry_lines(text_, cluster_);
  const controller::ImagePtr image = cluster_.image();
  bool has_compacted_copy = false;
  std::set<Uuid> topic_ids;
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (!includes(topic.name) && !options_.is_for_restart) return;
    topic_ids.insert(topic.topic_id);
    if (options_.is_for_restart) {
      append_saved_topic(text_, *image, topic);
    } else {
      append_line(text_, topic_line(*image, topic));
    }
    for (std::int32_t index = 0; index < topic.partition_count(); ++index)
      add_log(topic, index, has_compacted_copy);
  });
  append_pulsar_schema_lines(text_, cluster_, options_.topics);
  append_committed_offsets();
  note_losses(cluster_, topic_ids, notes_);
  if (has_compacted_copy) notes_.emplace_back("The copies that Pulsar's compaction has made are left out.");
  count_decided_commits();
  if (options_.is_for_restart) {
    // The cleaner gets the least time to spoil the logs that are read first.
    std::stable_partition(logs_.begin(), logs_.end(), [](const Log& log) { return log.is_compacted; });
    return;
  }
  const auto open = std::ranges::find_if(
      logs_, [](const Log& log) { return log.transactions.open().size() > log.committing.size(); });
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
  log.is_internal = !includes(topic.name);
  log.is_compacted = partition->settings().compacted;
  if (options_.is_for_restart) {
    log.saved = log_line(cluster_, topic.topic_id, *partition);
    log.bounds.end_offset = log.saved->end_offset;
  }
  if (log.saved || partition->high_watermark() > 0 || partition->is_sealed() || !log.cursors.empty())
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
  if (has_share_groups && !options_.is_for_restart)
    notes_.emplace_back(
        "Share groups are left out. After a load they start at share.auto.offset.reset, so they skip or "
        "repeat "
        "records.");
}

// Writes what needs no reading, and starts the next read unless the page is full.
bool Dumper::continue_page(Steps& steps) {
  while (!logs_.empty() && text_.size() - taken_bytes_ < page_bytes() && reads_ < kReadsPerPage) {
    Log& log = logs_.front();
    if (!std::exchange(log.has_begun, true)) {
      if (log.saved) append_line(text_, *log.saved);
      const bool is_used = *log.bounds.end_offset > 0 || log.bounds.terminated || !log.cursors.empty();
      if (is_used && !log.is_internal) append_line(text_, log.bounds);
    }
    if (log.next_offset >= *log.bounds.end_offset) {
      if (log.is_internal) log.cursors.clear();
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
  if (logs_.empty() && !std::exchange(has_ended_, true)) append_end();
  return true;
}

Task<Status> Dumper::read_on(Log& log) {
  const auto partition = open_partition(cluster_, log.bounds.topic, log.bounds.partition);
  if (partition == nullptr) co_return ok_status();  // The next step waits for the new leader.
  broker::LogReadLimits limits;
  limits.upper_offset = *log.bounds.end_offset;
  limits.max_bytes = page_bytes() / 4;
  limits.first_may_overflow = true;
  if (partition->log().end_offset() < limits.upper_offset)
    co_return unreadable_log(log.bounds, "it was truncated meanwhile");
  // What retention deletes during the dump becomes a gap.
  log.next_offset = std::max(log.next_offset, partition->log_start_offset());
  if (log.next_offset >= limits.upper_offset) co_return ok_status();
  const StatusOr<broker::LogRead> read = co_await partition->read(log.next_offset, limits);
  if (!read.ok()) {
    const bool is_trimmed = log.next_offset < partition->log_start_offset();
    co_return is_trimmed ? ok_status() : unreadable_log(log.bounds, std::string(message_of(read.status())));
  }
  // The cleaner may have dropped a key's record for a newer one that this dump does not have.
  if (log.saved && partition->clean_end_offset() > limits.upper_offset)
    co_return unreadable_log(log.bounds, "it was compacted meanwhile");
  if (read->entries.empty()) log.next_offset = limits.upper_offset;
  for (const formats::Entry& entry : read->entries) {
    const bool has_lines = !log.is_internal && is_committed(log.transactions, log.committing, entry.header) &&
                           !is_pulsar_marker(entry);
    if (log.saved)
      append_batch_line(text_, entry, has_lines && entry.header.base_offset >= log.next_offset,
                        log.saved->ledger_id.has_value());
    if (has_lines) {
      if (Status appended = append_entry(log, entry); !appended.ok()) co_return appended;
    }
    log.next_offset = entry.header.next_offset();
    if (text_.size() - taken_bytes_ >= page_bytes()) break;
  }
  co_return ok_status();
}

Status Dumper::append_entry(Log& log, const formats::Entry& entry) {
  const formats::EntryHeader& stored = entry.header;
  if (stored.kind == formats::PayloadKind::kPulsarEntry) {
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
  const std::size_t end = std::min(text_.find('\n', taken_bytes_ + 2 * page_bytes()), text_.size() - 1) + 1;
  Page page;
  page.text = text_.substr(taken_bytes_, end - taken_bytes_);
  taken_bytes_ = end;
  if (taken_bytes_ == text_.size()) {
    text_.clear();
    taken_bytes_ = 0;
  }
  if (options_.is_for_restart) checksum_ = extend_checksum(checksum_, page.text);
  total_bytes_ += std::ssize(page.text);
  page.is_last = has_ended_ && text_.empty();
  if (!page.is_last) return page;
  if (total_bytes_ > ParserLimits().file_bytes)
    notes_.emplace_back("The dump is too large to be loaded as one file.");
  page.notes = std::move(notes_);
  return page;
}

}  // namespace wt::cluster::dump
