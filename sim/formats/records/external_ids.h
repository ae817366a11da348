// The ids of an external schema registry that PIP-420 puts into a Pulsar message's metadata.
#pragma once

#include <string>

#include "sim/formats/records/pulsar_entry.h"

namespace wt::formats {

// Each is empty, or framed as Confluent's serializers do it.
struct ExternalIds {
  std::string key;
  std::string value;
};

ExternalIds external_ids(const MessageMetadata& message);

}  // namespace wt::formats
