#include "sim/cluster/commands/rule_request.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "sim/cluster/commands/shorthands.h"
#include "sim/cluster/commands/unmatchable_rules.h"
#include "sim/controller/names.h"
#include "sim/faults/points.h"
#include "sim/kafka/wire/error_code.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/pulsar/wire/command_types.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::cluster::commands {
namespace {

constexpr std::int64_t kMaxKafkaError = 32'767;
constexpr std::int64_t kMaxRegistryError = 59'999;
constexpr std::int64_t kMaxError =
    kFirstPulsarError + static_cast<std::int64_t>(pulsar::kErrorNames.size()) - 1;
constexpr std::int64_t kTransportError =
    -195;  // librdkafka's mock cluster closes the connection for this code.

Status wrong_rule(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

Status expand_error(const json::value& value, json::object& fields) {
  if (!value.is_string()) {
    fields["error_code"] = value;
    return ok_status();
  }
  const std::string name(view(value.get_string()));
  std::int32_t number = 0;
  // Scenario files and the typed interfaces give every error as a string, also the code of the schema
  // registry.
  if (absl::SimpleAtoi(name, &number)) {
    fields["error_code"] = number;
    return ok_status();
  }
  if (const std::optional<pulsar::ServerError> error = pulsar::error_from_name(name)) {
    fields["error_code"] = kFirstPulsarError + static_cast<std::int32_t>(*error);
    return ok_status();
  }
  const auto code = kafka::error_from_name(absl::AsciiStrToUpper(name));
  if (!code)
    return wrong_rule("There is no Kafka error '" + name +
                      "'. Pulsar's errors have names such as ServiceNotReady." + error_hint(name));
  fields["error_code"] = static_cast<std::int16_t>(*code);
  return ok_status();
}

Status expand_pulsar_command(const json::value& value, json::object& fields) {
  const std::string name = absl::AsciiStrToUpper(std::string(view(value.get_string())));
  for (const pulsar::CommandInfo& known : pulsar::all_commands()) {
    if (name != known.name) continue;
    fields["api_key"] = static_cast<std::int32_t>(known.type);
    return ok_status();
  }
  return wrong_rule("There is no Pulsar command '" + name +
                    "'. The names are those of the protocol, such as SEND or ACK.");
}

Status expand_once(const json::value& value, json::object& fields) {
  if (value.get_bool()) fields["count"] = 1;
  return ok_status();
}

Status expand_times(const json::value& value, json::object& fields) {
  fields["count"] = value;
  return ok_status();
}

Status expand_nth(const json::value& value, json::object& fields) {
  fields["skip"] = value.to_number<std::uint64_t>() - 1;
  fields["count"] = 1;
  return ok_status();
}

Status expand_delay(const json::value& value, json::object& fields) {
  return expand_milliseconds("delay_ms", value, "delay_us", fields);
}

Status expand_target(const json::value& value, json::object& fields) {
  fields["target_broker"] = value;
  return ok_status();
}

Status expand_probability(const json::value& value, json::object& fields) {
  const std::optional<std::int64_t> ppm = scaled(value, 6, kPpmAlways);
  if (!ppm) return wrong_rule("The field 'probability' must be between 0 and 1.");
  fields["probability_ppm"] = *ppm;
  return ok_status();
}

// Besides an error, an item of "answers" may close the connection or drop the request.
Status expand_outcome(const json::value& value, json::object& step) {
  if (value == "close" || value == kTransportError) {
    step["action"] = "close";
  } else if (value == "drop") {
    step["action"] = "drop_request";
  } else if (value.is_structured()) {
    return wrong_rule("An error in 'answers' must be a name or a code.");
  } else {
    return expand_error(value, step);
  }
  return ok_status();
}

Status expand_step_field(const json::key_value_pair& field, json::object& step) {
  if (field.key() == "error") return expand_outcome(field.value(), step);
  if (field.key() == "delay_ms") return expand_delay(field.value(), step);
  return wrong_rule("An item of 'answers' has no field '" + std::string(key_of(field)) +
                    "'. The fields are error and delay_ms.");
}

StatusOr<json::object> expand_step(const json::value& value) {
  json::object step;
  step["action"] = "answer";
  if (value.is_object()) {
    for (const auto& field : value.get_object()) {
      if (Status status = expand_step_field(field, step); !status.ok()) return status;
    }
  } else if (Status status = expand_outcome(value, step); !status.ok()) {
    return status;
  }
  const auto is_zero = [&step](const char* name) { return !step.contains(name) || step.at(name) == 0; };
  // Without an error the request is handled as usual.
  if (step.at("action") == "answer" && is_zero("error_code"))
    step["action"] = is_zero("delay_us") ? "observe" : "delay";
  return step;
}

Status expand_answers(const json::value& value, json::object& fields) {
  json::array steps;
  for (const json::value& one : value.get_array()) {
    StatusOr<json::object> step = expand_step(one);
    if (!step.ok()) return step.status();
    steps.emplace_back(std::move(*step));
  }
  fields["steps"] = std::move(steps);
  return ok_status();
}

StatusOr<FaultStep> to_fault_step(const std::string& point, const RuleStep& step) {
  const std::optional<FaultAction> action = fault_action_from_name(step.action);
  if (!action)
    return wrong_rule("There is no action '" + step.action +
                      "'. GET /v1/points lists the actions of each point." + action_hint(step.action));
  const bool responds = *action == FaultAction::answer || *action == FaultAction::answer_after;
  const bool is_pulsar = point_speaks(point, FaultProtocol::pulsar);
  if (is_pulsar && responds && step.error_code != 0 && step.error_code < kFirstPulsarError)
    return wrong_rule(
        "At Pulsar's fault points the error must be the name of a Pulsar error, such as ServiceNotReady.");
  if (!is_pulsar && step.error_code >= kFirstPulsarError)
    return wrong_rule("A Pulsar error needs one of the fault points 'pulsar.command.*'.");
  if (step.error_code > kMaxKafkaError && !is_pulsar && !point_speaks(point, FaultProtocol::registry))
    return wrong_rule("The code of a Kafka error is at most " + std::to_string(kMaxKafkaError) + ".");
  const auto is_between = [&step](int low, int high) {
    return step.error_code >= low && step.error_code <= high;
  };
  if (point_speaks(point, FaultProtocol::registry) && responds && step.error_code != 0 &&
      !is_between(400, 599) && !is_between(40'000, kMaxRegistryError))
    return wrong_rule(
        "An error of the schema registry is an HTTP status from 400 to 599, or a code such as 50001.");
  return FaultStep{*action, step.error_code, step.delay_us * kMicrosecond_ns};
}

void set_filters(const RuleFilters& filters, FaultRule& rule) {
  // At the schema registry the filter names a subject, which is no topic name.
  const std::string topic = filters.topic.value_or("");
  rule.topic =
      point_speaks(rule.point, FaultProtocol::registry) ? topic : controller::kafka_topic_name(topic);
  rule.client_id = filters.client_id.value_or("");
  rule.group = filters.group.value_or("");
  rule.transactional_id = filters.transactional_id.value_or("");
  rule.partition = filters.partition;
  rule.broker = filters.broker;
  rule.api_key = filters.api_key;
  if (filters.connection) rule.connection = static_cast<std::uint64_t>(*filters.connection);
}

// Rejects a rule that no command of its type could match.
Status check_pulsar_command(const FaultRule& rule) {
  if (!point_serves(rule.point, FaultProtocol::pulsar, FaultRequest::any) || !rule.api_key)
    return ok_status();
  const pulsar::CommandInfo* const command = pulsar::find_command(*rule.api_key);
  if (command == nullptr) return ok_status();
  const std::string name = std::string("The Pulsar command ") + command->name;
  const pulsar::CommandTraits traits = pulsar::traits_of(*command);
  if (!traits.is_request)
    return wrong_rule(name + " is sent by brokers. A rule names the client's request, such as SEND.");
  if (rule.names_partitions() && !traits.names_topic) return wrong_rule(name + " names no topic.");
  if (!rule.group.empty() && !traits.names_subscription) return wrong_rule(name + " names no subscription.");
  if (!rule.client_id.empty() && !traits.names_client)
    return wrong_rule(name + " names no producer or consumer.");
  const auto aborts = [](const FaultStep& step) { return step.action == FaultAction::abort_transaction; };
  const bool needs_transaction = !rule.transactional_id.empty() ||
                                 rule.action == FaultAction::abort_transaction ||
                                 std::ranges::any_of(rule.steps, aborts);
  if (needs_transaction && !traits.names_transaction) return wrong_rule(name + " names no transaction.");
  const auto is_impossible = [&traits](const FaultStep& step) { return traits.impossible.has(step.action); };
  if (rule.steps.empty() ? traits.impossible.has(rule.action)
                         : std::ranges::any_of(rule.steps, is_impossible))
    return wrong_rule(name + " has no response that this action could change.");
  return ok_status();
}

Status check_pulsar_transaction(const FaultRule& rule) {
  if (!point_speaks(rule.point, FaultProtocol::pulsar) || rule.transactional_id.empty() ||
      pulsar::TxnId::parse(rule.transactional_id))
    return ok_status();
  return wrong_rule("The rule can never match, because the id of a Pulsar transaction has the form (0,5).");
}

// Both shorthands become an `api_key`, which the other protocol would take for an unrelated request.
Status check_protocol(const json::object& fields) {
  const std::string_view point = view(fields.at("point").as_string());
  const json::value* const api = fields.if_contains("api");
  if (point_serves(point, FaultProtocol::pulsar, FaultRequest::any) && api != nullptr && api->is_string())
    return wrong_rule("The filter 'api' names a Kafka API. Pulsar's fault points take 'command'.");
  if (fields.contains("command") && !point_speaks(point, FaultProtocol::pulsar))
    return wrong_rule("The filter 'command' needs one of the fault points 'pulsar.command.*'.");
  return ok_status();
}

Status resolve_alias(FaultRule& rule) {
  const auto* const alias = std::ranges::find(kPointAliases, std::string_view(rule.point), &PointAlias::name);
  if (alias == std::end(kPointAliases)) return ok_status();
  if (rule.api_key && *rule.api_key != alias->api_key)
    return wrong_rule("No request of that API passes the fault point '" + rule.point + "'.");
  rule.point = alias->point;
  rule.api_key = alias->api_key;
  return ok_status();
}

}  // namespace

// An empty filter would let the rule act on everything, which nobody who gives one can mean.
void RuleFilters::describe(Table& table) {
  table
      .field("topic", topic,
             "Only for this topic, or this subject of the schema registry. One `*` stands for any text.")
      .not_empty();
  table.field("partition", partition, "Only for this partition.");
  table.field("client_id", client_id, "Only for this client id.").not_empty();
  table.field("group", group, "Only for this group or Pulsar subscription.").not_empty();
  table.field("transactional_id", transactional_id, "Only for this transactional id.").not_empty();
  table.field("broker", broker, "Only on this broker.");
  table.field("api_key", api_key, "Only for the Kafka API or the Pulsar command with this number.");
  table.field("connection", connection, "Only on this connection.");
}

void RuleStep::describe(Table& table) {
  table.name("RuleStep");
  table.field("action", action, "The action.").required();
  table.field("error_code", error_code, "The error code of the action.").between(-1, kMaxError);
  table.field("delay_us", delay_us, "The delay before the action.").between(0, kMaxDelay_us);
}

void RuleRequest::describe(Table& table) {
  table.name("Rule");
  table.field("point", point, "The name of a fault point, or a prefix that ends in `*`.").required();
  table.field("action", action, "What the rule does. It is required unless there are `steps` or `answers`.");
  filters.describe(table);
  add_api_shorthand(table);
  table.shorthand<std::string>("command", "api_key", &expand_pulsar_command,
                               "The name of a Pulsar command, such as SEND.");
  table.field("error_code", error_code, "The error code of `answer` and `answer_after`.")
      .between(-1, kMaxError);
  table.shorthand<Loose>(
      "error", "error_code", &expand_error,
      "The name of a Kafka or Pulsar error, such as NOT_COORDINATOR or ServiceNotReady, or a code.");
  table.field("count", count, "How often the rule acts; -1 means always.").at_least(-1);
  table.shorthand<bool>("once", "count", &expand_once, "Whether the rule acts only once.");
  table.shorthand<std::int64_t>("times", "count", &expand_times, "How often the rule acts.").at_least(1);
  table
      .shorthand<std::int64_t>("nth", "count", &expand_nth,
                               "The rule acts only at this matching occurrence, counted from 1.")
      .at_least(1);
  table.field("skip", skip, "How many matching occurrences the rule skips first.").at_least(0);
  table
      .field("every", every,
             "Of the other matching occurrences, the rule acts at every one with this distance.")
      .at_least(1);
  table.field("delay_us", delay_us, "The delay of `delay`, or the delay before any other action.")
      .between(0, kMaxDelay_us);
  table.shorthand<Decimal>("delay_ms", "delay_us", &expand_delay, "The delay in milliseconds.")
      .in_scenarios("delay_ms", "int64");
  table.field("target_broker", target_broker,
              "The broker that `crash_broker` kills or that `move_leader` elects.");
  table.shorthand<std::int32_t>("to", "target_broker", &expand_target, "The same as `target_broker`.");
  table
      .field("probability_ppm", probability_ppm,
             "The chance that the rule acts at an occurrence, in parts per million.")
      .between(0, kPpmAlways);
  table.shorthand<Decimal>("probability", "probability_ppm", &expand_probability,
                           "The same chance, from 0 to 1.");
  table.field("steps", steps, "One action for each of the next hits, after which the rule is used up.")
      .not_empty();
  table
      .shorthand<std::vector<Loose>>(
          "answers", "steps", &expand_answers,
          "One item for each of the next hits: an error, `NONE`, `close` or `drop`. In JSON an "
          "item may also be an object with `error` and `delay_ms`.")
      .not_empty();
  table.field("restart", restart,
              "Whether `kill_client` and `pause_client` start another instance of the client's process.");
  table.field("may_stay_unused", may_stay_unused, "Whether a test may pass although the rule never fires.");
}

Status check_new_rule(const json::object& fields) {
  if (Status status = check_protocol(fields); !status.ok()) return status;
  if (Status matchable = check_matchable(fields); !matchable.ok()) return matchable;
  const json::value* const action = fields.if_contains("action");
  if (action == nullptr) return ok_status();
  if ((*action == "answer" || *action == "answer_after") && !fields.contains("error_code"))
    return wrong_rule("The action needs an 'error' to respond with.");
  if (*action == "delay" && !fields.contains("delay_us"))
    return wrong_rule("The action 'delay' needs a 'delay_ms'.");
  if (*action == "throttle" && !fields.contains("delay_us"))
    return wrong_rule("The action 'throttle' needs the throttle time as 'delay_ms'.");
  return ok_status();
}

StatusOr<FaultRule> to_fault_rule(const RuleRequest& request) {
  if (!request.action && request.steps.empty()) return wrong_rule("The field 'action' is missing.");
  const StatusOr<FaultStep> own =
      to_fault_step(request.point, {request.action.value_or("answer"), request.error_code, request.delay_us});
  if (!own.ok()) return own.status();
  FaultRule rule;
  rule.point = request.point;
  rule.action = own->action;
  rule.error_code = own->error_code;
  rule.delay_ns = own->delay_ns;
  set_filters(request.filters, rule);
  rule.skip = static_cast<std::uint64_t>(request.skip);
  rule.every = static_cast<std::uint64_t>(request.every);
  rule.count = request.count;
  rule.probability_ppm = static_cast<std::uint32_t>(request.probability_ppm);
  rule.target_broker = request.target_broker;
  rule.restart = request.restart;
  rule.may_stay_unused = request.may_stay_unused;
  // To respond without an error is to handle the request as usual.
  if (rule.action == FaultAction::answer && request.steps.empty() && rule.error_code == 0)
    rule.action = rule.delay_ns > 0 ? FaultAction::delay : FaultAction::observe;
  for (const RuleStep& given : request.steps) {
    const StatusOr<FaultStep> step = to_fault_step(request.point, given);
    if (!step.ok()) return step.status();
    rule.steps.push_back(*step);
  }
  if (Status status = resolve_alias(rule); !status.ok()) return status;
  if (Status status = check_pulsar_command(rule); !status.ok()) return status;
  if (Status status = check_pulsar_transaction(rule); !status.ok()) return status;
  return rule;
}

}  // namespace wt::cluster::commands
