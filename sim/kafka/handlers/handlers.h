// The handlers of all APIs, one function each, as sim/kafka/apis.inc names them.
#pragma once

#include "sim/kafka/server/context.h"

namespace wt::kafka {

#define WT_API(key, name, handler, ...) Task<Reply> handler(RequestContext& context);
#include "sim/kafka/apis.inc"

}  // namespace wt::kafka
