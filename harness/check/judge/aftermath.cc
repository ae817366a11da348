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
  constexpr std::int64_t kMostCanaryRecords = 100;
  const clients::LossEffects effects = ending.losses();
  const std::string name = absl::StrCat("canary-", ending.history().clients.size());
  int written = 0;
  for (const auto& [topic, partition] : effects.truncated) {
    if (!effects.undecided.contains({topic, partition}) || !ending.cluster().partition(topic, partition))
      continue;
    if (written == 0)
      ending.outcome_of(
          {{"do", "add_client"}, {"name", name}, {"kafka_producer", object{{"transactional_id", name}}}});
    ++written;
    // The first batch fills the lost offsets, so that the second one lies behind them.
    std::int64_t lost_end = 0;
    for (const clients::LostRange& range : ending.audit().losses[{topic, partition}])
      lost_end = std::max(lost_end, range.end);
    const std::int64_t unfilled = lost_end - ending.cluster().partition(topic, partition)->leo;
    ending.outcome_of({{"do", "begin_transaction"}, {"client", name}});
    for (const std::int64_t count :
         {std::clamp<std::int64_t>(unfilled, 1, kMostCanaryRecords), std::int64_t{1}}) {
      const cluster::json::array values(static_cast<std::size_t>(count), cluster::json::value(name + "-%"));
      ending.outcome_of({{"do", "send"},
                         {"client", name},
                         {"topic", topic},
                         {"partition", partition},
                         {"key", "canary"},
                         {"value", values}});
    }
    ending.outcome_of({{"do", "commit_transaction"}, {"client", name}});
  }
  return written > 0;
}

bool let_transactions_complete(Ending& ending, const std::vector<clients::Excuse>& excuses) {
  // As in Kafka, a partition refuses a marker for good if a loss or a raw request has left it a later epoch.
  if (ending.has_lost_committed_records()) return true;
  std::vector<std::string> ids = cluster::transactional_ids(ending.cluster());
  std::erase_if(ids, [&excuses](const std::string& id) {
    return std::ranges::any_of(excuses, [&id](const clients::Excuse& one) {
      return one.kinds.has(clients::AnomalyKind::aborted_read) &&
             (one.transactional_id.empty() || one.transactional_id == id);
    });
  });
  // Each id must be seen only once without a decision, because a real client may keep committing.
  return ending.wait([&] {
    std::erase_if(ids, [&ending](const std::string& id) {
      const auto view = cluster::find_transaction(ending.cluster(), id);
      return !view || !view->state.starts_with("Prepare");
    });
    return ids.empty() ? "" : "the coordinator does not complete that of '" + ids.front() + "'";
  });
}

}  // namespace wt::harness::scenario
