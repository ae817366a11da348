// All that a campaign knows of the simulated processes of a run. harness/campaign/process_api implements it,
// and attaches it to the run's port when the program starts its first process.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/search/player.h"
#include "sim/faults/rules.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

class RunProcesses {
 public:
  // The snapshots, which outlive runs.
  class Cache {
   public:
    virtual ~Cache() = default;
    virtual void clear() = 0;
  };

  virtual ~RunProcesses() = default;

  // --- as clients of the cluster ---
  virtual void on_bytes(std::uint64_t connection, std::string_view bytes) = 0;
  virtual void on_closed(std::uint64_t connection, bool is_reset) = 0;
  // A rule kills, pauses or resumes the process behind a connection.
  virtual void on_signal(const wt::FaultNotice& notice) = 0;
  // Any rule has hit a request of the connection.
  virtual void on_hit(std::uint64_t connection) = 0;
  // Any client has written to the connection.
  virtual void on_write(std::uint64_t connection) = 0;
  virtual void run() = 0;
  virtual wt::TimeNs next_due_ns() const = 0;
  // Whether no service has asked for input yet, and no test has begun.
  virtual bool is_before_input() const = 0;
  virtual wt::harness::process::RunLength& length() = 0;

  // --- faults ---
  // Takes the id that an instance has in the history.
  virtual void crash(int pid) = 0;
  // Follows up the instances that have ended or are paused. The cluster must stand still.
  virtual void take_steps() = 0;
  // These three serve search::OutageHost.
  virtual void close_abandoned_connections() = 0;
  virtual std::uint64_t exits() const = 0;
  virtual std::uint64_t commits() const = 0;

  // --- the run's result ---
  virtual wt::harness::process::Remarks remarks() const = 0;
  virtual void add_to(wt::harness::search::Played& played) const = 0;
  virtual void add_to(wt::harness::search::History& history) = 0;
  // The services whose Process has been destroyed stay for test_recovery().
  virtual void keep_leavers() = 0;
  // Returns what the runtimes print about their threads. Their processes may die of that.
  virtual std::string dump_stacks() = 0;
  virtual void test_recovery(const wt::harness::search::RecoveryTest& test,
                             wt::harness::search::Played& played) = 0;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
