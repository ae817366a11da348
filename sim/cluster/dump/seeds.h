// What the records of a file need from the cluster: a partition for their key, and their schemas.
#pragma once

#include <string>

#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/parser.h"

namespace wt::cluster::dump {

// Both take the metadata and the registry as they will be after the load.

// Encodes the waiting records and moves them into their logs. It changes nothing in the cluster.
Status place_waiting_records(Cluster& cluster, const controller::MetadataImage& image,
                             const registry::Subjects& subjects, Contents& contents);
// Warns of what will not be as the file's author may expect. Only strict mode makes that an error.
Status warn_of_contents(Cluster& cluster, const registry::Subjects& subjects, const Contents& contents);

}  // namespace wt::cluster::dump
