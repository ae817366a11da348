#include "sim/cluster/commands/open_transactions.h"

#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "sim/cluster/commands/partition_tasks.h"
#include "sim/cluster/recovery.h"
#include "sim/controller/names.h"
#include "sim/kafka/transactions/coordinator.h"
#include "sim/pulsar/transactions/transactions.h"

namespace wt::cluster::commands {
namespace {

bool is_undecided(const TransactionView& transaction) {
  return transaction.left_ms.has_value();
}

bool is_writing_markers(const TransactionView& transaction) {
  const std::string& state = transaction.state;
  return state.starts_with("Prepare") || state == "COMMITTING" || state == "ABORTING";
}

}  // namespace

// A partition without a leader has no coordinator to wait for.
bool are_coordinators_ready(Cluster& cluster) {
  for (const std::string_view topic :
       {std::string_view(kafka::kOffsetsTopic), std::string_view(kafka::kTransactionsTopic),
        std::string_view(controller::kPulsarCoordinatorTopic)}) {
    const std::int32_t partitions = partition_count(cluster, std::string(topic));
    for (std::int32_t index = 0; index < partitions; ++index) {
      const std::optional<PartitionView> view = cluster.partition(topic, index);
      if (view && view->leader >= 0 && !is_coordinator_ready(cluster, *view)) return false;
    }
  }
  return true;
}

OpenTransactions::OpenTransactions(Cluster& cluster) : cluster_(cluster) {
  for (const std::string& id : transactional_ids(cluster)) {
    std::optional<TransactionView> found = find_transaction(cluster, id);
    if (found && (is_undecided(*found) || is_writing_markers(*found))) left_.push_back(std::move(*found));
  }
}

bool OpenTransactions::abort() {
  // While a coordinator is loading, its transactions look as if they were gone.
  if (!left_.empty() && !are_coordinators_ready(cluster_)) return false;
  std::erase_if(left_, [this](const TransactionView& listed) {
    const std::optional<TransactionView> now = find_transaction(cluster_, listed.transactional_id);
    if (!now) return true;
    // An open transaction of a later epoch is the next one of the same transactional id.
    return is_undecided(*now) ? now->epoch != listed.epoch : !is_writing_markers(*now);
  });
  for (const TransactionView& listed : left_) abort_transaction(cluster_, listed.transactional_id);
  return left_.empty();
}

Task<broker::Refusal> abort_hanging_transactions(Process& leader,
                                                 std::shared_ptr<broker::Partition> partition,
                                                 std::int64_t offset) {
  const std::map<broker::TransactionOwner, std::int64_t> open = partition->transactions().open();
  for (const auto& [owner, first_offset] : open) {
    if (first_offset >= offset || partition->transactions().open_since(owner) != first_offset) continue;
    broker::ProduceResult result;
    if (owner.kind == broker::TransactionKind::pulsar) {
      std::vector<formats::Entry> marker;
      marker.push_back(broker::make_pulsar_marker(owner, false, to_ms(leader.now())));
      result = co_await partition->append(marker);
    } else {
      broker::TransactionEnd end;
      end.commits = false;
      end.producer_id = static_cast<std::int64_t>(owner.id);
      const broker::ProducerEntry* const producer = partition->producers().find(end.producer_id);
      end.producer_epoch = producer == nullptr ? std::int16_t{0} : producer->epoch;
      end.coordinator_epoch = producer == nullptr ? -1 : producer->coordinator_epoch;
      broker::AdmissionOptions admission;
      admission.origin = formats::AppendOrigin::kCoordinator;
      admission.all_in_sync = true;
      result = co_await partition->end_transaction(end, admission);
    }
    if (result.refusal != broker::Refusal::none) co_return result.refusal;
  }
  co_return broker::Refusal::none;
}

}  // namespace wt::cluster::commands
