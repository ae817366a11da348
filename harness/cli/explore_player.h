// One run of the declared services in virtual time.
#pragma once

#include "harness/api/campaign_processes.h"
#include "harness/cli/explore_arguments.h"

namespace wt::harness::cli {

struct VirtualRun {
  explore::History history;
  std::optional<explore::CheckOutput> check;
  std::string failure;  // The name of the campaign's check that has ended the run, such as "process.child".
  std::string failure_text;
  std::string output;  // What the services have printed.
  std::string recording;
  process::Remarks remarks;
  std::map<std::string, std::uint64_t> passes;  // How often each fault of a process was possible.
  wavetank::sim::RunImpl::Sequels sequels;
  bool missed_fault = false;
};

class VirtualPlayer {
 public:
  enum class Mode : std::uint8_t { usual, varied, check_only };

  // `input` has the files to load, and `folder` is for this player alone. Its runs get the numbers from
  // `first_run` on, in steps of --jobs.
  VirtualPlayer(const ExploreArguments& arguments, std::vector<std::string> input, std::string folder,
                std::size_t first_run);

  // The steps of faults are taken at least until `work_end_ns`.
  VirtualRun play(const explore::Trial& trial, TimeNs work_end_ns = 0, Mode mode = Mode::usual);
  void drop_snapshots() { shared_.snapshots.clear(); }

 private:
  void serve(wavetank::sim::RunImpl& impl, wavetank::sim::Run& run, const explore::Trial& trial,
             TimeNs work_end_ns, VirtualRun& played) const;
  std::optional<explore::CheckOutput> check(const std::string& run_dir) const;

  const ExploreArguments& arguments_;
  const std::vector<std::string> input_;
  const std::string folder_;
  const wavetank::Options options_;
  std::size_t run_;
  wavetank::sim::SharedProcesses shared_;
};

}  // namespace wt::harness::cli
