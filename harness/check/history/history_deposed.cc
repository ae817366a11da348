#include "harness/check/history/history_deposed.h"

#include <cstddef>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/check/history/history_zombies.h"
#include "sim/kafka/groups/coordinator.h"

namespace wt::clients {
namespace {

// Whether the confirmed request may have been sent for this write, or to end its transaction.
bool was_waiting_for(const StaleConfirmation& stale, const History& history, const History::Write& write) {
  const auto found = history.epochs.find(write.transaction);
  if (found == history.epochs.end() || write.fate == Fate::refused || write.begun > stale.at) return false;
  const History::ProducerEpoch& transaction = found->second;
  if (transaction.producer_id != stale.producer_id || transaction.epoch != stale.epoch) return false;
  if (stale.places.empty()) return transaction.ended > stale.at;
  // A batch without a response may arrive at any later time.
  return stale.places.contains(write.place) && (write.fate == Fate::unknown || write.ended > stale.at);
}

}  // namespace

std::string describe(const StaleConfirmation& stale) {
  std::string what = "the end of a transaction";
  if (!stale.places.empty())
    what = absl::StrCat(stale.places.begin()->first, "-", stale.places.begin()->second, " for a transaction");
  return absl::StrCat("Broker ", stale.broker, " has confirmed ", what, " of '", stale.transactional_id,
                      "' after another coordinator had replaced it, which transaction version 1 permits.");
}

bool excuse_stale_confirmation(const StaleConfirmation& stale, const History& original, History& history) {
  // The later records of the same transaction and partition are neither added nor verified.
  std::set<std::pair<std::uint32_t, History::Place>> astray;
  for (std::size_t index = 0; index < original.writes.size(); ++index) {
    const History::Write& write = original.writes[index];
    if (was_waiting_for(stale, original, write)) astray.emplace(write.transaction, write.place);
    if (astray.contains({write.transaction, write.place})) forget_outcome(history.writes[index], history);
  }
  bool has_offsets = false;
  const bool concerns_offsets = stale.places.empty() || stale.places.begin()->first == kafka::kOffsetsTopic;
  for (History::OffsetWrite& write : history.offset_writes) {
    const auto found = history.epochs.find(write.transaction);
    if (!concerns_offsets || found == history.epochs.end() || write.commit.begun > stale.at) continue;
    const History::ProducerEpoch& transaction = found->second;
    const bool was_open = transaction.ended == 0 || transaction.ended > stale.at;
    if (was_open && transaction.producer_id == stale.producer_id && transaction.epoch == stale.epoch)
      has_offsets = write.may_be_astray = true;
  }
  return has_offsets || !astray.empty();
}

}  // namespace wt::clients
