#include "harness/embed/pulsar_settings.h"

#include <optional>

#include "absl/strings/ascii.h"
#include "sim/cluster/option_table.h"
#include "sim/pulsar/policies/broker_settings.h"

namespace wt::harness {

StatusOr<bool> apply_pulsar_setting(SessionOptions& options, const std::string& key,
                                    const std::string& value) {
  const pulsar::SettingDef* def = pulsar::find_setting(key);
  if (def == nullptr) return false;
  if (const std::optional<std::string> error = pulsar::setting_error(*def, value))
    return make_status(StatusCode::kInvalidArgument, *error);
  // A later line replaces an earlier one.
  options.cluster.warnings.erase(key);
  options.cluster.static_configs.erase(key);
  if (value.empty()) return true;
  const std::string normal = def->type == "flag" ? absl::AsciiStrToLower(value) : value;
  if (const std::optional<std::string> warning = pulsar::setting_warning(*def, normal))
    options.cluster.warnings[key] = *warning;
  // The other values are not kept, because some are passwords.
  if (!def->has_effect()) return true;
  StatusOr<bool> taken = cluster::take_file_config(options.cluster, key, normal);
  if (!taken.ok()) return taken;
  options.cluster.static_configs[key] = normal;
  return true;
}

}  // namespace wt::harness
