#include "harness/cli/test_command.h"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "harness/cli/arguments.h"
#include "harness/cli/data_arguments.h"
#include "harness/cli/help_formatter.h"
#include "harness/cli/linux/search_options.h"
#include "harness/cli/unknown_option.h"
#include "harness/core/secrets/command_lines.h"
#include "harness/core/text/text.h"
#include "harness/host/config/named_options.h"
#include "harness/host/system/linux/process_tree.h"
#include "harness/host/system/posix/spawn.h"
#include "harness/host/system/resources.h"
#include "harness/host/system/test_run.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/program.h"
#include "harness/search/console.h"
#include "harness/test_command/build_tools.h"
#include "harness/test_command/delays/delay_sweep.h"
#include "harness/test_command/repeat_line.h"
#include "harness/test_command/search/fault_search.h"
#include "harness/test_command/seed_sweep.h"
#include "harness/test_command/test_peers.h"
#include "harness/test_command/test_session.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::cli {
namespace {

constexpr const char* kTestExamples = R"(Examples:
  wavetank test -- pytest
  wavetank test -- build/shop_test
  wavetank test -- go test ./...
  wavetank test -- mvn test
  wavetank test -- ./gradlew test
  wavetank test -- cargo test
  wavetank test --seeds 100 --max-delay 1s -- node --test
  wavetank test --faults -- pytest test_orders.py
  wavetank test --faults --time 300 --without 'crash broker' --json -- go test ./... > result.json
  wavetank test --postgres postgresql://shop@localhost:5433/shop --peer redis-server -- pytest
  wavetank test -- wavetank serve --port 9092 -- pytest

The command keeps its folder and environment, but reaches only its peers and its own servers. Its changes to
files stay private, except for the runner's reports and coverage data.
The clock jumps ahead whenever all threads wait. Go, Cargo, Maven and Gradle compile outside the simulation.
The exit code is the command's, but 1 if that hides a failed test, and 11 if the result is inconclusive, as when
no test ran. It is 124 if all threads wait for ever, and 125 if the simulation cannot run the command.
With --faults, it is 1 if a test fails or crashes under a fault, 6 if one hangs, 4 if one fails without faults,
and 9 if --time is over before the first fault.)";

struct TestArguments {
  launch::TestRun run;
  std::uint64_t seeds = 0;
  std::size_t jobs = 0;  // 0: not given
  bool has_faults = false;
  search::Settings search;
  std::int64_t time_s = 0;
  std::string known;
  bool json = false;
  std::string launched_folder;
  std::string folder_of_peers;
};

// A certificate that was made a moment ago must be valid, and the runs of one day must be equal.
TimeNs next_noon_ns() {
  constexpr DurationNs kHalfDay_ns = 12 * kHour_ns;
  return (system_wall_clock().unix_ns() + kHalfDay_ns) / (2 * kHalfDay_ns) * (2 * kHalfDay_ns) + kHalfDay_ns;
}

// CLI11 alone would take 010 for an octal number.
template <class Number>
CLI::Option* add_whole_number(CLI::App& app, const char* name, Number& out, std::uint64_t least,
                              std::uint64_t most, const char* help) {
  return app.add_option(name, out, help)
      ->transform(CLI::Validator(
          [least, most](std::string& text) -> std::string {
            std::uint64_t value = 0;
            if (!absl::SimpleAtoi(text, &value) || value < least || value > most)
              return absl::StrCat("'", printable(text), "' is no whole number from ", least, " to ", most,
                                  ".");
            text = std::to_string(value);
            return "";
          },
          ""));
}

