#include "harness/core/diagnosis/resends.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/flow_notes.h"
#include "harness/core/text/text.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/kernel/refusals.h"
#include "sim/pulsar/wire/command_types.h"
#include "sim/traffic/retry_keys.h"

namespace wt::harness::diagnosis {
namespace {

std::string resent_text(const std::string& producer, const std::string& partition,
                        const std::string& places) {
  return absl::StrCat("The Pulsar producer ", producer, " has stored a duplicate in ", partition, ", ",
                      places, ": it sent the message again, and deduplication is off.");
}

}  // namespace

// The checksum covers the producer's name, the sequence id and the time of publishing.
void Resends::on_doubtful_publish(const events::DoubtfulPublish& publish) {
  const std::string name(publish.producer);
  const std::string partition = publish.leader.identity().name();
  std::optional<std::int64_t>& first =
      remembered(messages_, {fold64(hash_text(partition), hash_text(name)), publish.sequence_id,
                             fold64(publish.entry.header.crc, publish.entry.payload.size())});
  if (!first) {
    first = publish.ordinal;
    return;
  }
  notes_.add_certain(publish.leader.identity(),
                     {.writer = name,
                      .text = resent_text(name, partition,
                                          absl::StrCat("as the entries ", *first, " and ", publish.ordinal)),
                      .time_ns = cluster_.kernel().now()});
}

void Resends::on_deduplicated_publish(const events::DeduplicatedPublish& publish) {
  // After a reconnection that is the purpose of deduplication.
  if (publish.has_reconnected) return;
  const std::string name(publish.producer);
  const std::string partition = publish.leader.identity().name();
  TroubleHistory::Mishap& mishap = mishap_of("dropped " + partition + " " + name);
  mishap.trouble = {
      Trouble::Kind::duplicate,
      absl::StrCat(partition, " has dropped ", counted(++mishap.records, "send"), " of the Pulsar producer ",
                   name, " as a duplicate: the sequence id was ", publish.sequence_id,
                   ", and that name has already stored ", publish.stored_sequence_id, "."),
      {publish.leader.identity()}};
}

void Resends::on_fault_hit(const events::FaultHit& event) {
  const FaultSite& site = event.site;
  if (!event.fault || site.point->protocol != FaultProtocol::pulsar) return;
  has_met_fault_ = true;
  if (!event.fault.is(FaultAction::drop_request) ||
      site.api_key != static_cast<std::int32_t>(pulsar::CommandType::send))
    return;
  Gap& gap = remembered(remembered(logs_, subject_key(site.topic, site.partition)).gaps,
                        std::string(site.client_id));
  if (gap.ordinal < 0) gap.time_ns = cluster_.kernel().now();
}

void Resends::on_append(const events::Append& event) {
  const broker::Partition& leader = event.leader;
  const formats::Entry& entry = event.entry;
  // A topic without an id keeps nothing.
  const bool is_message = entry.header.kind == formats::PayloadKind::kPulsarEntry && !entry.header.control &&
                          event.sender.writer == broker::Writer::client &&
                          !leader.identity().topic_id.is_zero();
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
  const Attempt now{wt::traffic::retry_key(entry), Placement::of(leader, entry.header),
                    cluster_.kernel().now()};
  log.appending.push_back(now);
  if (const auto first = log.unreported.find(now.retry_key);
      first != log.unreported.end() && first->second.place.is_in(leader))
    return note_duplicate(first->second, "", leader, entry);
  if (const auto first = reported_.find({partition, now.retry_key});
      first != reported_.end() && first->second.time_ns != now.time_ns && first->second.place.is_in(leader))
    return note_duplicate(first->second, kDuplicateWord, leader, entry);
  if (!log.gaps.empty()) follow_gaps(log, leader, entry);
}

void Resends::on_append_stored(const events::AppendStored& event) {
  if (logs_.empty()) return;
  const auto log = logs_.find(subject_key(event.leader.identity().topic, event.leader.identity().index));
  if (log == logs_.end()) return;
  std::erase_if(log->second.appending, [&](const Attempt& one) {
    if (!one.place.is_among(event.leader, event.offset, event.entries)) return false;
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
                .text = absl::StrCat(
                    "The Pulsar producer ", found->first, " has stored messages out of order in ",
                    leader.identity().name(), ": ", entries_text(gap.ordinal, gap.end - gap.ordinal),
                    " overtook the message that it sent again as entry ", entry.header.base_ordinal,
                    ", after a fault rule dropped a SEND at ", moment(gap.time_ns), "."),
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

}  // namespace wt::harness::diagnosis
