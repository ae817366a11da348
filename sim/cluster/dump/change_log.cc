#include "sim/cluster/dump/change_log.h"

#include <algorithm>
#include <limits>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/broker/events.h"
#include "sim/cluster/dump/metadata.h"
#include "sim/cluster/dump/pulsar_lines.h"
#include "sim/cluster/dump/registry_lines.h"
#include "sim/cluster/dump/restart.h"
#include "sim/cluster/dump/saved_cluster.h"
#include "sim/cluster/dump/steps.h"
#include "sim/formats/text/utf8.h"
#include "sim/pulsar/compaction/compaction.h"
#include "sim/pulsar/schemas/records.h"
#include "sim/registry/records.h"
#include "sim/stream/inspect.h"
#include "sim/stream/keys.h"

namespace wt::cluster::dump {
namespace {

// Returns what the keys of all partitions' cursors begin with.
std::string cursor_root_of(const std::string& cluster_id) {
  const std::string prefix = stream::cursor_prefix(cluster_id, {});
  return prefix.substr(0, prefix.rfind('/', prefix.size() - 2) + 1);
}

std::string schema_root_of(const std::string& cluster_id) {
  std::string root = pulsar::schema_prefix(cluster_id, "");
  root.pop_back();
  return root;
}

std::string text_of_part(Cluster& cluster, const std::string& part) {
  const controller::ImagePtr image = cluster.image();
  const std::string topic = part.substr(part.find(' ') + 1);
  std::string text;
  std::vector<std::string> unused_notes;
  if (part == kClusterPart) append_line(text, cluster_line(cluster, false));
  if (part == kMetadataPart) append_metadata_lines(text, cluster, true, unused_notes);
  if (part == kRegistryPart) append_registry_lines(text, cluster);
  if (part.starts_with(kSchemasPart)) append_pulsar_schema_lines(text, cluster, topic);
  if (part.starts_with(kTopicPart) && image->topic(topic) != nullptr)
    append_saved_topic(text, *image, *image->topic(topic));
  return text;
}

}  // namespace

std::int64_t kept_bytes(Cluster& cluster) {
  std::int64_t sum_bytes = 0;
  cluster.image()->for_each_topic([&](const controller::TopicState& topic) {
    for (std::int32_t index = 0; index < topic.partition_count(); ++index) {
      if (const auto partition = open_partition(cluster, topic.name, index))
        sum_bytes += partition->size_bytes();
    }
  });
  return sum_bytes;
}

ChangeLog::ChangeLog(Cluster& cluster, OnSave on_save)
    : cluster_(cluster),
      on_save_(std::move(on_save)),
      cursor_root_(cursor_root_of(cluster.cluster_id())),
      schema_root_(schema_root_of(cluster.cluster_id())),
      image_(std::make_shared<const controller::MetadataImage>()),
      changed_parts_{kClusterPart, kMetadataPart, kRegistryPart},
      observation_(cluster.kernel().observers(), *this) {
  cluster.metadata_store().set_listener([this](std::string_view key) { note_key(key); });
}

ChangeLog::~ChangeLog() {
  cluster_.metadata_store().set_listener(nullptr);
}

void ChangeLog::forget_taken() {
  if (std::exchange(is_taken_, false) || !has_save_) text_.clear();
}

const std::string& ChangeLog::take() {
  forget_taken();
  note_image();
  while (!changed_parts_.empty()) write_part(changed_parts_.extract(changed_parts_.begin()).value());
  while (!changed_cursors_.empty()) write_cursor(changed_cursors_.extract(changed_cursors_.begin()).value());
  if (!has_save_) text_.clear();
  if (!text_.empty())
    absl::StrAppend(&text_, R"({"type":")", kChangesEnd, R"(","checksum":)", extend_checksum(0, text_),
                    "}\n");
  is_taken_ = true;
  return text_;
}

void ChangeLog::on_save_start(const events::SaveStart& /*start*/) {
  on_save_(take());
  has_save_ = true;
}

// --- logs ---

// Returns null for a topic that is deleted or not persistent.
ChangeLog::Log* ChangeLog::log_of(const broker::Partition& leader) {
  const broker::PartitionIdentity& place = leader.identity();
  if (const auto known = logs_.find({place.topic_id, place.index}); known != logs_.end())
    return &known->second;
  const bool is_stored = leader.replicas() != nullptr || leader.ordinals().stream != 0;
  if (!is_stored || cluster_.image()->topic(place.topic_id) == nullptr) return nullptr;
  const Log log{absl::StrCat(R"({"type":")", kAppendChange, R"(","topic":")", place.topic_id.text(),
                             R"(","partition":)", place.index)};
  return &logs_.try_emplace({place.topic_id, place.index}, log).first->second;
}

void ChangeLog::on_append(const events::Append& append) {
  Log* const log = append.leader.replicas() == nullptr ? log_of(append.leader) : nullptr;
  if (log == nullptr) return;
  const formats::EntryHeader& header = append.entry.header;
  const auto is_retried = [&header](const formats::Entry& earlier) {
    return earlier.header.leader_epoch == header.leader_epoch &&
           earlier.header.base_offset >= header.base_offset;
  };
  std::vector<formats::Entry>& attempts = log->attempts;
  const bool goes_on = attempts.empty() || attempts.back().header.next_offset() <= header.base_offset;
  if (!goes_on) std::erase_if(attempts, is_retried);
  // They stay in the order of their offsets.
  const auto offset_of = [](const formats::Entry& entry) { return entry.header.base_offset; };
  attempts.insert(std::ranges::upper_bound(attempts, header.base_offset, {}, offset_of), append.entry);
}

void ChangeLog::on_log_change(const events::LogChange& change) {
  const broker::Partition& leader = change.leader;
  Log* const log = log_of(leader);
  if (log == nullptr) return;
  const bool is_replicated = leader.replicas() != nullptr;
  const bool leads = leader.role() == broker::Role::leader;
  // What a deposed leader of a replicated log still does will be undone.
  if (is_replicated && (!leads || leader.leader_epoch() < log->leader_epoch)) return;
  forget_taken();
  const bool is_new_leader = leads && leader.leader_epoch() > log->leader_epoch;
  if (is_replicated && is_new_leader) {
    log->end_offset = std::min(log->end_offset, leader.applied_end_offset());
    while (log->end_offset > std::max(log->start_offset, leader.log_start_offset()) &&
           log->epochs.epoch_at(log->end_offset - 1) != leader.epochs().epoch_at(log->end_offset - 1))
      --log->end_offset;
    log->epochs = leader.epochs();
  }
  if (is_new_leader) log->leader_epoch = leader.leader_epoch();
  if (is_new_leader || leader.log().start_offset() > log->start_offset ||
      (leader.is_sealed() && !log->is_sealed))
    write_bounds(*log, leader);
  if (is_replicated) {
    write_replicated_entries(*log, leader);
  } else if (leads) {
    write_committed_attempts(*log, leader);
  }
}

void ChangeLog::write_bounds(Log& log, const broker::Partition& leader) {
  log.start_offset = leader.log().start_offset();
  log.is_sealed = log.is_sealed || leader.is_sealed();
  LogLine line;
  line.topic = leader.identity().topic_id.text();
  line.partition = leader.identity().index;
  line.start_offset = log.start_offset;
  line.end_offset = log.end_offset;
  line.terminated = flag_of(log.is_sealed);
  line.leader_epoch = std::max(log.leader_epoch, 0);
  if (leader.replicas() == nullptr) {
    line.ledger_id = leader.ordinals().stream;
    line.start_entry_id = leader.ordinals().start;
  }
  append_line(text_, kBoundsChange, commands::write(line));
  log.end_offset = std::max(log.end_offset, log.start_offset);
}

void ChangeLog::write_committed_attempts(Log& log, const broker::Partition& leader) {
  const std::int64_t end_offset = leader.applied_end_offset();
  auto attempt = log.attempts.begin();
  for (; attempt != log.attempts.end() && attempt->header.base_offset < end_offset; ++attempt) {
    const formats::EntryHeader& header = attempt->header;
    if (!has_save_ || header.base_offset > log.end_offset || header.next_offset() <= log.end_offset ||
        header.leader_epoch != leader.epochs().epoch_at(log.end_offset))
      continue;
    append_batch_line(text_, *attempt, false, true, log.start_of_line);
    log.end_offset = header.next_offset();
  }
  log.attempts.erase(log.attempts.begin(), attempt);
  // A restart loads entries under the epochs of the earlier run, and the first save has them all.
  if (!has_save_) log.end_offset = std::max(log.end_offset, end_offset);
  WT_INVARIANT(log.end_offset >= end_offset, "change_log.complete",
               absl::StrCat(leader.identity().name(), ": no leader has appended offset ", log.end_offset));
}

void ChangeLog::write_replicated_entries(Log& log, const broker::Partition& leader) {
  broker::LogReadLimits limits;
  limits.upper_offset = leader.applied_end_offset();
  limits.max_bytes = std::numeric_limits<std::int32_t>::max();
  broker::LogRead read;
  while (has_save_ && log.end_offset < limits.upper_offset &&
         leader.read_cached(log.end_offset, limits, read) && !read.entries.empty()) {
    for (const formats::Entry& entry : read.entries)
      append_batch_line(text_, entry, false, false, log.start_of_line);
    log.end_offset = read.entries.back().header.next_offset();
  }
  log.end_offset = std::max(log.end_offset, limits.upper_offset);
}

// --- descriptions and cursors ---

void ChangeLog::note_key(std::string_view key) {
  if (key.starts_with(cursor_root_)) {
    changed_cursors_.emplace(key);
  } else if (key.starts_with(schema_root_)) {
    key.remove_prefix(schema_root_.size());
    changed_parts_.insert(kSchemasPart + std::string(key.substr(0, key.rfind('/'))));
  } else if (key.starts_with(registry::kRecordPrefix)) {
    changed_parts_.insert(kRegistryPart);
  }
}

void ChangeLog::note_image() {
  using controller::MetadataImage;
  using controller::TopicState;
  const controller::ImagePtr now = cluster_.image();
  if (now == image_ || now == nullptr) return;
  const controller::ImagePtr before = std::exchange(image_, now);
  MetadataImage::for_each_changed_topic(*before, *now, [this](const TopicState* was, const TopicState* is) {
    const TopicState& topic = is != nullptr ? *is : *was;
    changed_parts_.insert(kTopicPart + topic.name);
    if (was == nullptr || is == nullptr) changed_parts_.insert(kSchemasPart + topic.name);
    if (is == nullptr)
      logs_.erase(logs_.lower_bound({topic.topic_id, 0}), logs_.upper_bound({topic.topic_id, INT32_MAX}));
  });
  MetadataImage::for_each_changed_config(*before, *now, [this](const controller::ConfigResource& resource) {
    const bool is_of_topic = resource.first == controller::ConfigResourceType::topic;
    changed_parts_.insert(is_of_topic ? kTopicPart + resource.second : kMetadataPart);
  });
  // Images share what neither has changed.
  if (&before->quotas() != &now->quotas() || &before->scram_credentials() != &now->scram_credentials() ||
      now->acls().has_changed_since(before->acls()))
    changed_parts_.insert(kMetadataPart);
  if (before->next_producer_id() != now->next_producer_id()) changed_parts_.insert(kClusterPart);
}

// Only the lines between those that are the same at both ends are written.
void ChangeLog::write_part(const std::string& part) {
  std::vector<std::string> lines = absl::StrSplit(text_of_part(cluster_, part), '\n', absl::SkipEmpty());
  std::vector<std::string>& known = parts_[part];
  const auto [first_known, first] = std::ranges::mismatch(known, lines);
  const auto [last_known, last] = std::mismatch(known.rbegin(), std::reverse_iterator(first_known),
                                                lines.rbegin(), std::reverse_iterator(first));
  if (known != lines) {
    absl::StrAppend(&text_, R"({"type":")", kLinesChange, R"(","part":)",
                    json::serialize(json_view(as_utf8(part))), R"(,"at":)", first - lines.begin(),
                    R"(,"removes":)", last_known.base() - first_known, R"(,"lines":[)",
                    absl::StrJoin(first, last.base(), ","), "]}\n");
  }
  known = std::move(lines);
  if (known.empty()) parts_.erase(part);
}

void ChangeLog::write_cursor(const std::string& key) {
  const std::size_t name_at = key.find('/', cursor_root_.size()) + 1;
  const std::string name = key.substr(name_at);
  // A binding's key names its partition in the same way.
  std::string binding = stream::binding_key(cluster_.cluster_id(), {});
  binding.replace(cursor_root_.size(), std::string::npos, key, cursor_root_.size(),
                  name_at - 1 - cursor_root_.size());
  const std::optional<stream::PartitionKey> place = stream::key_of_binding(cluster_.cluster_id(), binding);
  if (!place || name == pulsar::kCompactionSubscription) return;
  absl::StrAppend(&text_, R"({"type":")", kCursorChange, R"(","topic":")", place->topic.text(),
                  R"(","partition":)", place->partition, R"(,"name":)",
                  json::serialize(json_view(as_utf8(name))));
  if (const std::optional<metadata::KeyValue> stored = cluster_.metadata_store().find(key))
    absl::StrAppend(&text_, R"(,"cursor":")", absl::Base64Escape(std::string(stored->value.text())), "\"");
  text_ += "}\n";
}

}  // namespace wt::cluster::dump
