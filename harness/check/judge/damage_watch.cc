#include "harness/check/judge/damage_watch.h"

#include "absl/strings/str_cat.h"

namespace wt::harness::scenario {

void DamageWatch::on_log_damage(const events::LogDamage& damage) {
  const std::string topic(damage.topic);
  if (check::wiped_bookies(cluster_) >= cluster_.options().ack_quorum ||
      cluster_.image()->topic(topic) == nullptr || witness_.is_damaged(topic) ||
      witness_.known().deleted.contains(topic))
    return;
  reports_.try_emplace(topic, absl::StrCat("A broker reports damage in ", topic, "-", damage.partition,
                                           " that no step has caused: ", std::string(damage.message), "."));
}

std::optional<std::string> DamageWatch::false_alarm() const {
  return reports_.empty() ? std::nullopt : std::optional(reports_.begin()->second);
}

}  // namespace wt::harness::scenario
