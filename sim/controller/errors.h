// What the controller answers when it refuses: Kafka's code, with a text for the client.
#pragma once

#include "sim/formats/kafka_error.h"

namespace wt::controller {

using Error = KafkaError;

}  // namespace wt::controller
