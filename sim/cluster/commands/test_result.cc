#include "sim/cluster/commands/test_result.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include "sim/formats/text/utf8.h"

namespace wt::cluster::commands {
namespace {

struct TestResultRequest {
  std::vector<std::int64_t> rules;
  std::int64_t known_failures = 0;

  void describe(Table& table) {
    table.name("TestEnd");
    table.field("rules", rules, "The ids of the rules that the test has added.");
    table.field("known_failures", known_failures, "The value of `failures` before the test.").at_least(0);
  }
};

struct TestResult {
  std::optional<std::string> problem;
  std::int64_t failures = 0;
  bool has_died = false;

  void describe(Table& table) {
    table.name("TestResult");
    table.field("problem", problem, "Why the test fails. It is absent if the test may pass.");
    table.field("failures", failures, "How often a warning was an error that could not be refused.");
    table.field("has_died", has_died, "Whether a violated invariant has ended the run.");
  }
};

std::string unused_rule_sentence(const FaultRules::RuleState& state) {
  const FaultRule& rule = state.rule;
  std::vector<std::string> filters;
  for (const auto& [what, name] :
       {std::pair("topic", &rule.topic), std::pair("client id", &rule.client_id),
        std::pair("group", &rule.group), std::pair("transactional id", &rule.transactional_id)}) {
    if (!name->empty()) filters.push_back(absl::StrCat("the ", what, " '", *name, "'"));
  }
  return absl::StrCat("Rule ", state.id, " at '", rule.point, "'", filters.empty() ? "" : " for ",
                      absl::StrJoin(filters, " and "), " never fired, so the test has not met that fault. ",
                      state.passes, state.passes == 1 ? " occurrence" : " occurrences",
                      " matched its filters. If that is right, assert its hits or mark it may_stay_unused.");
}

Result<TestResult> get_test_result(const Context& context, const TestResultRequest& request) {
  constexpr std::size_t kMaxProblems = 10;
  const Kernel& kernel = context.cluster.kernel();
  TestResult out;
  out.failures = static_cast<std::int64_t>(kernel.warnings().failures());
  std::vector<std::string> problems;
  if (const std::optional<Finding>& found = kernel.finding()) {
    out.has_died = true;
    problems.push_back(absl::StrCat(
        "The cluster has died of a violated invariant, which is a bug in Wavetank: ", found->check, ": ",
        found->message));
  }
  if (out.failures > request.known_failures) problems.push_back(kernel.warnings().last_failure());
  for (const std::int64_t id : request.rules) {
    if (!std::in_range<RuleId>(id) || problems.size() == kMaxProblems) continue;
    if (const auto state = context.cluster.rules().unused(static_cast<RuleId>(id)))
      problems.push_back(unused_rule_sentence(*state));
  }
  if (!problems.empty()) out.problem = as_utf8(absl::StrJoin(problems, "\n"));
  return out;
}

}  // namespace

Command test_result_query() {
  return query<&get_test_result>("test_result",
                                 "Says whether a test fails at its end: for a violated invariant, a warning "
                                 "that is an error, or a rule with a count that never fired.")
      .example(R"({"rules":[1],"known_failures":0})");
}

}  // namespace wt::cluster::commands
