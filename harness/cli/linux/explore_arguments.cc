#include "harness/cli/linux/explore_arguments.h"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <wordexp.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <memory>
#include <utility>

#include "harness/cli/arguments.h"
#include "harness/cli/help_formatter.h"
#include "harness/cli/linux/search_options.h"
#include "harness/cli/unknown_option.h"
#include "harness/core/journal/text_file.h"
#include "harness/core/text/text.h"
#include "harness/host/config/named_options.h"
#include "harness/host/system/resources.h"
#include "harness/process/supervisor/addresses.h"

namespace wt::harness::cli {
namespace {

constexpr std::size_t kMostJobs = 256;

constexpr const char* kExploreExamples =
    "Examples:\n"
    "  wavetank explore --load orders=orders.txt --service 'python3 billing.py'\n"
    "  wavetank explore --time 60 --load orders.jsonl --service 'python3 billing.py'\n"
    "  wavetank explore --service 'npm start' --test ./place_orders.sh\n"
    "  wavetank explore --load orders.jsonl --service ./billing \\\n"
    "      --check 'cat \"$WAVETANK_RUN_DIR/ledger\"' --known accepted.json --junit explore.xml\n"
    "  wavetank explore --load orders.jsonl --service ./billing \\\n"
    "      --only 'kill before Produce invoices by billing #1' --seed 1\n"
    "  wavetank explore --postgres --prepare 'psql -f schema.sql' --service 'npm start' \\\n"
    "      --load orders=orders.txt --check 'psql -Atc \"select item from orders\"'\n"
    "  wavetank explore --load orders.jsonl --service ./billing --shard 0/2 --json > 0.json\n"
    "  wavetank explore --merge 0.json 1.json\n"
    "  wavetank explore --recording run.wtj\n"
    "\n"
    "The service runs up to six times without faults. Then each fault is tried at a few places in the\n"
    "input, such as the first and the last record. Every run has a new cluster, whose addresses are in\n"
    "KAFKA_BOOTSTRAP_SERVERS and PULSAR_SERVICE_URL. A command after '--' is the same as --test.\n"
    "WAVETANK_EXPLORE_OPTIONS may hold further options.\n"
    "\n"
    "Exit codes:\n"
    "  0    The service survived every fault that was tried.\n"
    "  1    The test fails under a fault.\n"
    "  2    The options are wrong.\n"
    "  4    The test, the service or the command of --check fails without faults.\n"
    "  5    Records are lost, wrong, duplicated, reordered, or wrongly read or committed, or the\n"
    "       command of --check prints other lines.\n"
    "  6    The service is stuck.\n"
    "  7    Wavetank itself failed.\n"
    "  9    A run without faults never ends, or --time is over before the first fault.\n"
    "  10   No service was seen at work.\n"
    "  11   The result is inconclusive.\n"
    "  130  The search was interrupted.";

// Returns nothing if a shell would refuse the text, start a command for it, or lack one of its variables.
std::optional<std::vector<std::string>> shell_words(const std::string& text) {
  wordexp_t expanded{};
  const std::string line(absl::StripAsciiWhitespace(text));
  if (::wordexp(line.c_str(), &expanded, WRDE_NOCMD | WRDE_UNDEF) != 0) return std::nullopt;
  const std::span found(expanded.we_wordv, expanded.we_wordc);
  std::vector<std::string> words(found.begin(), found.end());
  ::wordfree(&expanded);
  return words;
}

CLI::Option* add_repeatable(CLI::App& app, const char* name, std::vector<std::string>& values,
                            const char* placeholder, const std::string& help) {
  return app.add_option(name, values, help + " It can be repeated.")
      ->allow_extra_args(false)
      ->option_text(placeholder);
}

void add_fault_options(CLI::App& app, ExploreArguments& out) {
  app.option_defaults()->group("Faults");
  auto* only = add_repeatable(app, "--only", out.settings.only, "FAULT",
                              "Try only the fault of this name. With --seed, as in a Repeat "
                              "line, it is also tried at other places in the input if it passes.");
  app.add_flag("--pairs", out.settings.pairs, "Also try pairs of faults, after the single ones")
      ->excludes(only);
  app.add_flag("--every-occurrence", out.settings.every_occurrence,
               "Try each fault at every request to which it applies, and not only at a few")
      ->excludes(only);
  app.add_flag("--list", out.settings.lists_only, "Print the roles, the limits and the faults, and try none");
  add_repeatable(app, "--without", out.settings.without, "PATTERN",
                 "Leave out the faults whose names begin with these words. 'outages' leaves out all failures "
                 "that last, flowing input and faults in a recovery.");
  add_repeatable(app, "--service", out.services, "COMMAND",
                 "Shell command of a service, which explore starts, kills and restarts.");
  add_repeatable(
      app, "--spare", out.settings.overrides.spare, "PATTERN",
      "Assign matching clients to the test: a client id, process name, group, read:TOPIC or write:TOPIC.");
  add_repeatable(app, "--target", out.settings.overrides.target, "PATTERN",
                 "Assign matching clients to the service.");
}

struct VerdictWords {
  std::vector<std::string> files, texts, allowed, exactly_once, checks;
};

// The order of lines does not count, so each line names its check.
std::string joined_checks(std::span<const std::string> checks) {
  if (checks.size() < 2) return checks.empty() ? "" : checks.front();
  std::string script = "status=0\n";
  for (int number = 0; const std::string& check : checks) {
    script += "lines=$(/bin/sh -c " + shell_quoted(check) + ") || status=$?\n" +
              R"(printf '%s\n' "$lines" | sed '/[^[:space:]]/s/^/check )" + std::to_string(++number) +
              ": /' || status=$?\n";
  }
  return script + "exit $status";
}

Status take_promises(const VerdictWords& words, oracle::Promises& promises) {
  for (const std::string& file : words.files) {
    const StatusOr<std::string> text = read_text_file(file);
    if (!text.ok())
      return make_status(StatusCode::kInvalidArgument, "--promises: cannot read '" + file + "': " +
                                                           std::string(message_of(text.status())) + ".");
    if (Status valid = promises.add_text(*text, file); !valid.ok()) return valid;
  }
  for (const std::string& text : words.texts) {
    if (Status valid = promises.add_text(text, "--promise"); !valid.ok()) return valid;
  }
  for (const std::string& entry : words.allowed) {
    if (const Status valid = promises.add_allowed(entry); !valid.ok())
      return make_status(StatusCode::kInvalidArgument, "--allow: " + std::string(message_of(valid)));
  }
  for (const std::string& topic : words.exactly_once) promises.add_exactly_once(topic);
  return ok_status();
}

void take_date(const std::string& text, ExploreArguments& out) {
  const StatusOr<TimeNs> date_ns = parse_date(text);
  if (!date_ns.ok()) throw CLI::ValidationError("--date", std::string(message_of(date_ns.status())));
  out.date_ns = *date_ns;
}

void add_verdict_options(CLI::App& app, ExploreArguments& out, VerdictWords& promises) {
  app.option_defaults()->group("Verdicts");
  add_repeatable(app, "--check", promises.checks, "COMMAND",
                 "Shell command that prints the service's effects outside topics. It runs once the input is "
                 "consumed, and must print the same lines as without faults.");
  add_repeatable(app, "--promises", promises.files, "FILE",
                 "Read from this file what may differ between runs, or must not.");
  add_repeatable(app, "--promise", promises.texts, "PROMISE",
                 "One such promise, as in 'topic: \"invoices\" varies: \"value.attempt\"'.");
  add_repeatable(app, "--allow", promises.allowed, "VERDICT[:TOPIC]",
                 "Accept this verdict, also when the test fails. untried and blind-check accept an "
                 "inconclusive search.");
  add_repeatable(app, "--exactly-once", promises.exactly_once, "TOPIC",
                 "Report duplicates in this topic as a finding even after a redelivery.");
  app.add_option("--known", out.known,
                 "Fail only on findings that this earlier --json result lacks, and name those that have gone")
      ->option_text("FILE");
  app.add_option("--repeats", out.settings.repeats, "How often a fault is repeated to confirm a finding")
      ->check(CLI::Range(0, 1000))
      ->capture_default_str();
}

void add_cluster_options(CLI::App& app, ExploreArguments& out) {
  app.option_defaults()->group("Cluster");
  const auto add = [&app, &out](const std::string& name, const char* placeholder, const char* help) {
    const auto pass_on = [&out, name](const std::vector<std::string>& values) {
      for (const std::string& value : values)
        out.serve_options.insert(out.serve_options.end(), {name, value});
    };
    app.add_option_function<std::vector<std::string>>(name, pass_on, help)
        ->allow_extra_args(false)
        ->option_text(placeholder);
  };
  add("--topic", "NAME[:PARTITIONS]", "Create this topic at startup. It can be repeated.");
  add("--set", "NAME=VALUE", "Set a broker config. It can be repeated.");
  add("--brokers", "N", "Number of brokers");
  add("--log-kind", "KIND", "Either shared or replicated");
}

void add_run_options(CLI::App& app, ExploreArguments& out) {
  constexpr std::int64_t kYear_s = std::int64_t{365} * 24 * 3600;
  app.option_defaults()->group("Runs");
  app.add_option("--jobs", out.settings.jobs,
                 "Number of parallel runs. The default is one for each core that has the memory, unless the "
                 "runs share something outside")
      ->option_text("N")
      ->check(CLI::Range(std::size_t{1}, kMostJobs));
  const auto add_seconds = [&app](const char* name, DurationNs& value_ns, const char* help) {
    app.add_option_function<std::int64_t>(
           name, [&value_ns](std::int64_t seconds) { value_ns = seconds * kSecond_ns; }, help)
        ->option_text("SECONDS")
        ->check(CLI::Range(std::int64_t{1}, kYear_s));
  };
  add_seconds(
      "--time", out.settings.time_ns,
      "Start no run after this many seconds. If the usual faults leave time, explore tries them at other "
      "requests, in pairs, under other seeds and in random lists");
  add_seconds(
      "--timeout", out.settings.timeout_ns,
      "Time limit of one run. By default it is 300 without faults, and with a fault 120 plus five times "
      "the duration without. It also replaces the 30 s in which a service must start");
  app.add_option("--seed", out.settings.seed,
                 "Seed of the cluster, and of the services' random numbers and threads")
      ->option_text("N")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 62));
  app.add_option_function<std::string>(
         "--shard", [&out](const std::string& text) { take_shard(text, out.settings); },
         "Try only shard I of N of the faults, such as 0/8 to 7/8")
      ->option_text("I/N");
  auto* merge =
      app.add_option("--merge", out.merged, "Run nothing, and merge the --json results of all shards")
          ->option_text("FILE...");
  app.add_option("--recording", out.recording, "Run nothing, and print the warnings for a recording")
      ->option_text("FILE")
      ->excludes(merge);
}

