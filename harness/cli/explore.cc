// `wavetank explore`
#include "harness/cli/explore.h"

#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "harness/cli/arguments.h"
#include "harness/cli/explore_runs.h"
#include "harness/cli/explore_virtual.h"
#include "harness/explore/recording_checks.h"
#include "harness/explore/rule_text.h"
#include "harness/explore/summary.h"
#include "harness/journal/text_file.h"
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
  std::fprintf(stderr, "wavetank: %s\n", printable_lines(message).c_str());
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
  if (kinds.empty() && summary.planned > 0 && summary.outcomes.empty()) return kExitNeverEnds;
  if (kinds.empty()) return explore::is_conclusive(summary) ? 0 : kExitInconclusive;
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

// Creates the folder of a file, and tells whether the file can be written, without changing it.
bool prepare_to_write(const fs::path& file) {
  std::error_code ignored;
  fs::create_directories(file.parent_path(), ignored);
  if (fs::exists(file, ignored)) return !fs::is_directory(file, ignored) && ::access(file.c_str(), W_OK) == 0;
  if (!explore::write_file(file.string(), "")) return false;
  fs::remove(fs::canonical(file, ignored), ignored);  // A link to the file stays.
  return true;
}

int merge_shards(const ExploreArguments& arguments) {
  std::vector<Summary> parts;
  for (const std::string& file : arguments.merged) {
    if (!fs::exists(file))
      return stop_exploring(kExitDamaged, "Cannot merge '" + file + "': there is no such file.");
    const StatusOr<std::string> text = read_text_file(file);
    StatusOr<Summary> part =
        text.ok() ? explore::summary_from_json(explore::parse_or_null(*text)) : text.status();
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
      explore::check_recording(arguments.recording, arguments.choices.overrides);
  if (!check.ok()) {
    return stop_exploring(kExitDamaged, "Cannot read '" + arguments.recording +
                                            "': " + std::string(message_of(check.status())) + ".");
  }
  print_text(arguments, check->text);
  if (!check->problem.empty())
    return stop_exploring(kExitDamaged, "Only a part was checked: " + check->problem + ".");
  return check->has_anomaly ? kExitUnsafe : 0;
}

Summary introduce(const ExploreArguments& arguments, const explore::Exploration& exploration) {
  Summary summary = exploration.introduction();
  summary.command = absl::StrJoin(arguments.command, " ");
  std::vector<std::vector<std::string>> command_lines = exploration.command_lines();
  command_lines.insert(command_lines.begin(), arguments.command);
  summary.language = arguments.language.empty() ? explore::language_of(command_lines) : arguments.language;
  summary.shard = arguments.shard;
  summary.shards = arguments.shards;
  summary.warnings.insert(summary.warnings.end(), arguments.warnings.begin(), arguments.warnings.end());
  if (!arguments.serve_options.empty() && !exploration.uses_first_cluster()) {
    summary.warnings.push_back(
        "'" + absl::StrJoin(arguments.serve_options, " ") +
        "' has no effect, because the test starts its own cluster. Give these options to "
        "its fixture.");
  }
  return summary;
}

// Moves the recording of each finding out of the scratch folder, and makes its page.
void keep_findings(const ExploreArguments& arguments, Summary& summary) {
  std::vector<std::string> unwritten = explore::keep_recordings(summary, arguments.out);
  for (explore::Finding& finding : summary.findings) {
    if (finding.example.recording.empty()) continue;
    const std::string path = fs::path(finding.example.recording).replace_extension(".html").string();
    const StatusOr<RunReport> page = report_run(finding.example.recording);
    if (page.ok() && explore::write_file(path, page->text)) {
      finding.page = path;
    } else {
      unwritten.push_back(path);
    }
  }
  for (const std::string& path : unwritten) stop_exploring(0, "Cannot write '" + path + "'.");
}

int finish_exploring(const ExploreArguments& arguments, Summary& summary, bool finished) {
  keep_findings(arguments, summary);
  const int exit_code = print_results(arguments, summary);
  if (!finished) return stop_exploring(kExitInterrupted, "Interrupted.");
  if (exit_code == kExitNeverEnds) return stop_exploring(exit_code, kNoTimeForFaults);
  return exit_code;
}

int list_faults(const ExploreArguments& arguments, const std::vector<Trial>& trials) {
  for (const Trial& trial : trials) print_text(arguments, "fault     " + printable(trial.name) + "\n");
  return 0;
}

int explore_in_virtual_time(const ExploreArguments& arguments) {
  Summary summary;
  summary.virtual_time = true;
  summary.command =
      absl::StrJoin(arguments.load.empty() ? arguments.command : arguments.choices.services, " ");
  std::vector<std::vector<std::string>> command_lines = {arguments.command};
  for (const std::string& service : arguments.choices.services)
    command_lines.push_back(absl::StrSplit(service, ' ', absl::SkipEmpty()));
  summary.language = arguments.language.empty() ? explore::language_of(command_lines) : arguments.language;
  summary.shard = arguments.shard;
  summary.shards = arguments.shards;
  VirtualSearch search(arguments);
  if (const std::optional<ExploreError> error = search.learn(summary))
    return stop_exploring(error->exit_code, error->message);
  print_text(arguments, explore::introduction_text(summary, arguments.list));
  if (arguments.list) return list_faults(arguments, search.trials());
  const bool finished = search.perform(summary);
  return finish_exploring(arguments, summary, finished);
}

int explore_command(const ExploreArguments& arguments) {
  ExploreRuns runs(arguments);
  std::fputs("Running the command twice without faults.\n", stderr);
  if (const std::optional<ExploreError> error = runs.learn()) {
    for (const std::string& warning : arguments.warnings) stop_exploring(0, "warning: " + warning);
    return stop_exploring(error->exit_code, error->message);
  }
  Summary summary = introduce(arguments, runs.exploration());
  const DurationNs tenths = runs.usual_duration_ns() / (100 * kMillisecond_ns);
  print_text(arguments, "It passes in " + std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) +
                            " s.\n" + explore::introduction_text(summary, arguments.list));
  StatusOr<std::vector<Trial>> trials = runs.exploration().trials();
  if (!trials.ok()) return stop_exploring(kExitUsage, message_of(trials.status()));
  if (trials->empty()) {
    return stop_exploring(kExitNoService,
                          "No request could be attributed to a service, so there is no fault to try. "
                          "Name the service's command with --service, or its clients with --target." +
                              runs.quoted_service_output());
  }
  std::erase_if(*trials, [&](const Trial& trial) {
    return explore::shard_of(trial, static_cast<std::uint64_t>(arguments.shards)) !=
           static_cast<std::uint64_t>(arguments.shard);
  });
  if (arguments.list) return list_faults(arguments, *trials);
  explore::Sweep sweep(*std::move(trials), arguments.repeats);
  const bool finished = runs.perform(sweep, summary.language);
  explore::add_results(sweep, arguments.choices.policy, summary);
  return finish_exploring(arguments, summary, finished);
}

}  // namespace

int run_explore(const std::vector<std::string>& command_line) {
  const char* const more_options = std::getenv(kExploreOptionsVariable);
  const ExploreArguments arguments =
      parse_explore_arguments(command_line, more_options == nullptr ? "" : more_options);
  if (arguments.exit_code) {
    std::fputs(arguments.message.c_str(), *arguments.exit_code == 0 ? stdout : stderr);
    return *arguments.exit_code;
  }
  if (!arguments.junit.empty() && !prepare_to_write(arguments.junit))
    return stop_exploring(kExitUsage, "--junit: cannot write '" + arguments.junit + "'.");
  if (!arguments.merged.empty()) return merge_shards(arguments);
  if (!arguments.recording.empty()) return print_recording_check(arguments);
  return arguments.virtual_time ? explore_in_virtual_time(arguments) : explore_command(arguments);
}

}  // namespace wt::harness::cli
