// Applies a compatibility level to a new schema and the versions of a subject.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/registry/parsing.h"

namespace wt::registry {

// Each reason is a sentence that names the version, the field and the rule. No reason means compatible.
using Reasons = std::vector<std::string>;

// Checks against one version, which must exist, in the directions of the subject's level.
StatusOr<Reasons> check_version(const Subjects& subjects, const std::string& subject,
                                const Candidate& candidate, std::int32_t number);

// Checks as a registration does: against the latest version or, with a transitive level, against all of them.
// Soft-deleted versions and those of another compatibility group do not count.
StatusOr<Reasons> check_subject(const Subjects& subjects, const std::string& subject,
                                const Candidate& candidate);

}  // namespace wt::registry
