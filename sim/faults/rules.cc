#include "sim/faults/rules.h"

#include <algorithm>
#include <utility>

#include "sim/faults/events.h"
#include "sim/faults/points.h"
#include "sim/faults/retired.h"
#include "sim/kernel/status.h"
#include "sim/kernel/warnings.h"

namespace wt {
namespace {

constexpr std::pair<FaultAction, std::string_view> kActionNames[] = {
    {FaultAction::observe, "observe"},
    {FaultAction::crash, "crash"},
    {FaultAction::crash_leader, "crash_leader"},
    {FaultAction::crash_broker, "crash_broker"},
    {FaultAction::pause, "pause"},
    {FaultAction::move_leader, "move_leader"},
    {FaultAction::delay, "delay"},
    {FaultAction::hold, "hold"},
    {FaultAction::answer, "answer"},
    {FaultAction::answer_after, "answer_after"},
    {FaultAction::drop_request, "drop_request"},
    {FaultAction::drop_answer, "drop_answer"},
    {FaultAction::close, "close"},
    {FaultAction::close_after, "close_after"},
    {FaultAction::refuse, "refuse"},
    {FaultAction::lose_answer, "lose_answer"},
    {FaultAction::lose_request, "lose_request"},
    {FaultAction::throttle, "throttle"},
    {FaultAction::corrupt, "corrupt"},
    {FaultAction::expire_member, "expire_member"},
    {FaultAction::abort_transaction, "abort_transaction"},
    {FaultAction::kill_client, "kill_client"},
    {FaultAction::kill_client_after, "kill_client_after"},
    {FaultAction::pause_client, "pause_client"},
};

bool point_matches(std::string_view pattern, std::string_view point) {
  if (!pattern.empty() && pattern.back() == '*')
    return point.starts_with(pattern.substr(0, pattern.size() - 1));
  return pattern == point;
}

constexpr std::size_t kMaxRules = 10'000;
constexpr std::size_t kMaxSteps = 10'000;

Status bad(std::string_view message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

bool accepts(const FaultPoint& point, FaultAction action, std::int32_t error_code) {
  const bool responds = action == FaultAction::answer || action == FaultAction::answer_after;
  return point.accepts(action) &&
         (!responds || (error_code >= kFirstPulsarError) == (point.protocol == FaultProtocol::pulsar));
}

// Whether the point accepts all that the rule wants done there.
bool accepts(const FaultPoint& point, const FaultRule& rule) {
  if (rule.steps.empty()) return accepts(point, rule.action, rule.error_code);
  return std::all_of(rule.steps.begin(), rule.steps.end(), [&point](const FaultStep& step) {
    return accepts(point, step.action, step.error_code);
  });
}

bool is_possible(const FaultSite& site, const FaultRule& rule) {
  if (rule.steps.empty()) return !site.impossible.has(rule.action);
  return std::none_of(rule.steps.begin(), rule.steps.end(),
                      [&site](const FaultStep& step) { return site.impossible.has(step.action); });
}

std::string actions_text(const FaultPoint& point) {
  std::string text;
  for (const std::string_view name : all_fault_actions_at(point)) {
    if (!text.empty()) text += ", ";
    text += name;
  }
  return text;
}

// They are in the order of FaultFilter.
constexpr std::string_view kFilterNames[] = {"broker",           "topic", "partition", "client_id", "group",
                                             "transactional_id", "api",   "connection"};

std::string filters_text(const FaultPoint& point) {
  std::string text;
  for (std::size_t i = 0; i < std::size(kFilterNames); ++i) {
    if (point.filters.has(static_cast<FaultFilter>(i)))
      text.append(text.empty() ? "" : ", ").append(kFilterNames[i]);
  }
  return text;
}

// An action on a leader needs a site that names its target.
bool acts_at(const FaultPoint& point, FaultAction action) {
  if (action == FaultAction::move_leader && !point.filters.has(FaultFilter::partition)) return false;
  if (action == FaultAction::crash_leader && !point.filters.has(FaultFilter::broker)) return false;
  return point.carries_out(action);
}

// The first filter of the rule that nothing could match at the point; empty: none.
std::string_view unknown_filter(const FaultPoint& point, const FaultRule& rule) {
  const std::pair<FaultFilter, bool> filters[] = {
      {FaultFilter::broker, rule.broker.has_value()},
      {FaultFilter::topic, !rule.topic.empty()},
      {FaultFilter::partition, rule.partition.has_value()},
      {FaultFilter::client_id, !rule.client_id.empty()},
      {FaultFilter::group, !rule.group.empty()},
      {FaultFilter::transactional_id, !rule.transactional_id.empty()},
      {FaultFilter::api, rule.api_key.has_value()},
      {FaultFilter::connection, rule.connection.has_value()},
  };
  for (const auto& [filter, is_set] : filters) {
    if (is_set && !point.filters.has(filter)) return kFilterNames[static_cast<std::size_t>(filter)];
  }
  return {};
}

// A rule that means several points needs one where it can act.
Status check_point(const FaultRule& rule) {
  if (rule.point == kRetiredFaultPoint) return ok_status();
  const FaultPoint* known = nullptr;
  const FaultPoint* able = nullptr;
  for (const FaultPoint& point : kFaultPoints) {
    if (!point_matches(rule.point, point.name)) continue;
    known = &point;
    if (!accepts(point, rule)) continue;
    able = &point;
    if (unknown_filter(point, rule).empty()) return ok_status();
  }
  if (known == nullptr) return bad("there is no fault point '" + rule.point + "'");
  if (able == nullptr)
    return bad("Fault point '" + rule.point +
               "' does not support this action. Supported actions: " + actions_text(*known) + ".");
  const std::string filters = filters_text(*able);
  return bad("Fault point '" + rule.point + "' does not support the filter '" +
             std::string(unknown_filter(*able, rule)) + "'. " +
             (filters.empty() ? "It has no filters." : "Supported filters: " + filters + "."));
}

template <class Names>
bool has(const Names& names, std::string_view wanted) {
  return std::find(names.begin(), names.end(), wanted) != names.end();
}

bool partition_matches(const FaultRule& rule, const FaultSite& site) {
  if (!rule.names_partitions()) return true;
  if (topic_matches(rule.topic, site.topic) && (!rule.partition || *rule.partition == site.partition))
    return true;
  if (site.names == nullptr) return false;
  const auto& named = site.names->partitions;
  return std::any_of(named.begin(), named.end(), [&rule](const auto& one) { return rule.means(one); });
}

bool matches(const FaultRule& rule, const FaultSite& site) {
  if (!point_matches(rule.point, site.point->name) || !accepts(*site.point, rule)) return false;
  if (!is_possible(site, rule)) return false;
  if (rule.broker && *rule.broker != site.broker) return false;
  if (rule.api_key && *rule.api_key != site.api_key) return false;
  if (rule.connection && *rule.connection != site.connection) return false;
  if (!rule.client_id.empty() && rule.client_id != site.client_id) return false;
  if (!rule.group.empty() && rule.group != site.group &&
      (site.names == nullptr || !has(site.names->groups, rule.group))) {
    return false;
  }
  if (!rule.transactional_id.empty() &&
      (site.names == nullptr || !has(site.names->transactional_ids, rule.transactional_id))) {
    return false;
  }
  return partition_matches(rule, site);
}

// The dotted form is resolved when a rule is added, so it covers neither later topics nor patterns.
void warn_of_dotted_filter(Kernel& kernel, const FaultRule& rule, const FaultSite& site) {
  if (rule.topic.find('.') >= rule.topic.find('*') || !point_matches(rule.point, site.point->name) ||
      site.point->protocol == FaultProtocol::registry)
    return;
  const auto check = [&](std::string_view topic) {
    if (topic.empty() || topic_matches(rule.topic, topic)) return;
    const std::size_t scheme_end = topic.find("://");
    // A filter such as public.* means Kafka topics, not all of the default namespace.
    if (scheme_end == std::string_view::npos && !rule.topic.starts_with("public.default.")) return;
    std::string dotted = scheme_end == std::string_view::npos ? "public.default." + std::string(topic)
                                                              : std::string(topic.substr(scheme_end + 3));
    std::ranges::replace(dotted, '/', '.');
    if (!topic_matches(rule.topic, dotted)) return;
    warn(kernel, WarningKind::idle_rule, "rule.topic." + rule.topic,
         "The rule for '" + rule.topic + "' does not act on " + std::string(topic) +
             ". To cover that topic, spell the filter like this name, not in the dotted form.");
  };
  check(site.topic);
  if (site.names == nullptr) return;
  for (const FaultNames::Partition& named : site.names->partitions) check(named.topic);
}

bool used_up(const FaultRule& rule, std::uint64_t hits) {
  return rule.count >= 0 && hits >= static_cast<std::uint64_t>(rule.count);
}

// What hit number `hit` (from 0) does.
FaultDecision decision_of(RuleId id, const FaultRule& rule, std::uint64_t hit) {
  FaultDecision decision;
  decision.action = rule.action;
  decision.rule = id;
  decision.error_code = rule.error_code;
  decision.delay_ns = rule.delay_ns;
  decision.topic = rule.topic;
  decision.partition = rule.partition;
  if (hit < rule.steps.size()) {
    const FaultStep& step = rule.steps[hit];
    decision.action = step.action;
    decision.error_code = step.error_code;
    decision.delay_ns = step.delay_ns;
  }
  return decision;
}

}  // namespace

std::string_view fault_action_name(FaultAction action) {
  for (const auto& [value, name] : kActionNames) {
    if (value == action) return name;
  }
  return "?";
}

std::optional<FaultAction> fault_action_from_name(std::string_view name) {
  for (const auto& [value, text] : kActionNames) {
    if (text == name) return value;
  }
  return std::nullopt;
}

bool topic_matches(std::string_view filter, std::string_view topic) {
  const std::size_t star = filter.find('*');
  if (star == std::string_view::npos) return filter.empty() || filter == topic;
  return !topic.empty() && topic.size() + 1 >= filter.size() && topic.starts_with(filter.substr(0, star)) &&
         topic.ends_with(filter.substr(star + 1));
}

std::vector<std::string_view> fault_actions_at(const FaultPoint& point) {
  std::vector<std::string_view> names;
  for (const auto& [action, name] : kActionNames) {
    // Simulated clients neither wait for a throttle time nor recover from a damaged batch.
    if (action == FaultAction::throttle || action == FaultAction::corrupt) continue;
    if (acts_at(point, action) && !is_client_action(action)) names.push_back(name);
  }
  return names;
}

std::vector<std::string_view> all_fault_actions_at(const FaultPoint& point) {
  std::vector<std::string_view> names;
  for (const auto& [action, name] : kActionNames) {
    if (point.accepts(action)) names.push_back(name);
  }
  return names;
}

bool has_effect(const FaultRule& rule) {
  return std::any_of(kFaultPoints.begin(), kFaultPoints.end(), [&rule](const FaultPoint& point) {
    if (!point_matches(rule.point, point.name)) return false;
    if (rule.steps.empty()) return acts_at(point, rule.action);
    return std::all_of(rule.steps.begin(), rule.steps.end(),
                       [&point](const FaultStep& step) { return acts_at(point, step.action); });
  });
}

bool needs_other_log(const FaultRule& rule, bool replicated_log) {
  return std::none_of(kFaultPoints.begin(), kFaultPoints.end(), [&](const FaultPoint& point) {
    return point_matches(rule.point, point.name) && point.exists_with(replicated_log);
  });
}

bool needs_other_controllers(std::string_view pattern, bool quorum) {
  bool names_any = false;
  for (const FaultPoint& point : kFaultPoints) {
    if (!point_matches(pattern, point.name)) continue;
    if (point.exists_with_controllers(quorum)) return false;
    names_any = true;
  }
  return names_any;
}

Status check_rule(const FaultRule& rule) {
  if (Status placed = check_point(rule); !placed.ok()) return placed;
  if (rule.count == 0 || rule.count < -1) return bad("count must be positive, or -1 for always");
  const bool signals = rule.action == FaultAction::kill_client ||
                       rule.action == FaultAction::kill_client_after ||
                       rule.action == FaultAction::pause_client;
  if (rule.restart && !signals) return bad("restart needs kill_client, kill_client_after or pause_client");
  if (rule.every == 0) return bad("every must be positive");
  if (rule.probability_ppm > kPpmAlways) return bad("a probability is at most 1000000 parts per million");
  if (rule.steps.size() > kMaxSteps) return bad("a rule has at most 10000 steps");
  bool negative = rule.delay_ns < 0;
  for (const FaultStep& step : rule.steps) negative = negative || step.delay_ns < 0;
  return negative ? bad("a delay cannot be negative") : ok_status();
}

absl::StatusOr<RuleId> FaultRules::add(FaultRule rule) {
  if (!rule.steps.empty()) rule.count = static_cast<std::int64_t>(rule.steps.size());
  if (Status checked = check_rule(rule); !checked.ok()) return checked;
  if (rules_.size() >= kMaxRules) {
    return make_status(StatusCode::kResourceExhausted, "there are 10000 rules already; remove some");
  }
  const RuleId id = next_id_++;
  Armed& armed = rules_[id];
  armed.rule = std::move(rule);
  arm(armed);
  return id;
}

void FaultRules::arm(Armed& armed) {
  for (const FaultPoint& point : kFaultPoints) {
    if (!point_matches(armed.rule.point, point.name)) continue;
    const auto path = static_cast<std::size_t>(point.path);
    if (!std::exchange(armed.paths[path], true)) ++armed_[path];
  }
}

void FaultRules::disarm(Armed& armed) {
  for (std::size_t path = 0; path < kFaultPaths; ++path) {
    if (std::exchange(armed.paths[path], false)) --armed_[path];
  }
}

bool FaultRules::release(RuleId id, std::size_t count) {
  auto found = rules_.find(id);
  if (found == rules_.end()) return false;
  std::vector<PointAwaiter*>& held = found->second.held;
  const auto end = held.begin() + static_cast<std::ptrdiff_t>(std::min(count, held.size()));
  const std::vector<PointAwaiter*> freed(held.begin(), end);
  held.erase(held.begin(), end);
  for (PointAwaiter* one : freed) {
    one->linked_ = false;
    one->process_.cancel(one->event_);  // A pause may have a time limit.
    one->event_ = one->process_.resume_soon(one->frame_);
  }
  return true;
}

bool FaultRules::remove(RuleId id) {
  if (!release(id)) return false;
  if (std::optional<RuleState> state = unused(id)) removed_unused_.emplace(id, *std::move(state));
  if (removed_unused_.size() > kMaxRules) removed_unused_.erase(removed_unused_.begin());
  disarm(rules_.at(id));
  rules_.erase(id);
  return true;
}

void FaultRules::remove_all() {
  while (!rules_.empty()) remove(rules_.begin()->first);
}

FaultRules::RuleState FaultRules::state_of(RuleId id, const Armed& armed) {
  RuleState state;
  state.id = id;
  state.rule = armed.rule;
  state.passes = armed.passes;
  state.hits = armed.hits;
  state.holding = armed.held.size();
  if (armed.rule.count >= 0) state.left = static_cast<std::uint64_t>(armed.rule.count) - armed.hits;
  return state;
}

std::optional<FaultRules::RuleState> FaultRules::state(RuleId id) const {
  auto found = rules_.find(id);
  if (found == rules_.end()) return std::nullopt;
  return state_of(id, found->second);
}

std::vector<FaultRules::RuleState> FaultRules::all() const {
  std::vector<RuleState> states;
  for (const auto& [id, armed] : rules_) states.push_back(state_of(id, armed));
  return states;
}

std::optional<FaultRules::RuleState> FaultRules::unused(RuleId id) const {
  if (is_disturbed_) return std::nullopt;
  if (const auto removed = removed_unused_.find(id); removed != removed_unused_.end()) return removed->second;
  const auto found = rules_.find(id);
  if (found == rules_.end()) return std::nullopt;
  const Armed& armed = found->second;
  const FaultRule& rule = armed.rule;
  const bool has_had_chance = rule.probability_ppm < kPpmAlways && armed.passes >= rule.skip + rule.every;
  if (rule.count < 0 || rule.may_stay_unused || armed.hits > 0 || armed.is_read || has_had_chance)
    return std::nullopt;
  return state_of(id, armed);
}

void FaultRules::note_read(RuleId id) {
  if (const auto found = rules_.find(id); found != rules_.end()) found->second.is_read = true;
}

FaultDecision FaultRules::decide(const FaultSite& site) {
  FaultDecision observed;
  for (auto& [id, armed] : rules_) {
    const FaultRule& rule = armed.rule;
    if (!armed.paths[static_cast<std::size_t>(site.point->path)]) continue;
    if (!matches(rule, site)) {
      warn_of_dotted_filter(kernel_, rule, site);
      continue;
    }
    const std::uint64_t occurrence = armed.passes++;
    if (occurrence < rule.skip || (occurrence - rule.skip + 1) % rule.every != 0) continue;
    if (rule.probability_ppm < kPpmAlways &&
        !hash_chance(kernel_.seed(), site.point->hash, id, occurrence, rule.probability_ppm)) {
      continue;
    }
    FaultDecision decision = decision_of(id, rule, armed.hits++);
    if (used_up(rule, armed.hits)) disarm(armed);
    has_throttled_ = has_throttled_ || decision.action == FaultAction::throttle;
    kernel_.record(0, "fault.hit"_label, id, site.point->hash, static_cast<std::uint64_t>(decision.action));
    observe(kernel_, events::FaultHit{site, decision});
    if (decision.action != FaultAction::observe) return decision;
    if (observed.rule == 0) observed = std::move(decision);
  }
  return observed;
}

// The executor may remove the rule.
void FaultRules::carry_out(const FaultDecision& decision, const FaultSite& site) {
  if (!executor_) return;
  const FaultRule rule = rules_.at(decision.rule).rule;
  FaultSite here = site;
  if (here.topic.empty() && here.names != nullptr) {
    for (const FaultNames::Partition& named : here.names->partitions) {
      if (!rule.means(named)) continue;
      here.topic = named.topic;
      here.partition = named.partition;
      break;
    }
  }
  executor_(decision.action, here, rule);
}

}  // namespace wt
