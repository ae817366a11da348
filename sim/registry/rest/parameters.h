// The query parameters that each handler acts on.
#pragma once

#include <vector>

#include "sim/registry/rest/handlers.h"

namespace wt::registry {

// Returns the parameters of the request that ask for something on which the handler does not act.
std::vector<Ignored> ignored_parameters(Handler handler, const http::Request& request);

}  // namespace wt::registry
