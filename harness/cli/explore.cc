// `wavetank explore`
#include "harness/cli/explore.h"

#include <absl/strings/str_join.h>
#include <stdlib.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "harness/cli/arguments.h"
#include "harness/cli/explore_runs.h"
#include "harness/explore/recording_checks.h"
#include "harness/explore/rule_text.h"
#include "harness/explore/summary.h"
#include "harness/report/run_report.h"
#include "harness/timeline/text.h"

namespace wt::harness::cli {
namespace {

namespace fs = std::filesystem;
using explore::Summary;
using explore::Trial;
using explore::VerdictKind;

int stop_exploring(int exit_code, std::string_view message) {
  std::fflush(stdout);
  std::fprintf(stderr, "wavetank: %.*s\n", static_cast<int>(message.size()), message.data());
  return exit_code;
}

// With --json, standard output holds nothing but the JSON.
void print_text(const ExploreArguments& arguments, const std::string& text) {
  std::fputs(printable_lines(text).c_str(), arguments.json ? stderr : stdout);
  std::fflush(stdout);
}

int exit_code_for(const Summary& summary) {
  std::set<VerdictKind> kinds;
  for (const explore::Finding& finding : summary.findings) {
    if (explore::counts(finding)) kinds.insert(finding.example.verdict.kind);
  }
  if (kinds.empty()) return 0;
  if (kinds.contains(VerdictKind::internal_error)) return kExitDied;
  if (*kinds.begin() < VerdictKind::stuck) return kExitUnsafe;
  return kinds.contains(VerdictKind::stuck) ? kExitStuck : kExitMissed;
}

int print_results(const ExploreArguments& arguments, const Summary& summary) {
  print_text(arguments, explore::results_text(summary));
  if (arguments.json)
    std::printf("%s\n", cluster::json::serialize(explore::summary_to_json(summary)).c_str());
  if (!arguments.junit.empty() && !explore::write_file(arguments.junit, explore::junit_text(summary)))
    return stop_exploring(kExitUsage, "Cannot write '" + arguments.junit + "'.");
  return exit_code_for(summary);
}

int merge_shards(const ExploreArguments& arguments) {
  std::vector<Summary> parts;
  for (const std::string& file : arguments.merged) {
    if (!fs::exists(file))
      return stop_exploring(kExitDamaged, "Cannot merge '" + file + "': there is no such file.");
    StatusOr<Summary> part = explore::summary_from_json(explore::parse_or_null(explore::read_file(file)));
    if (!part.ok())
      return stop_exploring(kExitDamaged,
                            "Cannot merge '" + file + "': " + std::string(message_of(part.status())) + ".");
    parts.push_back(*std::move(part));
  }
  StatusOr<Summary> all = explore::merge_summaries(parts);
  if (!all.ok()) return stop_exploring(kExitDamaged, message_of(all.status()));
  if (!arguments.language.empty()) all->language = arguments.language;
  print_text(arguments, explore::introduction_text(*all));
  return print_results(arguments, *all);
}

int print_recording_check(const ExploreArguments& arguments) {
  const StatusOr<explore::RecordingCheck> check =
      explore::check_recording(arguments.recording, arguments.overrides);
  if (!check.ok()) {
    return stop_exploring(kExitDamaged, "Cannot read '" + arguments.recording +
                                            "': " + std::string(message_of(check.status())) + ".");
  }
  print_text(arguments, check->text);
  if (!check->problem.empty())
    return stop_exploring(kExitDamaged, "Only a part was checked: " + check->problem + ".");
  return check->has_anomaly ? kExitUnsafe : 0;
}

Summary introduce(const ExploreArguments& arguments, const ExploreRuns& runs) {
  Summary summary;
  summary.command = absl::StrJoin(arguments.command, " ");
  summary.language =
      arguments.language.empty() ? explore::language_of(runs.command_lines()) : arguments.language;
  summary.shard = arguments.shard;
  summary.shards = arguments.shards;
  const std::vector<explore::Baseline>& baselines = runs.baselines();
  for (std::size_t i = 0; i < baselines.size(); ++i) {
    const std::string where = baselines.size() == 1 ? "" : " (cluster " + std::to_string(i + 1) + ")";
    for (const std::string& role : explore::describe_roles(baselines[i].roles))
      summary.roles.push_back(role + where);
    for (const std::string& warning : baselines[i].warnings) summary.warnings.push_back(warning + where);
    for (const std::string& limit : baselines[i].limits) summary.limits.push_back(limit + where);
  }
  return summary;
}

// An option that names nothing would silently have no effect.
Status check_names(const ExploreArguments& arguments, const std::vector<explore::Baseline>& baselines) {
  std::set<std::string> patterns;
  std::set<std::string> outputs;
  for (const explore::Baseline& baseline : baselines) {
    patterns.insert(baseline.roles.matched_overrides.begin(), baseline.roles.matched_overrides.end());
    for (const auto& [topic, expected] : baseline.outputs) outputs.insert(topic);
  }
  for (const auto* given : {&arguments.overrides.spare, &arguments.overrides.target}) {
    for (const std::string& pattern : *given) {
      if (!patterns.contains(pattern))
        return make_status(StatusCode::kNotFound, "'" + pattern + "' matches none of the clients above.");
    }
  }
  for (const std::string& topic : arguments.policy.exactly_once) {
    if (!outputs.contains(topic))
      return make_status(StatusCode::kNotFound,
                         "--exactly-once: '" + topic + "' is not an output that can be judged.");
  }
  return ok_status();
}

StatusOr<std::vector<Trial>> choose_trials(const ExploreArguments& arguments, const ExploreRuns& runs) {
  if (Status named = check_names(arguments, runs.baselines()); !named.ok()) return named;
  std::vector<Trial> trials;
  if (arguments.only.empty()) trials = explore::plan_trials(runs.baselines(), arguments.pairs);
  for (const std::string& name : arguments.only) {
    StatusOr<Trial> trial = explore::find_trial(runs.baselines(), name);
    if (!trial.ok()) return trial.status();
    trials.push_back(*std::move(trial));
  }
  return trials;
}

// Moves the recording of each confirmed finding out of the scratch folder, and makes its page.
void keep_findings(const ExploreArguments& arguments, Summary& summary) {
  std::map<VerdictKind, int> numbers;
  for (explore::Finding& finding : summary.findings) {
    const std::string recording = std::exchange(finding.example.recording, "");
    if (!finding.confirmed || recording.empty()) continue;
    std::string stem = arguments.out + "/" + explore::verdict_name(finding.example.verdict.kind);
    if (arguments.shards > 1) stem += "-shard" + std::to_string(arguments.shard);
    if (const int number = ++numbers[finding.example.verdict.kind]; number > 1)
      stem += "-" + std::to_string(number);
    std::error_code error;
    fs::create_directories(arguments.out, error);
    fs::copy_file(recording, stem + ".wtj", fs::copy_options::overwrite_existing, error);
    const StatusOr<RunReport> page = report_run(stem + ".wtj");
    if (error || !page.ok() || !explore::write_file(stem + ".html", page->text)) {
      stop_exploring(0, "Cannot write '" + stem + ".wtj' and its page.");
      continue;
    }
    finding.example.recording = stem + ".wtj";
    finding.page = stem + ".html";
  }
}

int explore_command(const ExploreArguments& arguments, const std::string& scratch) {
  ExploreRuns runs(arguments, scratch);
  std::fputs("Running the command twice without faults.\n", stderr);
  if (const std::optional<ExploreError> error = runs.learn())
    return stop_exploring(error->exit_code, error->message);
  Summary summary = introduce(arguments, runs);
  const DurationNs tenths = runs.usual_duration_ns() / (100 * kMillisecond_ns);
  print_text(arguments, "It passes in " + std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) +
                            " s.\n" + explore::introduction_text(summary));
  StatusOr<std::vector<Trial>> trials = choose_trials(arguments, runs);
  if (!trials.ok()) return stop_exploring(kExitUsage, message_of(trials.status()));
  if (trials->empty()) {
    return stop_exploring(kExitNoService,
                          "No request could be attributed to a service, so there is no fault to try. "
                          "Name the service's clients with --target.");
  }
  std::erase_if(*trials, [&](const Trial& trial) {
    return explore::shard_of(trial, static_cast<std::uint64_t>(arguments.shards)) !=
           static_cast<std::uint64_t>(arguments.shard);
  });
  if (arguments.list) {
    for (const Trial& trial : *trials) print_text(arguments, "fault     " + trial.name + "\n");
    return 0;
  }
  explore::Sweep sweep(*std::move(trials), arguments.repeats);
  const bool finished = runs.perform(sweep);
  summary.planned = static_cast<std::int64_t>(sweep.planned());
  summary.outcomes = sweep.outcomes();
  summary.findings = sweep.findings();
  keep_findings(arguments, summary);
  const int exit_code = print_results(arguments, summary);
  return finished ? exit_code : stop_exploring(kExitInterrupted, "Interrupted.");
}

}  // namespace

int run_explore(const std::vector<std::string>& command_line) {
  const ExploreArguments arguments = parse_explore_arguments(command_line);
  if (arguments.exit_code) {
    std::fputs(arguments.message.c_str(), *arguments.exit_code == 0 ? stdout : stderr);
    return *arguments.exit_code;
  }
  if (!arguments.merged.empty()) return merge_shards(arguments);
  if (!arguments.recording.empty()) return print_recording_check(arguments);
  std::error_code error;
  std::string scratch =
      fs::absolute(fs::temp_directory_path(error) / "wavetank-explore-XXXXXX", error).string();
  if (::mkdtemp(scratch.data()) == nullptr)
    return stop_exploring(kExitDied, "Cannot create a temporary folder.");
  const int exit_code = explore_command(arguments, scratch);
  fs::remove_all(scratch, error);
  return exit_code;
}

}  // namespace wt::harness::cli
