// A group's offset is a register, which a transaction writes only if it commits. With it, `transform`
// processes each input exactly once.
#include <algorithm>
#include <map>
#include <set>

#include "harness/check/judge/final_logs.h"
#include "harness/check/judge/models.h"

namespace wt::harness::scenario {
namespace {

using clients::AnomalyKind;
using clients::Fate;
using clients::History;

// The offset of one group in one partition.
struct OffsetRegister {
  std::vector<const History::OffsetWrite*> writes;
  std::vector<const History::OffsetRead*> reads;
  std::multimap<std::int64_t, const History::Write*> outputs;  // By the offset of their input.
};

class OffsetModel {
 public:
  OffsetModel(const History& history, const clients::Audit& audit, clients::Findings& findings)
      : history_(history), audit_(audit), logs_(history, audit), findings_(findings) {}

  void run() {
    std::map<std::pair<std::string, History::Place>, OffsetRegister> all;
    for (const History::OffsetWrite& write : history_.offset_writes)
      all[{write.group, write.commit.place}].writes.push_back(&write);
    for (const History::OffsetRead& read : history_.offset_reads)
      all[{read.group, read.place}].reads.push_back(&read);
    for (const History::Write& write : history_.writes) {
      if (write.input)
        all[{history_.clients[write.client].group, write.input->first}].outputs.emplace(write.input->second,
                                                                                        &write);
    }
    for (const auto& [key, one] : all) {
      if (logs_.effects().groups.contains(key.first)) continue;
      check(key.first, key.second, one);
    }
  }

 private:
  void check(const std::string& group, const History::Place& place, const OffsetRegister& one) {
    bool is_exact = logs_.is_intact(place) && !may_be_deleted(group, place, clients::kEndOfRun);
    for (const History::OffsetRead* const read : one.reads) {
      if (may_be_cleared(*read) || audit_.is_deleted_at(place.first, read->ended)) {
        is_exact = false;
        continue;
      }
      const auto complain = [&](const std::string& why) {
        findings_.add(AnomalyKind::offset, {place, read->ended, group},
                      absl::StrCat("The group '", group, "' has the offset ", read->offset, " in ",
                                   partition_text(place), why));
      };
      const auto explains = [&](const History::OffsetWrite* write) { return may_have_set(*write, *read); };
      if (read->offset >= 0 && std::ranges::none_of(one.writes, explains))
        return complain(", which no commit and no committed transaction has set.");
      const History::Commit* const newer = find_newer(one, *read);
      if (newer == nullptr) continue;
      if (read->is_fresh)
        return complain(absl::StrCat(" after '", history_.clients[newer->client].name, "' has committed ",
                                     newer->offset, "."));
      // As in Kafka, a deposed coordinator has served an old offset.
      is_exact = false;
    }
    const auto is_bound = [](const History::OffsetWrite* write) {
      return write->transaction != 0 && !write->may_be_astray;
    };
    const auto moves_it = [&](const History::Leap& leap) {
      return leap.group == group && leap.place == place;
    };
    if (!is_exact || !std::ranges::all_of(one.writes, is_bound) ||
        std::ranges::any_of(history_.leaps, moves_it))
      return;
    check_outputs(group, place, one);
  }

  bool may_be_deleted(const std::string& group, const History::Place& place, History::Moment at) const {
    const auto is_requested = [&](const History::Place& named) {
      const auto first = audit_.offset_deletions.find({group, named});
      return first != audit_.offset_deletions.end() && first->second < at;
    };
    return audit_.offsets_expire_from < at || is_requested(place) || is_requested({});
  }
  // A replica that has missed the clearing can lead with an earlier log start.
  bool may_be_cleared(const History::OffsetRead& read) const {
    if (read.ended < audit_.first_reset || read.offset < 0) return false;
    const auto start = audit_.log_starts.find(read.place);
    return audit_.log_kind != clients::Audit::LogKind::shared ||
           (start != audit_.log_starts.end() && read.offset <= start->second);
  }

  bool may_have_set(const History::OffsetWrite& write, const History::OffsetRead& read) const {
    if (write.commit.offset != read.offset || write.commit.begun > read.ended) return false;
    if (write.transaction == 0 || write.may_be_astray) return true;
    const History::Transaction& transaction = history_.transactions[write.transaction - 1];
    return transaction.fate != Fate::refused && transaction.ending < read.ended;
  }

  // Returns 0 unless the writer knows that the offset is committed.
  History::Moment confirmation_of(const History::OffsetWrite& write) const {
    if (write.commit.fate != Fate::done || write.may_be_astray) return 0;
    return write.transaction == 0 ? write.commit.ended
                                  : history_.transactions[write.transaction - 1].confirmed;
  }

  // Returns a commit that had replaced the offset before the read began, or null.
  const History::Commit* find_newer(const OffsetRegister& one, const History::OffsetRead& read) const {
    if (read.offset < 0 && may_be_deleted(read.group, read.place, read.ended)) return nullptr;
    History::Moment written = 0;
    for (const History::OffsetWrite* const write : one.writes) {
      if (!may_have_set(*write, read)) continue;
      if (write->commit.fate != Fate::done || write->commit.comes_late) return nullptr;
      written = std::max(written, write->commit.ended);
    }
    for (const History::OffsetWrite* const write : one.writes) {
      const History::Moment confirmed = confirmation_of(*write);
      if (confirmed != 0 && confirmed < read.begun && write->commit.begun > written) return &write->commit;
    }
    return nullptr;
  }

  // The final log decides a transaction whose producer has got no response.
  Fate fate_of(const History::Write& output) {
    if (output.transaction == 0 || !logs_.is_intact(output.place)) return Fate::unknown;
    const Fate fate = history_.transactions[output.transaction - 1].fate;
    if (fate != Fate::unknown || output.offset < 0) return fate;
    if (logs_.committed(output.place).contains(output.offset)) return Fate::done;
    const bool may_be_removed =
        audit_.compacted.contains(output.place.first) || audit_.log_starts.contains(output.place);
    return may_be_removed ? Fate::unknown : Fate::refused;
  }

  void check_outputs(const std::string& group, const History::Place& place, const OffsetRegister& one) {
    std::map<std::int64_t, const History::Write*> committed;
    std::set<std::int64_t> possible;
    for (const auto& [input, output] : one.outputs) {
      const Fate fate = fate_of(*output);
      if (fate != Fate::refused) possible.insert(input);
      if (fate != Fate::done || committed.emplace(input, output).second) continue;
      findings_.add(
          AnomalyKind::reprocessed, {place, clients::kEndOfRun, group},
          absl::StrCat("The group '", group, "' has committed both '", committed[input]->value, "' and '",
                       output->value, "' for offset ", input, " of ", partition_text(place), "."));
    }
    std::int64_t end = 0;
    for (const History::OffsetRead* const read : one.reads) end = std::max(end, read->offset);
    for (const auto& [offset, input] : logs_.committed(place)) {
      if (offset >= end || possible.contains(offset)) continue;
      findings_.add(
          AnomalyKind::unprocessed, {place, clients::kEndOfRun, group},
          absl::StrCat("The group '", group, "' has committed offset ", end, " of ", partition_text(place),
                       " without an output for '", input->value, "' at ", offset, "."));
    }
  }

  const History& history_;
  const clients::Audit& audit_;
  FinalLogs logs_;
  clients::Findings& findings_;
};

}  // namespace

void check_offsets(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  if (history.offset_reads.empty()) return;
  OffsetModel(history, audit, findings).run();
}

}  // namespace wt::harness::scenario
