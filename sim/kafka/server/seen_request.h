// Describes a request for the operator's list and for observers.
#pragma once

#include "sim/kafka/server/context.h"
#include "sim/kafka/server/controls.h"

namespace wt::kafka {

// Both have the present time. The first leaves out what the request names, which is costly to find.
SeenRequest seen_header(const RequestContext& context);
SeenRequest seen_request(const RequestContext& context);

}  // namespace wt::kafka
