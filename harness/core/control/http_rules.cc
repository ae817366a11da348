#include "harness/core/control/http_rules.h"

namespace wt::harness {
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
  const bool same = origin.ends_with(host_field) && origin.size() == host_field.size() + 7;  // "http://"
  return is_private && (origin.empty() || same || is_this_machine(host_in(origin)));
}

}  // namespace

std::optional<HttpResponse> refuse_foreign_page(const RequestSource& source, std::string_view own_name) {
  // A page's plain requests name no origin, but browsers say where they come from. A link may lead here.
  const bool is_from_elsewhere = source.fetch_site == "cross-site" && source.fetch_mode != "navigate";
  if (!is_from_elsewhere && comes_from_here(source.host, source.origin, own_name)) return std::nullopt;
  return error_response(403, "forbidden",
                        "Pages of other hosts cannot call the control API. To reach it under a name with a "
                        "dot, such as host.docker.internal, start wavetank with --advertise NAME.");
}

std::vector<std::pair<std::string, std::string>> response_headers(const HttpResponse& response) {
  const char* type = response.is_text ? "text/plain; charset=utf-8" : "application/json";
  if (response.is_page) type = "text/html; charset=utf-8";
  std::vector<std::pair<std::string, std::string>> headers = {
      {"Server", "wavetank"},
      {"Content-Type", type},
      {"Cache-Control", "no-store"},
      // Other pages get nothing of it: not as a script, an image or a frame.
      {"X-Content-Type-Options", "nosniff"},
      {"Cross-Origin-Resource-Policy", "same-origin"},
      {"Content-Security-Policy",
       "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; "
       "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"}};
  if (!response.allow.empty()) headers.emplace_back("Allow", response.allow);
  return headers;
}

std::string response_body(const HttpResponse& response) {
  return response.is_text || response.is_page ? response.body : response.body + "\n";
}

}  // namespace wt::harness
