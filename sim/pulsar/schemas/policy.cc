#include "sim/pulsar/schemas/policy.h"

#include <algorithm>
#include <span>
#include <string>

#include "sim/controller/names.h"
#include "sim/controller/policies.h"

namespace wt::pulsar {
namespace {

// Both lists are in the order of `Strategy`. The second has the values of a deprecated policy of namespaces.
constexpr std::string_view kStrategyNames[] = {
    "ALWAYS_INCOMPATIBLE", "ALWAYS_COMPATIBLE",  "BACKWARD",       "FORWARD", "FULL",
    "BACKWARD_TRANSITIVE", "FORWARD_TRANSITIVE", "FULL_TRANSITIVE"};
constexpr std::string_view kDeprecatedNames[] = {
    "AutoUpdateDisabled", "AlwaysCompatible",  "Backward",      "Forward", "Full",
    "BackwardTransitive", "ForwardTransitive", "FullTransitive"};

std::optional<Strategy> find_strategy(std::span<const std::string_view> names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<Strategy>(found - names.begin());
}

// A policy is stored as JSON text, so a name has quotes.
void apply_strategy(const std::string* stored, std::span<const std::string_view> names,
                    SchemaPolicy& policy) {
  if (stored == nullptr || stored->size() < 2) return;
  const std::optional<Strategy> strategy =
      find_strategy(names, std::string_view(*stored).substr(1, stored->size() - 2));
  if (strategy) policy.strategy = strategy;
}

void apply_flag(const std::string* stored, bool& flag) {
  if (stored != nullptr) flag = *stored == "true";
}

}  // namespace

std::string_view strategy_name(Strategy strategy) {
  return kStrategyNames[static_cast<std::size_t>(strategy)];
}

std::optional<Strategy> strategy_from_name(std::string_view name) {
  return find_strategy(kStrategyNames, name);
}

Strategy SchemaPolicy::strategy_for(SchemaType type) const {
  const bool evolves = rules == SchemaRules::apache || type == SchemaType::avro || type == SchemaType::json;
  return strategy.value_or(evolves ? Strategy::full : Strategy::always_incompatible);
}

SchemaPolicy namespace_schema_policy(const controller::MetadataImage& image, std::string_view name_space,
                                     const SchemaPolicy& of_brokers) {
  const std::string resource = controller::namespace_resource(name_space);
  const auto stored = [&](std::string_view key) { return controller::find_policy(image, resource, key); };
  SchemaPolicy policy = of_brokers;
  apply_strategy(stored("schemaAutoUpdateCompatibilityStrategy"), kDeprecatedNames, policy);
  apply_strategy(stored("schemaCompatibilityStrategy"), kStrategyNames, policy);
  apply_flag(controller::find_policy(image, controller::kBrokersResource, "isAllowAutoUpdateSchemaEnabled"),
             policy.auto_update);
  apply_flag(stored("isAllowAutoUpdateSchema"), policy.auto_update);
  // As on a real broker, nothing switches off the enforcement that the brokers' options ask for.
  if (!of_brokers.validation_enforced)
    apply_flag(stored("schemaValidationEnforced"), policy.validation_enforced);
  return policy;
}

SchemaPolicy topic_schema_policy(const controller::MetadataImage& image, std::string_view topic,
                                 const SchemaPolicy& of_brokers) {
  const controller::TopicName name = controller::parse_topic_name(topic).value_or(controller::TopicName());
  SchemaPolicy policy = namespace_schema_policy(image, name.tenant + "/" + name.name_space, of_brokers);
  const controller::TopicState* state = image.topic(topic);
  if (state == nullptr) return policy;
  apply_strategy(controller::own_policy(*state, "schemaCompatibilityStrategy"), kStrategyNames, policy);
  if (!of_brokers.validation_enforced)
    apply_flag(controller::own_policy(*state, "schemaValidationEnforced"), policy.validation_enforced);
  return policy;
}

}  // namespace wt::pulsar
