#include "sim/kafka/security/sasl/oauth.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "sim/formats/token/token.h"

namespace wt::kafka::sasl {
namespace {

constexpr std::string_view kSeparator = "\x01";
constexpr std::string_view kInvalidToken = R"({"status":"invalid_token"})";
constexpr std::int64_t kLatestExpiry_s = 9'000'000'000;  // A later time does not fit into nanoseconds.

struct InitialResponse {
  std::string_view act_as;
  std::string_view token;
};

// The message is "n,[a=NAME]," and a separator, pairs KEY=VALUE with a separator each, and a last separator.
std::optional<InitialResponse> parse(std::string_view message) {
  const std::size_t header_end = message.find(",\x01");
  if (!message.starts_with("n,") || header_end == std::string_view::npos || header_end < 2)
    return std::nullopt;
  InitialResponse response;
  const std::string_view identity = message.substr(2, header_end - 2);
  if (!identity.empty() && !identity.starts_with("a=")) return std::nullopt;
  if (!identity.empty()) response.act_as = identity.substr(2);
  message.remove_prefix(header_end + 2);
  while (message != kSeparator) {
    const std::size_t end = message.find(kSeparator);
    const std::string_view pair = message.substr(0, end);
    if (end == std::string_view::npos || pair.find('=') == std::string_view::npos) return std::nullopt;
    // The other pairs are extensions, which a broker ignores unless a validator of its own knows them.
    if (pair.starts_with("auth=") && absl::AsciiStrToLower(std::string(pair.substr(5, 7))) == "bearer ")
      response.token = pair.substr(12);
    message.remove_prefix(end + 1);
  }
  if (response.token.empty()) return std::nullopt;
  return response;
}

bool is_for(const std::string& claim, const std::vector<std::string>& audiences) {
  const std::vector<std::string> named =
      json_text::read_list(claim).value_or(std::vector<std::string>{claim});
  return audiences.empty() || std::ranges::find_first_of(named, audiences) != named.end();
}

}  // namespace

std::optional<Bearer> validate_bearer(std::string_view token, std::string_view key,
                                      const OAuthSettings& settings, std::int64_t now_ms) {
  absl::StatusOr<json_text::Object> verified = claims_of_token(token, key);
  if (!verified.ok() && key.empty()) verified = claims_of_token(token, kDefaultTokenSecret);
  if (!verified.ok()) return std::nullopt;
  json_text::Object& claims = *verified;
  Bearer bearer;
  bearer.principal = claims[settings.subject_claim];
  bearer.expires_ms =
      std::clamp<std::int64_t>(json_text::to_number(claims["exp"]).value_or(0), 0, kLatestExpiry_s) * 1000;
  if (bearer.principal.empty() || *bearer.expires_ms <= now_ms) return std::nullopt;
  if (!settings.issuer.empty() && claims["iss"] != settings.issuer) return std::nullopt;
  if (!is_for(claims["aud"], settings.audiences)) return std::nullopt;
  return bearer;
}

Step OAuthExchange::evaluate(std::string_view message, const Users& users) {
  if (rejected_ && message == kSeparator) return {Step::Kind::failed, {}, std::string(kInvalidToken)};
  const std::optional<InitialResponse> response = parse(message);
  if (!response) return {Step::Kind::failed, {}, {}};
  std::optional<Bearer> bearer = users.bearer(response->token);
  rejected_ = !bearer;
  if (rejected_) return {Step::Kind::challenge, std::string(kInvalidToken), {}};
  if (!response->act_as.empty() && response->act_as != bearer->principal) {
    return {Step::Kind::failed,
            {},
            "Authentication failed: Client requested an authorization id (" +
                std::string(response->act_as.substr(0, 255)) +
                ") that is different from the token's principal name (" + bearer->principal.substr(0, 255) +
                ")"};
  }
  user_ = std::move(bearer->principal);
  expires_ms_ = bearer->expires_ms;
  return {Step::Kind::complete, {}, {}};
}

}  // namespace wt::kafka::sasl
