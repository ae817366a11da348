#include "harness/cli/scenario_arguments.h"

namespace wt::harness::cli {
namespace {

constexpr const char* kRunExamples =
    "Examples:\n"
    "  wavetank run scenarios/\n"
    "  wavetank run --story scenarios/zombie_producer.textproto\n"
    "  wavetank run --schema\n"
    "  wavetank run --sockets leader_dies.textproto -- pytest tests/\n"
    "\n"
    "Exit code 0: all went as told. 1: something was otherwise. 3: played again, it went another way.\n"
    "4: a file is damaged, not there or cannot be written. 5: an invariant was violated, or clients saw what "
    "must never be.\n"
    "6: something never ended. Of several files the highest code counts.";

constexpr const char* kFuzzExamples =
    "Examples:\n"
    "  wavetank fuzz --sweep\n"
    "  wavetank fuzz --sweep --passes 20 --workload my_service.textproto\n"
    "  wavetank fuzz --seeds 100000 --time 600\n"
    "  wavetank fuzz --seeds 1000000 --guided --time 36000\n"
    "  wavetank fuzz --seeds 1000000 --shard 3/64 --json > 3.jsonl\n"
    "  wavetank fuzz --merge *.jsonl\n"
    "\n"
    "What fails is grouped by what was violated; the first run of each group is made small and written to "
    "a\n"
    "scenario file, for 'wavetank run'. Exit codes are those of 'run', the highest one counts; 7: the "
    "process\n"
    "that played a run died; 143: SIGTERM has cut the search short.";

void add_fuzz(CLI::App& app, FuzzArguments& out) {
  CLI::App& fuzz_app = *app.add_subcommand("fuzz", "Search for mistakes: many runs with faults, each judged");
  fuzz_app.footer(kFuzzExamples);
  CLI::Option_group& what = *fuzz_app.add_option_group("What is played");
  CLI::Option* const sweep = what.add_flag(
      "--sweep", out.sweep, "Every single fault once: each point, each action, some of the passes");
  CLI::Option* const seeds =
      what.add_option("--seeds", out.seeds, "So many random plans")->check(CLI::PositiveNumber);
  what.add_option("--merge", out.merged,
                  "Nothing: sums up what the parts of a search have answered with --json");
  what.require_option(1);
  fuzz_app.add_option("--passes", out.passes, "With --sweep: so many passes of each point")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str()
      ->needs(sweep);
  fuzz_app.add_option("--workload", out.workload, "With --sweep: a scenario file with what clients do")
      ->needs(sweep);
  fuzz_app.add_option("--first", out.first_seed, "With --seeds: the first of them")
      ->capture_default_str()
      ->needs(seeds);
  CLI::Option* const guided = fuzz_app.add_flag(
      "--guided", out.guided,
      "With --seeds: go on from plans that brought the cluster to something new. For long searches");
  guided->needs(seeds);
  fuzz_app
      .add_option_function<std::string>(
          "--shard",
          [&out](const std::string& text) {
            const std::size_t slash = text.find('/');
            const bool numbers =
                text.find_first_not_of("0123456789/") == std::string::npos && text.size() < 20;
            const bool whole = numbers && slash != std::string::npos && slash > 0 &&
                               slash + 1 < text.size() && text.find('/', slash + 1) == std::string::npos;
            if (whole) out.shard = std::stoull(text);
            if (whole) out.shards = std::stoull(text.substr(slash + 1));
            if (!whole || out.shard >= out.shards)
              throw CLI::ValidationError("--shard", "'" + text + "' is no part such as 0/8 … 7/8");
          },
          "Only this part of all runs, for many machines: 0/8 to 7/8")
      ->excludes(guided);
  fuzz_app.add_option("--jobs", out.jobs, "Processes at once; by default one for each core")
      ->check(CLI::Range(0, 1024));
  fuzz_app
      .add_option("--twice-every", out.twice_every,
                  "Of so many runs one is played again and must go the same way; 1: each")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 32))
      ->capture_default_str();
  fuzz_app.add_option("--time", out.time_s, "End after so many seconds")->check(CLI::Range(0, 864'000));
  fuzz_app.add_flag("--stop", out.stop, "End with the first failure");
  fuzz_app.add_option("--shrink", out.shrinking_runs, "Play at most so many runs to make a failure small")
      ->check(CLI::Range(0, 100'000))
      ->capture_default_str();
  fuzz_app.add_option("--out", out.out, "Folder for the scenarios of what is found")->capture_default_str();
  fuzz_app.add_flag("--json", out.json, "Answer as JSON objects: one for each finding, one at the end");
}

}  // namespace

void add_scenario_commands(CLI::App& app, Arguments& out) {
  CLI::App& run_app = *app.add_subcommand("run", "Play scenario files in virtual time, each twice");
  run_app.footer(kRunExamples);
  CLI::Option* const files = run_app.add_option("file", out.run.files, "Scenario files, or folders of them");
  run_app.add_flag("--story", out.run.story, "Tell what happened also when all went well");
  run_app.add_flag("--trace", out.run.trace, "Print the last events of a run that went wrong");
  run_app.add_flag("--json", out.run.json, "Answer as one JSON object a file");
  run_app.add_flag("--schema", out.run.schema, "Print what a scenario file may say")->excludes(files);
  run_app.add_flag("--sockets", out.run.sockets,
                   "Play one file once, in real time and behind sockets, with clients of yours: those that "
                   "'-- COMMAND' starts,\nor whoever connects to the addresses of the first line");
  run_app.add_option("--record", out.run.record,
                     "Write a recording of one file, for 'wavetank replay' and 'report'");
  CLI::App& explain_app = *app.add_subcommand("explain", "Tell scenario files in words");
  explain_app.footer("Examples:\n  wavetank explain scenarios/zombie_producer.textproto");
  explain_app.add_option("file", out.run.files, "Scenario files, or folders of them")->required();
  CLI::App& format_app = *app.add_subcommand("fmt", "Bring scenario files into the usual form");
  format_app.footer("Examples:\n  wavetank fmt scenarios/\n  wavetank fmt --check scenarios/");
  format_app.add_option("file", out.format.files, "Scenario files, or folders of them")->required();
  format_app.add_flag("--check", out.format.check, "Only say which are not, with exit code 1");
  CLI::App& judge_app = *app.add_subcommand("judge", "Judge what clients of any cluster have seen");
  judge_app.footer(
      "Examples:\n  wavetank judge history.jsonl\n  wavetank judge - < history.jsonl\n"
      "\n"
      "A history has one JSON object a line, in the order in which things happened: docs/scenarios.md.\n"
      "Exit code 0: nothing is wrong. 4: the history is damaged. 5: clients saw what must never be.");
  judge_app.add_option("file", out.judge.file, "The history; '-' is standard input")->required();
  judge_app.add_flag("--json", out.judge.json, "Answer as one JSON object");
  add_fuzz(app, out.fuzz);
}

Status take_scenario_command(const CLI::App& app, Arguments& out) {
  if (app.got_subcommand("run")) out.command = Arguments::Command::run;
  if (app.got_subcommand("explain")) out.command = Arguments::Command::explain;
  if (app.got_subcommand("fmt")) out.command = Arguments::Command::format;
  if (app.got_subcommand("judge")) out.command = Arguments::Command::judge;
  if (app.got_subcommand("fuzz")) out.command = Arguments::Command::fuzz;
  if (out.command == Arguments::Command::run && out.run.files.empty() && !out.run.schema) {
    out.command = Arguments::Command::none;
    return make_status(StatusCode::kInvalidArgument, "run: name scenario files, or a folder of them.");
  }
  const RunArguments& run = out.run;
  const bool plays = out.command == Arguments::Command::run;
  if (plays && run.sockets && run.files.size() != 1)
    return make_status(StatusCode::kInvalidArgument, "run: with --sockets there is one file.");
  if (plays && !run.sockets && !run.command.empty())
    return make_status(StatusCode::kInvalidArgument, "run: a command takes part with --sockets only.");
  return ok_status();
}

}  // namespace wt::harness::cli
