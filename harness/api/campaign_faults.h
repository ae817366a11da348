// The faults that a campaign tries on a program, and their rules.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/api/campaign_functions.h"
#include "harness/simulation/fault_catalogue.h"
#include "sim/cluster/json_fields.h"
#include "wavetank/campaign.h"

namespace wt::cluster {
struct ClusterOptions;
}  // namespace wt::cluster

namespace wavetank {
inline namespace v1 {
namespace sim {

// Returns the name under which the passes of the fault's point and API are counted.
std::string site_of(const Fault& fault);
// Returns the rules that count the passes of every site which a cluster with these options has.
std::vector<Fault> counters_of(const wt::cluster::ClusterOptions& options);

// Both take the passes of a run by site_of(), and return each fault at `per_site` of them. The first knows
// only points, and the second has the faults of the Kafka APIs and Pulsar commands that the run has used.
std::vector<Fault> point_faults(const std::map<std::string, std::uint64_t>& passes, std::uint64_t per_site);
std::vector<Fault> request_faults(const std::map<std::string, std::uint64_t>& passes, std::uint64_t per_site);

// A process may use Pulsar's C++ client, which needs a refusal of its own.
void add_refusals_for_processes(std::vector<Fault>& faults);
// Returns nothing for a fault at one of the cluster's own points.
std::optional<wt::harness::catalogue::FaultKind> kind_in_catalogue(const Fault& fault);
// Returns explore's name of a fault at a request, such as "refuse Produce #2". It is empty for other faults.
std::string catalogue_name(const Fault& fault);
// Returns a line such as "  Fault: refuse Produce #2" for each fault at a request.
std::string catalogue_names(const std::vector<Fault>& faults);

// Returns how often a fault with an API is drawn, relative to the others with an API.
std::uint64_t request_weight(const Fault& fault);
// Returns whether the program itself must recover from the fault, and not just its client.
bool needs_recovery(const Fault& fault);
// Returns whether only the passes of the two faults differ.
bool is_same_kind(const Fault& a, const Fault& b);
// Returns whether the functions above can return this fault, so that its rule is known to be valid.
bool is_listed(const Fault& fault);

wt::cluster::json::object rule_of(const Fault& fault);
// Returns a phrase such as "close_after at kafka.request.received for Produce, pass 3".
std::string in_words(const Fault& fault);

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
