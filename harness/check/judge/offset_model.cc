// A group's offset is a register, which a transaction writes only if it commits. With it, `transform`
// processes each input exactly once.
#include <algorithm>
#include <map>
#include <set>

#include "harness/check/judge/exchanges.h"
#include "harness/check/judge/final_logs.h"

namespace wt::harness::scenario {
namespace {

using clients::AnomalyKind;
using clients::Doubt;
using clients::Fate;

// The offset of one group in one partition.
struct OffsetRegister {
  std::vector<const History::OffsetWrite*> writes;
  std::vector<const History::OffsetRead*> reads;
  // The raw fetches. One that has not asked for stable offsets need not show those of transactions.
  struct Fetch {
    History::OffsetRead read;
    bool is_stable = false;
  };
  std::vector<Fetch> fetches;
  std::multimap<std::int64_t, const History::Write*> outputs;  // By the offset of their input.
};

using OffsetRegisters = std::map<std::pair<std::string, History::Place>, OffsetRegister>;

// Only real clients can have moved a group to which the history has no write.
void add_raw_fetch(const History::Exchange& exchange, OffsetRegisters& all) {
  const object request = parsed_body(exchange.request);
  const value response = parsed_body(exchange.response);
  const auto add_group = [&](const std::string& id, const value& told) {
    if (const std::string code = text_at(told, "errorCode"); !code.empty() && code != "NONE") return;
    each_listed_partition(told, [&](const History::Place& place, const value& partition) {
      const auto known = all.find({id, place});
      if (known == all.end() || known->second.writes.empty() || text_at(partition, "errorCode") != "NONE")
        return;
      // `led` has no topic if the request was addressed to a coordinator.
      known->second.fetches.push_back({{.group = id,
                                        .place = place,
                                        .offset = number_at(partition, "committedOffset"),
                                        .begun = exchange.begun,
                                        .ended = exchange.ended,
                                        .is_fresh = exchange.led && exchange.led->first.empty()},
                                       json_access::flag_at(request, "requireStable")});
    });
  };
  add_group(text_at(request, "groupId"), response);
  for (const value& group : items(member(response, "groups"))) add_group(text_at(group, "groupId"), group);
}

class OffsetModel {
 public:
  OffsetModel(const History& history, const clients::Audit& audit, clients::Findings& findings)
      : history_(history), audit_(audit), logs_(history, audit), findings_(findings) {}

  void run() {
    OffsetRegisters all;
    for (const History::OffsetWrite& write : history_.offset_writes)
      all[{write.group, write.commit.place}].writes.push_back(&write);
    for (const History::OffsetRead& read : history_.offset_reads)
      all[{read.group, read.place}].reads.push_back(&read);
    for (const History::Write& write : history_.writes) {
      if (write.input)
        all[{history_.clients[write.client].group, write.input->first}].outputs.emplace(write.input->second,
                                                                                        &write);
    }
    for (const History::Exchange& exchange : history_.exchanges) {
      if (exchange.api == "OffsetFetch") add_raw_fetch(exchange, all);
    }
    for (const auto& [key, one] : all) {
      if (logs_.effects().groups.contains(key.first)) continue;
      check(key.first, key.second, one);
    }
  }

 private:
  void check(const std::string& group, const History::Place& place, const OffsetRegister& one) {
    inexact_from_ = audit_.offset_deletion_after(group, place, 0);
    for (const History::OffsetRead* const read : one.reads) {
      if (!audit_.is_deleted_at(place.first, read->ended)) check_read(one, *read, true);
    }
    for (const auto& [read, is_stable] : one.fetches) {
      if (!audit_.is_deleted_at(place.first, read.ended)) check_read(one, read, is_stable);
    }
    for (const History::OffsetWrite* const write : one.writes) {
      if (write->commit.fate != Fate::refused && (write->transaction == 0 || write->may_be_astray))
        loosen(write->commit.begun);
    }
    for (const History::Leap& leap : history_.leaps) {
      if (leap.group == group && leap.place == place) loosen(leap.after);
    }
    // The judge names the partitions that were deleted or have lost records.
    if (logs_.is_intact(place) && has_transformer(group)) check_outputs(group, place, one);
  }

  bool has_transformer(const std::string& group) const {
    return std::ranges::any_of(history_.clients, [&group](const History::Client& client) {
      return client.transforms && client.group == group;
    });
  }
  void loosen(History::Moment from) { inexact_from_ = std::min(inexact_from_, from); }
  Doubt doubt_at(History::Moment at) const {
    return Doubt().or_if(inexact_from_ < at, {"more than its transactions had moved the group by then"});
  }

