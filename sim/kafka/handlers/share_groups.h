// What the handlers of other group APIs need from share groups.
#pragma once

#include <string>

#include "sim/kafka/server/context.h"

namespace wt::kafka {

// Deletes what the share coordinator keeps of a group that is about to be deleted. It does nothing for other
// kinds of groups.
Task<ErrorCode> delete_share_states(RequestContext& context, const std::string& id);

}  // namespace wt::kafka
