// The fault point `kafka.fetch.read`, at which a rule damages the records of a Fetch or ShareFetch response.
#pragma once

#include "sim/kafka/server/context.h"

namespace wt::kafka {

// Passes the point once for each partition with records. It does nothing for the responses of other APIs.
Task<void> pass_fetched_records(RequestContext& context, Reply& reply);

}  // namespace wt::kafka
