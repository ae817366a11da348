#include "sim/cluster/security_tokens.h"

#include <algorithm>
#include <map>
#include <string>

#include "sim/formats/json/json_writer.h"
#include "sim/formats/text/base64.h"
#include "sim/formats/token/token.h"
#include "sim/kafka/security/sasl/oauth.h"

namespace wt::cluster {
namespace {

using Form = std::map<std::string, std::string>;

constexpr std::int64_t kDefaultLifetime_s = 3600;
constexpr std::int64_t kMaxLifetime_s = 315'360'000;

void read_form(std::string_view text, Form& form) {
  for (const std::string& pair : split_config(text, '&')) {
    const std::size_t equals = pair.find('=');
    if (equals != std::string::npos)
      form[pair.substr(0, equals)] = http::percent_decode(pair.substr(equals + 1), true).value_or("");
  }
}

void read_basic_credentials(const http::Request& request, Form& form) {
  const std::string* header = request.header("authorization");
  if (header == nullptr || !header->starts_with("Basic ")) return;
  const auto bytes = base64_decode(header->substr(6), Base64Alphabet::kStandard);
  if (!bytes) return;
  const auto colon = std::find(bytes->begin(), bytes->end(), ':');
  if (colon == bytes->end()) return;
  form["client_id"] = std::string(bytes->begin(), colon);
  form["client_secret"] = std::string(colon + 1, bytes->end());
}

http::Response json_response(int status, std::string body) {
  http::Response response;
  response.status = status;
  response.content_type = "application/json";
  response.body = std::move(body);
  return response;
}

http::Response oauth_error(int status, std::string_view error, std::string_view description) {
  JsonWriter body;
  body.begin_object().member("error", error).member("error_description", description).end_object();
  return json_response(status, body.take());
}

}  // namespace

bool has_token_endpoint(const SecurityOptions& options) {
  return std::ranges::count(offered_mechanisms(options), kafka::sasl::Mechanism::oauthbearer) > 0;
}

Task<std::optional<http::Response>> TokenEndpoint::answer(const http::Request& request) {
  const std::string_view path = std::string_view(request.target).substr(0, request.target.find('?'));
  if (path == kTokenPath && has_token_endpoint(options_)) co_return issue(request);
  std::optional<http::Response> response = co_await others_.answer(request);
  co_return response;
}

http::Response TokenEndpoint::issue(const http::Request& request) const {
  if (request.method != "POST") return oauth_error(405, "invalid_request", "A token is requested with POST.");
  Form form = {{"expires_in", std::to_string(kDefaultLifetime_s)}};
  if (request.target.size() > kTokenPath.size())
    read_form(std::string_view(request.target).substr(kTokenPath.size() + 1), form);
  read_form(request.body, form);
  read_basic_credentials(request, form);
  if (form["grant_type"] != "client_credentials")
    return oauth_error(400, "unsupported_grant_type", "The only grant type is client_credentials.");
  const broker::Access known = access(options_);
  const auto user = known.users.find(form["client_id"]);
  // RFC 6749 wants the secret in the header form-encoded, but most clients send it as it is.
  const std::string& secret = form["client_secret"];
  if (user == known.users.end() ||
      (user->second != secret && user->second != http::percent_decode(secret, true)))
    return oauth_error(401, "invalid_client",
                       "The client id and secret are not the name and password of a SASL user.");
  const std::int64_t lifetime_s = json_text::to_number(form["expires_in"]).value_or(0);
  if (lifetime_s < 1 || lifetime_s > kMaxLifetime_s)
    return oauth_error(400, "invalid_request", "expires_in is a number of seconds from 1 to 315360000.");
  if (known.key.starts_with("-----BEGIN"))
    return oauth_error(400, "invalid_request",
                       "The cluster's token key is a public key, with which it cannot sign.");

  const kafka::OAuthSettings settings = oauth_settings(options_);
  const std::int64_t now_s = process_.now() / kSecond_ns;
  JsonWriter claims;
  claims.begin_object().member("sub", user->first).member("iat", now_s).member("exp", now_s + lifetime_s);
  if (settings.subject_claim != "sub") claims.member(settings.subject_claim, user->first);
  if (!settings.issuer.empty()) claims.member("iss", settings.issuer);
  if (!settings.audiences.empty()) claims.member("aud", settings.audiences.front());
  if (!form["scope"].empty()) claims.member("scope", form["scope"]);
  claims.end_object();
  const std::string token = sign_token(
      claims.take(), known.is_open() ? kafka::sasl::kDefaultTokenSecret : std::string_view(known.key));
  JsonWriter body;
  body.begin_object()
      .member("access_token", token)
      .member("token_type", "Bearer")
      .member("expires_in", lifetime_s)
      .end_object();
  return json_response(200, body.take());
}

}  // namespace wt::cluster
