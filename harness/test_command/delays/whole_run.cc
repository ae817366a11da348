#include "harness/test_command/delays/whole_run.h"

#include <absl/strings/str_cat.h>

#include "harness/test_command/repeat_line.h"
#include "harness/test_command/seed_sweep.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

bool has_failed(const Simulation& simulation) {
  return simulation.end.exit_code != 0 || !simulation.end.problem.empty();
}

// Ginkgo refuses the option that overlaps Go's tests, by ending the program with 1 before any have
// overlapped.
std::set<std::string> programs_that_may_refuse(const Suite& suite) {
  std::set<std::string> keys;
  for (const Simulation& simulation : suite.simulations()) {
    for (const TestProgram& program : simulation.programs) {
      const auto has_failed = [](const ReportedTest& test) { return test.ending.has_failed(); };
      if (program.framework->traits.can_overlap_tests && program.exit_code == 1 &&
          !program.has_overlapped_tests && std::ranges::none_of(program.tests, has_failed))
        keys.insert(program.key);
    }
  }
  return keys;
}

}  // namespace

// Its seed is the same for all sweeps, so that a seed has the same pauses alone and among others.
std::unique_ptr<WholeRun> run_calmly(const TestRun& run) {
  RunPlan plan{
      .choice = {.task = TestTask::run_all, .overlaps_tests = true}, .clusters = "{}", .learns = true};
  for (;;) {
    TestRun calm = run.sibling(1, absl::StrCat("calm-", plan.choice.serial_programs.size()));
    calm.debugger.clear();
    plan.save(calm.folder);
    auto whole = std::make_unique<WholeRun>(calm, run_seed(calm, RepeatLine(calm).text()));
    const std::size_t before = plan.choice.serial_programs.size();
    plan.choice.serial_programs.merge(programs_that_may_refuse(whole->suite()));
    if (plan.choice.serial_programs.size() == before || ending_signal() != 0) return whole;
  }
}

RunPlan WholeRun::plan_with(std::vector<faults::Fault> pauses, DurationNs limit_ns) const {
  for (const faults::Fault& pause : pauses) limit_ns = saturating_add(limit_ns, from_ms(pause.delay_ms));
  return {
      .choice = suite_.survey_choice(), .clusters = "{}", .limit_ns = limit_ns, .pauses = std::move(pauses)};
}

bool is_own_section(const std::string& section, const SuiteTest& test) {
  return test.reported != nullptr && test.program->framework->is_section_of_test(section, *test.reported);
}

bool is_section_of(const std::string& section, const SuiteTest& test) {
  return test.reported == nullptr || is_own_section(section, test) ||
         section.starts_with(test.reported->name + "/");
}

// The command's exit code decides whether a seed has failed. A test's failure counts even if a rerun hides
// it.
WholeRun::WholeRun(TestRun run, int exit_code)
    : run_(std::move(run)), exit_code_(exit_code), suite_(run_, exit_code) {
  for (const SuiteTest& test : suite_.tests()) {
    if (test.reported != nullptr) endings_[test.name] = test.reported->ending;
  }
  const Simulation* failed = nullptr;
  for (const Simulation& simulation : suite_.simulations()) {
    if (exit_code == 0 || !has_failed(simulation)) continue;
    blame_last_tests(simulation);
    failed = &simulation;
  }
  const bool is_explained =
      std::ranges::any_of(endings_, [](const auto& one) { return one.second.has_failed(); });
  TestEnding& command = endings_[""] = {.how = exit_code == 0 ? How::passed : How::unfinished};
  if (exit_code == 0 || is_explained) return;
  command = {.how = exit_code > 128 ? How::crash : How::assertion,
             .text = absl::StrCat("Its exit code is ", exit_code, ".")};
  if (failed == nullptr) return;
  if (failed->end.hangs) command = {.how = How::hang, .text = failed->end.problem};
  for (const TestProgram& program : failed->programs) {
    if (program.outside.has_failed()) command = program.outside;
  }
}

// A framework cannot report the test in which its process has hung or died.
void WholeRun::blame_last_tests(const Simulation& simulation) {
  const TestEnding ending = simulation.end.hangs
                                ? TestEnding{.how = How::hang, .text = simulation.end.problem}
                                : TestEnding{.how = How::crash};
  const auto has_crashed = [&simulation](const SuiteTest& test) {
    return test.simulation == &simulation && test.reported != nullptr &&
           test.reported->ending.how == How::crash;
  };
  if ((!simulation.end.hangs && !simulation.end.problem.empty()) ||
      std::ranges::any_of(suite_.tests(), has_crashed))
    return;
  for (const SuiteTest& test : suite_.tests()) {
    if (test.simulation == &simulation && test.reported != nullptr &&
        test.reported->ending.how == How::unfinished)
      endings_[test.name] = ending;
  }
  const auto has_no_report = [](const TestProgram& program) {
    return program.framework->traits.reports_only_at_end && !program.is_complete && program.tests.empty();
  };
  if (std::ranges::any_of(simulation.programs, has_no_report) && !simulation.pauses.sections.empty() &&
      simulation.pauses.sections.back().is_named)
    endings_[simulation.pauses.sections.back().name] = ending;
}

TestEnding WholeRun::ending_of(const std::string& name) const {
  const auto found = endings_.find(name);
  return found == endings_.end() ? TestEnding() : found->second;
}

SuiteTest WholeRun::test(const std::string& name) const {
  const auto found = std::ranges::find(suite_.tests(), name, &SuiteTest::name);
  return found == suite_.tests().end() || found->reported == nullptr ? SuiteTest{name} : *found;
}

AloneRun WholeRun::leftovers(const std::string& name) const {
  const std::vector<Simulation>& all = suite_.simulations();
  const auto failed = std::ranges::find_if(all, has_failed);
  const Simulation* simulation = test(name).simulation;
  if (simulation == nullptr) simulation = failed == all.end() ? busiest_of(all) : &*failed;
  AloneRun out = leftovers_of(run_, simulation);
  out.ending = ending_of(name);
  if (const TestProgram* const program = test(name).program;
      program != nullptr && out.ending.how == How::crash)
    program->framework->explain_crash(out.output, out.ending);
  return out;
}

std::vector<faults::Fault> WholeRun::fired() const {
  std::vector<faults::Fault> all;
  std::set<std::string> names;
  for (const Simulation& simulation : suite_.simulations()) {
    for (const faults::Fault& pause : simulation.pauses.fired) {
      if (names.insert(pause.name()).second) all.push_back(pause);
    }
  }
  return all;
}

}  // namespace wt::harness::launch
