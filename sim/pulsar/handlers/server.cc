#include "sim/pulsar/handlers/server.h"

#include <utility>

#include "sim/kernel/refusals.h"
#include "sim/pulsar/handlers/connection.h"

namespace wt::pulsar {
namespace {

Task<void> serve(std::shared_ptr<Connection> connection, std::size_t* connections) {
  co_await connection->serve();
  --*connections;
}

// Returns null while there is room. All clients count as one address.
const char* reached_limit(const BrokerSettings& settings, std::size_t connections) {
  const auto is_reached = [&](const char* name) {
    return settings.number(name) > 0 && std::cmp_greater_equal(connections, settings.number(name));
  };
  if (is_reached("brokerMaxConnections")) return "Reached the maximum number of connections";
  if (is_reached("brokerMaxConnectionsPerIp")) return "Reached the maximum number of connections on address";
  return nullptr;
}

}  // namespace

void PulsarServer::accept(ByteStream stream, const std::string& listener) {
  if (connections_ >= options_.max_connections) {
    process_.trace("pulsar.connection.limit"_label, stream.id(), connections_);
    trace_closing(process_, "", "the broker has reached its limit on Pulsar connections");
    return;  // closed by its destructor
  }
  if (const char* const reason = reached_limit(topics_.settings(), connections_)) {
    process_.trace("pulsar.connection.limit"_label, stream.id(), connections_);
    trace_refusal(process_, {.operation = "CONNECT", .api = "CONNECT"},
                  {"NotAllowedError", Persistence::standing, reason});
    CommandError error;
    error.request_id = kNoRequest;
    error.error = ServerError::not_allowed;
    error.message = reason;
    SliceList frame;
    append_frame(frame, error);
    stream.write(std::move(frame));
    stream.close();
    return;
  }
  ++connections_;
  process_.spawn(serve(std::make_shared<Connection>(*this, std::move(stream), listener), &connections_));
}

// As long as a real broker's: it is part of each message, and so of what the largest one has room for.
std::string PulsarServer::new_name() {
  // Broker epochs begin anew after a restart with --data, while producers keep their names.
  constexpr std::int64_t kEpochsOfRun = 1'000'000;
  const std::int64_t instance =
      topics_.options().continuation->restarts * kEpochsOfRun + broker().follower().broker_epoch();
  return std::string(topics_.settings().text("clusterName")) + "-" + std::to_string(instance) + "-" +
         std::to_string(last_name_++);
}

}  // namespace wt::pulsar
