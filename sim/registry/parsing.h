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
};

struct CandidateOptions {
  bool normalize = false;
  bool allow_deleted_references = false;
};

// A reference to version -1 becomes one to the latest version. The errors are `invalid_schema` and
// `schema_too_large`.
StatusOr<Candidate> make_candidate(const Subjects& subjects, std::string_view context, Definition submitted,
                                   const CandidateOptions& options);

// Parses a schema of `context` when it is first needed, and keeps the result in `stored`.
StatusOr<SchemaPtr> parsed_schema(const Subjects& subjects, std::string_view context,
                                  const StoredSchema& stored);

// Avro schemas with equal keys differ only in the order of their properties, and in whether they spell a
// named type out or refer to it. The registry finds one by the other. The key is empty for the other formats.
std::string equivalence_key(const Schema& schema, const Definition& definition);

}  // namespace wt::registry
