// The place where the processes of a campaign's run connect and where its time passes. Their connections are
// outside connections of the cluster without sockets.
#pragma once

#include <set>

#include "harness/campaign/campaign_run.h"
#include "harness/campaign/run_processes.h"
#include "harness/host/session/session.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

class RunPort final : private wt::harness::Guest, private wt::harness::process::Surroundings {
 public:
  // It is the current port of this thread until it is destroyed.
  explicit RunPort(sim::RunImpl& run);
  RunPort(const RunPort&) = delete;
  RunPort& operator=(const RunPort&) = delete;
  ~RunPort() override;
  // Returns the port of the run on this thread, or null.
  static RunPort* current() noexcept;

  std::uint64_t seed() const { return kernel_.seed(); }
  std::int64_t now_ns() const override { return kernel_.now(); }
  // Runs the cluster and the processes until `done` holds, the run has failed or the limit is reached.
  void run_until(const std::function<bool()>& done, std::int64_t limit_ns);
  void write(std::uint64_t connection, std::string_view bytes) override;
  void close(std::uint64_t connection) override;
  void note_event(const std::string& who, const std::string& what) override { run_.note_event(who, what); }
  void note_failure(const std::string& check, const std::string& what) override {
    run_.note_failure(check, what);
  }
  bool failed() const override { return run_.failed() || kernel_.finding().has_value(); }

  // Only a failure ends it early, which lets processes run ahead of the cluster.
  void sleep_until(wt::TimeNs time_ns);
  // Ends at the next activity of a process, or when it is time to look at a condition again. The caller does
  // nothing before `passive_until_ns`, unless there has been an activity or a rule has hit.
  void await_activity(wt::TimeNs deadline_ns, wt::TimeNs passive_until_ns = 0);
  // Ends the program if the run has failed.
  void raise_failure();
  // The port keeps the processes until the run ends.
  void attach_processes(std::unique_ptr<sim::RunProcesses> processes);
  sim::RunProcesses* processes() const { return processes_.get(); }
  wt::harness::process::Surroundings& surroundings() { return *this; }
  sim::RunImpl& run_impl() const { return run_; }

 private:
  std::uint64_t connect_listener(std::size_t listener) override;
  bool offer_fault(wt::harness::faults::Kind kind, const wt::harness::faults::Moment& moment,
                   wt::harness::faults::KindSet sequels) override {
    return run_.process_fault(kind, moment, sequels);
  }
  wt::TimeNs passive_until_ns() const override;
  bool is_woken() const;
  void on_outputs(std::vector<wt::harness::Output>& outputs) override;
  void run() override;
  bool has_input() const override { return has_input_; }
  wt::TimeNs next_due() const override;
  void deliver(wt::harness::EntryKind kind, wt::ConnectionId connection, wt::Slice bytes = {});

  sim::RunImpl& run_;
  wt::harness::SimulatedCluster& simulated_;
  wt::harness::Runner& runner_;
  wt::Kernel& kernel_;
  RunPort* const outer_;
  std::unique_ptr<sim::RunProcesses> processes_;
  bool has_input_ = false;
  std::vector<wt::ConnectionId> blocked_;
  std::set<wt::ConnectionId> closed_;       // The client has closed them, and the broker has not.
  std::vector<wt::ConnectionId> to_reset_;  // They were written to after the client had closed them.
  wt::TimeNs sleeps_until_ns_ = 0;
  std::optional<wt::TimeNs> activity_before_sleep_ns_;  // It is there if an activity ends the sleep.
};

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
