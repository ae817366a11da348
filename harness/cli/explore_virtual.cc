#include "harness/cli/explore_virtual.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <set>

#include "harness/cli/arguments.h"
#include "harness/cli/explore_player.h"
#include "harness/explore/test_input.h"
#include "harness/timeline/text.h"

namespace wt::harness::cli {
namespace {

// The result lists every run, so a search ends after so many.
constexpr std::size_t kMaxVirtualRuns = 200'000;
constexpr std::size_t kQuotedServiceLines = 8;

ExploreError failure_without_faults(int exit_code, std::string sentence, const VirtualRun& run) {
  for (const std::string& line : explore::last_lines(run.output, kQuotedServiceLines))
    sentence += "\n  | " + line;
  return {exit_code, sentence};
}

// The services' output is quoted separately.
std::string failure_sentence(const VirtualRun& run) {
  return run.failure_text.substr(0, run.failure_text.find(" It last printed"));
}

// A service without work has often been given its input under another topic's name.
std::string requested_topics_sentence(const explore::History& history) {
  std::set<std::string> topics;
  for (const explore::ClientRequest& request : history.requests)
    topics.insert(request.topics.begin(), request.topics.end());
  if (topics.empty()) return "";
  return " The service has asked for '" + printable(absl::StrJoin(topics, "', '")) +
         "'. Check that the input has records under that name.";
}

// Returns the names of the services whose effects neither a topic nor the check shows, by process id.
std::map<int, std::string> unobserved_services(const explore::Baseline& baseline) {
  if (baseline.check) return {};
  std::map<int, std::string> readers;
  std::set<int> writers;
  for (const explore::Activity& activity : baseline.roles.activities) {
    if (activity.writes) {
      writers.insert(activity.main_pid);
    } else if (activity.service) {
      readers[activity.main_pid] = activity.process;
    }
  }
  for (const int writer : writers) {
    // A service that only writes, such as an outbox relay, may publish the effects of the others.
    if (readers.erase(writer) == 0) return {};
  }
  return readers;
}

bool aims_only_at(const explore::Trial& trial, int pid, const std::string& name) {
  return std::ranges::all_of(trial.faults, [&](const explore::PlannedFault& fault) {
    return fault.main_pid == pid || fault.point.starts_with(name + ": ");
  });
}

std::string unobserved_sentence(const std::string& name) {
  return name + " writes no topic, so nothing shows whether it loses or repeats its work. See --check.";
}

explore::VerdictKind verdict_of_failure(const std::string& check) {
  using explore::VerdictKind;
  if (check == "process.crashed" || check == "process.sanitizer") return VerdictKind::test_fails;
  if (check == "process.stuck" || check.starts_with("liveness.")) return VerdictKind::stuck;
  return check.starts_with("process.") ? VerdictKind::not_restarted : VerdictKind::internal_error;
}

// The lines that the jobs append to their files. Each has a summary of one run.
class JobResults {
 public:
  void read(const std::string& path, const std::string& language) {
    std::ifstream file(path);
    file.seekg(read_bytes_[path]);
    for (std::string text; std::getline(file, text) && !file.eof();) {
      read_bytes_[path] += std::ssize(text) + 1;
      const explore::json::value line = explore::parse_or_null(text);
      StatusOr<explore::Summary> run = explore::summary_from_json(line);
      if (!run.ok()) continue;
      for (const explore::Finding& finding : run->findings) {
        const std::size_t known = seen_.size();
        if (explore::counts(finding)) explore::add_finding(seen_, finding);
        if (seen_.size() > known)
          std::fputs(printable_lines(explore::sighting_text(finding.example, language)).c_str(), stderr);
      }
      runs_[explore::number_at(line, "number")] = *std::move(run);
    }
  }

  std::size_t size() const { return runs_.size(); }

  // The order of the trials, and not that of the jobs, decides which run is a finding's example.
  void add_to(explore::Summary& summary, std::int64_t first_random) const {
    for (const auto& [number, run] : runs_) {
      summary.outcomes.push_back(run.outcomes.at(0));
      for (const explore::Finding& finding : run.findings) explore::add_finding(summary.findings, finding);
      if (number >= first_random) ++summary.planned;
    }
  }

