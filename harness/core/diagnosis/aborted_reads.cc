#include "harness/core/diagnosis/aborted_reads.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/diagnosis/trouble_history.h"
#include "harness/core/simulation/judge_clients.h"
#include "harness/core/text/text.h"

namespace wt::harness::diagnosis {

// Names the first adjacent aborted records of the range.
void AbortedReads::note_aborted(const std::string& who, const broker::Partition& log, Range range) {
  constexpr int kMostEntries = 256;
  const auto aborted = log.transactions().aborted(range.from, range.end);
  if (aborted.empty()) return;
  const std::int64_t begin =
      std::ranges::min(aborted, {}, &broker::AbortedTransaction::first_offset).first_offset;
  std::int64_t next = std::max(begin, range.from);
  // The first record of a transaction is certain even if the leader no longer has it in memory.
  Range found{next, begin >= range.from && begin < range.end ? next + 1 : next};
  for (int entries = 0; next < range.end && entries < kMostEntries; ++entries) {
    const std::optional<formats::Entry> entry = cached_entry(log, next, false);
    if (!entry || entry->header.base_offset >= range.end) break;
    const bool is_aborted = !entry->header.control && log.transactions().is_aborted(entry->header);
    if (!is_aborted && found.end > found.from) break;
    if (found.end == found.from) found.from = found.end = next;
    next = entry->header.next_offset();
    if (is_aborted) found.end = std::min(next, range.end);
  }
  if (found.end == found.from) return;
  const std::string name = log.identity().name();
  notes_.add(who, {Trouble::Kind::aborted,
                   absl::StrCat(
                       who, " has received ", offsets_text(found.from, found.end - found.from), " of ", name,
                       " from a transaction that was aborted: its isolation.level is read_uncommitted."),
                   {log.identity()},
                   0,
                   "flow.aborted"});
}

void AbortedReads::add_read(const std::string& group, const std::string& client, const broker::Partition& log,
                            std::int64_t from, std::int64_t end) {
  const std::int64_t lso = log.last_stable_offset();
  if ((log.transactions().aborted_count() == 0 && end <= lso) || client == kAllReader) return;
  const std::string who = consumer_text(group, client);
  note_aborted(who, log, {from, end});
  if (end <= lso) return;
  Undecided& undecided = remembered(logs_, {log.identity().topic_id, log.identity().index});
  if (undecided.readers.empty()) undecided.aborts = log.transactions().aborted_count();
  constexpr std::size_t kMostReaders = 64;
  if (undecided.readers.size() == kMostReaders && !undecided.readers.contains(who)) return;
  Range& range = undecided.readers[who];
  // After a jump, the records in between were not received.
  range = {from >= range.from && from <= range.end && range.end > 0 ? range.from : std::max(from, lso), end};
}

void AbortedReads::look_at(const broker::Partition& log) {
  if (logs_.empty()) return;
  const auto found = logs_.find({log.identity().topic_id, log.identity().index});
  if (found == logs_.end()) return;
  Undecided& undecided = found->second;
  const std::size_t aborts = log.transactions().aborted_count();
  const bool has_news = std::exchange(undecided.aborts, aborts) != aborts;
  for (auto& [who, range] : undecided.readers) {
    if (has_news) note_aborted(who, log, range);
    range.from = std::max(range.from, log.last_stable_offset());
  }
  std::erase_if(undecided.readers, [](const auto& one) { return one.second.from >= one.second.end; });
  if (undecided.readers.empty()) logs_.erase(found);
}

void AbortedReads::look_at_all() {
  std::vector<const broker::Partition*> logs;
  const controller::ImagePtr image = cluster_.image();
  for (const auto& [place, undecided] : logs_) {
    const controller::TopicState* const topic = image->topic(place.first);
    if (const broker::Partition* const log =
            topic == nullptr ? nullptr : leader_log(cluster_, *topic, place.second))
      logs.push_back(log);
  }
  for (const broker::Partition* const log : logs) look_at(*log);
}

}  // namespace wt::harness::diagnosis
