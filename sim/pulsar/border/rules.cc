#include "sim/pulsar/border/rules.h"

#include "sim/config/rows.h"
#include "sim/kernel/finding.h"
#include "sim/pulsar/policies/broker_settings.h"
#include "sim/pulsar/policies/policies.h"

namespace wt::pulsar {
namespace {

struct RuleReach {
  std::string_view rule;
  config::Reach reach;
};

#define WT_RULE(protocol, name, reach, words) {name, config::Reach::reach},
#define WT_SUBJECT(effect, title)
#define WT_CONFIG(symbol, def, reach) {config::topic::symbol.name, config::Reach::reach},
constexpr RuleReach kRuleReaches[] = {
#include "sim/config/topic_rows.inc"
#include "sim/pulsar/border/rule_table.inc"
};
#undef WT_CONFIG
#undef WT_SUBJECT
#undef WT_RULE

}  // namespace

config::Reach reach_of(std::string_view rule) {
  for (const RuleReach& row : kRuleReaches) {
    if (row.rule == rule) return row.reach;
  }
  if (const PolicyRow* const policy = find_namespace_policy(rule)) return policy->for_kafka;
  const SettingDef* const setting = find_setting(rule);
  WT_INVARIANT(setting != nullptr, "border.rule", "there is no rule " + std::string(rule));
  return setting->for_kafka;
}

}  // namespace wt::pulsar
