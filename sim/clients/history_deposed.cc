#include "sim/clients/history_deposed.h"

#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"

namespace wt::clients {
namespace {

using Offsets = std::set<std::pair<History::Place, std::int64_t>>;

Offsets offsets_of_records(const History& history) {
  Offsets offsets;
  for (const History::Read& read : history.reads) offsets.emplace(read.place, read.offset);
  for (const History::Write& write : history.writes) offsets.emplace(write.place, write.offset);
  return offsets;
}

// A marker takes an offset at which nobody finds a record.
bool may_have_marker_between(const Offsets& records, const History::Write& first,
                             const History::Write& last) {
  for (std::int64_t offset = first.offset + 1; offset < last.offset; ++offset) {
    if (!records.contains({first.place, offset})) return true;
  }
  return false;
}

}  // namespace

std::vector<EarlyWrite> find_early_writes(const History& history) {
  const Offsets records = offsets_of_records(history);
  // Each client's last write to a partition, and the transaction that this write is really in.
  std::map<std::pair<std::uint32_t, History::Place>, std::pair<const History::Write*, std::uint32_t>> last;
  std::vector<EarlyWrite> found;
  for (std::size_t index = 0; index < history.writes.size(); ++index) {
    const History::Write& write = history.writes[index];
    if (write.offset < 0 || !history.epochs.contains(write.transaction)) continue;
    auto& kept = last[{write.client, write.place}];
    const auto [before, open] = std::exchange(kept, {&write, write.transaction});
    if (before == nullptr || open == write.transaction || before->offset >= write.offset) continue;
    const History::ProducerEpoch& earlier = history.epochs.at(open);
    const History::ProducerEpoch& later = history.epochs.at(write.transaction);
    const auto added = later.added_by.find(write.place);
    if (added == later.added_by.end() || earlier.ended_by < 0 || added->second == earlier.ended_by) continue;
    if (earlier.producer_id != later.producer_id || earlier.epoch != later.epoch) continue;
    if (may_have_marker_between(records, *before, write)) continue;
    kept.second = open;
    found.push_back(
        {absl::StrCat("'", write.value, "' has joined the earlier transaction of '",
                      history.clients[write.client].name, "', as it does in Kafka, because broker ",
                      added->second, " has missed that broker ", earlier.ended_by, " had ended it."),
         index, open});
  }
  return found;
}

}  // namespace wt::clients
