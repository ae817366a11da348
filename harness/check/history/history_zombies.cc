#include "harness/check/history/history_zombies.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/check/history/findings.h"

namespace wt::clients {
namespace {

// The first abort, or else any transaction, by producer id, epoch and protocol version.
using EpochUsers = std::map<std::tuple<std::int64_t, std::int16_t, bool>, const History::ProducerEpoch*>;

// The successor can follow the zombie into later epochs and ids, because its InitProducerId looks like a
// retry too.
std::set<std::uint32_t> transactions_in_shared_epochs(const History& history, const EpochUsers& users,
                                                      const History::ProducerEpoch& zombie) {
  std::set<std::int64_t> zombies_ids;  // It gets a new one when its epochs run out.
  for (const auto& [number, one] : history.epochs) {
    if (one.client == zombie.client) zombies_ids.insert(one.producer_id);
  }
  std::set<std::uint32_t> shared;
  for (const auto& [number, one] : history.epochs) {
    const bool follows = one.producer_id == zombie.producer_id ? one.epoch >= zombie.next_epoch
                                                               : zombies_ids.contains(one.producer_id);
    const bool is_later = follows && (one.ended == 0 || one.ended > zombie.ended);
    if (is_later && users.contains({one.producer_id, one.epoch, !one.is_version_2})) shared.insert(number);
  }
  return shared;
}

// Returns the clients that have had a producer id of the zombie's transactions.
std::set<std::uint32_t> rivals_of(const ReturnedZombie& zombie, const History& history) {
  std::set<std::int64_t> ids;
  for (const std::uint32_t number : zombie.transactions) ids.insert(history.epochs.at(number).producer_id);
  std::set<std::uint32_t> rivals;
  for (const auto& [number, one] : history.epochs) {
    if (ids.contains(one.producer_id)) rivals.insert(one.client);
  }
  return rivals;
}

// Returns the first moment at which a rival asked for an end that can have decided a write of this
// transaction, or kEndOfRun. A write without a response may arrive after its own transaction has ended.
template <class Write>
History::Moment first_foreign_end(const History& history, const std::set<std::uint32_t>& rivals,
                                  std::uint32_t transaction, const Write& write) {
  const History::ProducerEpoch& own = history.epochs.at(transaction);
  const History::Moment until = own.ended == 0 || write.fate == Fate::unknown ? kEndOfRun : own.ended;
  History::Moment first = kEndOfRun;
  for (const auto& [number, other] : history.epochs) {
    if (other.client == own.client || !rivals.contains(other.client)) continue;
    if (other.ended != 0 && other.ended < write.begun) continue;
    for (const History::Moment asked : {other.abort_asked, history.transactions[number - 1].ending}) {
      if (asked != 0 && asked < until) first = std::min(first, asked);
    }
  }
  return first;
}

}  // namespace

std::vector<ReturnedZombie> find_returned_zombies(const History& history) {
  EpochUsers users;
  for (const auto& [number, one] : history.epochs) {
    const History::ProducerEpoch*& known = users[{one.producer_id, one.epoch, one.is_version_2}];
    if (known == nullptr || known->abort_asked == 0) known = &one;
  }
  std::vector<ReturnedZombie> found;
  for (const auto& [number, zombie] : history.epochs) {
    if (!zombie.is_version_2 || zombie.abort_asked == 0 || zombie.next_epoch != zombie.epoch + 1) continue;
    const auto user = users.find({zombie.producer_id, zombie.next_epoch, false});
    if (user == users.end()) continue;
    const History::ProducerEpoch& successor = *user->second;
    if (successor.abort_asked == 0 || successor.abort_asked > zombie.ended) continue;
    std::set<std::uint32_t> shared = transactions_in_shared_epochs(history, users, zombie);
    if (shared.empty()) continue;
    found.push_back({absl::StrCat("The abort of the fenced producer '", history.clients[zombie.client].name,
                                  "' has returned epoch ", zombie.next_epoch, " of its successor '",
                                  history.clients[successor.client].name, "', as it does in Kafka."),
                     std::move(shared)});
  }
  return found;
}

void forget_outcome(History::Write& write, History& history) {
  history.transactions.push_back({Fate::unknown, write.begun});
  write.transaction = static_cast<std::uint32_t>(history.transactions.size());
}

void excuse_zombie(const ReturnedZombie& zombie, History& history) {
  const std::set<std::uint32_t> rivals = rivals_of(zombie, history);
  for (History::OffsetWrite& write : history.offset_writes) {
    if (zombie.transactions.contains(write.transaction) &&
        first_foreign_end(history, rivals, write.transaction, write.commit) != kEndOfRun)
      write.may_be_astray = true;
  }
  // The rivals that have written at each offset, with -1 for those that were not told theirs.
  std::map<std::pair<History::Place, std::int64_t>, std::set<std::uint32_t>> writers;
  for (const History::Write& write : history.writes) {
    if (rivals.contains(write.client) && write.fate != Fate::refused)
      writers[{write.place, write.offset}].insert(write.client);
  }
  for (History::Write& write : history.writes) {
    if (write.fate == Fate::refused || !zombie.transactions.contains(write.transaction)) continue;
    const History::Moment foreign_end = first_foreign_end(history, rivals, write.transaction, write);
    if (foreign_end != kEndOfRun) {
      const History::Moment own_end = history.transactions[write.transaction - 1].ending;
      forget_outcome(write, history);
      history.transactions.back().ending = own_end == 0 ? foreign_end : std::min(own_end, foreign_end);
    }
    const auto has_other_writer = [&](std::int64_t offset) {
      const std::set<std::uint32_t>& clients = writers[{write.place, offset}];
      return clients.size() > clients.count(write.client);
    };
    // A write that has counted as a duplicate of the other producer's was told the offset of that one.
    if (!has_other_writer(write.offset) && !has_other_writer(-1)) continue;
    write.fate = Fate::unknown;
    write.offset = -1;
  }
}

}  // namespace wt::clients
