// Under `wavetank test --max-delay`, the brokers' own work can be late. A recording has each lag as a call.
#pragma once

#include <optional>

#include "harness/core/journal/simulated.h"
#include "sim/cluster/cluster.h"

namespace wt::harness {

struct BrokerLag {
  BrokerWork work;
  DurationNs lag_ns = 0;

  // Returns nothing for any other call.
  static std::optional<BrokerLag> in_call(std::string_view request);
  std::string call() const;
  void begin(cluster::Cluster& cluster) const;
  // "get no metadata"
  const char* effect() const;
  // "the brokers' metadata"
  const char* subject() const;
};

// See Simulated::work_after().
std::vector<BrokerWork> broker_work_after(std::span<const std::uint8_t> request,
                                          const cluster::Cluster& cluster);

}  // namespace wt::harness
