// Leader elections and ISR changes of the replicated log, where a live replica may lack committed records.
#pragma once

#include "sim/controller/planner.h"
#include "sim/controller/requests.h"

namespace wt::controller {

// Whether unclean.leader.election.enable is set for the topic.
bool allows_unclean(const MetadataImage& image, const TopicState& topic);
// Whether the cluster keeps eligible leader replicas (ELR).
bool has_elr(const MetadataImage& image);
// Whether it has kept them without interruption since an image that ended at `offset`.
bool has_elr_since(const MetadataImage& image, MetadataOffset offset);

// Whether a replica that may lack committed records can become the leader.
enum class Unclean : std::uint8_t { as_configured, allowed };

// Emits the change that gives a partition the replicas and the ISR of `wanted`, together with the ELR and the
// leader that follow from them. It emits nothing if nothing differs.
void change_replicated(Planner& planner, const Uuid& topic_id, std::int32_t number, PartitionState wanted,
                       Unclean unclean = Unclean::as_configured);
// Elects a leader for every partition that has none and can have one.
void elect_missing_leaders(Planner& planner);
// Empties the ELRs after the planned changes of min.insync.replicas, or after the feature was disabled.
void drop_outdated_elrs(Planner& planner);
void leave_elrs(Planner& planner, BrokerId broker);
// A broker that may have lost data leaves every ISR and every ELR.
void distrust(Planner& planner, BrokerId broker);

AlterPartitions::Response plan(Planner& planner, const AlterPartitions& request);

}  // namespace wt::controller
