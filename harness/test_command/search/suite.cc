#include "harness/test_command/search/suite.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "harness/core/timeline/text.h"
#include "harness/host/system/environment.h"
#include "harness/host/system/test_run.h"
#include "harness/search/command_output.h"
#include "harness/test_command/run_apart.h"
#include "harness/test_command/run_facts.h"

namespace wt::harness::launch {
namespace {

// A finding has a diagnosis of its own, so the timeline is left out.
std::string end_of_output(const TestRun& run) {
  constexpr std::streamoff kMax_bytes = 256 << 10;
  std::ifstream file(run.output_file(), std::ios::ate);
  file.seekg(std::max<std::streamoff>(0, static_cast<std::streamoff>(file.tellg()) - kMax_bytes));
  std::string output(std::istreambuf_iterator<char>(file), {});
  return output.erase(std::min(output.size(), output.find(absl::StrCat("wavetank: ", kTimelineBelowServe))));
}

// The first failure that the framework reports counts, even if the process hangs or dies afterwards.
TestEnding ending_of(const SuiteTest& test, const Simulation& simulation, int exit_code) {
  TestEnding ending;
  bool is_complete = true;
  for (const TestProgram& program : simulation.programs) {
    is_complete = is_complete && program.is_complete;
    for (const ReportedTest& one : program.tests) {
      // Catch2 takes a star in a name for any text.
      if (is_compiled(program.framework) && one.name != test.reported->name &&
          test.reported->name.find('*') != std::string::npos)
        continue;
      if (one.ending.has_failed()) return one.ending;
      ending.how = std::max(ending.how, one.ending.how);
      if (one.ending.subtests) ending.subtests = one.ending.subtests;
    }
  }
  if (simulation.end.hangs) return {.how = How::hang, .text = simulation.end.problem};
  const std::string code = absl::StrCat("Its exit code is ", exit_code, ".");
  if (exit_code > 128 || !is_complete || ending.how == How::unfinished)
    return {.how = How::crash, .text = code};
  if (test.program != nullptr) return ending;
  return {.how = exit_code == 0 ? How::passed : How::assertion, .text = code};
}

int survey(const TestRun& run) {
  RunPlan{.choice = {.is_survey = true}, .limit_ns = run.wait_limit_s * kSecond_ns, .learns = true}.save(
      run.folder);
  return run_apart(run);
}

}  // namespace

AloneRun leftovers_of(const TestRun& run, const Simulation* simulation) {
  AloneRun out;
  out.output = end_of_output(run);
  RunFacts facts = RunFacts::sum_in(run.folder);
  out.notes = facts.shown_notes();
  out.warnings = std::move(facts.warnings);
  out.warnings.merge(facts.cluster_warnings);
  if (simulation == nullptr) {
    out.problem = "The run did not take place." + search::quoted_lines(" It last printed:", out.output, 3);
    return out;
  }
  if (!simulation->end.hangs) out.problem = simulation->end.problem;
  out.duration_ns = simulation->end.duration_ns;
  out.files = simulation->files;
  out.pauses = {{}, simulation->pauses.sections, simulation->pauses.fired};
  return out;
}

const Simulation* busiest_of(const std::vector<Simulation>& simulations) {
  const auto busiest =
      std::ranges::max_element(simulations, {}, [](const Simulation& one) { return one.end.requests; });
  return busiest == simulations.end() ? nullptr : &*busiest;
}

Suite::Suite(const TestRun& run) : Suite(run, survey(run)) {}

Suite::Suite(const TestRun& run, int exit_code) : run_(run) {
  constexpr std::size_t kLastLines = 15;
  RunFacts facts = RunFacts::sum_in(run.folder);
  warnings_ = std::move(facts.warnings);
  warnings_.merge(facts.cluster_warnings);
  simulations_ = Simulation::all_in(run.folder, RunPlan::find_in(run.folder).value().choice);
  bool is_complete = true;
  for (Simulation& simulation : simulations_) {
    add_tests(simulation);
    is_complete = is_complete && std::ranges::all_of(simulation.programs, &TestProgram::is_complete);
  }
  make_names_unique();
  const auto has_failed = [](const SuiteTest& test) {
    return test.reported != nullptr && test.reported->ending.has_failed();
  };
  if (is_complete && (exit_code == 0 || std::ranges::any_of(tests_, has_failed))) return;
  failure_ = absl::StrCat("The command fails without faults, with exit code ", exit_code, ".",
                          search::quoted_lines(" It last printed:", end_of_output(run), kLastLines));
}

void Suite::add_tests(Simulation& simulation) {
  for (const TestProgram& program : simulation.programs) {
    for (const ReportedTest& test : program.tests)
      tests_.push_back({test.name, &simulation, &program, &test});
  }
  if (!simulation.programs.empty() || simulation.end.requests == 0 || simulation.end.exit_code != 0 ||
      !simulation.end.problem.empty())
    return;
  // Cargo's test programs stay, under a name with a hash. Those of other tools cannot run without their tool.
  std::string name;
  for (const std::string& word : simulation.start.command)
    RE2::PartialMatch(word, R"(/deps/([^/]+)-[0-9a-f]{16}$)", &name);
  if (name.empty() && simulation.start.command != run_.command) {
    if (std::exchange(needs_build_tool_, true)) return;
    simulation.start = {run_.command, environment_with({})};
  }
  tests_.push_back({name, &simulation});
}

// " + " joins the names of several faults.
void Suite::make_names_unique() {
  std::map<std::string, int> counts;
  for (const SuiteTest& test : tests_) ++counts[test.name];
  std::map<std::string, int> taken;
  for (SuiteTest& test : tests_) {
    if (counts[test.name] > 1 && test.program != nullptr) test.name.insert(0, test.program->title + " ");
    test.name = absl::StrReplaceAll(printable(test.name), {{" + ", "+"}});
    if (const int number = ++taken[test.name]; number > 1) absl::StrAppend(&test.name, " (", number, ")");
  }
}

std::filesystem::path Suite::own_folder() const {
  return run_.folder.parent_path() / absl::StrCat("job-", absl::Dec(::getpid(), absl::kZeroPad7));
}

void Suite::remove_files() const {
  std::error_code ignored;
  std::filesystem::remove_all(own_folder(), ignored);
}

AloneRun Suite::run_alone(const SuiteTest& test, std::uint64_t seed, RunPlan plan, Trunk* trunk) const {
  TestRun run = run_;
  run.seed = seed;
  run.folder = own_folder();
  if (test.program != nullptr) {
    plan.choice = {
        .program = test.program->key, .test = test.reported->name, .arguments = test.program->options};
    std::ranges::copy(test.reported->selector, back_inserter(plan.choice.arguments));
    for (const TestProgram& program : test.simulation->programs)
      plan.choice.programs[program.key] = program.framework;
  }
  plan.choice.has_delays = run.max_delay_ms > 0;
  plan.has_branches = trunk != nullptr && !needs_build_tool_;
  if (plan.has_branches) run.folder += "-trunk";
  std::error_code ignored;
  for (const std::filesystem::path& file :
       std::vector<std::filesystem::path>(std::filesystem::directory_iterator(run.folder, ignored), {})) {
    if (file != run.output_file() || !plan.has_branches || !trunk->is_waiting())
      std::filesystem::remove_all(file, ignored);
  }
  plan.save(run.folder);
  const Start& start = test.simulation->start;
  const int exit_code = plan.has_branches ? trunk->run_branch(run, start) : run_apart(run, start);
  const std::vector<Simulation> all = Simulation::all_in(run.folder, plan.choice);
  const Simulation* const busiest = busiest_of(all);
  AloneRun out = leftovers_of(run, busiest);
  if (busiest != nullptr) out.ending = ending_of(test, *busiest, exit_code);
  return out;
}

}  // namespace wt::harness::launch
