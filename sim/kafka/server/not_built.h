// What clients ask for again and again because it does not exist here says so, once, among the refusals.
#pragma once

#include <algorithm>
#include <string>

#include "sim/kafka/server/service.h"

namespace wt::kafka {

// Unless it is among the refusals already.
inline void log_once(KafkaService& service, const std::string& why, ConnectionId connection) {
  const auto& said = service.refusals();
  const bool before = std::any_of(said.begin(), said.end(),
                                  [&why](const RefusedRequest& refused) { return refused.why == why; });
  if (!before) service.log_refusal(why, connection, 0);
}

}  // namespace wt::kafka
