#include "sim/kafka/server/static_configs.h"

#include <algorithm>
#include <cstddef>

#include "sim/config/resolver.h"
#include "sim/config/rows.h"

namespace wt::kafka {

void apply_static_configs(const config::Map& file, controller::FollowerOptions& follower) {
  const config::Resolver configs(file);
  follower.heartbeat_interval_ns =
      from_ms(std::max(configs.get(config::broker::kBrokerHeartbeatIntervalMs), 1));
}

void apply_static_configs(const config::Map& file, ServiceOptions& service) {
  const config::Resolver configs(file);
  service.fetch_max_bytes = static_cast<std::size_t>(configs.get(config::broker::kFetchMaxBytes));
  for (ListenerSettings& listener : service.listeners) {
    if (listener.sasl)
      listener.sasl->max_receive_bytes = configs.get(config::broker::kSaslServerMaxReceiveSize);
  }
}

}  // namespace wt::kafka
