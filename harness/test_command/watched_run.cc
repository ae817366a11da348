#include "harness/test_command/watched_run.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "harness/check/traffic/json_access.h"
#include "harness/host/system/environment.h"
#include "harness/process/supervisor/problem.h"
#include "harness/search/test_folder.h"
#include "harness/test_command/run_apart.h"
#include "sim/formats/text/utf8.h"
#include "sim/kernel/hash.h"

namespace wt::harness::launch {
namespace {

namespace fs = std::filesystem;
using namespace traffic;

void write_or_throw(const fs::path& path, const std::string& text) {
  if (!write_file(path, text)) process::throw_system_problem("writing a temporary file", errno);
}

// Go deletes a test program once that has run.
std::vector<std::string> with_lasting_program(std::vector<std::string> command, const fs::path& session) {
  for (std::size_t i = 0; i + 1 < command.size(); ++i) {
    if (!command[i].ends_with(".test") || command[i].find("/go-build") == std::string::npos) continue;
    const fs::path folder = session / absl::StrCat(absl::Hex(hash_text(command[i]), absl::kZeroPad16));
    const fs::path copy = folder / fs::path(command[i]).filename();
    fs::create_directory(folder);
    if (::link(command[i].c_str(), copy.c_str()) != 0)
      fs::copy_file(command[i], copy, fs::copy_options::skip_existing);
    command[i] = copy;
  }
  return command;
}

Simulation read_simulation(const fs::path& files, const TestChoice& choice) {
  const json::value result = parse_or_null(read_file(files / "result.json"));
  Simulation out{
      {absl::StrSplit(read_file(files / "command"), '\0'),
       absl::StrSplit(read_file(files / "environment"), '\0', absl::SkipEmpty()), text_at(result, "folder")},
      {number_at<int>(result, "exit_code"), flag_at(result, "hangs"), text_at(result, "problem"),
       number_at(result, "duration_ns"), number_at(result, "requests")},
      {},
      files,
      process::PauseLog::from_json(member(result, "pauses"))};
  for (std::size_t number = 0; const json::value& one : items(member(result, "programs"))) {
    TestProgram program{.framework = framework_named(text_at(one, "framework")),
                        .key = text_at(one, "key"),
                        .title = text_at(one, "title"),
                        .folder = text_at(one, "folder"),
                        .command = texts_at(one, "command")};
    if (read_probe(files, number++, choice.task, program)) out.programs.push_back(std::move(program));
  }
  return out;
}

json::object choice_to_json(const TestChoice& choice) {
  json::object programs;
  for (const auto& [key, framework] : choice.programs) programs[key] = framework;
  json::object ctest_options;
  for (const auto& [key, options] : choice.ctest_options) ctest_options[key] = to_array(options);
  return {{"task", static_cast<int>(choice.task)},
          {"programs", programs},
          {"program", choice.program},
          {"selector", to_array(choice.selector)},
          {"ctest_options", ctest_options},
          {"overlaps_tests", choice.overlaps_tests},
          {"serial_programs", to_array({choice.serial_programs.begin(), choice.serial_programs.end()})},
          {"times_exceptions", choice.times_exceptions}};
}

TestChoice choice_from_json(const json::value& value) {
  const Words serial = texts_at(value, "serial_programs");
  TestChoice choice{.task = static_cast<TestTask>(number_at(value, "task")),
                    .program = text_at(value, "program"),
                    .selector = texts_at(value, "selector"),
                    .overlaps_tests = flag_at(value, "overlaps_tests"),
                    .serial_programs = {serial.begin(), serial.end()},
                    .times_exceptions = flag_at(value, "times_exceptions")};
  for (const auto& program : member(value, "programs").as_object())
    choice.programs[std::string(program.key())] = text_of(program.value());
  const json::object& ctests = member(value, "ctest_options").as_object();
  for (const auto& ctest : ctests) {
    const std::string key(ctest.key());
    choice.ctest_options[key] = texts_at(ctests, key);
  }
  return choice;
}

}  // namespace

void RunPlan::save(const fs::path& folder) const {
  const json::object plan{{"choice", choice_to_json(choice)},
                          {"clusters", clusters},
                          {"faults", faults},
                          {"has_branches", has_branches},
                          {"limit_ns", limit_ns},
                          {"pauses", faults::to_json(pauses)},
                          {"learns", learns},
                          {"keeps_files", keeps_files}};
  fs::create_directories(folder);
  write_or_throw(folder / "plan.json", json::serialize(plan));
}

std::optional<RunPlan> RunPlan::find_in(const fs::path& folder) {
  const json::value plan = parse_or_null(read_file(folder / "plan.json"));
  if (!plan.is_object()) return std::nullopt;
  return RunPlan{.choice = choice_from_json(member(plan, "choice")),
                 .clusters = text_at(plan, "clusters"),
                 .faults = text_at(plan, "faults"),
                 .limit_ns = number_at(plan, "limit_ns"),
                 .has_branches = flag_at(plan, "has_branches"),
                 .pauses = faults::faults_from_json(member(plan, "pauses")),
                 .learns = flag_at(plan, "learns"),
                 .keeps_files = flag_at(plan, "keeps_files")};
}

std::vector<Simulation> Simulation::all_in(const fs::path& folder, const TestChoice& choice) {
  std::vector<Simulation> all;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) {
    if (entry.path().extension() == ".watched") all.push_back(read_simulation(entry.path(), choice));
  }
  std::ranges::sort(all, {}, [](const Simulation& one) {
    if (one.programs.empty() || one.programs[0].tests.empty()) return absl::StrJoin(one.start.command, " ");
    return one.programs[0].folder + " " + one.programs[0].tests[0].name;
  });
  return all;
}

