// The admin routes that measure or clear backlogs, for one topic or for a whole namespace.
#pragma once

#include <span>

#include "sim/pulsar/admin/route.h"

namespace wt::pulsar {

std::span<const Route> backlog_routes();

}  // namespace wt::pulsar