  void check_read(const OffsetRegister& one, const History::OffsetRead& read, bool is_stable) {
    const bool follows_reset = read.ended > audit_.first_reset && read.offset >= 0;
    if (follows_reset && may_be_log_start(read)) return loosen(read.ended);
    // A replica that has missed the clearing can lead with an earlier log start.
    const Doubt of_reset =
        Doubt().or_if(follows_reset && audit_.log_kind != clients::Audit::LogKind::shared,
                      {"a reset may have moved the group to the start of another replica"});
    const auto complain = [&](const std::string& why, const Doubt& doubt) {
      loosen(read.ended);
      findings_.add(AnomalyKind::offset, {read.place, read.ended, read.group},
                    absl::StrCat("The group '", read.group, "' has the offset ", read.offset, " in ",
                                 partition_text(read.place), why),
                    doubt);
    };
    const auto explains = [&](const History::OffsetWrite* write) { return may_have_set(*write, read); };
    if (read.offset >= 0 && std::ranges::none_of(one.writes, explains))
      return complain(", which no commit and no committed transaction has set.", of_reset);
    const History::Commit* const surely_newer = find_newer(one, read, is_stable, false);
    if (const History::Commit* const newer =
            surely_newer != nullptr ? surely_newer : find_newer(one, read, is_stable, true))
      complain(absl::StrCat(" after '", history_.clients[newer->client].name, "' has committed ",
                            newer->offset, "."),
               of_reset.or_if(!read.is_fresh, clients::kFormerLeader)
                   .or_if(surely_newer == nullptr, clients::kUnansweredDeletion));
  }
  bool may_be_log_start(const History::OffsetRead& read) const {
    return read.offset <= audit_.log_start_at(read.place, read.ended);
  }

  bool may_have_set(const History::OffsetWrite& write, const History::OffsetRead& read) const {
    if (write.commit.offset != read.offset || write.commit.begun > read.ended ||
        write.commit.fate == Fate::refused)
      return false;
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
  const History::Commit* find_newer(const OffsetRegister& one, const History::OffsetRead& read,
                                    bool is_stable, bool needs_sure_deletion) const {
    History::Moment written = 0;
    for (const History::OffsetWrite* const write : one.writes) {
      if (!may_have_set(*write, read)) continue;
      if (write->commit.fate != Fate::done || write->commit.comes_late) return nullptr;
      written = std::max(written, write->commit.ended);
    }
    for (const History::OffsetWrite* const write : one.writes) {
      const History::Moment confirmed = is_stable || write->transaction == 0 ? confirmation_of(*write) : 0;
      if (confirmed == 0 || confirmed > read.begun || write->commit.begun <= written) continue;
      if (read.offset >= 0 || audit_.offset_deletion_after(read.group, read.place, write->commit.begun,
                                                           needs_sure_deletion) > read.ended)
        return &write->commit;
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
                       output->value, "' for offset ", input, " of ", partition_text(place), "."),
          doubt_at(std::max(committed[input]->begun, output->begun)));
    }
    std::map<std::int64_t, History::Moment> reached;  // When the group was first seen so far.
    for (const History::OffsetRead* const read : one.reads) {
      if (reached.empty() || reached.rbegin()->first < read->offset)
        reached.emplace(read->offset, read->ended);
    }
    for (const auto& [offset, input] : logs_.committed(place)) {
      const auto passed = reached.upper_bound(offset);
      if (passed == reached.end() || possible.contains(offset)) continue;
      findings_.add(
          AnomalyKind::unprocessed, {place, clients::kEndOfRun, group},
          absl::StrCat("The group '", group, "' has committed offset ", passed->first, " of ",
                       partition_text(place), " without an output for '", input->value, "' at ", offset, "."),
          doubt_at(passed->second + 1));
    }
  }

  const History& history_;
  const clients::Audit& audit_;
  FinalLogs logs_;
  clients::Findings& findings_;
  // From then on, more than the transactions of `transform` may have moved the present register.
  History::Moment inexact_from_ = clients::kEndOfRun;
};

}  // namespace

void check_offsets(const History& history, const clients::Audit& audit, clients::Findings& findings) {
  if (history.offset_reads.empty() && history.offset_writes.empty()) return;
  OffsetModel(history, audit, findings).run();
}

}  // namespace wt::harness::scenario
