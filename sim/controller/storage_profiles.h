// The configs that choose the storage profile of a topic.
#pragma once

#include <string>
#include <string_view>

#include "sim/controller/errors.h"
#include "sim/controller/image.h"
#include "sim/stream/types.h"

namespace wt::controller {

// Returns why a cluster with or without bookies cannot use the profile, or an empty string if it can.
std::string storage_profile_problem(std::string_view name, bool has_bookies);

stream::Profile storage_profile_of(const MetadataImage& image, const std::string& topic);

// Checks the profile of a new topic. A default other than OBJECT_WAL is added to `configs`, so that the topic
// keeps it when the default changes.
Error choose_storage_profile(const MetadataImage& image, bool has_bookies, ConfigMap& configs);

// Rejects any change of a topic's profile, and a default profile that the cluster cannot use.
Error check_storage_profile_change(ConfigResourceType type, const std::string& resource, bool has_bookies,
                                   const ConfigMap& before, const ConfigMap& after);

}  // namespace wt::controller
