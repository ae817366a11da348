// The routes of Pulsar's admin API that Wavetank does not implement.
#pragma once

#include <string>
#include <string_view>

#include "sim/formats/http/http.h"

namespace wt {
class Kernel;
}

namespace wt::pulsar {

// Returns the subject of such a route, or an empty text for any other request. `is_routed` says that a route
// matches, which may be one that takes any word for a policy or a cluster.
std::string_view unimplemented_subject(const http::Request& request, bool is_routed);

std::string unimplemented_reason(std::string_view subject, const http::Request& request);

// Responds with 501 to a request that a real broker would carry out. The warning passes strict mode.
http::Response refuse_unlike_pulsar(Kernel& kernel, std::string_view subject, const http::Request& request);

}  // namespace wt::pulsar
