// The Kafka front end of a controller (KIP-919), which admin clients reach with `bootstrap.controllers`.
//
// It uses the handlers of brokers. Their `Broker` is then a part of the controller's process that follows the
// metadata, but never registers and so has no partitions.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kafka/server/context.h"
#include "sim/kafka/server/service.h"

namespace wt::kafka {

inline constexpr std::string_view kControllerListener = "CONTROLLER";
// Every node's file has this line if the controllers have ports, in Kafka's form "ID@HOST:PORT,…".
// config-ok: The value is a fact about the cluster, which replaces any that the user has set.
inline constexpr std::string_view kQuorumVotersLine = "controller.quorum.voters";

struct VoterAddress {
  std::int32_t id = -1;
  std::string host;
  std::uint16_t port = 0;
};

// Returns no addresses unless the controllers have ports.
std::vector<VoterAddress> voter_addresses(const config::Map& file);

class ControllerService final : public KafkaService {
 public:
  // `leader` returns the id of the controller that this one takes for the active one, or -1.
  ControllerService(Process& process, const ServiceOptions& options, std::function<std::int32_t()> leader);

  std::int32_t leader() const { return leader_(); }

 private:
  std::function<std::int32_t()> leader_;
};

// Returns null for the service of a broker.
const ControllerService* as_controller(const KafkaService& service);

// Whether the request has reached a standby, and only the active controller may handle it.
bool needs_active_controller(const RequestContext& context);
// Tells the client to look for the active controller.
Task<Reply> refuse_as_standby(RequestContext& context);

}  // namespace wt::kafka
