#include "harness/test_command/sweep_tally.h"

#include <absl/strings/str_cat.h>

#include <fstream>

#include "harness/core/timeline/text.h"
#include "harness/test_command/runner_summary.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {

void SweepTally::warn_once(const std::string& warning) {
  constexpr std::size_t kMaxWarnings = 1000;
  if (sum_.warnings.size() == kMaxWarnings)
    sum_.warnings.clear();  // Repeating one is better than losing one.
  if (sum_.warnings.insert(warning).second) tell_user("warning: " + warning);
}

// Clients are also refused while their server starts, so a refusal matters only beside a skip.
void SweepTally::warn_of_absent_servers(const RunFacts& facts) {
  for (const std::int64_t port : facts.refused_ports)
    warn_once(absl::StrCat("Tests have skipped, and the command was refused at port ", port,
                           ". If they need a server there, start it with --postgres URL or --peer."));
}

void SweepTally::add_pass(const RunFacts& facts, const std::string& output_file,
                          std::optional<TestCounts> reported) {
  constexpr std::string_view kWarning = "wavetank: warning: ";  // Fixtures only print theirs.
  RunnerSummary runner;
  std::ifstream output(output_file);
  for (std::string line; std::getline(output, line);) {
    if (const std::size_t at = line.find(kWarning); at != std::string::npos)
      warn_once(line.substr(at + kWarning.size()));
    runner.read_line(line);
  }
  if (reported) {
    runner.passed = reported->passed;
    runner.skipped = reported->skipped;
    runner.has_failure = runner.has_failure || reported->failed > 0;
  }
  if (runner.skipped > 0) warn_of_absent_servers(facts);
  for (const std::string& warning : facts.warnings) warn_once(warning);
  for (const std::string& warning : facts.cluster_warnings) warn_once(warning);
  for (const auto& [path, is_new] : facts.real_files) sum_.add_real_file(path, is_new);
  ++seeds_;
  sum_.clusters += facts.clusters;
  sum_.requests += facts.requests;
  tests_ += runner.passed.value_or(0);
  skipped_tests_ += runner.skipped;
  if (!runner.passed) go_packages_ += runner.go_packages.value_or(0);
  if (facts.clusters == 0) ++seeds_without_cluster_;
  if (!runner.passed && !runner.go_packages) ++seeds_without_count_;
  if (runner.has_failure)
    ++seeds_with_failure_;
  else if ((runner.passed ? runner.passed : runner.go_packages) == 0)
    ++seeds_without_test_;
}

void SweepTally::print_summary(const std::string& delays) const {
  const auto share = [this](std::int64_t count) {
    return absl::StrCat(count, " of ", counted(seeds_, "seed"));
  };
  if (seeds_with_failure_ > 0)
    tell_user("warning: In " + share(seeds_with_failure_) +
              ", a test has failed, but the command has exited with 0. A retry or a pipe hides that. For a "
              "pipe, use bash -o pipefail.");
  if (seeds_without_test_ > 0)
    tell_user("warning: In " + share(seeds_without_test_) + ", the runner skipped all tests or found none.");
  if (seeds_without_cluster_ > 0)
    tell_user(
        "warning: " + share(seeds_without_cluster_) +
        " started no cluster. The tests may have skipped, or a tool may have reported a cached result.");
  std::string text = absl::StrCat(seeds_ == 1 ? "The seed has" : absl::StrCat("All ", seeds_, " seeds have"),
                                  " passed. In all: ");
  if (go_packages_ > 0) absl::StrAppend(&text, counted(go_packages_, "Go package"), " tested, ");
  if (tests_ > 0 || seeds_without_test_ > 0)
    absl::StrAppend(&text, counted(tests_, "test"), " passed, ", skipped_tests_, " skipped, ");
  absl::StrAppend(&text, counted(sum_.clusters, "cluster"), " and ", counted(sum_.requests, "request"), ".");
  if (go_packages_ > 0) text += " Go counts its tests and skips only with -v.";
  if (seeds_without_count_ > 0)
    absl::StrAppend(&text, " The runner gave no count of its tests in ", share(seeds_without_count_), ".");
  tell_user(text + " " + delays);
}

}  // namespace wt::harness::launch
