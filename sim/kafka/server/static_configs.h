// Gives the lines of a broker's file to the parts that read them once, at the broker's start.
#pragma once

#include <map>
#include <string>

#include "sim/controller/follower.h"
#include "sim/kafka/groups/options.h"
#include "sim/kafka/server/service.h"

namespace wt::kafka {

void apply_static_configs(const std::map<std::string, std::string>& lines,
                          controller::FollowerOptions& follower);
void apply_static_configs(const std::map<std::string, std::string>& lines, ServiceOptions& service);
void apply_static_configs(const std::map<std::string, std::string>& lines, GroupCoordinatorOptions& groups);

}  // namespace wt::kafka
