// The command line of `wavetank explore`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/process/services/run_settings.h"
#include "harness/search/settings.h"

namespace wt::harness::cli {

struct ExploreArguments {
  std::vector<std::string> serve_options;  // for the cluster of each run
  search::Settings settings;
  std::vector<std::string> services;  // These and the next three are shell commands.
  std::string check;
  std::string test;
  std::string ready;
  std::vector<std::string> load;
  bool postgres = false;
  std::vector<std::string> peers;  // These and the preparations are shell commands.
  std::vector<std::string> preparations;
  std::vector<std::uint16_t> outside_ports;
  std::vector<std::string> outside_paths;  // They are canonical.
  bool is_isolated = false;
  bool checks_outside = false;
  process::ChosenPorts ports;
  std::optional<TimeNs> date_ns;
  std::int64_t spin_limit_s = 0;  // For these three, 0 stands for the default.
  std::uint64_t memory_limit_mib = 0;
  std::uint64_t file_limit_mib = 0;
  std::string language;  // empty: it follows from the services
  bool json = false;
  std::string junit;
  std::string known;
  std::vector<std::string> merged;
  std::string recording;

  // When this is set, the program prints `message` and exits.
  std::optional<int> exit_code;
  std::string message;
};

// It holds further options, for a search that a script or a build tool starts.
inline constexpr const char* kExploreOptionsVariable = "WAVETANK_EXPLORE_OPTIONS";

// `arguments` are those after "explore". `more_options` is split as by a shell, and has the last word.
ExploreArguments parse_explore_arguments(std::vector<std::string> arguments,
                                         const std::string& more_options = "");

}  // namespace wt::harness::cli
