// The request that arms a fault rule, with the shorthands in which people write rules.
#pragma once

#include "sim/cluster/commands/states.h"

namespace wt::cluster::commands {

struct RuleStep {
  std::string action;
  std::int32_t error_code = 0;
  std::int64_t delay_us = 0;
  void describe(Table& table);
};

struct RuleRequest {
  std::string point;
  std::optional<std::string> action;
  RuleFilters filters;
  std::int32_t error_code = 0;
  std::int64_t count = -1;
  std::int64_t skip = 0;
  std::int64_t every = 1;
  std::int64_t delay_us = 0;
  std::int32_t target_broker = -1;
  std::int64_t probability_ppm = kPpmAlways;
  std::vector<RuleStep> steps;
  bool restart = false;
  bool may_stay_unused = false;
  void describe(Table& table);
};

// Rejects an action that lacks its error or its delay. Such a rule in a recording only counts its hits.
Status check_new_rule(const json::object& fields);

// A fault point of an earlier release, whose rules are armed at another point with a filter on the API.
struct PointAlias {
  std::string_view name;
  std::string_view point;
  std::int32_t api_key = -1;
};
inline constexpr PointAlias kPointAliases[] = {
    {"kafka.produce.answered", "kafka.request.answered", 0},
    {"kafka.fetch.received", "kafka.request.received", 1},
    {"kafka.fetch.answered", "kafka.request.answered", 1},
};

StatusOr<FaultRule> to_fault_rule(const RuleRequest& request);

}  // namespace wt::cluster::commands