std::string canonical_outside_path(const std::string& text) {
  namespace fs = std::filesystem;
  std::error_code error;
  fs::path path = fs::weakly_canonical(fs::absolute(text, error), error);
  if (!path.has_filename()) path = path.parent_path();
  if (error || !fs::is_directory(path.parent_path(), error))
    throw CLI::ValidationError("the folder above '" + text + "' does not exist");
  return path;
}

void add_machine_options(CLI::App& app, ExploreArguments& out) {
  app.add_flag("--isolated", out.is_isolated,
               "Change no real file and reach no real server: keep logs private too");
  app.add_flag("--outside-check", out.checks_outside,
               "Run --check outside the simulation, where it reaches real files and servers");
  add_repeatable(app, "--outside-path", out.outside_paths, "PATH",
                 "Let the processes really change this file or folder, as for coverage data. Changes to all "
                 "others are private to their run.")
      ->transform(canonical_outside_path);
  const auto add_port = [&](const char* name, std::vector<std::uint16_t>& ports, const std::string& help) {
    app.add_option(name, ports, help + " It can be repeated.")
        ->allow_extra_args(false)
        ->option_text("PORT")
        ->check(CLI::Range(1, 65535));
  };
  add_port(
      "--port", out.ports.kafka,
      "A Kafka port of the first broker besides 9092, such as 29092. The other brokers take the next ports.");
  add_port("--pulsar-port", out.ports.pulsar, "A Pulsar port of the first broker besides 6650.");
  add_port("--registry-port", out.ports.registry,
           "A port of the schema registry besides 18081, such as 8081.");
}

