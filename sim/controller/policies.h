// Tenants, namespaces and their policies, as Pulsar's administrators know them.
//
// They are kept as configs of a kind of resource that no Kafka client can name: a tenant is "t/public", a
// namespace "n/public/default", another cluster "c/west", what all brokers share "b". One is there as long as
// it has the config "". Values are JSON texts that the controller does not read.
//
// What every cluster begins with (the tenants public and pulsar, a namespace of each) is written down when
// somebody first changes it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/controller/image.h"
#include "sim/controller/planner.h"

namespace wt::controller {

std::string tenant_resource(std::string_view tenant);
// Of "tenant/namespace".
std::string namespace_resource(std::string_view name_space);
std::string cluster_resource(std::string_view cluster);
inline constexpr std::string_view kBrokersResource = "b";

// Topics of `now` whose settings may be others than before, because configs of theirs, of their namespace or
// of brokers have changed.
void for_each_topic_with_new_settings(const MetadataImage& before, const MetadataImage& now,
                                      const std::function<void(const TopicState&)>& visit);
// Null when there is no such resource.
const ConfigMap* find_policies(const MetadataImage& image, std::string_view resource);
// Returns whether every cluster begins with the resource, and nobody has changed it.
bool is_unchanged_since_start(const MetadataImage& image, std::string_view resource);
// Null when it has no such policy, or does not exist.
const std::string* find_policy(const MetadataImage& image, std::string_view resource, std::string_view key);

// Of a topic's properties, those that are policies begin so.
inline constexpr std::string_view kPolicyProperty = "__policy/";
// Policies of a namespace or a topic that say what a role may do there begin so.
inline constexpr std::string_view kRolePolicy = "role/";
// A topic's policy for all clusters begins so. It holds unless the topic has the same policy for this one.
inline constexpr std::string_view kGlobalPolicy = "global/";
// Null when the topic itself has none.
const std::string* own_policy(const TopicState& topic, std::string_view name);

// Names of all that begin with the prefix, without it.
std::vector<std::string> policy_resources(const MetadataImage& image, std::string_view prefix);

// Among a topic's properties: when it was created, in ms.
inline constexpr std::string_view kCreatedProperty = "__created";
// … and that Pulsar clients know it without partitions. Kafka clients see one, and it stays the only one.
inline constexpr std::string_view kSingleProperty = "__single";

struct AlterPolicies {
  enum class Action : std::uint8_t { create, change, remove };
  enum class Outcome : std::uint8_t {
    done,
    exists,     // already
    absent,     // there is nothing to change or remove
    no_tenant,  // that the namespace would belong to
    not_empty,  // a tenant has namespaces, a namespace topics
    too_many,
  };
  struct Response {
    Outcome outcome = Outcome::done;
    MetadataOffset end_offset = 0;
  };
  Action action = Action::change;
  std::string resource;
  std::map<std::string, std::optional<std::string>> changes;  // absent value: remove
};

AlterPolicies::Response plan(Planner& planner, const AlterPolicies& request);

}  // namespace wt::controller
