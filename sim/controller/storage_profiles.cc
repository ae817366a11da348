#include "sim/controller/storage_profiles.h"

#include <optional>
#include <utility>

#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/stream/profiles.h"

namespace wt::controller {
namespace {

constexpr std::string_view kStorageProfileConfig = config::topic::kNereusStorageProfile.name;
// This broker config is the default for new topics.
constexpr std::string_view kDefaultStorageProfileConfig = config::broker::kNereusKafkaStorageProfile.name;

std::optional<stream::Profile> profile_in(const ConfigMap& configs, std::string_view key) {
  const auto found = configs.find(key);
  return found == configs.end() ? stream::Profile::kObjectWalSyncObject : stream::find_profile(found->second);
}

Error check_value(const ConfigMap& configs, std::string_view key, bool has_bookies) {
  const auto found = configs.find(key);
  std::string problem = found == configs.end() ? "" : storage_profile_problem(found->second, has_bookies);
  return problem.empty() ? Error() : Error(ErrorCode::kInvalidConfig, std::move(problem));
}

}  // namespace

std::string storage_profile_problem(std::string_view name, bool has_bookies) {
  const std::optional<stream::Profile> profile = stream::find_profile(name);
  if (!profile) {
    return "There is no storage profile '" + std::string(name) + "'. The profiles are " +
           stream::supported_profiles(true) + ".";
  }
  if (has_bookies || !stream::uses_ledgers(*profile)) return {};
  return "The storage profile " + std::string(name) +
         " needs bookies, and this cluster has none. Start it with --bookies 3, for example.";
}

stream::Profile storage_profile_of(const MetadataImage& image, const std::string& topic) {
  return profile_in(image.configs(ConfigResourceType::topic, topic), kStorageProfileConfig)
      .value_or(stream::Profile::kObjectWalSyncObject);
}

Error choose_storage_profile(const MetadataImage& image, bool has_bookies, ConfigMap& configs) {
  const std::optional<stream::Profile> fallback =
      stream::find_profile(broker_configs(image, kNoBroker).get(config::broker::kNereusKafkaStorageProfile));
  if (fallback && *fallback != stream::Profile::kObjectWalSyncObject)
    configs.emplace(kStorageProfileConfig, stream::profile_name(*fallback));
  return check_value(configs, kStorageProfileConfig, has_bookies);
}

Error check_storage_profile_change(ConfigResourceType type, const std::string& resource, bool has_bookies,
                                   const ConfigMap& before, const ConfigMap& after) {
  if (type == ConfigResourceType::broker) {
    if (resource.empty() || !after.contains(kDefaultStorageProfileConfig))
      return check_value(after, kDefaultStorageProfileConfig, has_bookies);
    return Error(ErrorCode::kInvalidConfig,
                 std::string(kDefaultStorageProfileConfig) + " can only be set for all brokers together.");
  }
  if (type != ConfigResourceType::topic) return {};
  const std::optional<stream::Profile> profile = profile_in(before, kStorageProfileConfig);
  if (!profile || profile == profile_in(after, kStorageProfileConfig)) return {};
  return Error(ErrorCode::kInvalidConfig, "The storage profile of the topic '" + resource + "' is " +
                                              std::string(stream::profile_name(*profile)) +
                                              ", and it cannot change after the topic was created.");
}

}  // namespace wt::controller
