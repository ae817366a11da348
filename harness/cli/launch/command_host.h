// Runs the test of a search in real time as a command.
#pragma once

#include <utility>

#include "harness/cli/launch/command_run.h"

namespace wt::harness::launch {

class CommandHost final : public search::TestHost {
 public:
  // The setup's clock log must not exist yet.
  CommandHost(CommandSetup setup, const search::Settings& settings)
      : setup_(std::move(setup)), settings_(settings), clock_log_(setup_.clock_log) {}
  CommandHost(const CommandHost&) = delete;
  CommandHost& operator=(const CommandHost&) = delete;
  // With a shared clock it prints the time skipped, which is the search's last line.
  ~CommandHost() override;

  bool takes_over_process() const override { return true; }
  search::RunEnd perform(const search::RealRun& run) override { return perform_run(setup_, run); }
  std::optional<search::SearchError> object_to(const search::RealRun& run,
                                               const search::RunEnd& end) const override;
  void poll() override { tell_of_clocks(); }

 private:
  void tell_of_clocks();

  const CommandSetup setup_;
  const search::Settings& settings_;
  ClockLog clock_log_;
};

}  // namespace wt::harness::launch
