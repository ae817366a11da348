// JSON Web Tokens: a role, signed by whoever may give roles away.
//
// One key serves every protocol, so that a client is the same role in all of them. It is a secret (HS256) or
// an authority's public key in PEM form (RS256).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "sim/formats/json/json_reader.h"

namespace wt {

// How a password begins that is a token, and under which user the key is kept among the users of a cluster.
inline constexpr std::string_view kTokenPrefix = "token:";
// The same for the role of clients that do not log in.
inline constexpr std::string_view kAnonymousUser = "anonymous:";

// A secret that is not text is written as this prefix and its bytes in Base64.
inline constexpr std::string_view kBinarySecretPrefix = "data:;base64,";

struct TokenClaims {
  std::string_view role = "sub";
  std::string_view audience_claim = {};  // If it is named, the token must list `audience` there.
  std::string_view audience = {};
};

// The role that the token names; a sentence for one that does not hold at that time, or has another key.
absl::StatusOr<std::string> role_of_token(std::string_view token, std::string_view key, std::int64_t now_s,
                                          const TokenClaims& wanted = {});

// Returns the key that the bytes of a key file stand for: a public key in PEM or DER form, or else a secret.
std::string token_key_of(std::string_view bytes);

// Checks only the signature. With an empty key the token must be unsigned.
absl::StatusOr<json_text::Object> claims_of_token(std::string_view token, std::string_view key);
// The harness puts this in place of a signature that it has checked with the key for which `key` stands, and
// lets no client send it. So a recording has no token, and its replay needs no secret key.
std::string checked_signature(std::string_view key);
// Signs a JSON object of claims with HS256.
std::string sign_token(std::string_view claims, std::string_view secret);

// Returns the token with the HS256 signature of another secret.
std::string signed_again(std::string_view token, std::string_view secret);

// A token that holds for ever, signed with a secret.
std::string make_token(std::string_view role, std::string_view secret);

}  // namespace wt
