#include "harness/scenario/zombie_check.h"

#include <vector>

#include "sim/clients/history_deposed.h"
#include "sim/clients/history_zombies.h"

namespace wt::harness::scenario {

std::optional<clients::Anomaly> blame_zombies(const clients::History& history, const std::string& problem,
                                              const std::function<bool(const clients::History&)>& is_sound) {
  const std::vector<clients::ReturnedZombie> zombies = clients::find_returned_zombies(history);
  const std::vector<clients::EarlyWrite> early = clients::find_early_writes(history);
  if (zombies.empty() && early.empty()) return std::nullopt;
  clients::History rest = history;
  for (const clients::EarlyWrite& one : early) rest.writes[one.write].transaction = one.transaction;
  for (const clients::ReturnedZombie& zombie : zombies) clients::excuse_zombie(zombie, rest);
  if (!is_sound(rest)) return std::nullopt;
  return clients::Anomaly{"zombie",
                          (zombies.empty() ? early.front().what : zombies.front().what) + " " + problem};
}

}  // namespace wt::harness::scenario
