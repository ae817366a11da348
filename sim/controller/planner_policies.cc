// Tenants, namespaces and their policies.
#include "sim/controller/names.h"
#include "sim/controller/policies.h"

namespace wt::controller {
namespace {

constexpr std::size_t kMaxResources = 10'000;
constexpr std::string_view kTenant = "t/";
constexpr std::string_view kNamespace = "n/";
constexpr std::string_view kCluster = "c/";

constexpr ConfigResourceType kPolicyResource{-2};
// Says of a resource that every cluster begins with that it is gone.
constexpr std::string_view kGone = "gone";

using Resources = std::map<std::string, ConfigMap, std::less<>>;
const Resources& founded() {
  static const ConfigMap nothing = {{"", ""}};
  static const ConfigMap tenant = {{"", ""}, {"allowedClusters", R"(["standalone"])"}};
  static const Resources resources = {{"b", nothing},
                                      {"n/public/default", nothing},
                                      {"n/pulsar/system", nothing},
                                      {"t/public", tenant},
                                      {"t/pulsar", tenant}};
  return resources;
}

// "public" of "public/default"
std::string_view tenant_of(std::string_view name_space) {
  return name_space.substr(0, name_space.find('/'));
}

bool has_topics(const MetadataImage& image, std::string_view name_space) {
  bool found = false;
  image.for_each_topic([&](const TopicState& topic) {
    const std::optional<TopicName> name = parse_topic_name(topic.name);
    found = found ||
            (!is_internal_topic(topic.name) && name && name->tenant + "/" + name->name_space == name_space);
  });
  return found;
}

bool is_empty(const MetadataImage& image, std::string_view resource) {
  const std::string_view name = resource.substr(std::min(resource.size(), kTenant.size()));
  if (resource.starts_with(kNamespace)) return !has_topics(image, name);
  if (!resource.starts_with(kTenant)) return true;
  return policy_resources(image, namespace_resource(std::string(name) + "/")).empty();
}

using Outcome = AlterPolicies::Outcome;

Outcome check(const MetadataImage& image, const AlterPolicies& request) {
  const bool exists = find_policies(image, request.resource) != nullptr;
  if (request.action != AlterPolicies::Action::create && !exists) return Outcome::absent;
  if (request.action == AlterPolicies::Action::remove)
    return is_empty(image, request.resource) ? Outcome::done : Outcome::not_empty;
  if (request.action != AlterPolicies::Action::create) return Outcome::done;
  if (request.resource.starts_with(kNamespace)) {
    const std::string_view tenant = tenant_of(std::string_view(request.resource).substr(kNamespace.size()));
    if (find_policies(image, tenant_resource(tenant)) == nullptr) return Outcome::no_tenant;
  }
  if (exists) return Outcome::exists;
  return policy_resources(image, "").size() < kMaxResources ? Outcome::done : Outcome::too_many;
}

void set(Planner& planner, const std::string& resource, const std::string& key,
         const std::optional<std::string>& value) {
  const std::string* now = planner.image().config(kPolicyResource, resource, key);
  const bool unchanged = value ? now != nullptr && *now == *value : now == nullptr;
  if (!unchanged) planner.emit(ConfigRecord{kPolicyResource, resource, key, value});
}

}  // namespace

std::string tenant_resource(std::string_view tenant) {
  return std::string(kTenant) + std::string(tenant);
}
std::string namespace_resource(std::string_view name_space) {
  return std::string(kNamespace) + std::string(name_space);
}
std::string cluster_resource(std::string_view cluster) {
  return std::string(kCluster) + std::string(cluster);
}

void for_each_topic_with_new_settings(const MetadataImage& before, const MetadataImage& now,
                                      const std::function<void(const TopicState&)>& visit) {
  bool of_all = false;
  std::set<std::string> namespaces;
  MetadataImage::for_each_changed_config(before, now, [&](const ConfigResource& resource) {
    const auto& [kind, name] = resource;
    if (kind == ConfigResourceType::topic) {
      if (const TopicState* topic = now.topic(name)) visit(*topic);
    } else if (kind == kPolicyResource && name.starts_with(kNamespace)) {
      namespaces.insert(name);
    } else if (kind == ConfigResourceType::broker || (kind == kPolicyResource && name == kBrokersResource)) {
      of_all = true;
    }
  });
  if (!of_all && namespaces.empty()) return;
  now.for_each_topic([&](const TopicState& topic) {
    const std::optional<TopicName> place = of_all ? std::nullopt : parse_topic_name(topic.name);
    if (of_all || (place && namespaces.contains(namespace_resource(place->tenant + "/" + place->name_space))))
      visit(topic);
  });
}

const ConfigMap* find_policies(const MetadataImage& image, std::string_view resource) {
  const ConfigMap& written = image.configs(kPolicyResource, resource);
  if (!written.empty()) return written.contains(kGone) ? nullptr : &written;
  const auto begun = founded().find(resource);
  return begun == founded().end() ? nullptr : &begun->second;
}

bool is_unchanged_since_start(const MetadataImage& image, std::string_view resource) {
  return founded().contains(resource) && image.configs(kPolicyResource, resource).empty();
}

const std::string* find_policy(const MetadataImage& image, std::string_view resource, std::string_view key) {
  const ConfigMap* policies = find_policies(image, resource);
  if (policies == nullptr) return nullptr;
  const auto found = policies->find(key);
  return found == policies->end() ? nullptr : &found->second;
}

const std::string* own_policy(const TopicState& topic, std::string_view name) {
  const std::string* local = topic.property(std::string(kPolicyProperty).append(name));
  if (local != nullptr) return local;
  return topic.property(std::string(kPolicyProperty).append(kGlobalPolicy).append(name));
}

std::vector<std::string> policy_resources(const MetadataImage& image, std::string_view prefix) {
  std::set<std::string> all;
  for (const auto& [resource, policies] : founded()) all.insert(resource);
  image.for_each_configured([&all](const ConfigResource& resource) {
    if (resource.first == kPolicyResource) all.insert(resource.second);
  });
  std::vector<std::string> names;
  for (const std::string& resource : all) {
    if (resource.starts_with(prefix) && find_policies(image, resource) != nullptr)
      names.push_back(resource.substr(prefix.size()));
  }
  return names;
}

AlterPolicies::Response plan(Planner& planner, const AlterPolicies& request) {
  AlterPolicies::Response response;
  response.outcome = check(planner.image(), request);
  if (response.outcome == Outcome::done) {
    const ConfigMap* now = find_policies(planner.image(), request.resource);
    const ConfigMap before = now == nullptr ? ConfigMap() : *now;
    const bool removes = request.action == AlterPolicies::Action::remove;
    for (const auto& [key, value] : before)
      set(planner, request.resource, key, removes ? std::nullopt : std::optional(value));
    const bool marked = removes && founded().contains(request.resource);
    set(planner, request.resource, std::string(kGone), marked ? std::optional(std::string()) : std::nullopt);
    if (!removes) set(planner, request.resource, "", "");
    for (const auto& [key, value] : request.changes) set(planner, request.resource, key, value);
  }
  response.end_offset = planner.image().end_offset();
  return response;
}

}  // namespace wt::controller
