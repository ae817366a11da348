// The OpenAPI 3.1 document of the control API, which is derived from the definitions of the commands.
//
// The generator of the typed interfaces reads it too. It takes the operations below /v1/commands/, and the
// extensions "x-command" of an operation and "x-scenario" and "x-loose" of a schema.
#pragma once

#include "sim/cluster/json_fields.h"

namespace wt::harness {

cluster::json::object openapi_document();

}  // namespace wt::harness
