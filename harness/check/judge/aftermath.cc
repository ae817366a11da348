#include "harness/check/judge/aftermath.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/cluster/transactions.h"

namespace wt::harness::scenario {

void start_ineligible_brokers(Ending& ending, Stage& stage, const check::SettingsWatch& settings) {
  cluster::Cluster& cluster = ending.cluster();
  if (!cluster.options().replicated) return;
  Minority eligible;
  ending.each_partition([&](const std::string& topic, std::int32_t number) {
    const controller::ImagePtr image = cluster.image();
    const controller::PartitionState& state = *image->topic(topic)->partition(number);
    if (state.leader != controller::kNoBroker || settings.permits_unclean_election(topic)) return;
    eligible.brokers.insert(state.isr.begin(), state.isr.end());
    eligible.brokers.insert(state.elr.begin(), state.elr.end());
    if (state.last_leader != controller::kNoBroker) eligible.brokers.insert(state.last_leader);
  });
  if (!eligible.brokers.empty() && ending.start_brokers(eligible)) stage.pass(kSecond_ns);
}

bool write_behind_losses(Ending& ending) {
  using cluster::json::object;
  const clients::LossEffects effects = ending.losses();
  const std::string name = absl::StrCat("canary-", ending.history().clients.size());
  int written = 0;
  for (const auto& [topic, partition] : effects.truncated) {
    if (!effects.undecided.contains({topic, partition}) || !ending.cluster().partition(topic, partition))
      continue;
    if (written == 0)
      ending.outcome_of(
          {{"do", "add_client"}, {"name", name}, {"kafka_producer", object{{"transactional_id", name}}}});
    const cluster::json::value text(absl::StrCat(name, "-", written++));
    ending.outcome_of({{"do", "begin_transaction"}, {"client", name}});
    ending.outcome_of({{"do", "send"},
                       {"client", name},
                       {"topic", topic},
                       {"partition", partition},
                       {"key", "canary"},
                       {"value", cluster::json::array(1, text)}});
    ending.outcome_of({{"do", "commit_transaction"}, {"client", name}});
  }
  return written > 0;
}

bool let_transactions_complete(Ending& ending, const std::vector<clients::Excuse>& excuses) {
  // As in Kafka, a partition refuses a marker for good if a loss or a raw request has left it a later epoch.
  const auto concerns_outcomes = [](const clients::Excuse& one) {
    return one.kinds.has(clients::AnomalyKind::aborted_read);
  };
  if (ending.has_lost_committed_records() || std::ranges::any_of(excuses, concerns_outcomes)) return true;
  // Each id must be seen only once without a decision, because a real client may keep committing.
  std::vector<std::string> ids = cluster::transactional_ids(ending.cluster());
  return ending.wait([&] {
    std::erase_if(ids, [&ending](const std::string& id) {
      const auto view = cluster::find_transaction(ending.cluster(), id);
      return !view || !view->state.starts_with("Prepare");
    });
    return ids.empty() ? "" : "the coordinator does not complete that of '" + ids.front() + "'";
  });
}

}  // namespace wt::harness::scenario
