// The one rule by which a look-up and a registration decide that a version has a request's schema.
//
// The types and the identity texts (schema.h) are equal. The references are equal, unless the request has
// none. The metadata is equal, except that one side may lack the property that holds the version's number.
#pragma once

#include <cstdint>
#include <string>

#include "sim/registry/parsing.h"

namespace wt::registry {

inline constexpr const char* kVersionProperty = "confluent:version";

// Which versions of a subject a search considers.
struct VersionFilter {
  bool include_deleted = false;
  std::int32_t id = 0;       // A positive number admits only the versions with this id.
  std::int32_t version = 0;  // A positive number admits only this version.
};

// Returns the number of the latest version that has the candidate's schema, or 0. A version with exactly the
// candidate's definition is preferred.
std::int32_t find_version(const Subjects& subjects, const std::string& subject, const Candidate& candidate,
                          const VersionFilter& filter);

}  // namespace wt::registry
