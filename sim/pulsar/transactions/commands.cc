// Transactions: the commands that clients send to a coordinator.
#include <utility>

#include "sim/controller/names.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/pulsar/transactions/transactions.h"

namespace wt::pulsar {
namespace {

constexpr std::size_t kMostRequests = 100'000;
// A coordinator that is being loaded is waited for, in this many steps.
constexpr int kLoadChecks = 50;
constexpr DurationNs kLoadCheck_ns = 10 * kMillisecond_ns;

template <class Response>
void send_txn_response(ClientLink& link, std::uint64_t request_id, [[maybe_unused]] const TxnId& id,
                       const std::optional<Refusal>& refusal) {
  Response response;
  response.request_id = request_id;
  if constexpr (requires { response.txnid_most_bits; }) set_txn_id(response, id);
  if (refusal) {
    response.error = refusal->error;
    response.message = refusal->message;
    // A transaction that was not opened has no number.
    if constexpr (std::is_same_v<Response, CommandNewTxnResponse>) response.txnid_least_bits.reset();
  }
  send_command(link, response);
}

}  // namespace

struct Transactions::Request {
  CommandType type = CommandType::new_txn;
  std::weak_ptr<ClientLink> link;
  std::uint64_t connection = 0;
  std::string role;
  std::uint64_t request_id = 0;
  TxnId id;
  std::uint64_t timeout_ms = 0;
  TxnChange change;

  template <class Command>
  std::optional<Command> read(const Frame& frame) {
    StatusOr<Command> command = protobuf::decode<Command>(frame.command);
    if (!command.ok()) return std::nullopt;
    request_id = command->request_id;
    if constexpr (requires { command->tc_id; }) {
      id.coordinator = command->tc_id;
    } else {
      id = txn_id_of(*command);
    }
    return std::move(*command);
  }

  bool decode(const Frame& frame) {
    type = static_cast<CommandType>(frame.type);
    if (type == CommandType::tc_client_connect_request)
      return read<CommandTcClientConnect>(frame).has_value();
    if (type == CommandType::new_txn) {
      const auto command = read<CommandNewTxn>(frame);
      if (command) timeout_ms = command->txn_ttl_millis;
      return command.has_value();
    }
    if (type == CommandType::end_txn) {
      const auto command = read<CommandEndTxn>(frame);
      if (command) change.end = command->txn_action.value_or(TxnAction::commit);
      return change.end == TxnAction::commit || change.end == TxnAction::abort;
    }
    if (type == CommandType::add_partition_to_txn) {
      const auto command = read<CommandAddPartitionToTxn>(frame);
      if (!command) return false;
      for (const std::string& topic : command->partitions) change.added.push_back({topic, std::nullopt});
      return true;
    }
    const auto command = read<CommandAddSubscriptionToTxn>(frame);
    if (!command) return false;
    for (const TxnSubscription& one : command->subscription)
      change.added.push_back({one.topic, one.subscription});
    return true;
  }

  void respond(const TxnId& about, const std::optional<Refusal>& refusal) const {
    const std::shared_ptr<ClientLink> to = link.lock();
    if (to == nullptr) return;
    switch (type) {
      case CommandType::new_txn:
        return send_txn_response<CommandNewTxnResponse>(*to, request_id, about, refusal);
      case CommandType::add_partition_to_txn:
        return send_txn_response<CommandAddPartitionToTxnResponse>(*to, request_id, about, refusal);
      case CommandType::add_subscription_to_txn:
        return send_txn_response<CommandAddSubscriptionToTxnResponse>(*to, request_id, about, refusal);
      case CommandType::end_txn:
        return send_txn_response<CommandEndTxnResponse>(*to, request_id, about, refusal);
      default:
        return send_txn_response<CommandTcClientConnectResponse>(*to, request_id, about, refusal);
    }
  }
};

bool Transactions::handles(std::int32_t command_type) {
  const auto type = static_cast<CommandType>(command_type);
  return type == CommandType::tc_client_connect_request || type == CommandType::new_txn ||
         type == CommandType::add_partition_to_txn || type == CommandType::add_subscription_to_txn ||
         type == CommandType::end_txn;
}

bool Transactions::handle(const Frame& frame, const std::shared_ptr<ClientLink>& link,
                          const std::string& role, std::uint64_t connection) {
  auto request = std::make_shared<Request>();
  if (!request->decode(frame)) return false;
  request->link = link;
  request->connection = connection;
  request->role = role;
  if (!broker_.access().is_superuser(broker_.image(), role)) request->change.role = role;
  if (requests_ >= kMostRequests) {
    request->respond(request->id,
                     Refusal{ServerError::too_many_requests, "Too many transaction commands wait"});
    return true;
  }
  ++requests_;
  process_.spawn(serve(std::move(request)));
  return true;
}

Task<std::shared_ptr<Coordinator>> Transactions::loaded_coordinator(std::uint64_t number) {
  if (topic_.state() == nullptr) co_await until_created();
  for (int i = 0; i < kLoadChecks && broker_of(number) == broker_.id() && coordinator(number) == nullptr; ++i)
    co_await process_.sleep(kLoadCheck_ns, TimerKind::park);
  co_return coordinator(number);
}

Task<void> Transactions::serve(std::shared_ptr<const Request> request) {
  TxnId id = request->id;
  const std::shared_ptr<Coordinator> here = co_await loaded_coordinator(id.coordinator);
  std::optional<Refusal> refusal;
  if (request->type == CommandType::tc_client_connect_request) {
    const std::string name =
        std::string(controller::kPulsarCoordinatorTopic) + "-partition-" + std::to_string(id.coordinator);
    if (here == nullptr)
      refusal = Refusal{
          ServerError::service_not_ready,
          "Namespace bundle for topic (" + name + ") not served by this instance. Please redo the lookup."};
  } else if (here == nullptr) {
    refusal = no_coordinator(id.coordinator);
  } else if (request->type == CommandType::new_txn) {
    // A real broker does not respond either, so that the client does not retry at once.
    const std::int64_t most = topics_.settings().number("maxActiveTransactionsPerCoordinator");
    if (most > 0 && std::ssize(here->ongoing()) >= most) {
      --requests_;
      co_return;
    }
    const std::variant<TxnId, Refusal> opened = co_await here->open(request->role, request->timeout_ms);
    if (const TxnId* issued = std::get_if<TxnId>(&opened)) {
      id = *issued;
      if (const Coordinator::EntryPtr entry = here->find(id.sequence))
        entry->connection = request->connection;
    } else {
      refusal = std::get<Refusal>(opened);
    }
  } else {
    refusal = co_await here->change(id.sequence, request->change);
  }
  --requests_;
  request->respond(id, refusal);
}

}  // namespace wt::pulsar
