// The command line of the `wavetank` program, parsed into plain values. Does nothing but parse.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/check/exit_codes.h"
#include "harness/core/journal/resume_point.h"
#include "harness/host/session/session.h"

namespace wt::harness::cli {

struct TopicArgument {
  std::string name;
  std::int32_t partitions = -1;          // -1: the cluster's default
  std::int32_t replication_factor = -1;  // -1: the cluster's default
  std::string entry_format{};
};

struct DataArguments {
  std::vector<std::string> load_files;
  bool shift_timestamps = false;
  std::string key_separator;
  std::string file;  // It is loaded at the start, and saved after changes and at exit.
};

struct ResumeArguments {
  std::string file;  // Without one, a new cluster starts.
  ResumeLimit limit;
  bool has_clock = false;  // The user has chosen one.
};

struct DumpArguments {
  std::string control;
  std::string out;
  std::vector<std::string> topics;
};

struct ServeArguments {
  SessionOptions session;
  DataArguments data;
  ResumeArguments resume;
  std::uint16_t control_port = 0;
  bool has_control_port = false;  // The user has asked for it.
  std::vector<TopicArgument> topics;
  std::string ready_file;
  bool exit_with_parent = false;
  bool follow = false;  // the story goes to standard error
  // Run beside the cluster, which ends with it; empty: the cluster serves until a signal comes.
  std::vector<std::string> command;
};

struct ReplayArguments {
  std::string file;
  bool json = false;
};

struct DemoArguments {
  bool once = false;
};

struct InspectArguments {
  std::string file;
  std::uint64_t most = 0;  // entries; 0: all
  bool story = false;      // what happened, instead of the entries
  bool storage = false;    // The storage at the end of the run is printed instead of the entries.
};

struct ReportArguments {
  std::string file;
  std::string out;  // the page
};

struct RunArguments {
  std::vector<std::string> files;  // or folders
  bool json = false;
  bool story = false;                // also of what went well
  bool trace = false;                // the last events of what did not
  bool schema = false;               // print that and nothing else
  bool sockets = false;              // with clients from outside …
  std::vector<std::string> command;  // … that this starts; empty: they come by themselves
  std::string record;                // a file for the recording of that; empty: none
};

struct FormatArguments {
  std::vector<std::string> files;
  bool check = false;  // change nothing
};

struct JudgeArguments {
  std::string file;  // "-": standard input
  bool json = false;
  bool allows_unchecked_loss = false;
};

struct FuzzArguments {
  bool sweep = false;
  std::string workload;  // of the sweep: a scenario file; empty: the built-in one
  std::uint64_t passes = 4;
  std::uint64_t seeds = 0;  // random plans, if it is no sweep
  bool guided = false;      // plans that showed something new are changed and played again
  std::uint64_t first_seed = 1;
  std::string log_kind = "shared";
  std::uint64_t shard = 0;  // plays only each `shards`-th run, beginning with this one
  std::uint64_t shards = 1;
  int jobs = 0;  // 0: one for each core
  std::uint64_t twice_every = 16;
  std::int64_t time_s = 0;  // at most; 0: to the end
  bool stop = false;        // with the first failure
  int shrinking_runs = 500;
  std::string out = "found";
  bool json = false;
  std::vector<std::string> merged;  // instead of playing: what parts have answered as JSON
};

struct ConvertArguments {
  std::string file;
  std::string out;                   // Without it, the scenario goes to standard output.
  std::string check;                 // With it, the scenario is shrunk.
  std::vector<std::string> matches;  // They name the record to shrink to, and its outputs.
  bool json = false;
};

struct Arguments {
  // `none`: exit at once with `exit_code`, after printing `out` and `error`.
  enum class Command : std::uint8_t {
    none,
    serve,
    dump,
    replay,
    demo,
    inspect,
    report,
    run,
    explain,
    format,
    judge,
    convert,
    fuzz,
    version
  };
  Command command = Command::none;
  int exit_code = 0;
  std::string out;
  std::string error;
  ServeArguments serve;
  DumpArguments dump;
  ReplayArguments replay;
  DemoArguments demo;
  InspectArguments inspect;
  RunArguments run;  // also of explain
  FormatArguments format;
  JudgeArguments judge;
  ConvertArguments convert;
  FuzzArguments fuzz;
  ReportArguments report;
};

// `arguments` without the program's name.
Arguments parse_arguments(std::vector<std::string> arguments);

// "name", "name:partitions" or "name:partitions:replication_factor".
StatusOr<TopicArgument> parse_topic(const std::string& text);

}  // namespace wt::harness::cli
