// The extra Pulsar listeners of a cluster.
#pragma once

#include <vector>

#include "sim/cluster/options.h"
#include "sim/pulsar/policies/listeners.h"

namespace wt::cluster {

// A session warns of malformed settings at its start.
inline std::vector<pulsar::Listener> extra_pulsar_listeners(const ClusterOptions& options) {
  if (!options.pulsar) return {};
  return pulsar::extra_listeners(options.static_configs, options.security.tls())
      .value_or(std::vector<pulsar::Listener>());
}

}  // namespace wt::cluster
