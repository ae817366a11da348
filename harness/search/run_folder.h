// The folder through which explore and the clusters of one run talk to each other.
//
// Every cluster that starts below an explored command finds the folder in WAVETANK_EXPLORE, whether explore
// or a fixture of the test has started it. The clusters are numbered from 0 in the order of their start.
//
//   plan.json              the faults of the run, the cluster that arms them, and the service to start
//   command                the process id of the user's command
//   files/                 WAVETANK_RUN_DIR
//   service-output         what the processes that a cluster has started have printed
//   service-failed         It exists once the declared service has ended by itself.
//   checks                 the process ids of --check, in the format of `processes`
//   over                   It exists once no cluster has to wait for explore any more.
//   cluster-N/run.wtj      the recording
//   cluster-N/processes    which process owns each connection and what happened to it, as JSON lines
//   cluster-N/ready.json   the cluster's process id (0 in the library), and its addresses
//   cluster-N/closing      The test is done with the cluster, which stays until `ending.json` exists.
//   cluster-N/restart      It asks the cluster to start a service that the test has stopped again.
//   cluster-N/dump         It asks the cluster to write `dump.jsonl`, and then its error to `dumped`.
//   cluster-N/ending.json  what happened after the test, including the output of --check
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/host/system/scratch.h"
#include "harness/search/names.h"
#include "sim/kernel/status.h"

namespace wt::harness::search {

inline constexpr const char* kRunFolderVariable = "WAVETANK_EXPLORE";

std::string cluster_folder(const std::string& run_folder, std::size_t number);
// Creates the next such folder. That is atomic, so clusters that start together get different numbers.
std::optional<std::size_t> claim_cluster_number(const std::string& run_folder);
std::string user_folder(const std::string& run_folder);
// Creates both folders, and returns the variables that the user's processes get, as NAME=VALUE.
std::vector<std::string> prepare_run_folder(const std::string& run_folder, std::size_t run);
// Adds the variables, this process as the run's root and the time to the plan.
bool write_plan(const std::string& run_folder, json::object plan, const std::vector<std::string>& variables);
bool file_exists(const std::string& path);

StatusOr<History> history_of_cluster(const std::string& run_folder, std::size_t number);
// Whether a client has sent a request to any cluster of the run.
bool has_clients(const std::string& run_folder);

using harness::Scratch;

}  // namespace wt::harness::search
