// What the tests of both frameworks assert about.
#pragma once

#include <unistd.h>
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

// Calls `check` in each run, and tells it whether that is played by the process of the test.
inline void run_with_jobs(void (*check)(bool is_in_test)) {
  sim::Campaign campaign;
  campaign.jobs = 2;
  static_cast<void>(campaign.run([check, test = getpid()](sim::Run& run) {
    stored_orders(run);
    check(getpid() == test);
  }));
}

inline int leader_in_a_destroyed_cluster() {
  wavetank::Cluster cluster;
  cluster.create_topic("orders");
  return cluster.partition("orders").leader;
}
