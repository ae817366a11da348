// Splits a Pulsar entry into its messages, in any entry format.
#pragma once

#include <vector>

#include "sim/clients/kafka_consumer.h"
#include "sim/formats/records/pulsar_entry.h"

namespace wt::clients {

// Returns none for an entry that cannot be read.
std::vector<Received> unpack_messages(const formats::PulsarPayload& entry);

}  // namespace wt::clients
