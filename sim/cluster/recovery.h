// Undoes the faults of a cluster, and ends the waits that they have started, without moving the clock.
#pragma once

namespace wt::cluster {

class Cluster;
struct PartitionView;

// Gives all links their default latency, and unblocks and unclogs them.
void restore_links(Cluster& cluster);
// Undoes damage, and resumes or restarts every server that cannot serve as it is.
void restore_processes(Cluster& cluster);
// Ends the throttles that rules have imposed on connections.
void end_throttles(Cluster& cluster);
// Has every broker send a heartbeat. One that a fault has kept from it may be just before the end of its
// session, and would otherwise wait for a whole interval.
void renew_sessions(Cluster& cluster);
// Runs one round of what would otherwise wait for a delay, a backoff or a timeout, and returns whether the
// cluster is at rest. It runs events, so it must not be called from one.
bool hasten_recovery(Cluster& cluster);
// Whether all brokers are unfenced, all logs with a leader are open, and all their replicas are in sync.
bool has_recovered(const Cluster& cluster);
// Whether the leader of a partition of a coordinator's topic has loaded it.
bool is_coordinator_ready(Cluster& cluster, const PartitionView& partition);

}  // namespace wt::cluster
