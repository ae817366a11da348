// The settings of a Pulsar broker: which there are, which have an effect, and the values that hold.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/config/reach.h"
#include "sim/controller/image.h"

namespace wt::pulsar {

// A value of the metadata store has no room for more acknowledged ranges of a subscription.
inline constexpr std::int64_t kMostAckRanges = 100'000;

struct SettingDef {
  std::string_view name;
  // It is flag, int, positive, long, decimal, text, or "A|B" for a choice.
  std::string_view type;
  std::string_view fallback;
  // 'e' says that it has an effect, 'd' that the admin API can change it, and 's' that its value is a secret.
  std::string_view marks;
  config::Reach for_kafka;

  bool has_effect() const { return marks.find('e') != std::string_view::npos; }
  bool is_dynamic() const { return marks.find('d') != std::string_view::npos; }
  bool is_secret() const { return marks.find('s') != std::string_view::npos; }
};

// These members of the admin API's bodies, for clusters and offload policies, are secrets too.
inline constexpr std::array<std::string_view, 4> kSecretProperties = {
    "authenticationParameters", "brokerClientTlsKeyStorePassword", "brokerClientTlsTrustStorePassword",
    "s3ManagedLedgerOffloadCredentialSecret"};

std::span<const SettingDef> setting_defs();
// Returns null when Pulsar has no such setting.
const SettingDef* find_setting(std::string_view name);
// Returns a sentence when the value does not have the setting's type. An empty value selects the default.
std::optional<std::string> setting_error(const SettingDef& def, std::string_view value);
// Returns a sentence when the value asks for something that will not happen.
std::optional<std::string> setting_warning(const SettingDef& def, std::string_view value);

// Reads the dynamic value of a setting, else that of the brokers' file, else its default. It must not outlive
// its arguments.
class BrokerSettings {
 public:
  BrokerSettings(const controller::MetadataImage& image, const controller::ConfigMap& file)
      : image_(image), file_(file) {}

  // Returns null when nobody has given a valid value.
  const std::string* given(std::string_view name) const;
  std::string_view text(std::string_view name) const;
  bool flag(std::string_view name) const;
  std::int64_t number(std::string_view name) const;
  // Returns a decimal setting times a million, or 0 if it is negative.
  std::int64_t millionths(std::string_view name) const;

 private:
  const controller::MetadataImage& image_;
  const controller::ConfigMap& file_;
};

// What happens to a topic that a client names although it does not exist.
struct AutoCreation {
  bool allowed = false;
  std::int32_t partitions = 0;  // 0 creates a non-partitioned topic.
};

}  // namespace wt::pulsar
