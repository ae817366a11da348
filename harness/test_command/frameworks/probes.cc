#include "harness/test_command/frameworks/probes.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <cstring>
#include <fstream>

#include "harness/check/traffic/json_access.h"
#include "harness/search/test_folder.h"
#include "harness/test_command/frameworks/ctest.h"
#include "sim/formats/text/utf8.h"
#include "sim/kernel/hash.h"

namespace wt::harness::launch {
namespace {

namespace fs = std::filesystem;
using search::kTestFolder;

// Even a stripped program has its framework's options, or the name of that library.
const Framework* framework_in_file(const std::string& path) {
  constexpr std::size_t kPart_bytes = 1 << 20;
  constexpr std::size_t kOverlap_bytes = 64;
  // Wavetank's own program has all these texts.
  std::vector<std::pair<const char*, const Framework*>> marks = {{kProbedVariable, nullptr}};
  for (const Framework* framework : all_frameworks()) {
    for (const char* mark : framework->traits.marks) marks.emplace_back(mark, framework);
  }
  auto best = marks.end();
  std::ifstream file(path, std::ios::binary);
  std::string part(kOverlap_bytes + kPart_bytes, '\0');
  while (best != marks.begin() && file.read(&part[kOverlap_bytes], kPart_bytes).gcount() > 0) {
    best = std::find_if(marks.begin(), best, [&](const auto& mark) {
      return ::memmem(part.data(), kOverlap_bytes + static_cast<std::size_t>(file.gcount()), mark.first,
                      std::strlen(mark.first)) != nullptr;
    });
    part.replace(0, kOverlap_bytes, part.substr(kPart_bytes));
  }
  return best == marks.end() ? nullptr : best->second;
}

std::string key_of_program(const process::Program& program, const std::string& folder) {
  Words words = program.arguments;
  for (const Framework* framework : all_frameworks()) framework->drop_temporary_words(program, words);
  return absl::StrCat(absl::Hex(hash_text(folder + "\n" + absl::StrJoin(words, "\n"))));
}

}  // namespace

const Framework* Probes::recognise(const process::Program& program) {
  for (const Framework* framework : all_frameworks()) {
    if (!framework->is_compiled() && framework->recognises(program)) return framework;
  }
  // These are large, and have no tests.
  const std::string name = fs::path(program.path).filename();
  if (name == "wavetank" || name == "go" || name == "node" || program.traits.runtime == runtime_python ||
      program.traits.runtime == runtime_java)
    return nullptr;
  const auto known = marked_tests_.find(program.path);
  const Framework* const marked =
      known == marked_tests_.end() ? framework_in_file(program.path) : known->second;
  if (marked == nullptr) return nullptr;
  marked_tests_.emplace(program.path, marked);
  return marked->recognises(program) ? marked : nullptr;
}

void Probes::adapt_ctest(const std::string& key, ProgramStart& start) const {
  start.report = absl::StrCat(kTestFolder, "/", kCtestReport, key);
  if (choice_.task == TestTask::list) return list_ctest_entries(start);
  if (const auto options = choice_.ctest_options.find(key); options != choice_.ctest_options.end())
    std::ranges::copy(options->second, back_inserter(start.program.arguments));
}

void Probes::adapt(process::Program& program, const std::string& name, const std::string& folder,
                   process::Variables& variables) {
  if (variables.contains(kProbedVariable) || program.arguments.empty()) return;
  const std::string key = key_of_program(program, folder);
  ProgramStart start{.program = program,
                     .variables = variables,
                     .name = name,
                     .report = absl::StrCat(kTestFolder, "/report-", programs_.size()),
                     .folder = folder_,
                     .session = session_,
                     .task = choice_.task,
                     .selector = choice_.selector,
                     .overlaps_tests = choice_.overlaps_tests && !choice_.serial_programs.contains(key),
                     .times_exceptions = choice_.times_exceptions};
  if (is_plain_ctest(program, variables)) return adapt_ctest(key, start);
  if (!choice_.is_survey() && !choice_.programs.contains(key)) return;
  const Framework* const framework =
      choice_.is_survey() ? recognise(program) : framework_named(choice_.programs.at(key));
  if (framework == nullptr) return;
  if (!choice_.is_survey() && key != choice_.program) {
    program.path = "/bin/true";
    return program.arguments.resize(1);
  }
  programs_.push_back({.framework = framework,
                       .key = key,
                       .title = fs::path(framework->traits.is_named_after_folder ? folder : name).filename(),
                       .folder = folder,
                       .command = choice_.task == TestTask::list ? program.arguments : Words()});
  framework->start(start);
}

bool read_probe(const fs::path& folder, std::size_t number, TestTask task, TestProgram& program) {
  const std::string report = folder / absl::StrCat("report-", number);
  ProgramEnd end{.task = task,
                 .report = as_utf8(traffic::read_file(report)),
                 .moments = traffic::read_file(folder.string() + search::kMomentsFile)};
  if (!absl::SimpleAtoi(traffic::read_file(report + ".status"), &end.status)) end.status = -1;
  program.framework->read_report(end, program);
  return task == TestTask::run_alone || fs::exists(report) ||
         (task == TestTask::run_all && program.framework->is_compiled());
}

}  // namespace wt::harness::launch
