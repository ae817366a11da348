#include "harness/test_command/sweep_tally.h"

#include <absl/strings/str_cat.h>

#include <fstream>

#include "harness/core/text/text.h"
#include "harness/test_command/frameworks/runner_summary.h"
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

void SweepTally::add_doubt(const std::string& doubt) {
  own_doubts_.push_back(doubt);
}

RunVerdict SweepTally::add_pass(const TestRun& seed, const std::optional<ReportedPass>& reported) {
  const RunFacts facts = RunFacts::sum_in(seed.folder);
  std::ifstream output(seed.output_file());
  RunnerSummary runner = RunnerSummary::of(output, [this](const std::string& line) {
    constexpr std::string_view kWarning = "wavetank: warning: ";  // Fixtures only print theirs.
    if (const std::size_t at = line.find(kWarning); at != std::string::npos)
      warn_once(line.substr(at + kWarning.size()));
  });
  if (reported) {
    runner.passed = reported->passed;
    runner.skipped = reported->skipped;
    if (!reported->failed_tests.empty()) runner.failed_tests = reported->failed_tests;
    runner.has_failure = runner.has_failure || !runner.failed_tests.empty();
  }
  RunVerdict verdict = judge_.judge(seed, runner, facts);
  if (!verdict.hidden_failure.empty()) return verdict;
  for (const std::string& doubt : verdict.doubts) doubts_.try_emplace(doubt, seed.seed);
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
  if (facts.clusters > 0 && facts.requests == 0 && facts.simulated_calls == 0) ++seeds_without_client_;
  if (!runner.passed && !runner.go_packages) ++seeds_without_count_;
  if (runner.has_failure) ++seeds_with_failure_;
  return verdict;
}

int SweepTally::conclude(const std::string& delays) const {
  const auto share = [this](std::int64_t count) {
    return absl::StrCat(count, " of ", counted(seeds_, "seed"));
  };
  if (seeds_with_failure_ > 0)
    tell_user("note: In " + share(seeds_with_failure_) + ", a test has failed, which --allow accepts.");
  if (seeds_without_client_ > 0)
    tell_user("warning: In " + share(seeds_without_client_) +
              ", no client of Kafka or Pulsar came to a cluster's socket. The tests may have skipped or have "
              "another "
              "address, or a tool may have reported a cached result.");
  if (seeds_without_cluster_ > 0)
    tell_user(
        "warning: " + share(seeds_without_cluster_) +
        " started no cluster. The tests may have skipped, or a tool may have reported a cached result.");
  const bool is_pass = doubts_.empty() && own_doubts_.empty();
  std::string text = absl::StrCat(seeds_ == 1 ? "The seed has" : absl::StrCat("All ", seeds_, " seeds have"),
                                  is_pass ? " passed" : " ended", ". In all: ");
  if (go_packages_ > 0) absl::StrAppend(&text, counted(go_packages_, "Go package"), " tested, ");
  if (tests_ > 0 || skipped_tests_ > 0)
    absl::StrAppend(&text, counted(tests_, "test"), " passed, ", skipped_tests_, " skipped, ");
  absl::StrAppend(&text, counted(sum_.clusters, "cluster"), " and ", counted(sum_.requests, "request"), ".");
  if (go_packages_ > 0) text += " Go counts its tests and skips only with -v.";
  if (seeds_without_count_ > 0)
    absl::StrAppend(&text, " The runner gave no count of its tests in ", share(seeds_without_count_), ".");
  tell_user(text + " " + delays);
  for (const auto& [doubt, seed] : doubts_) tell_user(absl::StrCat("inconclusive: Seed ", seed, ": ", doubt));
  for (const std::string& doubt : own_doubts_) tell_user("inconclusive: " + doubt);
  return is_pass ? 0 : kExitInconclusive;
}

}  // namespace wt::harness::launch