void add_surroundings_options(CLI::App& app, launch::TestRun& run) {
  CLI::Option* const isolated = app.add_flag_callback(
      "--isolated", [&run] { run.files = launch::FileMode::isolated; },
      "Keep the runner's reports private too");
  app.add_flag_callback(
         "--real-files", [&run] { run.files = launch::FileMode::real; },
         "Let the command change real files and use your temporary folder. One run can then change the next")
      ->excludes(isolated, "--max-delay");
  app.add_option(
         "--postgres",
         [&run](const CLI::results_t& texts) {
           // The server asks for no password, and the Repeat line must give the same run without one.
           run.postgres = texts.empty() ? "" : secrets::in_command_line(texts).back();
           return true;
         },
         "Start the installed PostgreSQL inside with an empty database, and set PGHOST, DATABASE_URL and "
         "related variables. The URL gives the login, port and database")
      ->expected(0, 1)
      ->option_text("[URL]")
      ->check([](const std::string& text) -> std::string {
        return launch::parse_postgres_url(text)
                   ? ""
                   : "Write the URL as postgresql://USER:PASSWORD@localhost:PORT/DATABASE. Each part may be "
                     "left out, and a host's name has no dot. In the user and the password, write : as %3A, "
                     "@ as "
                     "%40, / as %2F, ? as %3F, % as %25 and a space as %20, or set PGPASSWORD instead.";
      });
  app.add_option(
         "--peer", run.peers,
         "Start this server, such as Redis or a stub, inside and before the command. It can be repeated")
      ->allow_extra_args(false)
      ->option_text("COMMAND")
      ->check([](const std::string& text) -> std::string {
        return text.find_first_not_of(" \t") == std::string::npos ? "It needs a command." : "";
      });
}

void add_test_fault_options(CLI::App& app, TestArguments& out) {
  app.option_defaults()->group("Faults");
  CLI::Option* const faults = app.add_flag("--faults", out.has_faults,
                                           "Run each test alone and isolated under each fault of its "
                                           "requests, and then under drawn lists of faults")
                                  ->excludes("--seeds", "--max-delay", "--real-files");
  for (CLI::Option* const option :
       {app.add_option("--only", out.search.only,
                       "Try only the fault or the test of this name. It can be repeated")
            ->allow_extra_args(false)
            ->option_text("NAME"),
        app.add_option(
               "--without", out.search.without,
               "Leave out this test, or the faults whose names begin with these words. It can be repeated")
            ->allow_extra_args(false)
            ->option_text("PATTERN"),
        app.add_option("--known", out.known, "Fail only on findings that this earlier --json result lacks")
            ->option_text("FILE"),
        add_whole_number(app, "--time", out.time_s, 1, INT32_MAX,
                         "Start no run after this many seconds, and draw further lists until then")
            ->option_text("SECONDS"),
        app.add_option_function<std::string>(
               "--shard", [&out](const std::string& text) { take_shard(text, out.search); },
               "Try only shard I of N of the faults. 'wavetank explore --merge' joins the results")
            ->option_text("I/N"),
        app.add_flag("--json", out.json, "Print the result as one JSON object")})
    option->needs(faults);
}

