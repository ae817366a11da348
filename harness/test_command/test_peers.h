// `--postgres` and `--peer`. The servers run in the tree of the test command, so that they share its loopback
// and reach its clusters. Their files are always private to the run.
#pragma once

#include <optional>
#include <string>

#include "harness/process/supervisor/program.h"
#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// With this option, `wavetank test` inside the simulation starts the peers in the folder that follows, and
// then becomes the command.
inline constexpr const char* kStartPeersOption = "--start-peers";
// The peers' warnings are SharedLines in this file of the simulation's folder.
inline constexpr const char* kPeerWarnings = "/.peer-warnings";

// Returns the parts that the URL has as PGUSER, PGPASSWORD, PGPORT and PGDATABASE, or nothing for a wrong
// one.
std::optional<process::Variables> parse_postgres_url(const std::string& url);

// These three may throw a process::Problem. The first makes TestRun::prepared_database(), and returns an exit
// code.
int prepare_database(const TestRun& run);
// Gives the simulation's folder a fresh database, and the command the variables for it.
void add_database(const TestRun& run, const std::string& simulation, process::Variables& variables);
// Runs inside. Returns whether all peers listen, and else has said why not.
bool start_peers(const TestRun& run, const std::string& folder);

}  // namespace wt::harness::launch
