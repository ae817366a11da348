// What the tests of both frameworks assert about.
#pragma once

#include <wavetank/campaign.h>

namespace sim = wavetank::sim;

// It is 3 unless an order is forgotten.
inline int stored_orders(sim::Run& run) {
  int stored = 0;
  for (int order = 0; order < 3; ++order) {
    run.fault("harmless");
    if (!run.fault("forgets the order")) ++stored;
  }
  return stored;
}

inline int leader_in_a_destroyed_cluster() {
  wavetank::Cluster cluster;
  cluster.create_topic("orders");
  return cluster.partition("orders").leader;
}
