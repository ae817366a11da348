// Finds the fences in what a Kafka handler has responded.
#pragma once

#include <vector>

#include "sim/cluster/incident_list.h"
#include "sim/kafka/events.h"

namespace wt::cluster {

class Cluster;

// Returns the fences of leader epochs, generations and static members.
std::vector<Incident> fences_in(const events::KafkaHandled& handled);
Incident producer_fence_of(Cluster& cluster, const events::StaleProducer& stale);

}  // namespace wt::cluster
