// What a response says about a denial besides its error code. Kafka's APIs differ in that.
#pragma once

#include "sim/kafka/server/context.h"

namespace wt::kafka {

// Adds the messages and other fields that Kafka sends with the authorization errors in `response`.
void explain_denials(const RequestContext& context, AnyMessage& response);

}  // namespace wt::kafka
