// Compares what readers expect with what writers have stored.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/timeline/trouble.h"
#include "sim/cluster/cluster.h"

namespace wt::harness {

// It stands in Trouble::error where a client's setup is in doubt although nothing has failed. Simulated
// clients have another setup, so a converted scenario need not repeat such a sentence.
inline constexpr const char* kAdvice = "advice";

// The consumers of both protocols, by topic.
struct Audience {
  struct Waiter {
    std::string who;  // The subject of a sentence.
    TimeNs since_ns = 0;
  };
  std::set<std::string> read;
  std::map<std::string, Waiter> waiting;  // One consumer that has received nothing.
};

// Names each consumer that waits on an empty topic while nobody reads a similar one that has records.
void examine_similar_topics(cluster::Cluster& cluster, const Audience& audience, const Patience& patience,
                            Findings& found);

// These return the rest of a sentence about the reader of an entry, or an empty text.

// It has a Pulsar schema of this type, and the entry was written through the Kafka schema registry.
std::string registry_data_for_pulsar(cluster::Cluster& cluster, const broker::Partition& log,
                                     std::int64_t ordinal, const std::string& type);
// It reads a topic that has a subject in the registry, and the entry was written with a Pulsar schema.
std::string pulsar_data_for_registry(cluster::Cluster& cluster, const broker::Partition& log,
                                     std::int64_t offset);

}  // namespace wt::harness
