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
#include "harness/cli/launch/command_host.h"
#include "harness/cli/launch/command_name.h"
#include "harness/cli/launch/service_player.h"
#include "harness/cli/linux/explore_arguments.h"
#include "harness/cli/linux/search_options.h"
#include "harness/core/text/text.h"
#include "harness/host/system/test_run.h"
#include "harness/search/console.h"
#include "harness/search/known_findings.h"
#include "harness/search/outage_stage.h"
#include "harness/search/recording_checks.h"
#include "harness/search/rule_text.h"
#include "harness/search/test_input.h"
#include "harness/search/virtual_runner.h"

namespace wt::harness::cli {
namespace {

namespace fs = std::filesystem;
using search::SearchError;
using search::Summary;

int stop_exploring(int exit_code, std::string_view message) {
  std::fflush(stdout);
  std::fprintf(stderr, "wavetank: %s\n", printable_lines(message).c_str());
  return exit_code;
}

int stop_exploring(const SearchError& error) {
  return stop_exploring(exit_code_for(error), error.message);
}

// With --json, standard output holds nothing but the JSON.
void print_text(const ExploreArguments& arguments, const std::string& text) {
  std::fputs(printable_lines(text).c_str(), arguments.json ? stderr : stdout);
  std::fflush(stdout);
}

// A report is published, and the text of a service may hold a secret.
std::string junit_of(const ExploreArguments& arguments, Summary summary) {
  if (summary.virtual_time && summary.command != absl::StrJoin(arguments.command, " "))
    summary.command = launch::name_of_command(summary.command);
  return search::junit_text(summary);
}

int print_results(const ExploreArguments& arguments, const Summary& summary) {
  print_text(arguments, search::results_text(summary));
  if (arguments.json) std::printf("%s\n", cluster::json::serialize(search::summary_to_json(summary)).c_str());
  if (!arguments.junit.empty() && !search::write_file(arguments.junit, junit_of(arguments, summary)))
    return stop_exploring(kExitUsage, "Cannot write '" + arguments.junit + "'.");
  return exit_code_for(summary);
}

// Creates the folder of a file, and tells whether the file can be written. An earlier report would pass for
// that of a search which has stopped with an error, so it goes.
bool prepare_to_write(const fs::path& file) {
  std::error_code ignored;
  fs::create_directories(file.parent_path(), ignored);
  const bool is_stream = fs::is_symlink(file, ignored) &&
                         (file.string().starts_with("/dev/") || file.string().starts_with("/proc/"));
  if (fs::exists(file, ignored) && (!fs::is_regular_file(file, ignored) || is_stream))
    return !fs::is_directory(file, ignored) && ::access(file.c_str(), W_OK) == 0;
  if (!search::write_file(file.string(), "")) return false;
  fs::remove(fs::canonical(file, ignored), ignored);  // A link to the file stays.
  return true;
}

int merge_shards(const ExploreArguments& arguments) {
  std::vector<Summary> parts;
  for (const std::string& file : arguments.merged) {
    StatusOr<Summary> part = read_summary(file);
    if (!part.ok())
      return stop_exploring(kExitDamaged,
                            "Cannot merge '" + file + "': " + std::string(message_of(part.status())) + ".");
    parts.push_back(*std::move(part));
  }
  StatusOr<Summary> all = search::merge_summaries(parts);
  if (!all.ok()) return stop_exploring(kExitDamaged, message_of(all.status()));
  if (arguments.settings.known) arguments.settings.known->apply_to(*all, false);
  if (!arguments.language.empty()) all->language = arguments.language;
  print_text(arguments, search::introduction_text(*all));
  return print_results(arguments, *all);
}

int print_recording_check(const ExploreArguments& arguments) {
  const StatusOr<search::RecordingCheck> check =
      search::check_recording(arguments.recording, arguments.settings.overrides);
  if (!check.ok()) {
    return stop_exploring(kExitDamaged, "Cannot read '" + arguments.recording +
                                            "': " + std::string(message_of(check.status())) + ".");
  }
  print_text(arguments, check->text);
  if (!check->problem.empty())
    return stop_exploring(kExitDamaged, "Only a part was checked: " + check->problem + ".");
  return check->has_anomaly ? kExitUnsafe : 0;
}

// The next run of the test may write other ids and times, so a finding repeats from this input.
void keep_input(const search::Settings& settings, const std::string& input, Summary& summary) {
  if (input.empty() || summary.findings.empty()) return;
  const std::string shard = settings.shards > 1 ? "-shard" + std::to_string(settings.shard) : "";
  const std::string path = settings.out + "/input" + shard + ".jsonl";
  std::error_code ignored;
  fs::create_directories(settings.out, ignored);
  if (!search::write_file(path, search::read_file(input))) return summary.unwritten.push_back(path);
  for (search::Finding& finding : summary.findings) finding.example.input = path;
}

// Returns the lines of those that the summary lacked.
std::string add_warnings(launch::ServicePlayer* player, Summary& summary) {
  Summary news;
  for (const std::string& warning : player == nullptr ? std::vector<std::string>() : player->new_warnings()) {
    if (std::ranges::count(summary.warnings, warning) == 0)
      news.warnings.push_back(summary.warnings.emplace_back(warning));
  }
  return search::introduction_text(news);
}

// `input` is the file with what the test has written, if the runs have loaded that.
int search_and_report(const ExploreArguments& arguments, search::Runner& runner, search::SearchState& state,
                      std::vector<std::vector<std::string>> command_lines, const std::string& input = "",
                      launch::ServicePlayer* player = nullptr) {
  const search::Settings& settings = arguments.settings;
  Summary& summary = state.summary;
  summary.command = absl::StrJoin(
      arguments.command.empty() || !arguments.load.empty() ? arguments.services : arguments.command, " ");
  command_lines.insert(command_lines.begin(), arguments.command);
  summary.language = arguments.language.empty() ? search::language_of(command_lines) : arguments.language;
  summary.shard = settings.shard;
  summary.shards = settings.shards;
  std::ranges::copy(arguments.warnings, back_inserter(summary.warnings));
  add_warnings(player, summary);
  print_text(arguments, search::introduction_text(summary, settings.lists_only));
  const StatusOr<search::Plan> plan = search::Plan::make(state.catalogue, settings);
  if (!plan.ok()) return stop_exploring(kExitUsage, message_of(plan.status()));
  if (settings.lists_only) {
    for (const search::Trial& trial : plan->listed())
      print_text(arguments, "fault     " + printable(trial.name()) + "\n");
    summary.classes = {search::describe_untried_paths(state.catalogue)};
    if (!summary.virtual_time || settings.every_occurrence || summary.classes.front().empty())
      summary.classes.clear();
    if (player != nullptr) player->deliver_logs();
    print_text(arguments, add_warnings(player, summary));
    print_text(arguments,
               search::classes_text(summary) + search::remarks_text(summary) + search::doubts_text(summary));
    return 0;
  }
  const bool finished = search::run_search(*plan, runner, settings, state);
  if (player != nullptr) player->deliver_logs();
  print_text(arguments, add_warnings(player, summary));
  keep_input(settings, input, summary);
  const int exit_code = print_results(arguments, summary);
  if (!finished) return stop_exploring(kExitInterrupted, "Interrupted.");
  return exit_code == kExitNeverEnds ? stop_exploring(exit_code, search::kNoTimeForFaults) : exit_code;
}

launch::CommandSetup commands_of(const ExploreArguments& arguments, const search::Scratch& scratch) {
  launch::CommandSetup setup{arguments.command, arguments.serve_options, arguments.check};
  if (arguments.skip.is_on) setup.skips = arguments.skip.exemptions();
  setup.clock_log = scratch.path() + "/clocks";
  if (arguments.settings.time_ns > 0)
    setup.grace_ns = std::min(setup.grace_ns, arguments.settings.time_ns / 25);
  return setup;
}

launch::ServiceSetup services_of(const ExploreArguments& arguments) {
  launch::ServiceSetup setup{.input = arguments.load,
                             .services = arguments.services,
                             .check = arguments.check,
                             .test = arguments.test,
                             .ready = arguments.ready};
  wavetank::Options& cluster = setup.campaign.cluster;
  const std::vector<std::string>& words = arguments.serve_options;
  for (std::size_t i = 0; i + 1 < words.size(); i += 2) {
    const std::size_t sign = words[i + 1].find('=');
    if (words[i] == "--set")
      cluster.broker_configs[words[i + 1].substr(0, sign)] = words[i + 1].substr(sign + 1);
    if (words[i] != "--topic")
      setup.serve_options.insert(setup.serve_options.end(), {words[i], words[i + 1]});
  }
  std::vector<std::string> all = words;
  all.insert(all.begin(), "serve");
  const ServeArguments serve = parse_arguments(all).serve;
  cluster.brokers = serve.session.cluster.brokers;
  if (serve.session.cluster.replicated) cluster.log_kind = wavetank::LogKind::replicated;
  for (const TopicArgument& topic : serve.topics)
    cluster.topics[topic.name] = {topic.partitions, topic.replication_factor, {}, topic.entry_format};
  if (arguments.date_ns) setup.campaign.date = wavetank::TimePoint(wavetank::Duration(*arguments.date_ns));
  setup.postgres = arguments.postgres;
  setup.peers = arguments.peers;
  setup.preparations = arguments.preparations;
  setup.outside_paths = arguments.outside_paths;
  setup.ports = arguments.ports;
  setup.is_isolated = arguments.is_isolated;
  setup.options.outside_ports = arguments.outside_ports;
  if (arguments.spin_limit_s > 0) setup.options.spin_limit = std::chrono::seconds(arguments.spin_limit_s);
  if (arguments.memory_limit_mib > 0) setup.options.memory_limit_bytes = arguments.memory_limit_mib << 20;
  if (arguments.file_limit_mib > 0) setup.options.file_limit_bytes = arguments.file_limit_mib << 20;
  setup.options.real_time_limit = std::chrono::hours(24);  // --timeout takes its place.
  return setup;
}

ExploreArguments with_test_inside(ExploreArguments arguments) {
  std::string text;
  for (const std::string& word : std::exchange(arguments.command, {}))
    text += (text.empty() ? "" : " ") + shell_quoted(word);
  if (arguments.settings.has_late_input || arguments.settings.has_input_faults)
    arguments.warnings.emplace_back(
        "--late-input and --input-faults do not reach what a command writes inside the simulation. Give "
        "those records with --load.");
  arguments.test = arguments.test.empty() ? text : text + " || exit; " + arguments.test;
  return arguments;
}

// What has become of the command after -- so far.
enum class CommandPast : std::uint8_t { untried, gave_no_work, failed_alone };

// Returns nothing if the command has failed alone, and the simulation cannot run it either.
std::optional<int> search_in_virtual_time(const ExploreArguments& arguments, const search::Scratch& scratch,
                                          const search::TestInput& input = {},
                                          CommandPast past = CommandPast::untried) {
  const search::Settings& settings = arguments.settings;
  launch::ServiceSetup setup = services_of(arguments);
  if (!input.path.empty()) setup.input = {input.path};
  setup.test_may_leave = past == CommandPast::failed_alone;
  // The folders of a job that is interrupted go with this one.
  ::setenv("TMPDIR", scratch.path().c_str(), 1);
  std::fputs("Running the services in virtual time, without faults.\n", stderr);
  launch::ServicePlayer player(std::move(setup), scratch.path(), settings);
  auto measured = search::measure_baseline(player, settings);
  if (const auto* const error = std::get_if<SearchError>(&measured)) {
    if (arguments.check.empty()) player.deliver_logs();
    for (const std::string& warning : player.new_warnings()) stop_exploring(0, "warning: " + warning);
    if (!arguments.check.empty() && player.has_logs())
      stop_exploring(0, "warning: The logs get no more lines, because the check may be meant to read them.");
    if (past == CommandPast::failed_alone && player.test_needs_machine() && !settings.is_interrupted())
      return std::nullopt;
    if (past == CommandPast::gave_no_work && error->reason != SearchError::Reason::interrupted)
      return stop_exploring(kExitNoService, error->message);
    if (error->reason != SearchError::Reason::no_service || input.path.empty() || input.has_own_cluster ||
        !arguments.test.empty())
      return stop_exploring(*error);
    player.release();
    stop_exploring(0, error->message + "\nThe command therefore runs as with --test.");
    return search_in_virtual_time(with_test_inside(arguments), scratch, {}, CommandPast::gave_no_work);
  }
  const std::shared_ptr<search::VirtualBaseline> baseline = std::get<0>(std::move(measured));
  search::describe_test_input(input, *baseline, baseline->state.summary);
  if (!arguments.ready.empty() && !baseline->test && baseline->late_topics.empty())
    baseline->state.summary.warnings.emplace_back("--ready has no effect without --test or --late-input.");
  search::plan_held_input(player, settings, *baseline);
  search::plan_outage_stage(player, settings, *baseline, baseline->state);
  std::vector<std::vector<std::string>> command_lines;
  command_lines.reserve(arguments.services.size());
  for (const std::string& service : arguments.services)
    command_lines.push_back(absl::StrSplit(service, ' ', absl::SkipEmpty()));
  search::VirtualRunner runner(player, settings, baseline);
  return search_and_report(arguments, runner, baseline->state, std::move(command_lines), input.path, &player);
}

int explore_in_virtual_time(const ExploreArguments& arguments, const search::Scratch& scratch) {
  if (!arguments.load.empty() || arguments.command.empty())
    return search_in_virtual_time(arguments, scratch).value();
  // Outside, the ports of the peers and the chosen ones are those of the user's own servers.
  const process::ChosenPorts& ports = arguments.ports;
  if (arguments.is_isolated || arguments.postgres || !arguments.peers.empty() || !ports.kafka.empty() ||
      !ports.pulsar.empty() || !ports.registry.empty()) {
    std::fprintf(stderr, "The command runs as with --test, because %s.\n",
                 arguments.is_isolated ? "the search is isolated"
                                       : "the peers and ports exist only inside the simulation");
    return search_in_virtual_time(with_test_inside(arguments), scratch).value();
  }
  search::TestInput input;
  input.path = scratch.path() + "/input.jsonl";
  const auto search_input_of = [&](const search::RealTimeRunner& runner) {
    const std::optional<SearchError> error = search::take_test_input(runner, input);
    return error ? stop_exploring(*error) : search_in_virtual_time(arguments, scratch, input).value();
  };
  launch::CommandHost host(commands_of(arguments, scratch), arguments.settings);
  std::fputs("Running the command once in real time.\n", stderr);
  search::RealTimeRunner alone(host, arguments.settings, {});
  if (const std::optional<SearchError> error = alone.record_input_alone()) return stop_exploring(*error);
  if (!alone.clusters().empty()) return search_input_of(alone);
  // Prepared files exist only inside.
  const bool may_leave = arguments.preparations.empty();
  if (!alone.has_own_cluster() || !may_leave) {
    std::fputs("The command does not pass by itself, and therefore runs as with --test.\n", stderr);
    const CommandPast past = may_leave ? CommandPast::failed_alone : CommandPast::untried;
    if (const std::optional<int> code =
            search_in_virtual_time(with_test_inside(arguments), scratch, {}, past))
      return *code;
  }
  std::fputs(
      "The command needs the services, and also its own cluster, the control API or something else that the "
      "simulation lacks. So it runs again beside them in real time. That run is not isolated: it changes "
      "real files and reaches real servers. --isolated forbids it.\n",
      stderr);
  input.had_services = true;
  search::RealTimeRunner together(host, arguments.settings, arguments.services);
  if (const std::optional<SearchError> error = together.record_input()) return stop_exploring(*error);
  return search_input_of(together);
}

int explore_in_real_time(const ExploreArguments& arguments, const search::Scratch& scratch) {
  std::fputs(
      "A search in real time is not isolated: it changes real files and reaches real servers. See "
      "--virtual-time.\n",
      stderr);
  launch::CommandHost host(commands_of(arguments, scratch), arguments.settings);
  search::RealTimeRunner runner(host, arguments.settings, arguments.services);
  search::SearchState state;
  std::fputs("Running the command without faults.\n", stderr);
  if (const std::optional<SearchError> error = runner.measure_baseline(state)) {
    for (const std::string& warning : arguments.warnings) stop_exploring(0, "warning: " + warning);
    return stop_exploring(*error);
  }
  if (!arguments.serve_options.empty() && runner.clusters().front() != 0) {
    state.summary.warnings.push_back("'" + absl::StrJoin(arguments.serve_options, " ") +
                                     "' has no effect, because the test starts its own cluster. Give these "
                                     "options to its fixture.");
  }
  const DurationNs tenths = runner.usual_duration_ns() / (100 * kMillisecond_ns);
  print_text(arguments,
             "It passes in " + std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " s.\n");
  return search_and_report(arguments, runner, state, runner.command_lines());
}

int explore(ExploreArguments& arguments) {
  const search::Scratch scratch;
  if (!scratch.exists()) return stop_exploring(kExitDied, "Cannot create a temporary folder.");
  const launch::SignalScope signals(!arguments.test_name.empty());
  arguments.settings.is_interrupted = [&signals] { return signals.is_interrupted(); };
  arguments.settings.tell = search::Console(true);
  try {
    if (!arguments.virtual_time) return explore_in_real_time(arguments, scratch);
    const process::Janitor janitor{scratch.path()};
    return explore_in_virtual_time(arguments, scratch);
  } catch (const process::Problem& problem) {
    return stop_exploring(kExitDied, "The search " + problem.what);
  } catch (const wavetank::Error& error) {
    return stop_exploring(kExitUsage, error.what());
  }
}

}  // namespace

int run_explore(const std::vector<std::string>& command_line) {
  const char* const more_options = std::getenv(kExploreOptionsVariable);
  ExploreArguments arguments =
      parse_explore_arguments(command_line, more_options == nullptr ? "" : more_options);
  const bool can_write = arguments.junit.empty() || prepare_to_write(arguments.junit);
  if (arguments.exit_code) {
    std::fputs(arguments.message.c_str(), *arguments.exit_code == 0 ? stdout : stderr);
    return *arguments.exit_code;
  }
  if (!can_write) return stop_exploring(kExitUsage, "--junit: cannot write '" + arguments.junit + "'.");
  if (const Status read = take_known(arguments.known, arguments.settings); !read.ok())
    return stop_exploring(kExitUsage, message_of(read));
  if (!arguments.merged.empty()) return merge_shards(arguments);
  if (!arguments.recording.empty()) return print_recording_check(arguments);
  if (is_in_test_run()) return stop_exploring(kExitUsage, kSearchInTestRun);
  return explore(arguments);
}

}  // namespace wt::harness::cli
