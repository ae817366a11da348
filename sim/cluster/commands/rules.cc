// The commands for fault rules.
#include "sim/cluster/commands/rule_names.h"
#include "sim/cluster/commands/rule_request.h"
#include "sim/cluster/commands/unmatchable_rules.h"
#include "sim/cluster/controllers.h"
#include "sim/faults/points.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/pulsar/wire/command_types.h"

namespace wt::cluster::commands {
namespace {

Failure no_rule(std::int64_t rule) {
  return not_found("There is no rule " + std::to_string(rule) + ".");
}

struct AddedRule {
  std::int64_t rule = 0;
  std::optional<std::string> warning;

  void describe(Table& table) {
    table.name("AddedRule");
    table.field("rule", rule, "The id of the rule.");
    table.field("warning", warning,
                "Why the rule can never act. Only a recording of 0.9.0 or earlier can have such a rule.");
  }
};

Result<AddedRule> add_fault_rule(const Context& context, const RuleRequest& request) {
  StatusOr<FaultRule> rule = to_fault_rule(request);
  if (!rule.ok()) return invalid(message_of(rule.status()));
  if (request.target_broker >= 0 && !context.cluster.has_broker(request.target_broker))
    return no_broker(request.target_broker);
  std::optional<std::string> warning = why_idle(context.cluster.options(), *rule);
  if (const Status known = check_broker_filter(context.cluster, *rule); !known.ok())
    return invalid(message_of(known));
  // A mistake in the rule itself has the more useful message.
  if (warning && !context.cluster.options().is_recorded_by_0_9 && check_rule(*rule).ok())
    return invalid(*warning);
  const StatusOr<RuleId> id = context.cluster.rules().add(std::move(*rule));
  if (!id.ok()) return invalid(std::string(message_of(id.status())) + point_hint(request.point));
  return AddedRule{*id, std::move(warning)};
}

struct RuleIdRequest {
  std::int64_t rule = 0;

  void describe(Table& table) {
    table.name("RuleName");
    table.field("rule", rule, "The id of the rule. A scenario file gives the name of the step that added it.")
        .required()
        .between(0, std::numeric_limits<RuleId>::max())
        .in_scenarios("rule", "string");
  }
  RuleId id() const { return static_cast<RuleId>(rule); }
};

Result<Nothing> remove_fault_rule(const Context& context, const RuleIdRequest& request) {
  if (!context.cluster.rules().remove(request.id())) return no_rule(request.rule);
  return run_ready(context);
}

Result<Nothing> remove_fault_rules(const Context& context, const Nothing&) {
  context.cluster.rules().remove_all();
  return run_ready(context);
}

// The harness arms and removes the rules of a search, so a replay needs only the place of the mark.
Result<Nothing> mark_for_search(const Context&, const Nothing&) {
  return Nothing();
}

struct ReleaseRequest : RuleIdRequest {
  std::optional<std::int64_t> count;

  void describe(Table& table) {
    RuleIdRequest::describe(table);
    table.field("count", count, "How many to release, oldest first. Without it, all are released.")
        .at_least(1);
  }
};

Result<Nothing> release_fault_rule(const Context& context, const ReleaseRequest& request) {
  const auto count =
      static_cast<std::size_t>(request.count.value_or(std::numeric_limits<std::int64_t>::max()));
  if (!context.cluster.rules().release(request.id(), count)) return no_rule(request.rule);
  return run_ready(context);
}

Result<RuleState> get_rule(const Context& context, const RuleIdRequest& request) {
  const std::optional<FaultRules::RuleState> state = context.cluster.rules().state(request.id());
  if (!state) return no_rule(request.rule);
  context.cluster.rules().note_read(request.id());
  return rule_state(*state);
}

struct RuleList {
  std::vector<RuleState> rules;