Watch::Watch(const TestRun& run, RunPlan plan, const fs::path& simulation)
    : run_(run),
      plan_(std::move(plan)),
      folder_(simulation / fs::path(search::kTestFolder).filename()),
      probes_(plan_.choice, folder_, run.folder.parent_path()) {
  fs::create_directory(folder_);
  write_or_throw(folder_ / "clusters.json", plan_.clusters);
  write_or_throw(folder_ / "faults.json", plan_.faults);
}

bool Watch::branch(const std::function<void()>& restore_files) {
  const std::uintmax_t output_bytes = fs::file_size(run_.output_file());
  return is_branch_ = serve_branches([&] {
           restore_files();
           fs::resize_file(run_.output_file(), output_bytes);
           plan_ = RunPlan::find_in(run_.folder).value();
           write_or_throw(folder_ / "faults.json", plan_.faults);
         });
}

void Watch::save(const SimulationEnd& end, const process::PauseLog& pauses) const {
  json::array programs;
  for (const TestProgram& one : probes_.programs())
    programs.emplace_back(json::object{{"framework", one.framework->traits.name},
                                       {"key", one.key},
                                       {"title", as_utf8(one.title)},
                                       {"folder", as_utf8(one.folder)},
                                       {"command", to_array(one.command)}});
  const json::object result{{"folder", as_utf8(fs::current_path().string())},
                            {"exit_code", end.exit_code},
                            {"hangs", end.hangs},
                            {"problem", as_utf8(end.problem)},
                            {"duration_ns", end.duration_ns},
                            {"requests", end.requests},
                            {"programs", programs},
                            {"pauses", pauses.to_json()}};
  write_or_throw(folder_ / "result.json", json::serialize(result));
  if (plan_.learns) {
    const std::string separator(1, '\0');
    write_or_throw(folder_ / "command",
                   absl::StrJoin(with_lasting_program(run_.command, run_.folder.parent_path()), separator));
    write_or_throw(folder_ / "environment", absl::StrJoin(environment_with({}), separator));
  }
  const fs::path kept = run_.folder / absl::StrCat(::getpid(), ".watched");
  if (is_branch_ || ::rename(folder_.c_str(), kept.c_str()) != 0)
    fs::copy(folder_, kept, fs::copy_options::recursive);
}

}  // namespace wt::harness::launch
