#include "harness/check/traffic/stored_entries.h"

#include <algorithm>
#include <ranges>

#include "harness/check/traffic/stored_records.h"
#include "sim/broker/events.h"
#include "sim/pulsar/wire/commands_transaction.h"
#include "sim/traffic/events.h"

namespace wt::harness::traffic {
namespace {

bool is_of_pulsar(const formats::Entry& entry) {
  return entry.header.kind == formats::PayloadKind::kPulsarEntry;
}

}  // namespace

StoredEntries::Log* StoredEntries::find_log(const broker::Partition& leader) {
  std::deque<Log>& logs = logs_[leader.identity().topic][leader.identity().index];
  const auto found = std::ranges::find(logs, leader.identity().topic_id, &Log::topic_id);
  return found == logs.end() ? nullptr : &*found;
}

void StoredEntries::on_stored(const events::Stored& stored) {
  const broker::PartitionIdentity& identity = stored.leader.identity();
  const formats::Entry& entry = stored.entry;
  const formats::EntryHeader& header = entry.header;
  Log* log = find_log(stored.leader);
  if (log == nullptr)
    log = &logs_[identity.topic][identity.index].emplace_back(
        Log{identity.topic_id, history_.deliveries.size()});
  log->end = std::max(log->end, header.next_offset());
  if (header.control) {
    const auto open = open_.find(broker::owner_of(header));
    if (open == open_.end()) return;
    for (Written* const one : open->second[{identity.topic_id, identity.index}]) {
      one->state = wt::traffic::is_commit_marker(entry) ? WriteState::committed : WriteState::aborted;
      one->awaits_marker = false;
    }
    open->second.erase({identity.topic_id, identity.index});
    if (open->second.empty()) open_.erase(open);
  } else if (is_of_pulsar(entry) || header.transactional) {
    Written& written = log->by_offset[header.base_offset];
    written = {entry, is_of_pulsar(entry) ? codecs_.schema_of_entry(identity.topic, entry) : nullptr,
               header.transactional ? WriteState::open : WriteState::committed, header.transactional};
    if (!header.transactional) return;
    log->offsets[header.base_ordinal] = header.base_offset;
    open_[broker::owner_of(header)][{identity.topic_id, identity.index}].push_back(&written);
  }
}

void StoredEntries::on_trim(const events::Trim& trim) {
  if (Log* const log = find_log(trim.leader))
    log->start = std::max(log->start, trim.leader.log_start_offset());
}

void StoredEntries::on_transaction_decided(const events::TransactionDecided& decided) {
  using broker::TransactionKind;
  const pulsar::TxnId* const id = decided.of_pulsar;
  const auto open = open_.find(
      id != nullptr ? broker::TransactionOwner{TransactionKind::pulsar, id->sequence, id->coordinator}
                    : broker::TransactionOwner{TransactionKind::kafka,
                                               static_cast<std::uint64_t>(decided.of_kafka->producer.first)});
  if (open == open_.end()) return;
  for (const auto& [place, entries] : open->second) {
    for (Written* const one : entries) {
      // The topic of an earlier transaction with this producer id may have been deleted before its marker.
      if (one->state == WriteState::open)
        one->state = decided.commits ? WriteState::committed : WriteState::aborted;
    }
  }
}

// --- messages ---

void StoredEntries::add_records(const Written& written, const RecordPosition& first,
                                std::vector<WrittenRecord>& records) {
  wt::traffic::visit_records(written.entry, [&](const formats::RecordView& view) {
    WrittenRecord& record = records.emplace_back(written_record(
        wt::traffic::record_of({first.topic, first.partition}, first.offset + view.offset_delta, view)));
    cluster::commands::DecodedRecord decoded = codecs_.decode(first.topic, view, written.schema.get());
    record.key_json = std::move(decoded.key.json);
    record.value_json = std::move(decoded.value.json);
    record.value_error = decoded.value.error.value_or("");
  });
}

void StoredEntries::add_unread(std::vector<WrittenRecord>& read, const std::string& topic) {
  const controller::ImagePtr image = cluster_.image();
  const controller::TopicState* const present = image == nullptr ? nullptr : image->topic(topic);
  const std::size_t read_count = read.size();
  for (const auto& [partition, logs] : logs_[topic]) {
    std::int64_t shift = 0;
    for (const Log& log : logs | std::views::reverse) {
      const bool is_present = present != nullptr && present->topic_id == log.topic_id;
      if (!is_present && (present != nullptr || &log != &logs.back())) shift -= log.end;
      bool lacks_marker = false;
      for (const auto& [offset, written] : log.by_offset) {
        const bool is_deleted = !is_present || offset < log.start;
        // What an undecided transaction hides may never reach a consumer.
        if (!is_deleted && written.state == WriteState::open) break;
        lacks_marker = lacks_marker || written.awaits_marker;
        if ((is_deleted || lacks_marker) && is_of_pulsar(written.entry) &&
            written.state == WriteState::committed)
          add_records(written, {topic, partition, offset + shift}, read);
      }
    }
  }
  if (read.size() == read_count) return;
  // A deletion can lie inside an entry, or have followed the reading of the log.
  std::ranges::stable_sort(read, {}, &WrittenRecord::at);
  read.erase(std::ranges::unique(read, {}, &WrittenRecord::at).begin(), read.end());
}

// --- the other protocol's transactions ---

// Returns the last entry that begins at or before the position of the delivery, or null.
const StoredEntries::Written* StoredEntries::entry_of(std::size_t delivery) const {
  const Delivery& sent = history_.deliveries[delivery];
  if (!logs_.contains(sent.at.topic) || !logs_.at(sent.at.topic).contains(sent.at.partition)) return nullptr;
  for (const Log& log : logs_.at(sent.at.topic).at(sent.at.partition) | std::views::reverse) {
    if (log.first_delivery > delivery) continue;
    if (history_.requests[sent.request].pulsar) {
      const auto later = log.offsets.upper_bound(sent.at.offset);
      return later == log.offsets.begin() ? nullptr : &log.by_offset.at(std::prev(later)->second);
    }
    const auto later = log.by_offset.upper_bound(sent.at.offset);
    return later == log.by_offset.begin() ? nullptr : &std::prev(later)->second;
  }
  return nullptr;
}

void StoredEntries::mark_foreign_aborts() {
  for (const auto& [topic, partitions] : logs_) {
    for (const Log& log : partitions | std::views::values | std::views::join) {
      for (const auto& [offset, written] : log.by_offset) {
        if (written.state == WriteState::aborted)
          history_.visible_aborts.emplace(topic, is_of_pulsar(written.entry));
      }
    }
  }
  for (std::size_t index = 0; index < history_.deliveries.size() && !history_.visible_aborts.empty();
       ++index) {
    Delivery& delivery = history_.deliveries[index];
    const bool to_pulsar = history_.requests[delivery.request].pulsar;
    const Written* const written = entry_of(index);
    if (written == nullptr || written->state != WriteState::aborted ||
        is_of_pulsar(written->entry) == to_pulsar)
      continue;
    const formats::EntryHeader& header = written->entry.header;
    if (delivery.at.offset >= (to_pulsar ? header.next_ordinal() : header.next_offset())) continue;
    const std::int64_t delta = delivery.at.offset - (to_pulsar ? header.base_ordinal : header.base_offset);
    WrittenRecord record{.at = {delivery.at.topic, delivery.at.partition, header.base_offset + delta},
                         .state = WriteState::aborted,
                         .transactional = true};
    wt::traffic::visit_records(written->entry, [&](const formats::RecordView& view) {
      if (view.offset_delta == delta && view.value)
        record.value.emplace(view.value->begin(), view.value->end());
    });
    delivery.aborted_record = std::make_shared<const WrittenRecord>(std::move(record));
  }
}

}  // namespace wt::harness::traffic