void add_test_options(CLI::App& app, TestArguments& out) {
  launch::TestRun& run = out.run;
  add_whole_number(app, "--seed", run.seed, 0, UINT64_MAX,
                   "The seed of the order of threads, of their delays and of random numbers")
      ->capture_default_str();
  CLI::Option* const seeds = add_whole_number(
      app, "--seeds", out.seeds, 1, 1'000'000,
      "Look for a flaky test: try this many seeds from --seed on, and show the first that fails");
  app.add_option_function<std::string>(
         "--max-delay", [&run](const std::string& text) { run.max_delay_ms = to_ms(*duration_in(text)); },
         "Give each test a few pauses of up to this length, such as 1s or 500ms, and say which one a failure "
         "needs. With it, --seeds goes on after a failed test")
      ->option_text("DURATION")
      ->check([](const std::string& text) -> std::string {
        // A bare number would mean seconds, although many write milliseconds.
        const DurationNs delay_ns = duration_in(text).value_or(0);
        return delay_ns >= kMillisecond_ns && delay_ns <= kHour_ns &&
                       absl::ascii_isalpha(static_cast<unsigned char>(text.back()))
                   ? ""
                   : "Write a duration from 1ms to 1h with its unit, such as 500ms or 1s.";
      });
  add_whole_number(app, "--jobs", out.jobs, 1, 256,
                   "Number of parallel runs: by default 1 for --seeds, and one for each core with --faults");
  app.add_option_function<std::vector<std::string>>(
         "--allow",
         [&run](const std::vector<std::string>& names) { run.allowed.insert(names.begin(), names.end()); },
         "Pass in spite of this: hidden-failure, no-test, hidden-server, real-time or untried. It can be "
         "repeated")
      ->allow_extra_args(false)
      ->check(CLI::IsMember({launch::kAllowHiddenFailure, launch::kAllowNoTest, launch::kAllowHiddenServer,
                             launch::kAllowRealTime, launch::kAllowUntried}))
      ->option_text("NAME");
  add_surroundings_options(app, run);
  app.add_option_function<std::string>(
         "--date", [&run](const std::string& text) { run.date_ns = *parse_date(text); },
         "Start the clock at this date, such as 2026-05-01T12:00:00Z, instead of the next noon in UTC")
      ->option_text("DATE")
      ->check([](const std::string& text) { return std::string(message_of(parse_date(text).status())); });
  app.add_option(
         "--debugger", run.debugger,
         "Attach gdb at the start. Any other command, such as 'py-spy dump', runs with --pid when "
         "the test fails or is stuck. With --faults, it gets the run of --only, or of the first finding")
      ->option_text("COMMAND")
      ->excludes(seeds);
  add_whole_number(app, "--spin-limit", run.spin_limit_s, 1, 86'400,
                   "End a run in which a thread computes for this CPU time without a system call")
      ->option_text("SECONDS")
      ->capture_default_str();
  add_whole_number(app, "--wait-limit", run.wait_limit_s, 1, INT32_MAX,
                   "End a run in which the test's own threads wait for this virtual time without a timeout")
      ->option_text("SECONDS")
      ->capture_default_str();
  app.add_option(launch::kLaunchedOption, out.launched_folder)->group("");
  app.add_option(launch::kStartPeersOption, out.folder_of_peers)->group("");
  add_test_fault_options(app, out);
}

int refuse_test_usage(const std::string& problem) {
  launch::tell_user(problem + "\nRun 'wavetank test --help' for usage.");
  return kExitUsage;
}

int run_fault_search(TestArguments& arguments) {
  launch::TestRun& run = arguments.run;
  search::Settings& settings = arguments.search;
  if (const Status read = take_known(arguments.known, settings); !read.ok())
    return refuse_test_usage(std::string(message_of(read)));
  settings.seed = run.seed;
  settings.jobs = arguments.jobs == 0 ? usable_cores() : arguments.jobs;
  settings.time_ns = arguments.time_s * kSecond_ns;
  settings.repeats = 1;
  settings.promises.allows_untried = run.allowed.contains(launch::kAllowUntried);
  settings.is_interrupted = [] { return launch::ending_signal() != 0; };
  settings.tell = search::Console(true);
  const launch::RepeatLine repeat(run);
  search::Summary summary;
  summary.command = shell_line(secrets::in_command_line(run.command));
  summary.repeat_head = repeat.head + " --faults";
  summary.repeat_tail = repeat.tail;
  summary.shard = settings.shard;
  summary.shards = settings.shards;
  run.files = launch::FileMode::isolated;
  settings.debugger = std::exchange(run.debugger, "");
  const std::optional<search::SearchError> error = launch::search_faults(run, settings, summary);
  if (error && !error->message.empty()) {
    launch::tell_user(error->message);
  } else {
    launch::write_whole(arguments.json ? STDERR_FILENO : STDOUT_FILENO,
                        printable_lines(search::results_text(summary)));
    if (arguments.json)
      launch::write_whole(STDOUT_FILENO, cluster::json::serialize(search::summary_to_json(summary)) + "\n");
  }
  return error ? exit_code_for(*error) : exit_code_for(summary);
}

