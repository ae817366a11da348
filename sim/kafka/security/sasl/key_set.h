// Checks bearer tokens with the public keys of sasl.oauthbearer.jwks.endpoint.url.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/kafka/security/sasl/oauth.h"

namespace wt::kafka::sasl {

// This static config, which no user can set, holds the keys as [{"kid":ID,"pem":KEY},…].
inline constexpr std::string_view kKeySetConfig = "jwks.keys";

// A token that names a key id must be signed with that key, and any other with one of the keys.
std::optional<Bearer> validate_with_key_set(std::string_view token, std::string_view key_set,
                                            const OAuthSettings& settings, std::int64_t now_ms);

}  // namespace wt::kafka::sasl
