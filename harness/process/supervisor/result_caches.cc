#include "harness/process/supervisor/result_caches.h"

#include <algorithm>
#include <filesystem>

namespace wt::harness::process {

// Gradle starts with the classes that have failed last, so a failure would not repeat. It counts no passing
// tests, so the script does, in the words of Surefire.
const char* const kGradleRerunScript = R"(class WavetankSummary implements TestListener {
  void beforeSuite(TestDescriptor suite) {}
  void beforeTest(TestDescriptor test) {}
  void afterTest(TestDescriptor test, TestResult result) {}
  void afterSuite(TestDescriptor suite, TestResult all) {
    if (suite.parent == null)
      println "Tests run: $all.testCount, Failures: $all.failedTestCount, Errors: 0, Skipped: $all.skippedTestCount"
  }
}
beforeProject { project ->
  project.tasks.withType(Test).configureEach { test ->
    test.outputs.upToDateWhen { false }
    test.outputs.cacheIf { false }
    test.doFirst { task ->
      def results = task.hasProperty('binaryResultsDirectory') ? task.binaryResultsDirectory.get().asFile : task.binResultsDir
      results.listFiles().each { it.delete() }
      task.addTestListener(new WavetankSummary())
    }
  }
}
)";

// Go wants -C as its first flag, before or after the verb.
std::ptrdiff_t place_of_go_test_flags(const std::vector<std::string>& command) {
  if (command.empty() || std::filesystem::path(command[0]).filename() != "go") return 0;
  const auto behind_folder = [&command](std::size_t place) {
    if (place == command.size()) return place;
    const std::string name = command[place].substr(0, command[place].find('='));
    if (name != "-C" && name != "--C") return place;
    return std::min(place + (name == command[place] ? 2 : 1), command.size());
  };
  const std::size_t verb = behind_folder(1);
  if (verb == command.size() || command[verb] != "test") return 0;
  return static_cast<std::ptrdiff_t>(behind_folder(verb + 1));
}

void disable_result_cache(Program& program) {
  std::vector<std::string>& words = program.arguments;
  if (const std::ptrdiff_t place = place_of_go_test_flags(words);
      place != 0 && program.traits.runtime == runtime_go) {
    // This flag has its default value, and turns the cache off. -count would override the user's own.
    words.insert(words.begin() + place, "-mutexprofilefraction=1");
  }
  if (program.traits.runtime != runtime_java) return;
  // The start scripts and the wrappers set these properties.
  const auto has_property = [&words](const char* start) {
    return std::ranges::any_of(words, [start](const std::string& word) { return word.starts_with(start); });
  };
  if (has_property("-Dmaven.multiModuleProjectDirectory=")) words.insert(words.begin() + 1, kNoMavenCache);
  // The user's daemon is outside, and one inside would end with the run.
  if (has_property("-Dorg.gradle.appname="))
    words.insert(std::ranges::find(words, "--"), {"--no-daemon", "--init-script", kGradleRerunPath});
}

}  // namespace wt::harness::process
