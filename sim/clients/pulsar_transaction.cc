#include "sim/clients/pulsar_transaction.h"

#include <utility>

#include "sim/clients/pulsar_client.h"
#include "sim/controller/names.h"

namespace wt::clients {

using pulsar::ServerError;

PulsarTransaction::PulsarTransaction(Process& process, Surroundings surroundings,
                                     DurationNs operation_timeout_ns)
    : process_(process),
      surroundings_(std::move(surroundings)),
      operation_timeout_ns_(operation_timeout_ns),
      connection_(process, *surroundings_.streams, surroundings_.node) {}

Task<bool> PulsarTransaction::reach_coordinator() {
  if (connection_.peer() != 0) co_return true;
  next_broker_ = (next_broker_ + 1) % surroundings_.brokers.size();
  const NodeId any = surroundings_.node_of(surroundings_.brokers[next_broker_]);
  const std::string topic = controller::partition_name(controller::kPulsarCoordinatorTopic,
                                                       static_cast<std::int32_t>(coordinator_));
  co_return co_await connection_.open_at_owner(any, topic, surroundings_.node_at, operation_timeout_ns_);
}

template <class Response, class Command>
Task<Result> PulsarTransaction::ask(const Command& command, Response& response) {
  const TimeNs deadline_ns = saturating_add(process_.now(), operation_timeout_ns_);
  Result result = pulsar_timeout();
  bool was_sent = false;
  while (process_.now() < deadline_ns) {
    const bool reached = co_await reach_coordinator();
    if (reached) {
      connection_.send(command);
      const pulsar::Frame frame =
          co_await connection_.answer(pulsar::type_of_command<Response>(), operation_timeout_ns_);
      std::optional<Response> told = command_in<Response>(frame);
      if (told && told->error != ServerError::coordinator_not_found) {
        response = std::move(*told);
        result = response.error ? pulsar_refusal(*response.error) : Result();
        // Any other error may have struck after the work was done.
        was_sent = was_sent || (response.error != ServerError::transaction_not_found &&
                                response.error != ServerError::invalid_transaction_status);
        break;
      }
      was_sent = true;
    }
    connection_.close();
    co_await process_.sleep(kRetryBackoff_ns);
  }
  result.unknown = was_sent && !result.ok();
  co_return result;
}

Task<Result> PulsarTransaction::begin(DurationNs timeout_ns) {
  if (id_) co_return pulsar_refusal(ServerError::invalid_transaction_status);
  pulsar::CommandNewTxn command;
  command.tc_id = coordinator_;
  command.txn_ttl_millis = static_cast<std::uint64_t>(to_ms(timeout_ns));
  pulsar::CommandNewTxnResponse response;
  const Result result = co_await ask(command, response);
  if (result.ok()) id_ = pulsar::txn_id_of(response);
  added_.clear();
  spoiled_ = Result();
  co_return result;
}

Task<Result> PulsarTransaction::add_partition(std::string topic) {
  Result result;
  if (added_.contains(topic)) co_return result;
  pulsar::CommandAddPartitionToTxn command;
  pulsar::set_txn_id(command, *id_);
  command.partitions.push_back(topic);
  pulsar::CommandAddPartitionToTxnResponse response;
  result = co_await ask(command, response);
  if (result.ok()) added_.insert(std::move(topic));
  co_return result;
}

Task<Result> PulsarTransaction::add_subscription(std::string topic, std::string subscription) {
  Result result;
  if (added_.contains(topic)) co_return result;
  pulsar::CommandAddSubscriptionToTxn command;
  pulsar::set_txn_id(command, *id_);
  command.subscription.push_back({topic, std::move(subscription)});
  pulsar::CommandAddSubscriptionToTxnResponse response;
  result = co_await ask(command, response);
  if (result.ok()) added_.insert(std::move(topic));
  co_return result;
}

Task<Result> PulsarTransaction::end(bool commit) {
  if (!id_) co_return pulsar_refusal(ServerError::invalid_transaction_status);
  pulsar::CommandEndTxn command;
  pulsar::set_txn_id(command, *id_);
  command.txn_action = commit && spoiled_.ok() ? pulsar::TxnAction::commit : pulsar::TxnAction::abort;
  pulsar::CommandEndTxnResponse response;
  Result result = co_await ask(command, response);
  if (commit && !spoiled_.ok()) {
    result = spoiled_;
    result.unknown = false;
  }
  id_.reset();
  // There is one coordinator for each broker.
  coordinator_ = (coordinator_ + 1) % surroundings_.brokers.size();
  connection_.close();
  co_return result;
}

}  // namespace wt::clients
