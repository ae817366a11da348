// What a client waits for that is not there: told once, among the refusals, from where it gets into the log.
#pragma once

#include <string_view>

#include "sim/kafka/server/context.h"

namespace wt::kafka {

inline constexpr std::string_view kMissing = "a producer waits: ";

// `sentence` says for what.
void log_missing(RequestContext& context, std::string_view sentence);

// To be called with the answer that the client gets: does it have to wait because the last transaction of
// that id cannot end, for want of a partition's leader?
void log_missing_leader(RequestContext& context, std::string_view transactional_id, ErrorCode code);

}  // namespace wt::kafka
