// Joins a campaign's run and the supervisor of its processes.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/campaign/campaign_processes.h"
#include "harness/campaign/run_processes.h"
#include "harness/process/supervisor/supervisor.h"
#include "wavetank/process.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

// Throws an Error for what no process can have.
wt::harness::process::ServiceSpec spec_of_process(const std::string& name,
                                                  const std::vector<std::string>& command,
                                                  const ProcessOptions& options);

// Gives the run a supervisor, unless it has one. Throws a Problem.
void begin_processes(RunImpl& run);
// Returns null before begin_processes().
std::shared_ptr<wt::harness::process::Supervisor> supervisor_of(RunImpl& run);
wt::harness::process::Snapshots& snapshots_of(SharedProcesses& shared);
[[noreturn]] void fail_with(RunImpl& run, const std::string& name,
                            const wt::harness::process::Problem& problem);

class SupervisedProcesses final : public RunProcesses {
 public:
  explicit SupervisedProcesses(RunImpl& run);

  const std::shared_ptr<wt::harness::process::Supervisor>& supervisor() const { return supervisor_; }

  void on_bytes(std::uint64_t connection, std::string_view bytes) override {
    supervisor_->network().on_bytes(connection, bytes);
  }
  void on_closed(std::uint64_t connection, bool is_reset) override {
    supervisor_->network().on_closed(connection, is_reset);
  }
  void on_signal(const wt::FaultNotice& notice) override;
  void on_hit(std::uint64_t connection) override { supervisor_->on_rule_hit(connection); }
  void on_write(std::uint64_t connection) override {
    owners_.try_emplace(connection, supervisor_->network().owner_of(connection));
  }
  void run() override { supervisor_->run(); }
  wt::TimeNs next_due_ns() const override { return supervisor_->next_due_ns(); }
  bool is_before_input() const override { return supervisor_->is_before_input(); }
  wt::harness::process::RunLength& length() override { return supervisor_->length(); }

  void crash(int pid) override;
  void take_steps() override;
  void close_abandoned_connections() override;
  std::uint64_t exits() const override;
  std::uint64_t commits() const override;

  wt::harness::process::Remarks remarks() const override { return supervisor_->remarks(); }
  void add_to(search::Played& played) const override;
  void add_to(search::History& history) override;
  std::string dump_stacks() override;
  void keep_leavers() override { supervisor_->keep_leavers(); }
  void test_recovery(const search::RecoveryTest& test, search::Played& played) override;

 private:
  using Instance = wt::harness::process::Instance;

  void expire_departed();
  void wake_zombies();
  void watch_starts();
  // Instance N of the run's service I, both counted from 1, has the id I * 1000 + N in a history.
  int pid_of(const Instance& instance) const;

  RunImpl& run_;
  const std::shared_ptr<wt::harness::process::Supervisor> supervisor_;
  // The process behind each connection that one has written to.
  std::map<std::uint64_t, const wt::harness::process::Endpoint*> owners_;
  std::set<int> departed_;
  bool has_told_of_failure_ = false;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
