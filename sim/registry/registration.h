// Decides what registering a schema and deleting versions change. Nothing here changes the subjects itself.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/registry/parsing.h"

namespace wt::registry {

// What a client sends to register, look up or check a schema.
struct Submission {
  Definition definition;
  bool has_metadata = false;  // Without metadata of its own, a schema inherits that of the latest version.
  bool normalize = false;
  std::int32_t id = 0;  // Only an import names an id.
  // With 0, any version that has the schema will do. With a negative number, only the latest one will.
  std::int32_t version = 0;
};

struct Registration {
  std::int32_t id = 0;
  std::int32_t version = 0;
  Definition definition;
  std::vector<Change> changes;  // There are none if the subject has the schema already.
};

StatusOr<Registration> plan_registration(const Subjects& subjects, const std::string& subject,
                                         Submission submission, std::int64_t now_ms);

// Returns the metadata that a new version would get from the submission, the subject and its configuration.
Metadata effective_metadata(const Subjects& subjects, const std::string& subject,
                            const Submission& submission);

// Returns the number of the version that has the submitted schema, with its own metadata or else with the
// effective one. It is 0 if there is none.
StatusOr<std::int32_t> look_up(const Subjects& subjects, const std::string& subject,
                               const Submission& submission, bool include_deleted);

// The versions must exist. A permanent deletion erases each schema with the last version that has it, and the
// subject's configuration and mode with its last version.
StatusOr<std::vector<Change>> plan_deletion(const Subjects& subjects, const std::string& subject,
                                            const std::vector<std::int32_t>& numbers, bool permanent);

// Fails if the subject or context is in a read-only mode.
Status check_writable(const Subjects& subjects, const std::string& scope);

// Tells whether a version that is not soft-deleted has the schema.
bool is_in_use(const Subjects& subjects, const StoredSchema& schema);

}  // namespace wt::registry
