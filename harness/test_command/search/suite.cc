#include "harness/test_command/search/suite.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "harness/check/traffic/json_access.h"
#include "harness/core/text/text.h"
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

// The test may judge the set-up of its class, but no test that has only come with it.
void take_ending(const SuiteTest& test, const TestProgram& program, AloneRun& run) {
  const bool has_own = std::ranges::count(program.tests, test.reported->id, &ReportedTest::id) > 0;
  for (const ReportedTest& one : program.tests) {
    if (has_own && one.id != test.reported->id && one.cases > 0) {
      run.has_failed_companion = run.has_failed_companion || one.ending.has_failed();
    } else if (!run.ending.has_failed() && one.ending.how > run.ending.how) {
      run.ending = one.ending;
    }
    if (one.id == test.reported->id) run.began_ns = one.began_ns;
  }
  if (!run.ending.has_failed() && program.outside.has_failed() && !run.has_failed_companion)
    run.ending = program.outside;
  run.exit_codes.runner = program.exit_code.value_or(0);
  run.output.insert(0, program.output);
}

// The first failure that the framework reports counts, even if the process hangs or dies afterwards.
void take_ending(const SuiteTest& test, const Simulation& simulation, int exit_code, AloneRun& run) {
  run.exit_codes.command = exit_code;
  for (const TestProgram& program : simulation.programs) take_ending(test, program, run);
  if (run.ending.has_failed() || run.has_failed_companion) return;
  const std::string code = absl::StrCat("Its exit code is ", exit_code, ".");
  if (simulation.end.hangs) {
    run.ending = {.how = How::hang, .text = simulation.end.problem};
  } else if (exit_code > 128 || run.ending.how == How::unfinished ||
             !std::ranges::all_of(simulation.programs, &TestProgram::is_complete)) {
    run.ending = {.how = How::crash, .text = code};
  } else if (test.program == nullptr) {
    run.ending = {.how = exit_code == 0 ? How::passed : How::assertion, .text = code};
  }
}

std::map<std::string, CtestEntries> ctests_in(const Simulation& simulation) {
  std::map<std::string, CtestEntries> all;
  for (const std::filesystem::directory_entry& file : std::filesystem::directory_iterator(simulation.files)) {
    const std::string name = file.path().filename();
    if (name.starts_with(kCtestReport))
      all.try_emplace(name.substr(std::string_view(kCtestReport).size()), traffic::read_file(file.path()),
                      simulation.programs);
  }
  return all;
}

int survey(const TestRun& run) {
  RunPlan{.choice = {.task = TestTask::list}, .limit_ns = run.wait_limit_s * kSecond_ns, .learns = true}.save(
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

Suite::Suite(const TestRun& run, int exit_code)
    : run_(run), survey_(RunPlan::find_in(run.folder).value().choice) {
  constexpr std::size_t kLastLines = 15;
  RunFacts facts = RunFacts::sum_in(run.folder);
  warnings_ = std::move(facts.warnings);
  warnings_.merge(facts.cluster_warnings);
  simulations_ = Simulation::all_in(run.folder, survey_);
  bool is_complete = true;
  for (Simulation& simulation : simulations_) {
    add_tests(simulation);
    is_complete = is_complete && std::ranges::all_of(simulation.programs, [](const TestProgram& program) {
                    return program.is_complete && !program.outside.has_failed();
                  });
  }
  make_names_unique();
  const auto has_failed = [](const SuiteTest& test) {
    return test.reported != nullptr && test.reported->ending.has_failed();
  };
  if (is_complete && (exit_code == 0 || std::ranges::any_of(tests_, has_failed))) return;
  failure_ = absl::StrCat("The command fails without faults, with exit code ", exit_code, ".",
                          search::quoted_lines(" It last printed:", end_of_output(run), kLastLines));
}

// A script may start a program again to rerun its failed tests. Their first failure counts.
void Suite::add_program(const Simulation& simulation, const TestProgram& program) {
  std::int64_t cases = 0;
  for (const ReportedTest& test : program.tests) {
    cases += test.cases;
    const std::string key = absl::StrCat(program.folder, "\n", program.title, "\n", test.id);
    if (failed_tests_.contains(key)) continue;
    if (test.ending.has_failed()) failed_tests_.insert(key);
    tests_.push_back({test.name, &simulation, &program, &test});
  }
  if (program.is_complete && program.count.value_or(cases) != cases)
    disagreements_.push_back(absl::StrCat(program.framework->traits.name, " counts ",
                                          counted(program.count.value_or(0), "test"), " in ",
                                          printable(program.title), ", but has reported ", cases, "."));
}

void Suite::add_tests(Simulation& simulation) {
  for (const TestProgram& program : simulation.programs) add_program(simulation, program);
  ctests_[&simulation] = ctests_in(simulation);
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

// Only equal names change, so stored results keep the others. " + " joins the names of several faults.
void Suite::make_names_unique() {
  std::map<std::string, std::multiset<const TestProgram*>> owners;
  for (const SuiteTest& test : tests_) owners[test.name].insert(test.program);
  std::map<std::string, int> taken;
  for (SuiteTest& test : tests_) {
    const std::multiset<const TestProgram*>& programs = owners[test.name];
    if (test.program != nullptr) {
      const std::size_t in_program = programs.count(test.program);
      if (in_program < programs.size()) test.name.insert(0, test.program->title + " ");
      if (in_program > 1 && !test.reported->qualifier.empty())
        test.name += " (" + test.reported->qualifier + ")";
    }
    test.spelling = printable(test.name);
    test.name = absl::StrReplaceAll(test.spelling, {{" + ", "+"}});
    if (const int number = ++taken[test.name]; number > 1)
      test.spelling = test.name += absl::StrCat(" (", number, ")");
  }
}

TestChoice Suite::choice_of(const SuiteTest& test) const {
  TestChoice choice{.overlaps_tests = survey_.overlaps_tests, .serial_programs = survey_.serial_programs};
  if (test.program == nullptr) return choice;
  choice.program = test.program->key;
  choice.selector = test.program->options;
  std::ranges::copy(test.reported->selector, back_inserter(choice.selector));
  for (const TestProgram& program : test.simulation->programs)
    choice.programs[program.key] = program.framework->traits.name;
  for (const auto& [key, entries] : ctests_.at(test.simulation))
    choice.ctest_options[key] = entries.options_for(*test.program);
  return choice;
}

std::filesystem::path Suite::own_folder() const {
  return run_.folder.parent_path() / absl::StrCat("job-", absl::Dec(::getpid(), absl::kZeroPad7));
}

void Suite::remove_files() const {
  std::error_code ignored;
  std::filesystem::remove_all(own_folder(), ignored);
}

AloneRun Suite::run_alone(const SuiteTest& test, std::uint64_t seed, RunPlan plan, Trunk* trunk,
                          const std::string& debugger) const {
  TestRun run = run_;
  run.debugger = debugger;
  run.seed = seed;
  run.folder = own_folder();
  const bool times_exceptions = plan.choice.times_exceptions;
  plan.choice = choice_of(test);
  plan.choice.times_exceptions = times_exceptions;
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
  if (busiest != nullptr) take_ending(test, *busiest, exit_code, out);
  if (out.ending.how == How::crash && test.program != nullptr)
    test.program->framework->explain_crash(out.output, out.ending);
  return out;
}

}  // namespace wt::harness::launch
