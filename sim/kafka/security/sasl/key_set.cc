#include "sim/kafka/security/sasl/key_set.h"

#include <string>
#include <vector>

#include "sim/formats/json/json_reader.h"
#include "sim/formats/text/base64.h"

namespace wt::kafka::sasl {

std::optional<Bearer> validate_with_key_set(std::string_view token, std::string_view key_set,
                                            const OAuthSettings& settings, std::int64_t now_ms) {
  const auto head = base64_decode(token.substr(0, token.find('.')), Base64Alphabet::kUrl);
  if (!head) return std::nullopt;
  const std::string wanted =
      json_text::read_object(std::string(head->begin(), head->end())).value_or(json_text::Object())["kid"];
  const std::vector<std::string> keys = json_text::read_list(key_set).value_or(std::vector<std::string>());
  for (const std::string& listed : keys) {
    json_text::Object key = json_text::read_object(listed).value_or(json_text::Object());
    // An empty key would let unsigned tokens in.
    if (key["pem"].empty() || (!wanted.empty() && key["kid"] != wanted)) continue;
    if (std::optional<Bearer> bearer =
            validate_bearer(token, key["pem"], settings, now_ms, TokenIssuer::identity_provider))
      return bearer;
  }
  return std::nullopt;
}

}  // namespace wt::kafka::sasl
