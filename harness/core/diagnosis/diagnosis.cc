#include "harness/core/diagnosis/diagnosis.h"

#include "sim/cluster/replication.h"
#include "sim/cluster/topic_names.h"
#include "sim/controller/names.h"

namespace wt::harness::diagnosis {

Diagnosis::Diagnosis(cluster::Cluster& cluster) : cluster_(cluster) {
  history_.links_hold_back = !cluster.options().link_latency.is_zero();
  const auto attach = [this](auto&... parts) {
    (observations_.emplace_back(cluster_.kernel().observers(), parts), ...);
  };
  // The notes precede their writers, because an append can void earlier notes before it causes new ones.
  attach(keeper_, refusals_, writes_, retries_, resends_, restored_tails_, forgotten_batches_, cut_offs_,
         group_flows_, subscription_flows_, defects_, hidden_errors_, readers_, subscribers_);
}

void Diagnosis::examine_clients(const Patience& patience, Findings& found) {
  refusals_.examine(patience, found);
  writes_.examine(found);
  defects_.examine(patience, found);
  readers_.examine(patience, found);
  group_flows_.examine(found);
  subscribers_.examine(patience, found);
  subscription_flows_.examine(found);
  Audience audience;
  readers_.add_to(audience);
  subscribers_.add_to(audience);
  examine_similar_topics(cluster_, audience, patience, found);
}

void Diagnosis::forget() {
  history_ = {};
  history_.reset_ns = cluster_.kernel().now();
  history_.links_hold_back = !cluster_.options().link_latency.is_zero();
  if (const cluster::Replication* const replication = cluster_.replication())
    history_.first_loss = replication->oracle().dropped_losses() + std::ssize(replication->oracle().losses());
  const auto forget_all = [](auto&... parts) { (parts.forget(), ...); };
  forget_all(refusals_, defects_, hidden_errors_, writes_, retries_, resends_, restored_tails_,
             forgotten_batches_, cut_offs_, group_flows_, subscription_flows_, readers_, subscribers_);
}

void Diagnosis::note_failed_wait(const cluster::json::object& query) {
  constexpr std::size_t kMostAwaited = 1000;
  cluster::Fields fields(query);
  if (history_.awaited_groups.size() + history_.awaited_subscriptions.size() >= kMostAwaited) return;
  if (query.contains("group")) history_.awaited_groups.insert(fields.text("group"));
  if (query.contains("subscription"))
    history_.awaited_subscriptions.emplace(
        controller::kafka_topic_name(cluster::resolve_topic(cluster_, fields.text("topic", ""))),
        fields.text("subscription"));
}

}  // namespace wt::harness::diagnosis
