// The command line of `wavetank explore`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/explore/oracle.h"

namespace wt::harness::cli {

struct ExploreArguments {
  std::vector<std::string> command;
  std::vector<std::string> serve_options;  // for the cluster of each run
  explore::RoleOverrides overrides;
  explore::Policy policy;
  std::vector<std::string> only;
  bool pairs = false;
  bool list = false;
  std::size_t jobs = 1;
  std::int64_t repeats = 2;
  std::int64_t time_s = 0;     // 0: no limit
  std::int64_t timeout_s = 0;  // 0: it follows from the runs without faults
  std::int64_t shard = 0;
  std::int64_t shards = 1;
  std::string out = "found";
  std::string language;  // empty: it follows from the command
  bool json = false;
  std::string junit;
  std::vector<std::string> merged;
  std::string recording;

  // When this is set, the program prints `message` and exits.
  std::optional<int> exit_code;
  std::string message;
};

inline constexpr int kExitFailsWithoutFaults = 4;
inline constexpr int kExitNeverConnects = 8;
inline constexpr int kExitNeverEnds = 9;
inline constexpr int kExitNoService = 10;
inline constexpr int kExitInterrupted = 130;

// `arguments` are those after "explore".
ExploreArguments parse_explore_arguments(std::vector<std::string> arguments);

}  // namespace wt::harness::cli
