#include "harness/test_command/frameworks/probes.h"

#include <absl/strings/match.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <fstream>

#include "harness/check/traffic/json_access.h"
#include "harness/host/system/child.h"
#include "harness/search/test_folder.h"
#include "harness/test_command/frameworks/arguments.h"
#include "sim/kernel/hash.h"
#include "wavetank_probes.h"

namespace wt::harness::launch {
namespace {

namespace fs = std::filesystem;
using search::kTestFolder;

// A test's own children have this variable, and run as they are.
constexpr const char* kProbedVariable = "WAVETANK_PROBED";

// Even a stripped program has its framework's options, or the name of that library.
Framework framework_in_file(const std::string& path) {
  constexpr std::size_t kPart_bytes = 1 << 20;
  constexpr std::size_t kOverlap_bytes = 64;
  // Wavetank's own program has all these texts.
  constexpr std::pair<const char*, Framework> kMarks[] = {
      {kProbedVariable, Framework::none},
      {"test.paniconexit0", Framework::go},
      {"--list-test-names-only", Framework::catch2_v2},
      {"--list-listeners", Framework::catch2_v3},
      {"libCatch2", Framework::catch2_v3},
      {"TEST_PREMATURE_EXIT_FILE", Framework::google_test},
      {"MakeAndRegisterTestInfo", Framework::google_test}};
  const auto* best = std::end(kMarks);
  std::ifstream file(path, std::ios::binary);
  std::string part(kOverlap_bytes + kPart_bytes, '\0');
  while (best != std::begin(kMarks) && file.read(&part[kOverlap_bytes], kPart_bytes).gcount() > 0) {
    best = std::find_if(std::begin(kMarks), best, [&](const auto& mark) {
      return ::memmem(part.data(), kOverlap_bytes + static_cast<std::size_t>(file.gcount()), mark.first,
                      std::strlen(mark.first)) != nullptr;
    });
    part.replace(0, kOverlap_bytes, part.substr(kPart_bytes));
  }
  return best == std::end(kMarks) ? Framework::none : best->second;
}

// Any Python or Java may run tests, which only its report shows.
Framework likely_framework(const process::Program& program) {
  const auto has_argument = [&program](const char* pattern) {
    const RE2 compiled(pattern);
    return std::ranges::any_of(program.arguments,
                               [&](const std::string& word) { return RE2::FullMatch(word, compiled); });
  };
  const std::string name = fs::path(program.path).filename();
  // These options hide PYTHONPATH.
  if (program.traits.runtime == runtime_python)
    return has_argument("-[A-Zsu]*[IE][A-Za-z]*") ? Framework::none : Framework::pytest;
  if (program.traits.runtime == runtime_java) return name == "java" ? Framework::junit : Framework::none;
  if (name.starts_with("node") && has_argument("--test")) return Framework::node;
  if (name == "wavetank" || name == "go" || name == "node" ||
      has_argument(R"(--gtest_list_tests|--list-test.*|-test\.list.*)"))
    return Framework::none;
  return framework_in_file(program.path);
}

// Go builds its test programs in a temporary folder, which their arguments name too.
std::string key_of(const process::Program& program, const std::string& folder) {
  std::vector<std::string> words = program.arguments;
  if (program.traits.runtime == runtime_go) {
    words.front() = fs::path(words.front()).filename();
    take_options(words, R"(-test\.(testlogfile|gocoverdir|\w*profile))");
  }
  return absl::StrCat(absl::Hex(hash_text(folder + "\n" + absl::StrJoin(words, "\n"))));
}

// It is compiled against the class path of the tests, and so only if they have JUnit's launcher.
void compile_java_probe(const process::Program& java, const fs::path& jar) {
  std::vector<std::string> words = java.arguments;
  const std::string class_path = take_options(words, "-(jar|cp|classpath|-class-path)");
  const auto file =
      std::ranges::find_if(words, [](const std::string& word) { return word.starts_with('@'); });
  if (class_path.empty() && file == words.end()) return;
  const std::string work = absl::StrCat(jar.string(), "-", ::getpid());
  const fs::path tools = fs::canonical(java.path).parent_path();
  fs::create_directories(work + "/META-INF/services");
  std::ofstream(work + "/WavetankProbe.java") << kJavaProbe;
  std::ofstream(work + "/META-INF/services/org.junit.platform.launcher.TestExecutionListener")
      << "WavetankProbe\n";
  std::ofstream(work + "/manifest") << "Premain-Class: WavetankProbe$Agent\n";
  output_of_command({tools / "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none",
                     class_path.empty() ? *file : "--class-path=" + class_path, work + "/WavetankProbe.java"})
      .IgnoreError();
  if (!fs::exists(work + "/WavetankProbe.class")) return;
  output_of_command({tools / "jar", "cfm0", work + ".jar", work + "/manifest", "-C", work, "."})
      .IgnoreError();
  std::error_code ignored;
  fs::rename(work + ".jar", jar, ignored);
}

}  // namespace

void Probes::adapt(process::Program& program, const std::string& name, const std::string& folder,
                   process::Variables& variables) {
  if (variables.contains(kProbedVariable) || program.arguments.empty()) return;
  const std::string key = key_of(program, folder);
  if (!choice_.is_survey && !choice_.programs.contains(key)) return;
  const Framework framework = choice_.is_survey ? likely_framework(program) : choice_.programs.at(key);
  if (framework == Framework::none) return;
  if (!choice_.is_survey && key != choice_.program) {
    program.path = "/bin/true";
    return program.arguments.resize(1);
  }
  const std::string report = absl::StrCat(kTestFolder, "/report-", programs_.size());
  programs_.push_back(
      {framework, key,
       fs::path(framework == Framework::go || !is_compiled(framework) ? folder : name).filename(), folder});
  if (!is_compiled(framework)) variables["WAVETANK_PROBE_REPORT"] = report;
  if (framework == Framework::pytest) return adapt_pytest(variables);
  if (framework == Framework::junit) return adapt_junit(program, variables);
  variables[kProbedVariable] = "1";
  if (framework == Framework::node) return adapt_node(program.arguments, report);
  for (const char* const variable : {"GTEST_TOTAL_SHARDS", "GTEST_SHARD_INDEX", "GTEST_COLOR", "GTEST_BRIEF"})
    variables.erase(variable);
  adapt_compiled(program, name, framework, report);
}

// A shell notes the exit code, which make or CTest would replace. That of Catch2's list is its length.
void Probes::adapt_compiled(process::Program& program, const std::string& name, Framework framework,
                            const std::string& report) const {
  const std::vector<std::string> given(program.arguments.begin() + 1, program.arguments.end());
  const bool counts = choice_.only_lists() && framework == Framework::catch2_v2;
  const bool shows_report = choice_.is_survey && choice_.has_delays && framework == Framework::go;
  const std::string script = absl::StrCat(R"("$@")", framework == Framework::go || counts ? R"( >"$0")" : "",
                                          R"(; code=$?; echo $code >"$0.status"; )",
                                          shows_report ? R"(tr -d '\016\017\026' <"$0"; )" : "",
                                          counts ? R"(test -s "$0" || )" : "", "exit $code");
  program.arguments = choice_.only_lists() ? listing_arguments(framework, given, report)
                                           : running_arguments(framework, given, report, choice_.test);
  // The default is GOMAXPROCS, which is 1 here. The user's own option comes later, and so prevails.
  if (choice_.has_delays && framework == Framework::go)
    program.arguments.insert(program.arguments.begin(), "-test.parallel=4");
  program.arguments.insert(program.arguments.begin(),
                           {"sh", "-c", script, report, absl::StrContains(name, '/') ? name : "./" + name});
  // Dash drops the variables whose names have a dot or a dash.
  program.path = ::access("/bin/bash", X_OK) == 0 ? "/bin/bash" : "/bin/sh";
}

void Probes::adapt_pytest(process::Variables& variables) const {
  std::ofstream(folder_ / "wavetank_probe.py") << kPythonProbe;
  const auto add = [&variables](const char* name, const char* separator, const std::string& entry) {
    std::string& list = variables[name];
    if (!absl::StrContains(list, entry)) absl::StrAppend(&list, list.empty() ? "" : separator, entry);
  };
  add("PYTHONPATH", ":", kTestFolder);
  add("PYTEST_PLUGINS", ",", "wavetank_probe");
  variables["WAVETANK_PROBE_TEST"] = absl::StrJoin(choice_.arguments, "\n");
}

void Probes::adapt_node(std::vector<std::string>& arguments, const std::string& report) const {
  std::ofstream(folder_ / "probe.cjs") << kNodeProbe;
  std::ofstream(folder_ / fs::path(report).filename()).flush();
  if (!choice_.test.empty()) {
    arguments.resize(1);
    std::ranges::copy(choice_.arguments, back_inserter(arguments));
  }
  take_options(arguments, "--test-reporter(-destination)?");
  arguments.insert(arguments.begin() + 1, "--test-reporter=" + kTestFolder + "/probe.cjs");
}

// An agent's jar joins the class path, where JUnit looks for listeners.
void Probes::adapt_junit(process::Program& program, process::Variables& variables) const {
  const fs::path jar = session_ / "probe.jar";
  if (!fs::exists(jar)) compile_java_probe(program, jar);
  if (!fs::exists(jar)) return;
  variables[kProbedVariable] = "1";
  fs::copy_file(jar, folder_ / jar.filename(), fs::copy_options::skip_existing);
  if (choice_.test.empty()) {
    program.arguments.insert(program.arguments.begin() + 1, "-javaagent:" + kTestFolder + "/probe.jar");
    return;
  }
  program.arguments.resize(1);
  std::ranges::copy(choice_.arguments, back_inserter(program.arguments));
}

bool read_probe(const fs::path& folder, std::size_t number, const TestChoice& choice, TestProgram& program) {
  const std::string report = folder / absl::StrCat("report-", number);
  int status = 0;
  if (!absl::SimpleAtoi(traffic::read_file(report + ".status"), &status)) status = -1;
  if (choice.only_lists() && is_compiled(program.framework)) {
    read_test_list(traffic::read_file(report), status, program);
  } else {
    read_report(traffic::read_file(report), status, program);
  }
  return !choice.is_survey || fs::exists(report) || (choice.has_delays && is_compiled(program.framework));
}

}  // namespace wt::harness::launch
