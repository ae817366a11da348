// Compares what readers expect with what writers have stored.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/core/diagnosis/trouble.h"
#include "sim/cluster/cluster.h"

namespace wt::harness::diagnosis {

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

// These return the rest of a sentence about the reader of the ordinals or offsets in [from, to), or an empty
// text. They look at the latest entries in the leader's memory, and at the first one.

// It has a Pulsar schema of this type, and an entry was written through the Kafka schema registry.
std::string registry_data_for_pulsar(cluster::Cluster& cluster, const broker::Partition& log,
                                     std::int64_t from, std::int64_t to, const std::string& type);
// It is a Kafka consumer, and an entry lacks the id that Confluent's deserializers need. Only a subject of
// the topic suggests that it uses one, so without that the text is empty unless a failure has to be
// explained.
std::string pulsar_data_for_registry(cluster::Cluster& cluster, const broker::Partition& log,
                                     std::int64_t from, std::int64_t to, bool explains_failure);

}  // namespace wt::harness::diagnosis
