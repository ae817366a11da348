// How a group says why it refuses a request. It has only its host to trace with.
#pragma once

#include <string>
#include <string_view>

#include "sim/kafka/groups/model/group.h"

namespace wt::kafka {

// Reports the reason, and returns the code.
inline ErrorCode because(GroupHost& host, std::string_view group, ErrorCode code, std::string_view reason) {
  host.report_reason(group, code, reason);
  return code;
}

}  // namespace wt::kafka
