// The JUnit Platform below Surefire or Gradle, which loads probes/WavetankProbe.java as a listener.
#include <absl/strings/str_cat.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "harness/host/system/child.h"
#include "harness/search/test_folder.h"
#include "harness/test_command/frameworks/framework.h"
#include "harness/test_command/frameworks/shared_steps.h"
#include "wavetank_probes.h"

namespace wt::harness::launch {
namespace {

// It is compiled against the class path of the tests, and so only if they have JUnit's launcher.
void compile_java_probe(const process::Program& java, const std::filesystem::path& jar) {
  Words words = interpreter_options(java.arguments,
                                    "-(jar|cp|classpath|p)|--(class-path|(upgrade-)?module-path|(add|limit)-["
                                    "a-z]+|patch-module|enable-native-access)",
                                    "-jar|-m|--module(=.*)?");
  const std::string class_path = take_options(words, "-(jar|cp|classpath|-class-path)");
  const auto file =
      std::ranges::find_if(words, [](const std::string& word) { return word.starts_with('@'); });
  if (class_path.empty() && file == words.end()) return;
  const std::string work = absl::StrCat(jar.string(), "-", ::getpid());
  const std::filesystem::path tools = std::filesystem::canonical(java.path).parent_path();
  std::filesystem::create_directories(work + "/META-INF/services");
  std::ofstream(work + "/WavetankProbe.java") << kJavaProbe;
  std::ofstream(work + "/META-INF/services/org.junit.platform.launcher.TestExecutionListener")
      << "WavetankProbe\n";
  std::ofstream(work + "/manifest") << "Premain-Class: WavetankProbe$Agent\n";
  output_of_command({tools / "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none",
                     class_path.empty() ? *file : "--class-path=" + class_path, work + "/WavetankProbe.java"})
      .IgnoreError();
  if (!std::filesystem::exists(work + "/WavetankProbe.class")) return;
  output_of_command({tools / "jar", "cfm0", work + ".jar", work + "/manifest", "-C", work, "."})
      .IgnoreError();
  std::error_code ignored;
  std::filesystem::rename(work + ".jar", jar, ignored);
}

class JUnit final : public Framework {
 public:
  JUnit()
      : Framework({.name = "JUnit",
                   .language = "java",
                   .attach = R"(var tank = Wavetank.attach(System.getenv("WAVETANK_CONTROL")).start();)",
                   .is_named_after_folder = true}) {}

  // Any Java may run tests, which only its report shows.
  bool recognises(const process::Program& program) const override {
    return program.traits.runtime == runtime_java && std::filesystem::path(program.path).filename() == "java";
  }

  // An agent's jar joins the class path, where JUnit looks for listeners.
  void start(ProgramStart& start) const override {
    namespace fs = std::filesystem;
    set_probe_variables(start);
    const fs::path jar = start.session / "probe.jar";
    if (!fs::exists(jar)) compile_java_probe(start.program, jar);
    if (!fs::exists(jar)) return;
    start.variables[kProbedVariable] = "1";
    fs::copy_file(jar, start.folder / jar.filename(), fs::copy_options::skip_existing);
    Words& command = start.program.arguments;
    if (start.task != TestTask::run_alone) {
      command.insert(command.begin() + 1, "-javaagent:" + search::kTestFolder + "/probe.jar");
      return;
    }
    command.resize(1);
    // An exception does not know when it arose, but the JVM can log each. Java 8 lacks that option.
    if (start.times_exceptions)
      command.insert(command.end(), {"-XX:+IgnoreUnrecognizedVMOptions",
                                     absl::StrCat("-Xlog:exceptions=info:file=", search::kTestFolder,
                                                  search::kMomentsFile, ":none:filecount=0")});
    std::ranges::copy(start.selector, back_inserter(command));
  }

  void read_report(const ProgramEnd& end, TestProgram& program) const override {
    read_probe_report(end.report, program);
  }

  // Gradle prints the counts as Surefire does, through our script. Surefire lists each rescued test above its
  // runs.
  SummaryReader summary_reader(RunnerSummary& summary) const override {
    return
        [&summary, before = std::string(),
         reader = summary.reader_of(
             {.counts = R"(Tests run: \d+, Failures: 0, Errors: 0, Skipped: \d+(, Flakes: \d+)?$)",
              .passed = R"(run: (\d+))",
              .skipped = R"(Skipped: (\d+))",
              .failure =
                  R"(Tests run: \d+, Failures: (0, Errors: )?[1-9].*(Skipped|Flakes): \d+$|Tests run: \d+, .*Flakes: [1-9])",
              .failed_test = R"(^(\S+ > .+) FAILED$)",
              .passed_includes_skipped = true})](const std::string& line) mutable {
          static const RE2 kFirstRun(R"(^\[\w+\] +Run 1: )");
          reader(line);
          if (RE2::PartialMatch(line, kFirstRun)) summary.add_failure(before.substr(before.find(' ') + 1));
          before = line;
        };
  }
};

}  // namespace

const Framework& junit_framework() {
  static const JUnit kFramework;
  return kFramework;
}

}  // namespace wt::harness::launch
