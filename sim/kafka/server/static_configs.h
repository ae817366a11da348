// Gives the lines of a broker's file to the parts that read them once, at the broker's start.
#pragma once

#include "sim/config/resource.h"
#include "sim/controller/follower.h"
#include "sim/kafka/server/service.h"

namespace wt::kafka {

void apply_static_configs(const config::Map& file, controller::FollowerOptions& follower);
void apply_static_configs(const config::Map& file, ServiceOptions& service);

}  // namespace wt::kafka
