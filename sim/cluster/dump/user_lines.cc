#include "sim/cluster/dump/user_lines.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "sim/cluster/controllers.h"

namespace wt::cluster::dump {

void append_user_lines(std::string& text, const Cluster& cluster) {
  const controller::ImagePtr image = cluster.image();
  for (const auto& [entity, quotas] : image->quotas()) {
    QuotaLine line;
    std::map<std::string, std::string> names;
    for (const auto& [type, name] : entity) {
      if (name) {
        names[type] = *name;
      } else {
        line.defaults.push_back(type);
      }
    }
    line.entity = settings_of(names);
    for (const auto& [key, bits] : quotas) {
      line.key = key;
      line.value_bits = std::to_string(bits);
      append_line(text, line);
    }
  }
  const std::vector<controller::UserScramRecord> given = cluster.controllers().planning_options().scram_users;
  for (const auto& [user, credential] : image->scram_credentials()) {
    if (std::ranges::count(given, credential, &controller::UserScramRecord::credential) == 0)
      append_line(text, scram_user_line(user, credential));
  }
}

ScramUserLine scram_user_line(const controller::ScramUser& user,
                              const controller::ScramCredential& credential) {
  return {user.first,
          user.second,
          credential.iterations,
          absl::Base64Escape(credential.salt),
          absl::Base64Escape(credential.stored_key),
          absl::Base64Escape(credential.server_key)};
}

std::optional<controller::AlterClientQuotas> quota_request(const QuotaLine& line) {
  std::uint64_t bits = 0;
  if (!absl::SimpleAtoi(line.value_bits, &bits)) return std::nullopt;
  controller::AlterClientQuotas request;
  controller::AlterClientQuotas::Entry& entry = request.entries.emplace_back();
  for (const auto& [type, name] : entries_of(line.entity)) entry.entity.emplace_back(type, name);
  for (const std::string& type : line.defaults) entry.entity.emplace_back(type, std::nullopt);
  entry.ops.push_back({line.key, bits});
  return request;
}

std::optional<controller::AlterUserScram> scram_request(const ScramUserLine& line) {
  controller::ScramCredential credential;
  credential.iterations = line.iterations;
  if (!absl::Base64Unescape(line.salt_base64, &credential.salt) ||
      !absl::Base64Unescape(line.stored_key_base64, &credential.stored_key) ||
      !absl::Base64Unescape(line.server_key_base64, &credential.server_key))
    return std::nullopt;
  // An exchange combines the keys with digests of their mechanism.
  const std::size_t key_bytes = line.mechanism == controller::kScramSha256 ? 32 : 64;
  if (credential.stored_key.size() != key_bytes || credential.server_key.size() != key_bytes)
    return std::nullopt;
  return controller::AlterUserScram{{}, {{line.user, static_cast<std::int8_t>(line.mechanism), credential}}};
}

}  // namespace wt::cluster::dump
