#include "sim/clients/history_losses.h"

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace wt::clients {
namespace {

bool loses_committed(const std::vector<LostRange>& ranges) {
  return std::ranges::any_of(ranges,
                             [](const LostRange& range) { return range.committed_end > range.begin; });
}

bool may_be_lost(const Audit& audit, const History::Place& place, std::int64_t offset, bool was_committed) {
  const auto ranges = audit.losses.find(place);
  return ranges != audit.losses.end() && std::ranges::any_of(ranges->second, [&](const LostRange& range) {
           return offset >= range.begin && offset < (was_committed ? range.committed_end : range.end);
         });
}

void forget_transactions(History& history, Audit& audit) {
  std::set<std::pair<History::Place, std::string>> values;
  for (History::Write& write : history.writes) {
    if (write.transaction == 0) continue;
    values.emplace(write.place, write.value);
    write.transaction = 0;
    write.fate = Fate::unknown;
    write.offset = -1;
  }
  std::erase_if(history.reads, [&values](const History::Read& read) {
    return values.contains({read.place, read.value});
  });
  audit.committed.clear();  // A hanging transaction stops this reader.
}

}  // namespace

bool has_committed_loss(const Audit& audit) {
  return std::ranges::any_of(audit.losses, [](const auto& one) { return loses_committed(one.second); });
}

void excuse_losses(History& history, Audit& audit) {
  std::map<std::pair<History::Place, std::int64_t>, std::string> kept;
  for (const History::Read& read : history.reads) {
    if (!audit.all.empty() && history.clients[read.client].name == audit.all)
      kept[{read.place, read.offset}] = read.value;
  }
  const auto is_lost = [&](const auto& record, bool was_committed) {
    const auto there = kept.find({record.place, record.offset});
    return (there == kept.end() || there->second != record.value) &&
           may_be_lost(audit, record.place, record.offset, was_committed);
  };
  for (History::Write& write : history.writes) {
    if (write.fate != Fate::done || !is_lost(write, !history.clients[write.client].leader_acks)) continue;
    write.fate = Fate::unknown;
    write.offset = -1;
  }
  if (!has_committed_loss(audit)) return;
  std::erase_if(history.reads, [&is_lost](const History::Read& read) { return is_lost(read, true); });
  // A reader of a truncated log may go back or miss records, so each of its reads stands alone.
  std::uint64_t session = std::numeric_limits<std::uint64_t>::max();
  for (History::Read& read : history.reads) {
    const auto ranges = audit.losses.find(read.place);
    if (ranges != audit.losses.end() && loses_committed(ranges->second)) read.session = session--;
  }
  history.commits.clear();
  audit.drained.clear();
  forget_transactions(history, audit);
}

}  // namespace wt::clients
