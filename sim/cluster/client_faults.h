// The rule actions that take something away from a client: its place in a group, or its open transaction.
#pragma once

#include "sim/faults/rules.h"

namespace wt::cluster {

class Cluster;

// Carries out expire_member or abort_transaction for the request at `site`. Nothing happens when the request
// belongs to no member or to no open transaction.
void execute_client_fault(Cluster& cluster, FaultAction action, const FaultSite& site);

}  // namespace wt::cluster
