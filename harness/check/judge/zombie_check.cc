#include "harness/check/judge/zombie_check.h"

#include "harness/check/history/history_zombies.h"

namespace wt::harness::scenario {

std::optional<clients::Anomaly> blame_zombies(const clients::History& history,
                                              const std::vector<clients::StaleConfirmation>& confirmations,
                                              const std::string& problem,
                                              const std::function<bool(const clients::History&)>& is_sound) {
  const std::vector<clients::ReturnedZombie> zombies = clients::find_returned_zombies(history);
  if (zombies.empty() && confirmations.empty()) return std::nullopt;
  std::string cause = zombies.empty() ? "" : zombies.front().what;
  clients::History rest = history;
  for (const clients::ReturnedZombie& zombie : zombies) clients::excuse_zombie(zombie, rest);
  for (const clients::StaleConfirmation& stale : confirmations) {
    if (clients::excuse_stale_confirmation(stale, history, rest) && cause.empty())
      cause = clients::describe(stale);
  }
  if (cause.empty() || !is_sound(rest)) return std::nullopt;
  return clients::Anomaly{clients::AnomalyKind::zombie, cause + " " + problem};
}

}  // namespace wt::harness::scenario
