#include "harness/cli/scenario_arguments.h"

#include <limits>

namespace wt::harness::cli {
namespace {

constexpr const char* kRunExamples =
    "Examples:\n"
    "  wavetank run scenarios/\n"
    "  wavetank run --story scenarios/zombie_producer.textproto\n"
    "  wavetank run --schema\n"
    "  wavetank run --sockets leader_dies.textproto -- pytest tests/\n"
    "\n"
    "Exit codes (with several files, the highest one):\n"
    "  0  The scenario passed.\n"
    "  1  An expectation failed.\n"
    "  3  The run was not deterministic.\n"
    "  4  A file is missing or damaged, or cannot be written.\n"
    "  5  An invariant or a safety check failed.\n"
    "  6  A liveness check failed.";

constexpr const char* kFuzzExamples =
    "Examples:\n"
    "  wavetank fuzz --sweep\n"
    "  wavetank fuzz --sweep --passes 20 --workload my_service.textproto\n"
    "  wavetank fuzz --seeds 100000 --time 600\n"
    "  wavetank fuzz --seeds 1000000 --guided --time 36000\n"
    "  wavetank fuzz --seeds 1000000 --shard 3/64 --json > 3.jsonl\n"
    "  wavetank fuzz --merge *.jsonl\n"
    "\n"
    "Failures are grouped by the check that failed. The first run of each group is shrunk and written as a\n"
    "scenario file for 'wavetank run'. The exit code is the highest one of 'run' among the failures, 7 if a\n"
    "worker process died, or 143 if SIGTERM ended the search.";

constexpr const char* kConvertExamples =
    "Examples:\n"
    "  wavetank convert run.wtj -o run.textproto\n"
    "  wavetank convert found/lost.wtj --shrink lost -o lost_order.textproto\n"
    "  wavetank convert run.wtj --shrink duplicate --match orders-0@7 --match 'invoice 8'\n"
    "\n"
    "Simulated clients do what the recorded ones did, and the scenario expects what was seen.\n"
    "\n"
    "Exit codes:\n"
    "  0  The scenario has the faults and results of the recording. Notes name what it leaves out.\n"
    "  1  The check of --shrink does not fail or cannot be told, so the whole scenario was written.\n"
    "  3  It was written, but does not reproduce the recording, or does so only in part.\n"
    "  4  The recording is missing, damaged or partial, or the scenario cannot be written.";

void add_convert(CLI::App& app, ConvertArguments& out) {
  CLI::App& convert_app = *app.add_subcommand("convert", "Turn a recording into a scenario file, and run it");
  convert_app.footer(kConvertExamples);
  convert_app.add_option("file", out.file, "The recording of a test, a campaign or a finding")->required();
  convert_app.add_option("-o,--out", out.out, "The scenario file. Without it, the scenario is printed")
      ->option_text("FILE");
  convert_app
      .add_option("--shrink", out.check,
                  "Shrink the scenario while this check fails: lost[:TOPIC], duplicate[:TOPIC], or one that "
                  "'wavetank run' reports, such as history.lost")
      ->option_text("CHECK");
  convert_app
      .add_option("--match", out.matches,
                  "The record to shrink to, by a text in its key or value or as TOPIC-PARTITION@OFFSET. "
                  "Repeat it to name its outputs")
      ->allow_extra_args(false)
      ->check([](const std::string& text) { return text.empty() ? "The text is empty." : ""; })
      ->option_text("TEXT");
  convert_app.add_flag("--json", out.json, "Also print the result as one JSON object")->needs("--out");
}

void add_fuzz(CLI::App& app, FuzzArguments& out) {
  CLI::App& fuzz_app =
      *app.add_subcommand("fuzz", "Search for bugs by checking many runs with injected faults");
  fuzz_app.footer(kFuzzExamples);
  CLI::Option_group& what = *fuzz_app.add_option_group("What to run (choose one)");
  CLI::Option* const sweep =
      what.add_flag("--sweep", out.sweep, "Inject one fault per run, at every fault point and request");
  CLI::Option* const seeds =
      what.add_option("--seeds", out.seeds, "Run this many generated scenarios")
          ->check(CLI::Range(std::int64_t{1}, std::numeric_limits<std::int64_t>::max()));
  what.add_option("--merge", out.merged, "Run nothing, and merge the --json outputs of several shards")
      ->option_text("FILE...");
  what.require_option(1);
  fuzz_app
      .add_option("--passes", out.passes, "With --sweep, how many occurrences of each fault point to try")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str()
      ->needs(sweep);
  fuzz_app.add_option("--workload", out.workload, "With --sweep, a scenario file to use as the workload")
      ->option_text("FILE")
      ->needs(sweep);
  fuzz_app.add_option("--first", out.first_seed, "With --seeds, the first seed")
      ->capture_default_str()
      ->needs(seeds);
  CLI::Option* const guided = fuzz_app.add_flag(
      "--guided", out.guided,
      "With --seeds, mutate the scenarios that reached new states. This suits long searches");
  guided->needs(seeds);
  fuzz_app.add_option("--log-kind", out.log_kind, "With --seeds, the log kind of the clusters")
      ->check(CLI::IsMember({"shared", "replicated"}))
      ->capture_default_str()
      ->needs(seeds);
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
          "Run only shard I of N, such as 0/8 to 7/8, to spread a search over machines")
      ->option_text("I/N")
      ->excludes(guided);
  fuzz_app
      .add_option("--jobs", out.jobs, "Number of worker processes. Without it, there is one for each core")
      ->check(CLI::Range(0, 1024));
  fuzz_app
      .add_option("--twice-every", out.twice_every, "Repeat every Nth run to check that it is deterministic")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 32))
      ->capture_default_str();
  fuzz_app.add_option("--time", out.time_s, "Stop after this many seconds")
      ->option_text("SECONDS")
      ->check(CLI::Range(0, 864'000));
  fuzz_app.add_flag("--stop", out.stop, "Stop at the first failure");
  fuzz_app.add_option("--shrink", out.shrinking_runs, "Spend at most this many runs on shrinking a failure")
      ->check(CLI::Range(0, 100'000))
      ->capture_default_str();
  fuzz_app.add_option("--out", out.out, "Folder for the scenario files of failures")
      ->option_text("FOLDER")
      ->capture_default_str();
  fuzz_app.add_flag("--json", out.json, "Print one JSON object for each failure, and one summary");
}

}  // namespace

void add_scenario_commands(CLI::App& app, Arguments& out) {
  CLI::App& run_app = *app.add_subcommand("run", "Run scenario files in virtual time, each twice");
  run_app.footer(kRunExamples);
  CLI::Option* const files = run_app.add_option("file", out.run.files, "Scenario files, or folders of them");
  run_app.add_flag("--story", out.run.story, "Print the event timeline even if the scenario passes");
  run_app.add_flag("--trace", out.run.trace, "Print the last events of a run that failed");
  run_app.add_flag("--json", out.run.json, "Print one JSON object for each file");
  run_app.add_flag("--schema", out.run.schema, "Print the Protobuf definition of scenario files")
      ->excludes(files);
  run_app.add_flag("--sockets", out.run.sockets,
                   "Run one file once, in real time and with sockets, for your own clients: those that "
                   "'-- COMMAND' starts, or any that connect to the addresses in the first line of output");
  run_app
      .add_option("--record", out.run.record,
                  "Write a recording of one file, for 'wavetank replay' and 'report'")
      ->option_text("FILE");
  CLI::App& explain_app = *app.add_subcommand("explain", "Describe scenario files in plain sentences");
  explain_app.footer(
      "Examples:\n  wavetank explain scenarios/zombie_producer.textproto\n\n"
      "The exit code is 4 if a file cannot be read.");
  explain_app.add_option("file", out.run.files, "Scenario files, or folders of them")->required();
  CLI::App& format_app = *app.add_subcommand("fmt", "Format scenario files");
  format_app.footer(
      "Examples:\n  wavetank fmt scenarios/\n  wavetank fmt --check scenarios/\n\n"
      "The exit code is 4 if a file cannot be read or written.");
  format_app.add_option("file", out.format.files, "Scenario files, or folders of them")->required();
  format_app.add_flag("--check", out.format.check,
                      "Change nothing. List the unformatted files, and exit with 1 if there are any");
  CLI::App& judge_app =
      *app.add_subcommand("judge", "Check the history that clients of any cluster have recorded");
  judge_app.footer(
      "Examples:\n  wavetank judge history.jsonl\n  wavetank judge - < history.jsonl\n"
      "\n"
      "A history has one JSON object per line, in the order of the events.\n"
      "The exit code is 0 if all checks pass, 4 if the history is damaged, 5 if a safety check fails,\n"
      "and 11 if the history has too little information to check for lost records.");
  judge_app
      .add_option_function<std::string>(
          "--allow", [&out](const std::string&) { out.judge.allows_unchecked_loss = true; },
          "With unchecked-loss, pass a history that is partial on purpose")
      ->check(CLI::IsMember({"unchecked-loss"}))
      ->option_text("NAME");
  judge_app.add_option("file", out.judge.file, "The history; '-' is standard input")->required();
  judge_app.add_flag("--json", out.judge.json, "Print the result as one JSON object");
  add_convert(app, out.convert);
  add_fuzz(app, out.fuzz);
}

Status take_scenario_command(const CLI::App& app, Arguments& out) {
  if (app.got_subcommand("run")) out.command = Arguments::Command::run;
  if (app.got_subcommand("explain")) out.command = Arguments::Command::explain;
  if (app.got_subcommand("fmt")) out.command = Arguments::Command::format;
  if (app.got_subcommand("judge")) out.command = Arguments::Command::judge;
  if (app.got_subcommand("convert")) out.command = Arguments::Command::convert;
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