int run_in_session(TestArguments& arguments) {
  if (arguments.has_faults) return run_fault_search(arguments);
  launch::TestRun& run = arguments.run;
  const std::size_t jobs = std::max<std::size_t>(arguments.jobs, 1);
  const int code = run.max_delay_ms > 0   ? launch::sweep_with_delays(run, arguments.seeds, jobs)
                   : arguments.seeds == 0 ? launch::run_once(run)
                                          : launch::sweep_seeds(run, arguments.seeds, jobs);
  if (code != 0) launch::print_own_line("Repeat: " + launch::RepeatLine(run).text());
  return code;
}

int run_test_arguments(TestArguments& arguments) {
  launch::TestRun& run = arguments.run;
  int code = kExitNoCommand;
  try {
    process::find_program(run.command.front(), ".", process::inherited_variables());
    code = kExitNotSimulated;
    launch::catch_ending_signals(!run.debugger.empty());
    run.folder = arguments.launched_folder;
    if (!run.folder.empty()) return launch::run_for_session(run);
    code = launch::in_test_session(run, [&arguments] { return run_in_session(arguments); });
  } catch (const process::Problem& problem) {
    launch::tell_user("The command " + problem.text(process::FrontEnd::test_command));
  } catch (const std::filesystem::filesystem_error& error) {
    launch::tell_user(absl::StrCat("The command cannot run: ", error.what()));
  }
  return code;
}

}  // namespace

const char* summary_of_linux_command(const char* summary) {
  return summary;
}

int run_test_command(std::vector<std::string> command_line) {
  TestArguments arguments;
  arguments.run.date_ns = next_noon_ns();
  const auto dashes = std::ranges::find(command_line, "--");
  if (dashes != command_line.end()) arguments.run.command.assign(dashes + 1, command_line.end());
  command_line.erase(dashes, command_line.end());
  CLI::App app(kTestSummary, "wavetank test");
  app.formatter(std::make_shared<HelpFormatter>());
  app.footer(kTestExamples);
  add_test_options(app, arguments);
  const std::string lacks_command = "Name the command after '--', as in 'wavetank test -- pytest'.";
  try {
    app.parse(std::vector<std::string>(command_line.rbegin(), command_line.rend()));
  } catch (const CLI::CallForHelp&) {
    std::fputs(app.help().c_str(), stdout);
    return 0;
  } catch (const CLI::ParseError& error) {
    return refuse_test_usage(
        unknown_option_problem(app).value_or(arguments.run.command.empty() ? lacks_command : error.what()));
  }
  if (arguments.run.command.empty()) return refuse_test_usage(lacks_command);
  if (arguments.jobs != 0 && arguments.seeds == 0 && !arguments.has_faults)
    return refuse_test_usage("--jobs requires --seeds or --faults");
  if (arguments.has_faults && arguments.run.allowed.contains(launch::kAllowHiddenFailure))
    return refuse_test_usage(
        "Under --faults a test's first failure counts, so hidden-failure cannot be allowed.");
  // `go test -exec` starts one command for each package, also if its filter matches no test there.
  if (launch::lasting_command(arguments.run.command) != arguments.run.command &&
      arguments.launched_folder.empty())
    arguments.run.allowed.insert(launch::kAllowNoTest);
  if (is_in_test_run() && arguments.has_faults) return refuse_test_usage(kSearchInTestRun);
  if (is_in_test_run()) {
    if (!arguments.folder_of_peers.empty()) {
      if (!launch::start_peers(arguments.run, arguments.folder_of_peers)) return kExitNotSimulated;
    } else if (!command_line.empty()) {
      launch::tell_user("warning: '" + shell_line(secrets::in_command_line(command_line)) +
                        "' has no effect below another 'wavetank test'.");
    }
    launch::tell_user(replace_this_process(arguments.run.command));
    return kExitNoCommand;
  }
  return run_test_arguments(arguments);
}

}  // namespace wt::harness::cli
