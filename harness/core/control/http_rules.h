// What every server of the control API checks in a request and adds to a response.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/control/api.h"
#include "sim/formats/http/origin.h"

namespace wt::harness {

using wt::http::RequestSource;

// Returns a response if a page of another host has made the request. `own_name` is the advertised host.
std::optional<HttpResponse> refuse_foreign_page(const RequestSource& source, std::string_view own_name);

std::vector<std::pair<std::string, std::string>> response_headers(const HttpResponse& response);
std::string response_body(const HttpResponse& response);

}  // namespace wt::harness
