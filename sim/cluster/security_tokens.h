// An OAuth 2 token endpoint for the grant `client_credentials` (RFC 6749), whose clients are the SASL users.
#pragma once

#include <optional>
#include <string_view>

#include "sim/cluster/security.h"
#include "sim/network/http_server.h"

namespace wt::cluster {

inline constexpr std::string_view kTokenPath = "/oauth/token";

// Whether brokers offer OAUTHBEARER, and so the endpoint exists.
bool has_token_endpoint(const SecurityOptions& options);

// It passes all other requests on to `others`.
class TokenEndpoint final : public ProcessPart, public HttpHandler {
 public:
  // The options outlive the process.
  TokenEndpoint(Process& process, const SecurityOptions& options, HttpHandler& others)
      : process_(process), options_(options), others_(others) {}

  Task<std::optional<http::Response>> answer(const http::Request& request) override;

 private:
  http::Response issue(const http::Request& request) const;

  Process& process_;
  const SecurityOptions& options_;
  HttpHandler& others_;
};

}  // namespace wt::cluster
