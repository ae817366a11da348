// The mechanism OAUTHBEARER (RFC 7628) with JSON Web Tokens.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/kafka/security/sasl/mechanism.h"
#include "sim/kafka/security/sasl_session.h"

namespace wt::kafka::sasl {

// In a cluster without a token key, the token endpoint signs with this secret. It protects nothing, since
// such a cluster takes unsigned tokens too, but clients reject a token from an endpoint without a signature.
inline constexpr std::string_view kDefaultTokenSecret = "wavetank-default-token-secret-000";

// Kafka wants `iat` in a token of an identity provider, heeds its `nbf`, and allows for its clock's skew.
enum class TokenIssuer : std::uint8_t { test, identity_provider };

// Returns nothing for a token that is malformed, expired, not signed with `key` or meant for somebody else.
std::optional<Bearer> validate_bearer(std::string_view token, std::string_view key,
                                      const OAuthSettings& settings, std::int64_t now_ms,
                                      TokenIssuer issuer = TokenIssuer::test);

class OAuthExchange final : public Exchange {
 public:
  Step evaluate(std::string_view message, const Users& users) override;

 private:
  bool rejected_ = false;  // The client has been sent the error, and has to confirm it.
};

}  // namespace wt::kafka::sasl
