// Reads what clients inside the simulation are to be and to do (clients.h). What is wrong stays in the
// fields.
#pragma once

#include "sim/clients/actor.h"
#include "sim/cluster/json_fields.h"

namespace wt::cluster {

// All fields of add_client.
clients::ActorOptions read_client(Fields& fields);

std::optional<clients::Operation::Kind> kind_named(std::string_view word);
// The fields of one operation, or of run_program, without the client. `topic`: the only one of that client,
// or null.
clients::Operation read_operation(clients::Operation::Kind kind, Fields& fields, const std::string* topic);
clients::Job read_program(Fields& fields, const std::string* topic);

}  // namespace wt::cluster
