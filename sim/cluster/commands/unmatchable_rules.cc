#include "sim/cluster/commands/unmatchable_rules.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "sim/cluster/commands/rule_names.h"
#include "sim/cluster/controller_ports.h"
#include "sim/cluster/controllers.h"
#include "sim/controller/names.h"
#include "sim/faults/points.h"
#include "sim/faults/retired.h"
#include "sim/formats/error_code.h"
#include "sim/formats/text/nearest_name.h"
#include "sim/kafka/profiles/release_profile.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/registry/server.h"

namespace wt::cluster::commands {
namespace {

using schema::Entity;

constexpr std::int64_t kProduceKey = 0;
constexpr std::int16_t kShareFetchApiKey = 78;

Status never(const std::string& why) {
  return make_status(StatusCode::kInvalidArgument, "The rule can never match, because " + why + ".");
}

bool can_name(const schema::Table& table, Entity entity) {
  return std::ranges::any_of(table.all(), [entity](const schema::Field& field) {
    const std::string_view name = field.name;
    // A type field decides what a resource of the config APIs or the key of a coordinator is.
    if (name == "resource_name" && (entity == Entity::topic || entity == Entity::group)) return true;
    if (name == "coordinator_keys" && (entity == Entity::group || entity == Entity::transaction)) return true;
    return field.entity == entity || (field.element != nullptr && can_name(*field.element, entity));
  });
}

Status check_api_filters(const json::object& fields, std::int64_t key) {
  const kafka::ApiSpec* const api =
      std::in_range<std::int16_t>(key) ? kafka::find_api(static_cast<std::int16_t>(key)) : nullptr;
  if (api == nullptr) return never("no Kafka API has the key " + std::to_string(key));
  for (const auto& [filter, entity] : {std::pair("topic", Entity::topic), std::pair("group", Entity::group),
                                       std::pair("transactional_id", Entity::transaction)}) {
    if (fields.contains(filter) && !can_name(*api->request, entity))
      return never(std::string("a request of the API ") + api->name + " names no " + filter);
  }
  return ok_status();
}

// At these points a name comes straight from a request, so it need not be that of a topic.
bool sees_any_name(std::string_view point) {
  return point.find('*') != std::string_view::npos || holds_at(point, [](const FaultPoint& one) {
           return one.request == FaultRequest::any || one.phase == FaultPhase::received ||
                  one.component == FaultComponent::groups || one.component == FaultComponent::transactions;
         });
}

// Only Pulsar's full names may have other characters than Kafka's, and a pattern may match one of those.
Status check_topic_filter(const std::string& topic) {
  if (topic.empty() || topic.find_first_of("/*") != std::string::npos ||
      controller::validate_topic_name(topic, false).ok())
    return ok_status();
  return never("no topic can have the name '" + topic + "'");
}

bool is_newer_than_profile(const ClusterOptions& options, std::int16_t api_key) {
  return kafka::default_profile().find(api_key) != nullptr &&
         kafka::find_profile(options.profile)->find(api_key) == nullptr;
}

// Returns which part of a cluster would pass the point, if this cluster lacks it, or else an empty string.
std::string missing_part(const ClusterOptions& options, std::string_view point) {
  if (options.bookies == 0 && point_needs(point, FaultNeed::bookies))
    return "the cluster has no bookies; use --bookies and a storage profile with BookKeeper";
  if (point_needs(point, FaultNeed::sasl) && !options.security.sasl()) return "no listener uses SASL";
  if (options.brokers == 1 && find_fault_point(point) != nullptr && point_needs(point, FaultNeed::followers))
    return "a single broker has no followers";
  if (point_needs(point, FaultNeed::share_groups) && is_newer_than_profile(options, kShareFetchApiKey))
    return "the profile " + options.profile + " has no share groups";
  return "";
}

// Returns why the passes that the rule selects give its action nothing to act on, or an empty string.
std::string missing_target(const ClusterOptions& options, const FaultRule& rule) {
  const auto does = [&rule](FaultAction action) {
    return rule.steps.empty() ? rule.action == action
                              : std::ranges::count(rule.steps, action, &FaultStep::action) > 0;
  };
  if (std::string part = missing_part(options, rule.point); !part.empty()) return part;
  if (std::ranges::count(rule.topic, '*') > 1)
    return "only the first * of the topic filter stands for any text";
  if (options.replicated && point_lies_in(rule.point, FaultComponent::metadata_store)) {
    const bool needs_partition =
        does(FaultAction::crash_leader) || does(FaultAction::move_leader) || rule.names_partitions();
    if (needs_partition || !options.registry)
      return "with --log-kind replicated, only the schema registry uses the metadata store";
  }
  if (rule.point == "activation.installed" && (does(FaultAction::hold) || does(FaultAction::delay)))
    return "nothing is left to wait for at the end of the activation; use 'activation.verified'";
  if (!rule.api_key) return "";
  if (const pulsar::CommandInfo* const command = pulsar::find_command(*rule.api_key);
      command != nullptr && point_serves(rule.point, FaultProtocol::pulsar, FaultRequest::any)) {
    const std::string name = std::string("the Pulsar command ") + command->name;
    if (does(FaultAction::move_leader) && !pulsar::traits_of(*command).names_topic)
      return name + " names no topic";
    if (does(FaultAction::drop_request) && rule.point == "pulsar.command.answered" &&
        pulsar::traits_of(*command).impossible.has(FaultAction::drop_answer))
      return name + " has no response to drop";
    if (does(FaultAction::expire_member) && command->type == pulsar::CommandType::connect)
      return name + " comes before any consumer";
  }
  const kafka::ApiSpec* const api = kafka::find_api(static_cast<std::int16_t>(*rule.api_key));
  if (api == nullptr || !point_serves(rule.point, FaultProtocol::kafka, FaultRequest::any)) return "";
  const std::string request = std::string("a request of the API ") + api->name;
  if (is_newer_than_profile(options, api->key))
    return "the profile " + options.profile + " has no API " + api->name;
  const bool needs_partition = does(FaultAction::move_leader) || rule.partition.value_or(-1) >= 0;
  if (needs_partition && !can_name(*api->request, Entity::partition)) return request + " names no partition";
  if (does(FaultAction::abort_transaction) && !can_name(*api->request, Entity::transaction))
    return request + " names no transactional id";
  return "";
}

}  // namespace

Status check_matchable(const json::object& fields) {
  const auto number = [&fields](const char* name) {
    const json::value* const value = fields.if_contains(name);
    return value == nullptr ? nullptr : value->if_int64();
  };
  if (const std::int64_t* const chance = number("probability_ppm"); chance != nullptr && *chance == 0)
    return never("its probability is 0");
  if (const std::int64_t* const partition = number("partition"); partition != nullptr && *partition < -1)
    return never("no partition has a negative index");
  const auto text = [&fields](const char* name) {
    const json::value* const value = fields.if_contains(name);
    return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
  };
  const std::string point = text("point");
  if (!sees_any_name(point)) {
    if (Status named = check_topic_filter(text("topic")); !named.ok()) return named;
  }
  const std::int64_t* const key = number("api_key");
  if (key == nullptr) return ok_status();
  if (point_serves(point, FaultProtocol::kafka, FaultRequest::produce) && *key != kProduceKey)
    return never("only Produce requests pass the point '" + point + "'");
  return point_serves(point, FaultProtocol::kafka, FaultRequest::any) ? check_api_filters(fields, *key)
                                                                      : ok_status();
}

Status check_broker_filter(const Cluster& cluster, const FaultRule& rule) {
  if (rule.broker && needs_other_controllers(rule.point, false))
    return cluster.controllers().check_id(*rule.broker);
  // The ids -1 and -2 stand for the controller and the schema registry.
  if (!rule.broker || *rule.broker == -1 || *rule.broker == registry::kFaultActor ||
      cluster.has_broker(*rule.broker))
    return ok_status();
  if (first_controller_port(cluster.options()) &&
      point_serves(rule.point, FaultProtocol::kafka, FaultRequest::any) &&
      cluster.controllers().check_id(*rule.broker).ok())
    return ok_status();
  // Earlier releases armed such rules, and the ids of later rules in their recordings depend on that.
  const bool replays_earlier_release = !cluster.options().activation_barrier;
  return replays_earlier_release ? ok_status() : never("there is no broker " + std::to_string(*rule.broker));
}

std::optional<std::string> why_idle(const ClusterOptions& options, const FaultRule& rule) {
  if (rule.point == kRetiredFaultPoint)
    return "The rule never acts: no process passes the fault point '" + rule.point +
           "', because the metadata store has no sessions. Use 'controller.heartbeat' to end a "
           "broker's session.";
  // The object store's client has this point in a call that no broker makes.
  if (rule.point == "objects.head")
    return "The rule never acts: no broker asks for an object's size alone. Use 'objects.get'.";
  if (needs_other_log(rule, options.replicated))
    return "The rule never acts: the fault point '" + rule.point + "' needs --log-kind " +
           (options.replicated ? "shared." : "replicated.");
  if (const bool is_quorum = options.controllers > 1; needs_other_controllers(rule.point, is_quorum))
    return "The rule never acts: the fault point '" + rule.point + "' needs " +
           (is_quorum ? "a single controller." : "a quorum, such as --controllers 3.");
  if (!has_effect(rule))
    return "The rule never acts: the fault point '" + rule.point +
           "' has no partition whose leader could crash or move. Use 'crash' or 'crash_broker'.";
  const std::string lack = missing_target(options, rule);
  if (lack.empty()) return std::nullopt;
  return "The rule never acts: " + lack + ".";
}

std::string action_hint(std::string_view name) {
  NearestName nearest(name);
  for (const FaultPoint& point : kFaultPoints) {
    for (const std::string_view action : all_fault_actions_at(point)) nearest.offer(action);
  }
  return nearest.hint();
}

std::string error_hint(std::string_view name) {
  const std::vector<std::string> kafka_errors = kafka_error_names();
  NearestName nearest(name);
  for (const std::string& known : kafka_errors) nearest.offer(known);
  for (const std::string_view known : pulsar::kErrorNames) nearest.offer(known);
  return nearest.hint();
}

std::string point_hint(std::string_view name) {
  NearestName nearest(name);
  for (const FaultPoint& point : kFaultPoints) {
    if (point.name == name) return "";
    nearest.offer(point.name);
  }
  return name.find('*') == std::string_view::npos ? nearest.hint() : "";
}

}  // namespace wt::cluster::commands