  void describe(Table& table) {
    table.name("RuleList");
    table.field("rules", rules, "All rules, by id.");
  }
};

Result<RuleList> get_rules(const Context& context, const Nothing&) {
  RuleList out{rule_states(context.cluster)};
  for (const RuleState& state : out.rules) context.cluster.rules().note_read(static_cast<RuleId>(state.rule));
  return out;
}

struct PointDetails {
  std::string point;
  std::string where;
  std::vector<std::string> actions;

  void describe(Table& table) {
    table.name("FaultPoint");
    table.field("point", point, "The name of the fault point.");
    table.field("where", where, "What has happened when a process reaches it.");
    table.field("actions", actions, "The actions that a rule can take there.");
  }
};

struct PointList {
  std::vector<std::string> points;
  std::vector<PointDetails> about;
  Map<std::string> aliases;
  std::vector<std::string> kafka_apis;
  std::vector<std::string> kafka_errors;
  std::vector<std::string> pulsar_commands;
  std::vector<std::string> pulsar_errors;

  void describe(Table& table) {
    table.name("FaultPointList");
    table.field("points", points, "The names of all fault points.");
    table.field("about", about, "The details of each fault point.");
    table.field("aliases", aliases,
                "Further names, each of which stands for a fault point and the API that it names.");
    table.field("kafka_apis", kafka_apis, "The names that a rule's `api` takes.");
    table.field("kafka_errors", kafka_errors, "The names that a rule's `error` takes at Kafka's points.");
    table.field("pulsar_commands", pulsar_commands, "The names that a rule's `command` takes.");
    table.field("pulsar_errors", pulsar_errors, "The names that a rule's `error` takes at Pulsar's points.");
  }
};

Result<PointList> get_points(const Context&, const Nothing&) {
  PointList out;
  for (const FaultPoint& point : kFaultPoints) {
    const std::vector<std::string_view> actions = all_fault_actions_at(point);
    out.points.emplace_back(point.name);
    out.about.push_back({std::string(point.name), std::string(point.help), {actions.begin(), actions.end()}});
  }
  for (const PointAlias& alias : kPointAliases) out.aliases.entries.emplace_back(alias.name, alias.point);
  for (const kafka::ApiSpec& api : kafka::all_apis()) out.kafka_apis.emplace_back(api.name);
  out.kafka_errors = kafka_error_names();
  for (const pulsar::CommandInfo& known : pulsar::all_commands()) {
    if (pulsar::traits_of(known).is_request) out.pulsar_commands.emplace_back(known.name);
  }
  for (const std::string_view name : pulsar::kErrorNames) out.pulsar_errors.emplace_back(name);
  return out;
}

}  // namespace

void RuleState::describe(Table& table) {
  table.name("RuleState");
  table.field("rule", rule, "The id of the rule.");
  table.field("point", point, "The fault point.");
  table.field("action", action, "The action.");
  table.field("passes", passes, "The number of occurrences, whether or not the rule acted.");
  table.field("hits", hits, "How often the rule acted.");
  table.field("holding", holding, "How many requests or steps the rule holds now.");
  table.field("left", left, "How many hits remain. It is absent for a rule that always acts.");
  filters.describe(table);
  table.field("count", count, "How often the rule acts in all.");
  table.field("steps", steps, "The number of its steps.");
  table.field("restart", restart, "Whether the rule starts another instance of a client's process.");
  table.field("api_name", api_name, "The Kafka API or the Pulsar command that `api_key` stands for.");
  table.field("error_name", error_name,
              "The error with which it responds, or the code of one without a name.");
  table.field("delay_us", delay_us, "The delay of its action.");
  table.field("target_broker", target_broker, "The broker that its action kills or elects.");
  table.field("skip", skip, "How many matching occurrences it skips first.");
  table.field("every", every,
              "The distance between the occurrences at which it acts, if that is more than 1.");
  table.field("probability_ppm", probability_ppm,
              "The chance that it acts at an occurrence, unless that is certain.");
}

RuleState rule_state(const FaultRules::RuleState& state) {
  const auto filter = [](const std::string& value) {
    return value.empty() ? std::nullopt : std::optional(value);
  };
  const FaultRule& rule = state.rule;
  RuleState out;
  out.rule = state.id;
  out.point = rule.point;
  out.action = fault_action_name(rule.action);
  out.passes = static_cast<std::int64_t>(state.passes);
  out.hits = static_cast<std::int64_t>(state.hits);
  out.holding = static_cast<std::int64_t>(state.holding);
  if (state.left) out.left = static_cast<std::int64_t>(*state.left);
  out.filters = {filter(rule.topic),
                 rule.partition,
                 filter(rule.client_id),
                 filter(rule.group),
                 filter(rule.transactional_id),
                 rule.broker,
                 rule.api_key};
  if (rule.connection) out.filters.connection = static_cast<std::int64_t>(*rule.connection);
  out.restart = rule.restart;
  if (rule.count >= 0) out.count = rule.count;
  if (!rule.steps.empty()) out.steps = std::ssize(rule.steps);
  if (rule.api_key) out.api_name = api_name_at(rule.point, *rule.api_key);
  if (rule.error_code != 0)
    out.error_name = error_name_at(rule.point, rule.error_code).value_or(std::to_string(rule.error_code));
  if (rule.delay_ns > 0) out.delay_us = rule.delay_ns / kMicrosecond_ns;
  if (rule.target_broker >= 0) out.target_broker = rule.target_broker;
  if (rule.skip > 0) out.skip = static_cast<std::int64_t>(rule.skip);
  if (rule.every > 1) out.every = static_cast<std::int64_t>(rule.every);
  if (rule.probability_ppm < kPpmAlways) out.probability_ppm = rule.probability_ppm;
  return out;
}

std::vector<RuleState> rule_states(Cluster& cluster) {
  std::vector<RuleState> states;
  for (const FaultRules::RuleState& state : cluster.rules().all()) states.push_back(rule_state(state));
  return states;
}

Subject rule_commands() {
  return {
      "Fault rules",
      {
          query<&get_points>("points", "Lists the fault points and their actions.")
              .route("GET", "/v1/points"),
          query<&get_rules>("rules", "Lists all rules with their hits.").route("GET", "/v1/rules"),
          command<&add_fault_rule>("add_rule", "Adds a fault rule.")
              .with(Trait::sets_stage)
              .with(Trait::names_rule)
              .checked_by(&check_new_rule)
              .route({.method = "POST", .path = "/v1/rules", .status = 201})
              .example(
                  R"({"point":"kafka.produce.appended","topic":"orders","action":"crash_leader","once":true})"),
          query<&get_rule>("rule", "Returns a rule with its occurrences and hits.")
              .route("GET", "/v1/rules/{id:rule}")
              .example(R"({"rule":1})"),
          command<&release_fault_rule>("release_rule",
                                       "Releases what a rule with the action `hold` holds now.")
              .with(Trait::names_rule)
              .route("POST", "/v1/rules/{id:rule}/release")
              .example(R"({"rule":1,"count":1})"),
          command<&remove_fault_rule>("remove_rule", "Removes a rule and releases what it holds.")
              .with(Trait::names_rule)
              .route("DELETE", "/v1/rules/{id:rule}")
              .example(R"({"rule":1})"),
          command<&remove_fault_rules>("remove_rules", "Removes all rules.").route("DELETE", "/v1/rules"),
          command<&mark_for_search>("any_faults",
                                    "Under `wavetank test --faults`, the test's assertions must hold under "
                                    "every fault from here on. Without that flag it does nothing.")
              .with(Trait::marks_test),
          command<&mark_for_search>(
              "end_faults",
              "Under `wavetank test --faults`, it ends the faults, and waits for crashed brokers and late "
              "transaction markers. Without that flag it does nothing.")
              .with(Trait::marks_test),
      },
  };
}

}  // namespace wt::cluster::commands
