#include "sim/formats/http/origin.h"

#include <string>

namespace wt::http {
namespace {

// Returns the name in "name:port", or in an origin "http://name:port".
std::string_view host_in(std::string_view text) {
  if (const auto scheme = text.find("://"); scheme != std::string_view::npos) text.remove_prefix(scheme + 3);
  if (text.starts_with('[')) return text.substr(0, text.find(']') + 1);
  return text.substr(0, text.find(':'));
}

bool is_number(std::string_view host) {
  return !host.empty() && host.find_first_not_of("0123456789.") == std::string_view::npos;
}

bool is_this_machine(std::string_view host) {
  return host == "localhost" || host.ends_with(".localhost") || host == "[::1]" ||
         (is_number(host) && host.starts_with("127."));
}

// A page from elsewhere names its own origin; or it has made its name point to this machine, and then that
// name is the host. Names without a dot are of private networks only.
bool comes_from_here(std::string_view host_field, std::string_view origin, std::string_view own_name) {
  const std::string_view host = host_in(host_field);
  const bool is_private = host.find('.') == std::string_view::npos || is_number(host) ||
                          is_this_machine(host) || (!own_name.empty() && host == own_name);
  const bool same = origin.ends_with("://" + std::string(host_field));
  return is_private && (origin.empty() || same || is_this_machine(host_in(origin)));
}

}  // namespace

bool is_from_foreign_page(const RequestSource& source, std::string_view own_name) {
  // A page's plain requests name no origin, but browsers say where they come from. A link may lead here.
  const bool is_from_elsewhere = source.fetch_site == "cross-site" && source.fetch_mode != "navigate";
  return is_from_elsewhere || !comes_from_here(source.host, source.origin, own_name);
}

}  // namespace wt::http
