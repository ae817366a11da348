// Recognises the requests that a browser sends for a page of another host.
#pragma once

#include <string_view>

namespace wt::http {

// These are the headers Host, Origin, Sec-Fetch-Site and Sec-Fetch-Mode.
struct RequestSource {
  std::string_view host;
  std::string_view origin;
  std::string_view fetch_site;
  std::string_view fetch_mode;
};

// `own_name` is the advertised host. Any other name with a dot counts as that of a foreign page.
bool is_from_foreign_page(const RequestSource& source, std::string_view own_name);

}  // namespace wt::http
