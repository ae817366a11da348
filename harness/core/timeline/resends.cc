#include "harness/core/timeline/resends.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/timeline/flow_notes.h"
#include "harness/core/timeline/text.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/records/retry_key.h"
#include "sim/kernel/refusals.h"
#include "sim/pulsar/wire/command_types.h"

namespace wt::harness {
namespace {

std::string resent_text(const std::string& producer, const std::string& partition,
                        const std::string& places) {
  return absl::StrCat("The Pulsar producer ", producer, " has stored a duplicate in ", partition, ", ",
                      places,
                      ": it sent the message again after it got no receipt, and deduplication is off.");
}

}  // namespace

bool Resends::on_record(const TraceRecord& record, const TracedTexts& texts) {
  switch (record.label->hash) {
    case ("pulsar.publish.writer"_label).hash():
      writer_ = {texts.behind(record.a), texts.behind(record.b), record.c};
      return true;
    case ("pulsar.publish.stored"_label).hash():
      add_write(record);
      return true;
    case ("pulsar.publish.dropped"_label).hash():
      add_drop(record);
      return true;
    default:
      return false;
  }
}

// The checksum covers the producer's name, the sequence id and the time of publishing.
void Resends::add_write(const TraceRecord& record) {
  std::optional<std::uint64_t>& first =
      remembered(messages_, {fold64(hash_text(writer_.partition), hash_text(writer_.name)),
                             writer_.sequence_id, fold64(record.b, record.c)});
  if (!first) {
    first = record.a;
    return;
  }
  notes_.add_certain(writer_.partition,
                     {.writer = writer_.name,
                      .text = resent_text(writer_.name, writer_.partition,
                                          absl::StrCat("as the entries ", *first, " and ", record.a)),
                      .time_ns = record.time_ns});
}

void Resends::add_drop(const TraceRecord& record) {
  events_
      .add(TimelineEvent::Kind::topic, writer_.name,
           absl::StrCat("sends sequence id ", writer_.sequence_id, " to ", writer_.partition,
                        ", which drops it as a duplicate"))
      .rare = true;
  // After a reconnection that is the purpose of deduplication.
  if (record.b != 0) return;
  TroubleHistory::Incident& incident =
      remembered(history_.incidents, "dropped " + writer_.partition + " " + writer_.name);
  incident.time_ns = record.time_ns;
  incident.trouble = {
      Trouble::Kind::duplicate,
      absl::StrCat(writer_.partition, " has dropped ", counted(++incident.records, "send"),
                   " of the Pulsar producer ", writer_.name, " as a duplicate: the sequence id was ",
                   writer_.sequence_id, ", and that name has already stored ",
                   static_cast<std::int64_t>(record.a), "."),
      {writer_.partition}};
}

void Resends::on_fault(const FaultSite& site, const FaultDecision& fault) {
  if (!fault || site.point->protocol != FaultProtocol::pulsar) return;
  has_met_fault_ = true;
  if (!fault.is(FaultAction::drop_request) ||
      site.api_key != static_cast<std::int32_t>(pulsar::CommandType::send))
    return;
  Gap& gap = remembered(remembered(logs_, subject_key(site.topic, site.partition)).gaps,
                        std::string(site.client_id));
  if (gap.ordinal < 0) gap.time_ns = cluster_.kernel().now();
}

void Resends::on_append(const broker::Partition& leader, const formats::Entry& entry,
                        const broker::AdmissionOptions& sender) {
  // A topic without an id keeps nothing.
  const bool is_message = entry.header.kind == formats::PayloadKind::kPulsarEntry && !entry.header.control &&
                          sender.writer == broker::Writer::client && !leader.identity().topic_id.is_zero();
  if (!is_message && logs_.empty()) return;
  const std::uint64_t partition = subject_key(leader.identity().topic, leader.identity().index);
  if (!is_message && !logs_.contains(partition)) return;
  Log& log = remembered(logs_, partition);
  const std::uint64_t step = cluster_.kernel().steps();
  if (std::exchange(log.step, step) != step ||
      (!log.appending.empty() && log.appending.back().place.offset >= entry.header.base_offset)) {
    for (const Attempt& one : log.appending) remembered(log.unreported, one.retry_key) = one;
    log.appending.clear();
    std::erase_if(log.unreported,
                  [&](const auto& one) { return one.second.place.is_displaced_by(leader, entry.header); });
  }
  if (!is_message) return;
  const Attempt now{formats::retry_key(entry), Placement::of(leader, entry.header), cluster_.kernel().now()};
  log.appending.push_back(now);
  if (const auto first = log.unreported.find(now.retry_key);
      first != log.unreported.end() && first->second.place.is_in(leader))
    return note_duplicate(first->second, "", leader, entry);
  if (const auto first = reported_.find({partition, now.retry_key});
      first != reported_.end() && first->second.time_ns != now.time_ns && first->second.place.is_in(leader))
    return note_duplicate(first->second, kDuplicateWord, leader, entry);
  if (!log.gaps.empty()) follow_gaps(log, leader, entry);
}

void Resends::on_stored(const broker::Partition& leader, std::int64_t offset, std::size_t entries) {
  if (logs_.empty()) return;
  const auto log = logs_.find(subject_key(leader.identity().topic, leader.identity().index));
  if (log == logs_.end()) return;
  std::erase_if(log->second.appending, [&](const Attempt& one) {
    if (!one.place.is_among(leader, offset, entries)) return false;
    if (has_met_fault_ || history_.links_hold_back) remembered(reported_, {log->first, one.retry_key}) = one;
    return true;
  });
}

void Resends::note_duplicate(const Attempt& first, ErrorWord error, const broker::Partition& leader,
                             const formats::Entry& entry) {
  const auto message = formats::read_pulsar_payload(entry.payload);
  if (!message.ok()) return;
  const std::string& name = message->metadata.producer_name;
  notes_.add(leader, entry.header,
             {.writer = name,
              .text = resent_text(
                  name, leader.identity().name(),
                  absl::StrCat("at the offsets ", first.place.offset, " and ", entry.header.base_offset)),
              .error = error,
              .time_ns = first.time_ns});
}

// A new producer of the same name starts with a lower sequence id too, but publishes later.
void Resends::follow_gaps(Log& log, const broker::Partition& leader, const formats::Entry& entry) {
  const auto message = formats::read_pulsar_payload(entry.payload);
  const auto found = message.ok() ? log.gaps.find(message->metadata.producer_name) : log.gaps.end();
  if (found == log.gaps.end()) return;
  const formats::MessageMetadata& metadata = message->metadata;
  Gap& gap = found->second;
  if (gap.ordinal < 0)
    gap = {gap.time_ns, entry.header.base_ordinal, 0, metadata.sequence_id, metadata.publish_time};
  if (metadata.sequence_id >= gap.sequence_id) {
    gap.end = entry.header.next_ordinal();
    return;
  }
  if (metadata.publish_time <= gap.publish_time)
    notes_.add(leader, entry.header,
               {.kind = Trouble::Kind::reordered,
                .writer = found->first,
                .text = absl::StrCat("The Pulsar producer ", found->first,
                                     " has stored messages out of order in ", leader.identity().name(), ": ",
                                     entries_text(gap.ordinal, gap.end - gap.ordinal),
                                     " overtook the message that it sent again as entry ",
                                     entry.header.base_ordinal, ", after a fault rule dropped a SEND at ",
                                     moment_text(gap.time_ns, cluster_.kernel().epoch()), "."),
                .error = kReorderedWord,
                .time_ns = gap.time_ns});
  log.gaps.erase(found);
}

void Resends::forget() {
  logs_.clear();
  has_met_fault_ = false;
  reported_.clear();
  messages_.clear();
}

}  // namespace wt::harness
