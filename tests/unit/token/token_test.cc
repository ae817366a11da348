// Tokens, one of them made by somebody else.

#include "sim/formats/token/token.h"
#include "sim/formats/text/base64.h"
#include "tests/catch.h"

namespace token_test {

using namespace wt;

TEST_CASE("a token names its role to whoever has the key") {
  const std::string token = make_token("alice", "secret");
  CHECK(*role_of_token(token, "secret", 0) == "alice");
  CHECK_FALSE(role_of_token(token, "other", 0).ok());
  CHECK_FALSE(role_of_token(token + "x", "secret", 0).ok());
  CHECK_FALSE(role_of_token("alice", "secret", 0).ok());
  CHECK_FALSE(role_of_token("..", "secret", 0).ok());
}

TEST_CASE("a token of another maker holds as well") {
  // As the format's own documents show it.
  const std::string example =
      "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9."
      "eyJzdWIiOiIxMjM0NTY3ODkwIiwibmFtZSI6IkpvaG4gRG9lIiwiaWF0IjoxNTE2MjM5MDIyfQ."
      "SflKxwRJSMeKKF2QT4fwpMeJf36POk6yJV_adQssw5c";
  CHECK(*role_of_token(example, "your-256-bit-secret", 0) == "1234567890");
}

TEST_CASE("what the token says about its signature cannot weaken the key") {
  const auto part = [](std::string_view text) {
    return base64_encode({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()},
                         Base64Alphabet::kUrl);
  };
  CHECK_FALSE(
      role_of_token(part(R"({"alg":"none"})") + "." + part(R"({"sub":"root"})") + ".", "secret", 0).ok());
}

}  // namespace token_test
