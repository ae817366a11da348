// What all tests of this project use.
#pragma once

#include <wavetank/campaign.h>
#include <wavetank/catch2.h>
#include <wavetank/rapidcheck.h>
#include <wavetank/scenario.h>

#include <functional>
#include <string>
#include <vector>

namespace sim = wavetank::sim;

using Program = std::function<void(sim::Run&)>;

// Each run starts a cluster, and one partition for each coordinator makes that faster.
inline sim::Campaign small_campaign() {
  sim::Campaign campaign;
  campaign.cluster.broker_configs = {{"offsets.topic.num.partitions", "1"},
                                     {"transaction.state.log.num.partitions", "1"}};
  return campaign;
}

// Generates short lists. A longer one takes more time and finds little more.
template <class Item>
rc::Gen<std::vector<Item>> few(const rc::Gen<Item>& item, int most = 5) {
  return rc::gen::resize(
      most, rc::gen::container<std::vector<Item>>(rc::gen::resize(rc::kNominalSize, item)));
}
