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
    TestProgram program{static_cast<Framework>(number_at(one, "framework")), text_at(one, "key"),
                        text_at(one, "title"), text_at(one, "folder")};
    if (read_probe(files, number++, choice, program)) out.programs.push_back(std::move(program));
  }
  return out;
}

}  // namespace

void RunPlan::save(const fs::path& folder) const {
  json::object programs;
  for (const auto& [key, framework] : choice.programs) programs[key] = static_cast<int>(framework);
  const json::object plan{{"is_survey", choice.is_survey},
                          {"programs", programs},
                          {"program", choice.program},
                          {"test", as_utf8(choice.test)},
                          {"arguments", to_array(choice.arguments)},
                          {"clusters", clusters},
                          {"faults", faults},
                          {"has_branches", has_branches},
                          {"limit_ns", limit_ns},
                          {"has_delays", choice.has_delays},
                          {"pauses", faults::to_json(pauses)},
                          {"learns", learns},
                          {"keeps_files", keeps_files}};
  fs::create_directories(folder);
  write_or_throw(folder / "plan.json", json::serialize(plan));
}

std::optional<RunPlan> RunPlan::find_in(const fs::path& folder) {
  const json::value plan = parse_or_null(read_file(folder / "plan.json"));
  if (!plan.is_object()) return std::nullopt;
  RunPlan out{{flag_at(plan, "is_survey"),
               {},
               text_at(plan, "program"),
               text_at(plan, "test"),
               texts_at(plan, "arguments"),
               flag_at(plan, "has_delays")},
              text_at(plan, "clusters"),
              text_at(plan, "faults"),
              number_at(plan, "limit_ns"),
              flag_at(plan, "has_branches"),
              faults::faults_from_json(member(plan, "pauses")),
              flag_at(plan, "learns"),
              flag_at(plan, "keeps_files")};
  for (const auto& program : member(plan, "programs").as_object())
    out.choice.programs[std::string(program.key())] = static_cast<Framework>(program.value().as_int64());
  return out;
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
    programs.emplace_back(json::object{{"framework", static_cast<int>(one.framework)},
                                       {"key", one.key},
                                       {"title", as_utf8(one.title)},
                                       {"folder", as_utf8(one.folder)}});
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
