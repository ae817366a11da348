#include "harness/core/control/http_rules.h"

namespace wt::harness {

std::optional<HttpResponse> refuse_foreign_page(const RequestSource& source, std::string_view own_name) {
  if (!wt::http::is_from_foreign_page(source, own_name)) return std::nullopt;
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
