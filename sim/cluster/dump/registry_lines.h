// The lines of a dump that the schema registry keeps.
#pragma once

#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/parser.h"
#include "sim/registry/records.h"

namespace wt::cluster::dump {

// Returns what the file adds to the registry, and changes nothing. A version that the registry has already
// must have the same id and schema. Compatibility is not checked, because the versions existed before.
// `subjects` must be empty, and becomes the registry as it will be.
StatusOr<std::vector<registry::Change>> plan_registry(Cluster& cluster, const Contents& contents,
                                                      registry::Subjects& subjects);
void apply_to_registry(Cluster& cluster, const std::vector<registry::Change>& changes);

void append_registry_lines(std::string& text, Cluster& cluster);

}  // namespace wt::cluster::dump
