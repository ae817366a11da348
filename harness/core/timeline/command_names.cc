#include "harness/core/timeline/command_names.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/journal/json_access.h"
#include "sim/cluster/commands/rule_names.h"
#include "sim/faults/points.h"

namespace wt::harness {
namespace {

using cluster::json::object;
using cluster::json::value;

std::optional<std::int64_t> take_number_field(object& call, const char* field) {
  const std::optional<std::int64_t> number = json_access::optional_number(json_access::member(call, field));
  if (number) call.erase(field);
  return number;
}

void name_api(object& call, const std::string& point) {
  const std::optional<std::string> name =
      cluster::commands::api_name_at(point, json_access::number_at(call, "api_key", -1));
  if (!name) return;
  call[point_speaks(point, FaultProtocol::pulsar) ? "command" : "api"] = *name;
  call.erase("api_key");
}

std::string error_text(std::int64_t code, const std::string& point) {
  return cluster::commands::error_name_at(point, code).value_or(absl::StrCat("error ", code));
}

void use_milliseconds(object& call) {
  for (const std::string name : {"delay", "base", "tail"}) {
    if (const std::optional<std::int64_t> time_us = take_number_field(call, (name + "_us").c_str()))
      call[name + "_ms"] =
          *time_us % 1000 == 0 ? value(*time_us / 1000) : value(static_cast<double>(*time_us) / 1000);
  }
}

// "NOT_COORDINATOR after 5 ms", "close"
std::string step_text(const object& step, const std::string& point) {
  const std::int64_t code = json_access::number_at(step, "error_code", 0);
  const std::int64_t delay_us = json_access::number_at(step, "delay_us", 0);
  std::string action = cluster::Fields(step).text("action", "");
  if (code != 0) action = (action == "answer" ? "" : action + " with ") + error_text(code, point);
  if (delay_us == 0) return action;
  return absl::StrCat(action, action == "delay" ? " by " : " after ", static_cast<double>(delay_us) / 1000,
                      " ms");
}

void name_steps(object& rule, const std::string& point) {
  const value* const steps = rule.if_contains("steps");
  if (steps == nullptr || !steps->is_array() || !std::ranges::all_of(steps->get_array(), &value::is_object))
    return;
  cluster::json::array answers;
  for (const value& step : steps->get_array()) answers.emplace_back(step_text(step.get_object(), point));
  rule.erase("steps");
  rule["answers"] = std::move(answers);
}

// "once", "at occurrence 3", "2 times, at 1 of 5 occurrences"
std::string passes_text(object& rule) {
  std::int64_t count = take_number_field(rule, "count").value_or(-1);
  count = take_number_field(rule, "times").value_or(count);
  if (const value* const once = rule.if_contains("once"); once != nullptr && *once == true) count = 1;
  rule.erase("once");
  const std::int64_t skip = take_number_field(rule, "skip").value_or(0);
  const std::int64_t every = take_number_field(rule, "every").value_or(1);
  std::vector<std::string> parts;
  if (const std::optional<std::int64_t> nth = take_number_field(rule, "nth")) {
    parts.push_back(absl::StrCat("at occurrence ", *nth));
  } else if (count == 1 && skip > 0 && every == 1) {
    parts.push_back(absl::StrCat("at occurrence ", static_cast<std::uint64_t>(skip) + 1));
  } else {
    if (count >= 0) parts.push_back(count == 1 ? "once" : absl::StrCat(count, " times"));
    if (skip > 0) parts.push_back(absl::StrCat("after occurrence ", skip));
  }
  if (every != 1) parts.push_back(absl::StrCat("at 1 of ", every, " occurrences"));
  if (const std::optional<std::int64_t> ppm = take_number_field(rule, "probability_ppm"))
    parts.push_back(absl::StrCat("with a chance of ", static_cast<double>(*ppm) / 10'000, "%"));
  return absl::StrJoin(parts, ", ");
}

}  // namespace

std::optional<object> with_names(const object& call) {
  cluster::Fields fields(call);
  const bool is_rule = fields.text("do", "") == "add_rule";
  const auto has_numbers = [&call](const char* field) { return call.contains(field); };
  if (!is_rule && std::ranges::none_of(std::array{"api_key", "delay_us", "base_us", "tail_us"}, has_numbers))
    return std::nullopt;
  const std::string point = fields.text("point", "");
  object named = call;
  name_api(named, point);
  use_milliseconds(named);
  if (!is_rule) return named;
  if (const std::optional<std::int64_t> code = take_number_field(named, "error_code"))
    named["error"] = error_text(*code, point);
  if (const std::optional<std::int64_t> broker = take_number_field(named, "to"))
    named["target_broker"] = *broker;
  name_steps(named, point);
  const std::string when = passes_text(named);
  named["when"] = when;
  return named;
}

}  // namespace wt::harness
