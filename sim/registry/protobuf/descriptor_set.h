// Validates and compares the FileDescriptorSet in a Pulsar schema of the type PROTOBUF_NATIVE.
#pragma once

#include <string_view>
#include <vector>

#include "sim/kernel/status.h"
#include "sim/registry/schema.h"
#include "sim/registry/values/codec.h"

namespace wt::registry {

// Succeeds if `bytes` is a serialized FileDescriptorSet (not base64) that holds the file `root_file` with all
// its imports, all their types resolve, and `root_file` declares the message with the full name
// `root_message`. Otherwise the status is InvalidArgument or ResourceExhausted, with a sentence for the
// client.
Status check_descriptor_set(std::string_view bytes, std::string_view root_file,
                            std::string_view root_message);

// These are the arguments of a successful check_descriptor_set().
struct RootMessage {
  std::string_view descriptor_set;
  std::string_view file;
  std::string_view full_name;
};

// Returns why the reader's root message, with the messages that it uses, cannot read the writer's by
// Protobuf's field rules. Both must have the same full name.
StatusOr<std::vector<Incompatibility>> compare_root_messages(const RootMessage& reader,
                                                             const RootMessage& writer);

// The data of the codec is a root message without any framing.
StatusOr<CodecPtr> root_message_codec(const RootMessage& root);

}  // namespace wt::registry