void add_simulation_options(CLI::App& app, ExploreArguments& out) {
  app.option_defaults()->group("Input and simulation");
  add_repeatable(
      app, "--load", out.load, "[TOPIC=]FILE",
      "Take the input from this file, in a format of 'serve --load'. With TOPIC=, each line is one value.");
  add_repeatable(
      app, "--aim", out.settings.aimed, "SERVICE",
      "Aim the faults only at the service with this name in the report, while the others just run.");
  app.add_flag("--postgres", out.postgres,
               "Start the installed PostgreSQL inside the simulation, and set PGHOST, DATABASE_URL and "
               "related variables");
  add_repeatable(app, "--peer", out.peers, "COMMAND",
                 "Start this server, such as Redis or a stub, inside the simulation before the services.");
  add_repeatable(app, "--prepare", out.preparations, "COMMAND",
                 "Run this once beside the peers, as for migrations. Every run starts with its files.");
  app.add_option(
         "--test", out.test,
         "Shell command that runs in every run, once the services are ready. A call of it that succeeds "
         "must have all its effects, and one that fails all or none")
      ->option_text("COMMAND");
  app.add_option("--ready", out.ready,
                 "Shell command that must also succeed before the test starts or late input arrives")
      ->option_text("COMMAND");
  app.add_flag(
      "--late-input", out.settings.has_late_input,
      "Deliver the input in steps once the services are ready, as for a consumer that starts at the end");
  app.add_option("--debugger", out.settings.debugger,
                 "At the fault of --only, run this command with --pid and the service's process, such as gdb "
                 "or 'py-spy dump'")
      ->option_text("COMMAND")
      ->needs("--only");
  app.add_flag("--input-faults", out.settings.has_input_faults,
               "Also repeat a record of the input, make one unreadable, and add a partition");
  app.add_option("--outside-port", out.outside_ports,
                 "Let the services reach a real server at this port of 127.0.0.1. It can be repeated.")
      ->allow_extra_args(false)
      ->option_text("PORT")
      ->check(CLI::Range(1, 65535));
  add_machine_options(app, out);
  app.add_option_function<std::string>(
         "--date", [&out](const std::string& text) { take_date(text, out); },
         "Start the clock at this date instead of 2020-01-01, for example so that a certificate is valid")
      ->option_text("DATE");
  app.add_option("--spin-limit", out.spin_limit_s,
                 "Fail a run in which a thread computes for this CPU time without a system call (default 10)")
      ->option_text("SECONDS")
      ->check(CLI::Range(1, 86'400));
  const auto add_size = [&app](const char* name, std::uint64_t& size_mib, const char* help) {
    app.add_option(name, size_mib, help)->option_text("MIB")->check(CLI::Range(1, 1 << 30));
  };
  add_size("--memory-limit", out.memory_limit_mib,
           "Fail a run in which an instance uses more (default 4096)");
  add_size("--file-limit", out.file_limit_mib, "Fail a run whose files take more space (default 4096)");
}

void add_output_options(CLI::App& app, ExploreArguments& out) {
  app.option_defaults()->group("Output");
  app.add_option("--out", out.settings.out, "Folder for the recordings and pages of findings")
      ->option_text("FOLDER")
      ->capture_default_str();
  app.add_option("--language", out.language,
                 "Language of the rules to paste: python, java, node, go, cpp or http. By default it is the "
                 "service's")
      ->option_text("NAME")
      ->check(CLI::IsMember({"python", "java", "node", "go", "cpp", "http"}));
  app.add_flag("--json", out.json, "Print the result as one JSON object")->excludes("--list", "--recording");
  app.add_option("--junit", out.junit, "Also write a JUnit report to this file")
      ->option_text("FILE")
      ->excludes("--list", "--recording");
}

void add_options(CLI::App& app, ExploreArguments& out, VerdictWords& promises) {
  add_fault_options(app, out);
  add_verdict_options(app, out, promises);
  add_cluster_options(app, out);
  add_run_options(app, out);
  add_simulation_options(app, out);
  add_output_options(app, out);
  for (const char* name :
       {"--jobs", "--seed", "--time", "--timeout", "--repeats", "--shard", "--out", "--language", "--junit"})
    app.get_option(name)->take_last();
}

ExploreArguments exit_with(int code, std::string message) {
  ExploreArguments out;
  out.exit_code = code;
  out.message = std::move(message);
  return out;
}

}  // namespace

ExploreArguments parse_explore_arguments(std::vector<std::string> arguments,
                                         const std::string& more_options) {
  ExploreArguments out;
  CLI::App app(
      "Find the faults that your service does not survive. Most searches need only --service, input from "
      "--load or --test, and --check for effects outside topics.",
      "wavetank explore");
  app.formatter(std::make_shared<HelpFormatter>());
  app.footer(kExploreExamples);
  out.settings.out = "found";
  VerdictWords promises;
  add_options(app, out, promises);
  const auto wrong_usage = [&out](const std::string& sentence) {
    ExploreArguments failed =
        exit_with(kExitUsage, "wavetank: " + sentence + "\nSee 'wavetank explore --help'.\n");
    failed.junit = out.junit;  // An earlier report must go.
    return failed;
  };
  const auto dashes = std::find(arguments.begin(), arguments.end(), "--");
  std::string command;
  for (auto word = dashes; word != arguments.end() && ++word != arguments.end();)
    command += (command.empty() ? "" : " ") + shell_quoted(*word);
  arguments.erase(dashes, arguments.end());
  const std::optional<std::vector<std::string>> more = shell_words(more_options);
  if (!more)
    return wrong_usage(std::string(kExploreOptionsVariable) +
                       " must be one line of words for a shell. Close each quote, and put a line break, a $, "
                       "a bracket or an operator in single quotes.");
  arguments.insert(arguments.end(), more->begin(), more->end());
  std::reverse(arguments.begin(), arguments.end());
  try {
    app.parse(arguments);
  } catch (const CLI::CallForHelp&) {
    return exit_with(0, app.help());
  } catch (const CLI::ExtrasError& error) {
    return wrong_usage(unknown_option_problem(app).value_or(std::string(error.what()) +
                                                            ". The test's command goes after '--'."));
  } catch (const CLI::ParseError& error) {
    return wrong_usage(unknown_option_problem(app).value_or(error.what()));
  }
  if (const Status valid = take_promises(promises, out.settings.promises); !valid.ok())
    return wrong_usage(std::string(message_of(valid)));
  if (app.count("--jobs") == 0) {
    out.settings.jobs = std::min(usable_cores(), kMostJobs);
    out.settings.may_lower_jobs = true;
  }
  if (!out.settings.debugger.empty()) {
    out.settings.jobs = 1;
    out.settings.repeats = 0;
  }
  if (out.settings.out.empty()) out.settings.out = ".";
  const auto is_blank = [](const std::string& text) { return absl::StripAsciiWhitespace(text).empty(); };
  std::vector<std::string>& services = out.services;
  if (std::ranges::any_of(services, is_blank)) return wrong_usage("--service needs a command.");
  if (std::ranges::any_of(out.peers, is_blank)) return wrong_usage("--peer needs a command.");
  if (std::ranges::any_of(out.preparations, is_blank)) return wrong_usage("--prepare needs a command.");
  if (std::ranges::any_of(promises.checks, is_blank)) return wrong_usage("--check needs a command.");
  // The checks of the variable replace those of the command line.
  const auto replacing = static_cast<std::size_t>(std::ranges::count_if(
      *more, [](const std::string& word) { return word == "--check" || word.starts_with("--check="); }));
  const std::span checks(promises.checks);
  out.check = joined_checks(replacing > 0 && replacing < checks.size() ? checks.last(replacing) : checks);
  for (const auto& [name, script] : {std::pair("--test", &out.test), std::pair("--ready", &out.ready)}) {
    if (app.count(name) > 0 && is_blank(*script)) return wrong_usage(std::string(name) + " needs a command.");
  }
  if (!command.empty()) out.test = out.test.empty() ? command : command + " || exit; " + out.test;
  if (out.settings.has_late_input && out.load.empty())
    return wrong_usage("--late-input needs input from --load.");
  if (out.settings.has_input_faults && out.load.empty())
    return wrong_usage("--input-faults needs input from --load.");
  out.settings.tries_other_classes = app.count("--seed") > 0 && out.settings.debugger.empty();
  if (out.is_isolated && (!out.outside_ports.empty() || !out.outside_paths.empty() || out.checks_outside))
    return wrong_usage(
        "--isolated lets nothing out, so it excludes --outside-port, --outside-path and --outside-check.");
  if (out.checks_outside && (out.check.empty() || out.postgres || !out.peers.empty()))
    return wrong_usage(
        "--outside-check needs --check, and excludes --postgres and --peer, which run inside.");
  const bool runs_nothing = !out.merged.empty() || !out.recording.empty();
  if (runs_nothing && !command.empty()) return wrong_usage("--merge and --recording take no command.");
  if (!runs_nothing && services.empty())
    return wrong_usage(
        "Name the service with --service. For a test that has its clients in its own process, see 'wavetank "
        "test --faults'.");
  std::vector<std::string> serve = out.serve_options;
  serve.insert(serve.begin(), "serve");
  const Arguments parsed = parse_arguments(serve);
  if (parsed.command != Arguments::Command::serve) return exit_with(kExitUsage, parsed.error);
  const std::string objection = process::objection_to(out.ports, parsed.serve.session.cluster.brokers);
  return objection.empty() ? out : wrong_usage(objection);
}

}  // namespace wt::harness::cli
