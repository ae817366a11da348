#include "harness/core/diagnosis/lso_holders.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/trouble.h"
#include "sim/cluster/transactions.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/transactions/coordinator.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::harness::diagnosis {
namespace {

constexpr const char* kLacksMarker = ", which has ended but lacks its marker";

std::string next_check_text(const kafka::TransactionShard& shard, const Kernel& kernel) {
  const std::optional<TimeNs> check_ns = shard.next_check_ns();
  if (!check_ns) return "has yet to store the abort";
  return absl::StrCat("aborts it at its next check, at ", moment_text(*check_ns, kernel.epoch()),
                      ", which is in ", rough_duration(*check_ns - kernel.now()));
}

}  // namespace

LsoHolders::LsoHolders(cluster::Cluster& cluster) : cluster_(cluster) {
  const std::int64_t now_ms = to_ms(cluster.kernel().now());
  for (const std::int32_t id : cluster.broker_ids()) {
    kafka::KafkaService* const service = cluster.kafka_service(id);
    if (service == nullptr) continue;
    for (const auto& one : service->transactions().shards()) {
      const kafka::TransactionShard& shard = *one.second;
      if (!shard.log().ready()) continue;
      shard.for_each([&](const std::string& name, const kafka::TransactionEntry& entry) {
        const bool is_decided = kafka::is_preparing(entry.now.state);
        if (!is_decided && entry.now.state != kafka::TransactionState::ongoing) return;
        LsoHolder holder{absl::StrCat("the transaction ", name, is_decided ? kLacksMarker : ""),
                         from_ms(entry.now.start_ms)};
        if (!is_decided && now_ms >= entry.now.start_ms + entry.now.timeout_ms)
          holder.overdue = overdue_text(
              entry.now.timeout_ms, id,
              entry.pending ? "is still storing a change of it" : next_check_text(shard, cluster.kernel()));
        of_kafka_[entry.now.producer.id] = std::move(holder);
      });
    }
  }
}

std::string LsoHolders::overdue_text(std::int64_t timeout_ms, std::int32_t coordinator,
                                     const std::string& next_step) const {
  const bool is_paused = cluster_.status(coordinator) != cluster::BrokerStatus::running;
  return absl::StrCat(" Its timeout of ", rough_duration(from_ms(timeout_ms)),
                      " is over, and its coordinator, broker ", coordinator, ", ",
                      is_paused ? "is paused, so it checks for that only when it resumes" : next_step, ".");
}

// Pulsar's coordinator has a timer for each deadline.
LsoHolder LsoHolders::pulsar_holder(const std::string& id) const {
  LsoHolder holder{"the Pulsar transaction " + id};
  const std::optional<cluster::TransactionView> view = cluster::find_transaction(cluster_, id);
  if (!view) {
    holder.words += ", which no running coordinator has open";
  } else if (!view->left_ms) {
    holder.words += kLacksMarker;
  } else {
    holder.began_ns = cluster_.kernel().now() - from_ms(view->timeout_ms - *view->left_ms);
    if (*view->left_ms == 0)
      holder.overdue = overdue_text(view->timeout_ms, view->coordinator, "has yet to store the abort");
  }
  return holder;
}

LsoHolder LsoHolders::holder_of(const broker::Partition& log) const {
  const auto& open = log.transactions().open();
  const auto oldest = std::ranges::min_element(open, {}, [](const auto& one) { return one.second; });
  if (oldest == open.end() || oldest->second > log.decided_offset())
    return {"a transaction whose marker is not yet replicated"};
  const broker::TransactionOwner& owner = oldest->first;
  if (owner.kind != broker::TransactionKind::kafka)
    return pulsar_holder(pulsar::TxnId{owner.id_high, owner.id}.text());
  const auto known = of_kafka_.find(static_cast<std::int64_t>(owner.id));
  if (known != of_kafka_.end()) return known->second;
  return {absl::StrCat("a transaction of producer ", owner.id, " that no running coordinator has open")};
}

}  // namespace wt::harness::diagnosis
