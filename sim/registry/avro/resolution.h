// Schema resolution: whether a reader's schema can read what was written with a writer's schema.
//
// Confluent's registry and Pulsar ask different parts of Apache Avro, which disagree on about one change in
// eight. Both functions return the reasons why the reader cannot read the data, and no reason if it can. The
// status is ResourceExhausted beyond the limits of budget.h.
#pragma once

#include <vector>

#include "sim/kernel/status.h"
#include "sim/registry/avro/definition.h"
#include "sim/registry/schema.h"

namespace wt::registry::avro {

// Follows the Avro specification, as the class SchemaCompatibility does.
StatusOr<std::vector<Incompatibility>> resolve_for_registry(const Definition& reader,
                                                            const Definition& writer);

// Follows Avro's Java decoder. The names of records and the symbols of enums do not count, and only one
// branch of a reader's union is tried for each of the writer's types.
StatusOr<std::vector<Incompatibility>> resolve_for_pulsar(const Definition& reader, const Definition& writer);

}  // namespace wt::registry::avro
