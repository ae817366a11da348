// Turns the texts of requests and of stored schemas into parsed schemas, with their references resolved.
#pragma once

#include <string>
#include <string_view>

#include "sim/registry/subjects.h"

namespace wt::registry {

// The schema of a request, in the form in which the registry would store it.
struct Candidate {
  Definition definition;
  SchemaPtr parsed;
  // A look-up and an import ignore this error, which a deleted reference or `Schema::check_as_new` gives.
  Status error_as_new;
};

// A reference to version -1 becomes one to the latest version. The errors are `invalid_schema` and
// `schema_too_large`.
StatusOr<Candidate> make_candidate(const Subjects& subjects, std::string_view context, Definition submitted,
                                   bool normalize);

// Returns the candidate's error as a new schema, unless the configuration turns that validation off.
Status check_as_new(const Candidate& candidate, const Config& config);

// Returns a schema of `context` from the cache, or parses it.
StatusOr<SchemaPtr> parsed_schema(const Subjects& subjects, std::string_view context,
                                  const StoredSchema& stored);

}  // namespace wt::registry