 private:
  std::map<std::string, std::int64_t> read_bytes_;
  std::map<std::int64_t, explore::Summary> runs_;
  std::vector<explore::Finding> seen_;
};

}  // namespace

// --- without faults ---

std::optional<ExploreError> VirtualSearch::take_input(explore::Summary& summary) {
  input_ = arguments_.load;
  if (!arguments_.load.empty()) return std::nullopt;
  std::fputs("Running the command once in real time.\n", stderr);
  ExploreRuns real(arguments_);
  if (std::optional<ExploreError> error = real.learn()) return error;
  const std::size_t cluster = real.exploration().last_cluster();
  const std::string folder = explore::cluster_folder(real.first_folder(), cluster);
  const StatusOr<explore::History> history = explore::history_of_cluster(real.first_folder(), cluster);
  if (!history.ok() || !explore::file_exists(folder + "/dump.jsonl"))
    return ExploreError{kExitDied,
                        "The test's cluster could not be dumped. " + explore::read_file(folder + "/dumped")};
  const explore::Roles roles = explore::infer_roles(*history);
  const StatusOr<std::string> input =
      explore::input_of_test(explore::read_file(folder + "/dump.jsonl"), *history, roles);
  if (!input.ok()) return ExploreError{kExitUsage, std::string(message_of(input.status()))};
  input_ = {scratch_.path() + "/input.jsonl"};
  explore::write_file(input_[0], *input);
  for (const explore::Activity& activity : roles.activities) {
    if (activity.service && activity.writes)
      real_counts_[activity.topic] = explore::committed_records(*history, activity.topic).size();
  }
  summary.roles.emplace_back("test      It ran once, in real time, and its assertions have seen no fault.");
  if (cluster != 0)
    summary.warnings.emplace_back(
        "The runs get the data of the test's own cluster, but not its options. See --brokers, --log-kind and "
        "--set.");
  return std::nullopt;
}

std::optional<ExploreError> VirtualSearch::learn_services(explore::Summary& summary) {
  using Mode = VirtualPlayer::Mode;
  VirtualPlayer player(arguments_, input_, scratch_.path(), 2);
  std::vector<VirtualRun> runs;
  for (const Mode mode : {Mode::usual, Mode::varied}) {
    const VirtualRun& run = runs.emplace_back(player.play({}, 0, mode));
    if (run.failure.empty() && run.history.problem.empty()) continue;
    return failure_without_faults(
        kExitFailsWithoutFaults,
        "A run without faults fails in virtual time: " + failure_sentence(run) + run.history.problem +
            (run.failure == "process.address" ? " See --service and --outside-port." : ""),
        run);
  }
  const VirtualRun& first = runs[0];
  baseline_ = explore::learn(first.history, runs[1].history, arguments_.choices.overrides, first.check);
  work_end_ns_ = first.history.work_end_ns;
  if (baseline_.sites.empty() || !explore::check_work({baseline_}, scratch_.path()).ok())
    return failure_without_faults(
        kExitNoService,
        "In virtual time the service has neither received nor written a record. Only the cluster's data is "
        "its input there, and it is written before the service starts." +
            requested_topics_sentence(first.history),
        first);
  if (baseline_.outputs.empty() && !baseline_.check)
    return ExploreError{kExitInconclusive,
                        "Nothing could judge a run: the service writes no topic that can be compared, and "
                        "the test takes no part. See --check."};
  if (const Status fit = first.check ? explore::check_fitness(*first.check, *runs[1].check) : ok_status();
      !fit.ok())
    return ExploreError{kExitFailsWithoutFaults, std::string(message_of(fit))};
  if (!arguments_.choices.policy.allows(explore::kBlindCheck) &&
      explore::is_blind(baseline_, player.play({}, 0, Mode::check_only).check))
    summary.doubts.emplace_back(explore::kBlindCheckDoubt);
  for (const auto& [topic, count] : real_counts_) {
    const std::size_t written = explore::committed_records(first.history, topic).size();
    if (written != count)
      summary.warnings.push_back(absl::StrCat(topic, " has ", count, " records after the test and ", written,
                                              " in virtual time, where all input is there from the start."));
  }
  const std::vector<std::string> roles = explore::describe_roles(baseline_.roles);
  summary.roles.insert(summary.roles.begin(), roles.begin(), roles.end());
  std::ranges::copy(baseline_.warnings, std::back_inserter(summary.warnings));
  std::ranges::copy(first.remarks.warnings, std::back_inserter(summary.warnings));
  const bool accepts_unobserved = arguments_.choices.policy.allows(explore::kBlindCheck);
  for (const auto& [pid, name] : unobserved_services(baseline_))
    (accepts_unobserved ? summary.limits : summary.doubts).push_back(unobserved_sentence(name));
  std::ranges::copy(baseline_.limits, std::back_inserter(summary.limits));
  if (!arguments_.outside_ports.empty())
    summary.limits.emplace_back("Runs repeat only as far as the outside peers do.");
  lists_.emplace(baseline_, first.passes, first.sequels);
  return std::nullopt;
}

std::optional<ExploreError> VirtualSearch::learn(explore::Summary& summary) {
  if (!scratch_.exists()) return ExploreError{kExitDied, "Cannot create a temporary folder."};
  if (std::optional<ExploreError> error = take_input(summary)) return error;
  pool_.emplace(!arguments_.test_name.empty());
  // The folders of a job that is interrupted go with this one.
  ::setenv("TMPDIR", scratch_.path().c_str(), 1);
  std::fputs("Running the services twice in virtual time, without faults.\n", stderr);
  try {
    std::optional<ExploreError> error = learn_services(summary);
    if (explore::is_interrupt_pending()) return ExploreError{kExitInterrupted, "Interrupted."};
    if (error) return error;
  } catch (const wavetank::Error& error) {
    return ExploreError{kExitUsage, error.what()};
  }
  const explore::Choices& choices = arguments_.choices;
  Status valid = explore::check_names({baseline_}, choices);
  if (valid.ok())
    valid = lists_->choose(choices.only, choices.without, choices.pairs || arguments_.time_s > 0);
  if (valid.ok()) return std::nullopt;
  return ExploreError{kExitUsage, explore::introduction_text(summary) + std::string(message_of(valid))};
}

bool VirtualSearch::is_of_shard(const explore::Trial& trial) const {
  return (mix64(hash_text(trial.name)) % static_cast<std::uint64_t>(arguments_.shards)) ==
         static_cast<std::uint64_t>(arguments_.shard);
}

std::vector<explore::Trial> VirtualSearch::trials() const {
  std::vector<explore::Trial> own = lists_->planned();
  std::erase_if(own, [this](const explore::Trial& trial) { return !is_of_shard(trial); });
  return own;
}

// --- in a job's process ---

explore::Outcome VirtualSearch::attempt(VirtualPlayer& player, const explore::Trial& trial,
                                        const std::string& recording) const {
  using explore::VerdictKind;
  VirtualRun run = player.play(trial, work_end_ns_);
  explore::generalize_topics(baseline_, run.history);
  explore::TestResult test;
  test.waited = test.settled = true;
  test.check = run.check;
  const explore::Policy& policy = arguments_.choices.policy;
  explore::Outcome outcome = explore::assess(baseline_, trial, run.history, test, policy);
  explore::Verdict& verdict = outcome.verdict;
  const VerdictKind ending = run.failure.empty() ? VerdictKind::passed : verdict_of_failure(run.failure);
  // Only a run that was stuck has had the time to show a loss.
  if (!run.failure.empty() && !(ending == VerdictKind::stuck && explore::is_failure(verdict.kind))) {
    verdict = {policy.allows(explore::verdict_name(ending)) ? VerdictKind::not_judged : ending, "",
               failure_sentence(run), "", ""};
    outcome.timeline = explore::timeline_around_fault(baseline_, run.history);
  }
  if (run.missed_fault && explore::is_survival(verdict.kind))
    verdict = {VerdictKind::missed, "", "Not all of the faults struck.", "", ""};
  for (const auto& [pid, name] : unobserved_services(baseline_)) {
    if (explore::is_survival(verdict.kind) && aims_only_at(trial, pid, name))
      verdict = {VerdictKind::not_judged, "", unobserved_sentence(name), "", ""};
  }
  if (verdict.kind >= VerdictKind::stuck)
    outcome.output = explore::last_lines(run.output, kQuotedServiceLines);
  if (explore::is_failure(verdict.kind) && explore::write_file(recording, run.recording))
    outcome.recording = recording;
  return outcome;
}

explore::Finding VirtualSearch::confirm(VirtualPlayer& player, const explore::Trial& trial,
                                        const explore::Outcome& outcome) const {
  explore::Finding finding{outcome, {trial.name}, 0, 0, true, ""};
  if (!outcome.verdict.known_defect.empty()) return finding;
  int attempts = 0;
  const auto fails = [&](const explore::Trial& one) {
    explore::Outcome again = attempt(player, one, absl::StrCat(outcome.recording, ".", ++attempts));
    const bool is_same = explore::have_same_cause(again.verdict, outcome.verdict);
    if (is_same) finding.example = std::move(again);
    return is_same;
  };
  const explore::Trial smallest = lists_->shrink(trial, fails);
  if (arguments_.repeats > 0) player.drop_snapshots();
  for (; finding.repeats < arguments_.repeats; ++finding.repeats)
    finding.recurrences += fails(smallest) ? 1 : 0;
  finding.confirmed = finding.repeats == 0 || finding.recurrences > 0 || explore::is_proved(outcome.verdict);
  return finding;
}

// A run that has begun is finished, because those that fail take the longest.
void VirtualSearch::work(std::size_t job) const {
  sigset_t ending;
  sigemptyset(&ending);
  sigaddset(&ending, SIGTERM);
  ::sigprocmask(SIG_UNBLOCK, &ending, nullptr);
  ::setsid();  // The terminal's Ctrl-C would fail the check.
  VirtualPlayer player(arguments_, input_, scratch_.folder_of(job), 2 + 2 * arguments_.jobs + job);
  std::ofstream results(results_of(job));
  std::vector<explore::Verdict> causes;
  const bool draws = arguments_.time_s > 0 && arguments_.choices.only.empty();
  for (std::size_t number = 0, own = 0; own < kMaxVirtualRuns && (draws || number < lists_->planned().size());
       ++number) {
    if (arguments_.time_s > 0 &&
        std::chrono::steady_clock::now() - began_ >= std::chrono::seconds(arguments_.time_s))
      break;
    const explore::Trial trial = lists_->at(number);
    if (!is_of_shard(trial) || own++ % arguments_.jobs != job) continue;
    explore::Summary run;
    const explore::Outcome& outcome = run.outcomes.emplace_back(
        attempt(player, trial, absl::StrCat(scratch_.folder_of(job), "/", causes.size(), ".wtj")));
    if (std::ranges::any_of(causes, [&](const explore::Verdict& cause) {
          return explore::have_same_cause(cause, outcome.verdict);
        })) {
      run.findings.push_back({outcome, {trial.name}, 0, 0, false, ""});
    } else if (explore::is_failure(outcome.verdict.kind)) {
      causes.push_back(outcome.verdict);
      run.findings.push_back(confirm(player, trial, outcome));
    }
    explore::json::object line = explore::summary_to_json(run);
    line["number"] = number;
    results << explore::json::serialize(line) << '\n' << std::flush;
  }
  if (results) explore::write_file(scratch_.folder_of(job) + "/done", "");
}

// --- the search ---

// The next run of the test may write other ids and times, so a finding repeats from this input.
void VirtualSearch::keep_input(explore::Summary& summary) const {
  if (!arguments_.load.empty() || summary.findings.empty()) return;
  const std::string path =
      absl::StrCat(arguments_.out, "/input",
                   arguments_.shards > 1 ? absl::StrCat("-shard", arguments_.shard) : "", ".jsonl");
  std::error_code ignored;
  std::filesystem::create_directories(arguments_.out, ignored);
  if (!explore::write_file(path, explore::read_file(input_[0]))) return;
  for (explore::Finding& finding : summary.findings) finding.example.input = path;
}

bool VirtualSearch::perform(explore::Summary& summary) {
  const std::vector<explore::Trial> planned = trials();
  for (std::size_t job = 0; job < arguments_.jobs; ++job) pool_->start(job, [this, job] { work(job); });
  JobResults results;
  for (auto told = std::chrono::steady_clock::now(); pool_->running() > 0 && !pool_->interrupted();) {
    pool_->wait();
    for (std::size_t job = 0; job < arguments_.jobs; ++job) results.read(results_of(job), summary.language);
    if (std::chrono::steady_clock::now() - told < std::chrono::seconds(10)) continue;
    told = std::chrono::steady_clock::now();
    std::fprintf(stderr, "%zu runs so far; there are %zu single faults\n", results.size(), planned.size());
  }
  pool_->end_runs();
  summary.planned = std::ssize(planned);
  results.add_to(summary, std::ssize(lists_->planned()));
  explore::note_untried(planned, arguments_.choices.policy, summary);
  for (std::size_t job = 0; job < arguments_.jobs && !pool_->interrupted(); ++job) {
    if (!explore::file_exists(scratch_.folder_of(job) + "/done"))
      summary.doubts.push_back(absl::StrCat("The process of job ", job + 1, " died."));
  }
  keep_input(summary);
  return !pool_->interrupted();
}

}  // namespace wt::harness::cli
