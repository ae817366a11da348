// Deploys under load. While input flows and one response is held or an outage lasts, an instance stops, joins
// or is killed. Without that, the work on a small input is over before any handover begins.
#pragma once

#include "harness/search/catalogue.h"

namespace wt::harness::search {

// Gives the catalogue the names of each service's deploys. They have no occurrence without another fault.
void add_deploy_steps(Catalogue& catalogue);
// Pairs them with each kind of fault that keeps work in flight, at the middle of each distinct step.
std::vector<Trial> deploy_trials(const Catalogue& catalogue);

}  // namespace wt::harness::search
