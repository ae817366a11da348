// Decodes the messages of a Pulsar schema into JSON, as the Java client reads them.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"
#include "sim/pulsar/wire/common.h"

namespace wt::pulsar {

// Returns JSON text, or a sentence that says why the data cannot be decoded.
using DecodeValue = std::function<StatusOr<std::string>(std::string_view data)>;

// Returns a function that gives this error for all data.
DecodeValue failing_with(const Status& status);

// A function is empty where the schema leaves the bytes as they are. Only a KEY_VALUE schema with the
// encoding SEPARATED says something about the key.
struct MessageDecoders {
  DecodeValue key;
  DecodeValue value;
};

MessageDecoders decoders_of(const Schema& schema);

}  // namespace wt::pulsar
