#include "harness/check/history/history_kept.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "harness/check/history/history_losses.h"
#include "harness/check/history/history_writes.h"

namespace wt::clients {
namespace {

class KeptCheck {
 public:
  KeptCheck(const History& history, const Audit& audit)
      : history_(history),
        audit_(audit),
        writes_(history, audit),
        effects_(effects_of_losses(history, audit)) {
    for (const History::Read& read : history.reads) {
      if (read.client == writes_.reader_of_committed()) logs_[read.place].committed.insert(read.offset);
      if (read.client != writes_.reader_of_all()) continue;
      logs_[read.place].all[read.offset] = record_of(read);
      logs_[read.place].records.insert(record_of(read));
    }
    for (const History::Write& write : history.writes) {
      if (may_have_lost_its_marker(write)) undecided_.insert(write.transaction);
    }
  }

  void run(Findings& findings) {
    if (writes_.reader_of_all() < 0) return;
    for (const History::Write& write : history_.writes) {
      if (!must_be_kept(write)) continue;
      const Log& log = logs_[write.place];
      if (counted_as_a_retry(log, write)) continue;
      if (!has(log, write)) lost(findings, write, "was acknowledged, and nothing explains why it is not in");
      if (has(log, write) && is_passed_over(log, write))
        lost(findings, write,
             "was committed, and nothing explains why readers of committed records skip it in");
    }
  }

 private:
  // What the judge's readers have found in one partition.
  struct Log {
    std::map<std::int64_t, RecordId> all;
    std::set<RecordId> records;
    std::set<std::int64_t> committed;
  };

  // A marker follows the records of its transaction, so a loss that ends before them has not taken it.
  bool may_have_lost_its_marker(const History::Write& write) const {
    if (write.transaction == 0) return false;
    const auto ranges = audit_.losses.find(write.place);
    const auto reaches_it = [&write](const LostRange& range) {
      return range.committed_end > std::max(range.begin, write.offset);
    };
    return effects_.forgotten_producers.contains(write.client) ||
           (ranges != audit_.losses.end() && std::ranges::any_of(ranges->second, reaches_it));
  }

  bool must_be_kept(const History::Write& write) const {
    if (write.fate != Fate::done || writes_.fate_of(write) == Fate::refused) return false;
    if (audit_.compacted.contains(write.place.first) || write.is_in_deleted_topic) return false;
    const auto start = audit_.log_starts.find(write.place);
    // A Pulsar producer is told no offset.
    if (write.offset < 0) return start == audit_.log_starts.end() && writes_.fate_of(write) == Fate::done;
    return (start == audit_.log_starts.end() || write.offset >= start->second) &&
           !may_be_lost(audit_, write.place, write.offset, !history_.clients[write.client].leader_acks);
  }

  static bool has(const Log& log, const History::Write& write) {
    if (write.offset < 0) return log.records.contains(record_of(write));
    const auto found = log.all.find(write.offset);
    return found != log.all.end() && found->second == record_of(write);
  }

  // A coordinator that has lost records may issue an epoch twice. The partition then takes a new batch for a
  // retry of one in the earlier transaction, and responds with that one's offset.
  bool counted_as_a_retry(const Log& log, const History::Write& write) const {
    const auto own = history_.epochs.find(write.transaction);
    const auto stored = log.all.find(write.offset);
    if (!effects_.forgotten_producers.contains(write.client) || own == history_.epochs.end() ||
        stored == log.all.end() || stored->second == record_of(write))
      return false;
    return std::ranges::any_of(history_.writes, [&](const History::Write& other) {
      if (other.place != write.place || record_of(other) != stored->second) return false;
      const auto theirs = history_.epochs.find(other.transaction);
      return theirs != history_.epochs.end() && theirs != own &&
             theirs->second.producer_id == own->second.producer_id &&
             theirs->second.epoch == own->second.epoch;
    });
  }

  // The reader may have stopped at a hanging transaction, so only a later record proves a skip.
  bool is_passed_over(const Log& log, const History::Write& write) const {
    if (write.offset < 0 || writes_.fate_of(write) != Fate::done || undecided_.contains(write.transaction))
      return false;
    const auto next = log.committed.lower_bound(write.offset);
    return next != log.committed.end() && *next != write.offset;
  }

  void lost(Findings& findings, const History::Write& write, const char* predicate) const {
    findings.add(AnomalyKind::lost, {.place = write.place, .client = write.client},
                 absl::StrCat("'", write.value, "' of '", history_.clients[write.client].name, "' ",
                              predicate, " ", write.place.first, "-", write.place.second, "."));
  }

  const History& history_;
  const Audit& audit_;
  const WriteIndex writes_;
  const LossEffects effects_;
  std::map<History::Place, Log> logs_;
  std::set<std::uint32_t>
      undecided_;  // These transactions may have ended otherwise than their producer knows.
};

}  // namespace

void check_kept_writes(const History& history, const Audit& audit, Findings& findings) {
  if (audit.log_kind != Audit::LogKind::unknown) KeptCheck(history, audit).run(findings);
}

}  // namespace wt::clients
