// The faults of a run in which rules have counted the passes of the cluster's points. They strike any client.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/process/faults/names.h"

namespace wt::cluster {
struct ClusterOptions;
}  // namespace wt::cluster

namespace wt::harness::faults {

// How often each counter has been hit, by counter_name(). A key "POINT ACTION" gives the passes at which that
// action is possible, where they are fewer than all.
using Passes = std::map<std::string, std::uint64_t>;

std::string counter_name(const Fault& fault);
// Returns false for a fault whose rule a cluster with these options would refuse.
bool can_act(const cluster::ClusterOptions& options, const Fault& fault);
// The rules that count the passes of every point and request which a cluster with these options has.
std::vector<Fault> counters_of(const cluster::ClusterOptions& options);

// The key of a request in Passes.
std::string counter_name(const RequestRow& request);

// Some `count` of 1 … last, the first and the last among them.
std::vector<std::uint64_t> spread(std::uint64_t last, std::uint64_t count);

// Both return each fault at `count` of its passes: the actions of each point, and the kinds of each request
// that a rule injects alone.
std::vector<Fault> point_faults(const Passes& passes, std::uint64_t count);
std::vector<Fault> request_faults(const Passes& passes, std::uint64_t count);
// Returns the faults of points for real clients. No error fits every Kafka API, and these clients need not
// survive one that no broker gives, so each error at a request's point is for one API. A login has no
// retriable error.
std::vector<Fault> point_faults_of_real_clients(const Passes& passes, std::uint64_t count);
// Returns what real clients get besides, each at `count` of its passes: late markers, and the outages that
// outlast their timeouts.
std::vector<Fault> lasting_faults(const Passes& passes, std::uint64_t count);

// Whether such a kind needs neither a process nor further steps.
bool is_plain(Kind kind);

}  // namespace wt::harness::faults
