// Reads the JSON Web Key Set (RFC 7517) whose keys sign the tokens of OAUTHBEARER.
#pragma once

#include <string>

#include "sim/cluster/options.h"

namespace wt::harness {

// Adds the public keys of a `file:` URL to the static configs, so that a recording replays without the file.
// Any other URL, and a file without a usable key, raises a warning for the config `name`.
void take_key_set(cluster::ClusterOptions& options, const std::string& name, const std::string& url);

}  // namespace wt::harness
