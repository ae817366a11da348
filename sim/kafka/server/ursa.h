// The requests that StreamNative documents as missing from its Ursa engine.
#pragma once

#include "sim/kafka/server/context.h"

namespace wt::kafka {

// The cluster must have the option `ursa`.
void warn_if_ursa_lacks(const RequestContext& context);

}  // namespace wt::kafka
