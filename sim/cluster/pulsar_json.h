// Pulsar's frames as JSON. A command has its fields under their camelCase names. SEND and MESSAGE also have
// "metadata", and either "payload" or "batch", a list of objects with "metadata" and "payload". A payload
// that is no text is "payloadBase64".
#pragma once

#include "sim/cluster/json_fields.h"
#include "sim/pulsar/wire/frame.h"

namespace wt::cluster {

// The name of the command is in "command", and an error goes by its name. Payloads are decompressed.
json::object frame_to_json(const pulsar::Frame& frame);
// Returns the bytes of the whole frame. `fields` must not have "command".
StatusOr<SliceList> frame_from_json(const pulsar::CommandInfo& command, json::object fields);

}  // namespace wt::cluster
