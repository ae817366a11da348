// The ids, epochs and counters that `serve --data` keeps, so that clients can stay up across a restart.
// docs/reference/dump-format.md lists them. Groups and transactions are in the logs of their coordinators.
#pragma once

#include <cstdint>
#include <string>

#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/metadata.h"

namespace wt::cluster::dump {

ClusterLine cluster_line(Cluster& cluster, bool is_shut_down);
LogLine log_line(Cluster& cluster, const Uuid& topic_id, const broker::Partition& partition);
// Appends the topic's description and its id.
void append_saved_topic(std::string& text, const controller::MetadataImage& image,
                        const controller::TopicState& topic);

// Returns why the cluster cannot continue from these contents, and changes nothing.
Status check_restart(Cluster& cluster, const Contents& contents);
// Call it before the topics are created. `planned` is the metadata that has them.
void begin_restart(Cluster& cluster, std::int32_t any_broker, const Contents& contents,
                   const controller::MetadataImage& planned);
// Returns the change that follows the load of the logs.
MetadataChange end_of_restart(const Contents& contents);

}  // namespace wt::cluster::dump
