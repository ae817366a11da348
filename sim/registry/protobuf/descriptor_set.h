// Validates the FileDescriptorSet in a Pulsar schema of the type PROTOBUF_NATIVE.
#pragma once

#include <string_view>

#include "sim/kernel/status.h"

namespace wt::registry {

// Succeeds if `bytes` is a serialized FileDescriptorSet (not base64) that holds the file `root_file` with all
// its imports, all their types resolve, and `root_file` declares the message with the full name
// `root_message`. Otherwise the status is InvalidArgument or ResourceExhausted, with a sentence for the
// client.
Status check_descriptor_set(std::string_view bytes, std::string_view root_file,
                            std::string_view root_message);

}  // namespace wt::registry
