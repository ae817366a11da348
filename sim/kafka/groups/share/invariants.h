// The invariant of a share group's assignment, checked before the group writes it.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/kafka/groups/share/records.h"

namespace wt::kafka {

// `assignable` has, for each subscribed topic, how many of its partitions exist and have state at the share
// coordinator. Checks that each of those is in some member's target, and that no other partition is.
void check_share_targets(const std::string& group, const std::map<std::string, ShareMemberValue>& members,
                         const std::map<Uuid, std::int32_t>& assignable);

}  // namespace wt::kafka
