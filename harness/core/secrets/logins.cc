#include "harness/core/secrets/logins.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "harness/core/secrets/names.h"
#include "sim/cluster/security_tokens.h"
#include "sim/formats/http/http.h"
#include "sim/formats/text/base64.h"
#include "sim/formats/token/token.h"
#include "sim/kafka/security/sasl/key_set.h"
#include "sim/kafka/security/sasl/scram.h"

namespace wt::harness::secrets {
namespace {

constexpr const char* kRightPassword = "(right)";
constexpr const char* kWrongPassword = "(wrong)";
constexpr const char* kSecretKey = "(secret key)";
constexpr const char* kWrongSignature = "AAAA";
constexpr const char* kSecretKeySetting = "tokenSecretKey";

bool is_public_key(std::string_view key) {
  return key.starts_with("-----BEGIN");
}

std::string value_in(const std::map<std::string, std::string>& texts, std::string_view name) {
  const auto found = texts.find(std::string(name));
  return found == texts.end() ? "" : found->second;
}

std::vector<std::string> parts_of(std::string_view text, char separator) {
  return absl::StrSplit(std::string(text), separator);
}

bool is_json_object(std::string_view encoded) {
  const auto bytes = base64_decode(encoded, Base64Alphabet::kUrl);
  return bytes && json_text::read_object(std::string(bytes->begin(), bytes->end())).has_value();
}

bool verifies(const controller::UserScramRecord& verifier, std::string_view password) {
  const controller::ScramCredential& known = *verifier.credential;
  return kafka::sasl::credential_of(*kafka::sasl::scram_from_type(verifier.mechanism), password, known.salt,
                                    known.iterations) == known;
}

}  // namespace

cluster::ClusterOptions with_stand_ins(cluster::ClusterOptions options) {
  cluster::SecurityOptions& security = options.security;
  if (security.sasl()) security.scram_credentials = cluster::scram_users(security, options.seed);
  for (auto& [name, secret] : security.users) {
    if (name == kAnonymousUser || (name == kTokenPrefix && is_public_key(secret))) continue;
    secret = name == kTokenPrefix ? kSecretKey : kRightPassword;
  }
  for (auto& [name, value] : options.static_configs) {
    if (name == kSecretKeySetting && !is_public_key(value)) value = kSecretKey;
    if (name != kSecretKeySetting) value = is_secret_name(name) ? "" : in_urls(value);
  }
  return options;
}

bool is_stand_in(std::string_view secret) {
  return secret == kRightPassword || secret == kSecretKey;
}

Logins::Logins(const cluster::ClusterOptions& given, const cluster::ClusterOptions& simulated) {
  const auto add_key = [this](const std::string& real, const std::string& stand_in) {
    if (!stand_in.empty()) keys_.push_back({real == kSecretKey ? "" : real, stand_in});
  };
  for (const auto& [name, stand_in] : simulated.security.users) {
    const std::string real = value_in(given.security.users, name);
    if (name == kTokenPrefix) {
      add_key(real, stand_in);
      if (stand_in == kSecretKey) signing_key_ = keys_.back().real;
    } else if (name != kAnonymousUser) {
      users_[name] = {real == kRightPassword ? "" : real, stand_in, std::nullopt};
    }
  }
  for (const controller::UserScramRecord& verifier : simulated.security.scram_credentials) {
    if (users_.contains(verifier.user)) users_[verifier.user].verifier = verifier;
  }
  for (const char* const name : {kSecretKeySetting, "tokenPublicKey"})
    add_key(value_in(given.static_configs, name), value_in(simulated.static_configs, name));
  const std::string key_set = value_in(simulated.static_configs, kafka::sasl::kKeySetConfig);
  for (const std::string& listed : json_text::read_list(key_set).value_or(std::vector<std::string>())) {
    const std::string pem = json_text::read_object(listed).value_or(json_text::Object())["pem"];
    add_key(pem, pem);
  }
  if (const std::string usual(kafka::sasl::kDefaultTokenSecret);
      cluster::has_token_endpoint(simulated.security))
    add_key(usual, usual);
}

std::string Logins::token(std::string_view token) const {
  const std::string_view prefix = token.starts_with(kTokenPrefix) ? kTokenPrefix : "";
  token.remove_prefix(prefix.size());
  std::vector<std::string> parts = parts_of(token, '.');
  // The brokers name a text that is no JWT, and one that cannot be read. Any other claims are no secret.
  if (parts.size() < 3) return std::string(prefix) + (token.empty() ? "" : kHidden);
  if (parts.size() > 3 || !is_json_object(parts[0]) || !is_json_object(parts[1]) ||
      !base64_decode(parts[2], Base64Alphabet::kUrl))
    return std::string(prefix) + "-.-.-";
  const auto has_signed = [&](const Key& key) {
    return !key.real.empty() && parts[2] != checked_signature(key.real) &&
           claims_of_token(token, key.real).ok();
  };
  const auto key = std::ranges::find_if(keys_, has_signed);
  if (!parts[2].empty()) parts[2] = key == keys_.end() ? kWrongSignature : checked_signature(key->stand_in);
  return std::string(prefix) + absl::StrJoin(parts, ".");
}

std::string Logins::password(std::string_view user, std::string_view password) const {
  if (password.empty()) return "";
  if (const auto known = users_.find(user); known != users_.end()) {
    const auto& [real, stand_in, verifier] = known->second;
    if (real.empty() ? verifier && verifies(*verifier, password) : real == password) return stand_in;
  }
  return password.starts_with(kTokenPrefix) ? token(password) : kWrongPassword;
}

std::string Logins::credential(std::string_view shown) const {
  const std::size_t colon = shown.find(':');
  const std::string user(shown.substr(0, colon));
  if (colon == std::string_view::npos || (shown.starts_with(kTokenPrefix) && !users_.contains(user)))
    return token(shown);
  // What precedes the colon of a method that no broker has here may be a secret too.
  return (users_.contains(user) ? user : kHidden) + ":" + password(user, shown.substr(colon + 1));
}

std::string Logins::plain_message(std::string_view message) const {
  std::vector<std::string> parts = parts_of(message, '\0');
  // A broker only counts the parts of such a message.
  if (parts.size() != 3) return std::string(std::min<std::size_t>(parts.size() - 1, 4), '\0');
  parts[2] = password(parts[1], parts[2]);
  return absl::StrJoin(parts, std::string(1, '\0'));
}

// The mechanism is told from the message, because a client's handshake may have been refused or ignored.
std::string Logins::sasl_message(std::string_view message) const {
  if (message.find('\0') != std::string_view::npos) return plain_message(message);
  if (message.find('\x01') == std::string_view::npos) {
    const bool is_scram =
        kafka::sasl::parse_client_first(message) || kafka::sasl::parse_client_final(message);
    return is_scram || message.empty() ? std::string(message) : kHidden;
  }
  constexpr std::string_view kBearer = "auth=bearer ";
  std::vector<std::string> pairs = parts_of(message, '\x01');
  for (std::string& pair : pairs) {
    if (absl::StartsWithIgnoreCase(pair, std::string(kBearer))) {
      pair = pair.substr(0, kBearer.size()) + token(pair.substr(kBearer.size()));
    } else if (const std::string name = pair.substr(0, pair.find('='));
               name == "auth" || is_secret_name(name)) {
      pair = name + "=" + kHidden;
    }
  }
  return absl::StrJoin(pairs, "\x01");
}

std::string Logins::authorization(std::string_view header) const {
  const std::string shown(header.substr(header.find(' ') + 1));
  if (header.starts_with("Bearer ")) return "Bearer " + token(shown);
  const auto bytes = base64_decode(shown, Base64Alphabet::kStandard);
  if (!header.starts_with("Basic ") || !bytes) return kHidden;
  const std::string pair(bytes->begin(), bytes->end());
  const std::size_t colon = pair.find(':');
  if (colon == std::string::npos) return "Basic " + absl::Base64Escape(kHidden);
  const std::string user = pair.substr(0, colon);
  // Some services take a token in place of the user's name.
  const std::string name = users_.contains(user) ? user : kHidden;
  return "Basic " + absl::Base64Escape(name + ":" + password(user, pair.substr(colon + 1)));
}

std::string Logins::form(std::string_view form) const {
  const auto value_of = [](const std::string& pair) {
    return http::percent_decode(pair.substr(pair.find('=') + 1), true).value_or("");
  };
  std::vector<std::string> pairs = parts_of(form, '&');
  std::string user;
  for (const std::string& pair : pairs) {
    if (pair.starts_with("client_id=")) user = value_of(pair);
  }
  for (std::string& pair : pairs) {
    const std::string name = pair.substr(0, pair.find('='));
    if (name == pair || !(name.ends_with("assertion") || is_secret_name(name))) continue;
    pair = name + "=" + (name == "client_secret" ? password(user, value_of(pair)) : kHidden);
  }
  return absl::StrJoin(pairs, "&");
}

std::string Logins::issued_token(std::string_view token) const {
  return signing_key_.empty() ? std::string(token) : signed_again(token, signing_key_);
}

}  // namespace wt::harness::secrets
