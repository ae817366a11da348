// Plays the runs of `explore`: it loads the input, starts the services and runs the check.
#pragma once

#include <list>

#include "harness/campaign/campaign_player.h"
#include "harness/campaign/process_api/peer_group.h"
#include "harness/cli/launch/staged_input.h"
#include "harness/search/run_folder.h"
#include "wavetank/process.h"

namespace wt::harness::launch {

struct ServiceSetup {
  wavetank::sim::Campaign campaign;  // Its cluster and its date are those of every run.
  std::vector<std::string> input;    // the files to load
  std::vector<std::string> services;
  wavetank::sim::ProcessOptions options;
  std::string check;  // These are shell commands, like the services.
  std::string test{};
  std::string ready{};
  std::vector<std::string> serve_options;
  bool postgres = false;
  std::vector<std::string> peers{};  // These two are shell commands as well.
  std::vector<std::string> preparations{};
  std::vector<std::string> outside_paths{};
  process::ChosenPorts ports{};
  bool is_isolated = false;
  bool checks_outside = false;
};

class ServicePlayer final : public search::Player {
 public:
  // It may make files in `folder`.
  ServicePlayer(ServiceSetup setup, std::string folder, const search::Settings& settings);

  search::Played play(const search::Script& script) override;
  bool has_input_file() const override { return !setup_.input.empty(); }
  std::optional<search::CheckOutput> check_without_work(std::size_t run) override;
  bool shares_outside() const override;
  bool has_postgres() const override { return setup_.postgres; }
  void release() override { player_->release(); }
  // Returns what the runs of all jobs have warned of since the last call, and the changes that were dropped.
  std::vector<std::string> new_warnings();
  void deliver_logs() const;
  bool has_logs() const;

 private:
  void serve(wavetank::sim::Run& run);
  const std::string& dumped_input(const search::Script& script, wavetank::TimePoint date);
  void release_input(wavetank::sim::Run& run, const std::string& stage) const;
  void add_partitions(wavetank::sim::Run& run, const std::string& stage) const;
  std::list<wavetank::sim::Process> start_services(wavetank::sim::Run& run, std::size_t number) const;
  void feed(wavetank::sim::Run& run, const std::vector<Stage>& stages, std::size_t number) const;
  void let_flow(wavetank::sim::Run& run, const Stage& stage, TimeNs& outage_seen_ns) const;
  void await_readiness(wavetank::sim::Run& run, const wavetank::sim::ProcessOptions& options) const;
  void load_stage(wavetank::sim::Run& run, const std::string& stage) const;
  search::CheckOutput check(wavetank::Cluster& cluster, std::size_t number, const std::string& run_dir) const;
  search::CheckOutput check_inside(wavetank::sim::RunImpl& run, wavetank::sim::PeerGroup& peers,
                                   std::size_t number) const;
  std::size_t number_of(std::size_t run) const;
  // Returns the command that runs a script in the working folder.
  std::vector<std::string> shell_command(const std::string& script) const;
  std::string own_folder() const;
  void load_input(wavetank::Cluster& cluster) const;

  ServiceSetup setup_;
  const std::string folder_;
  const search::Settings& settings_;
  std::vector<std::string> names_;  // Those of the services, and then those of the peers.
  wavetank::sim::PeerOptions peers_;
  const process::Sandbox sandbox_;
  std::set<std::string> told_;  // new_warnings() has returned these warnings and paths.
  std::pair<wavetank::TimePoint, std::string> dumped_;  // the input of the runs with this date
  std::shared_ptr<wavetank::sim::SharedProcesses> shared_;
  std::optional<wavetank::sim::FunctionPlayer> player_;
};

}  // namespace wt::harness::launch
