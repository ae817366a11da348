// The part of a run in which its function has real clients. A run begins and ends in virtual time on its
// caller's thread. From the first address on, the cluster has a thread and follows the scheduler's clock.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "harness/check/traffic/taps.h"
#include "harness/host/session/session.h"
#include "harness/search/player.h"
#include "wavetank/types.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

class RunImpl;

class RealClients final : private wt::harness::Stepper {
 public:
  // Both must outlive it, and the process must be below the scheduler.
  RealClients(RunImpl& run, wt::harness::traffic::Taps& taps);
  RealClients(const RealClients&) = delete;
  RealClients& operator=(const RealClients&) = delete;
  ~RealClients() override;

  void begin();
  // The function has returned. This names what it has left behind, and the defects that its clients have met.
  void end(wt::harness::search::Played& played);

  // These two put the time limit of the function off.
  void sleep(Duration time);
  void allow_wait(Duration timeout);
  // Whether the function has passed that limit, and its run has failed.
  bool is_overdue() const noexcept { return is_overdue_; }

  void note_heal();
  // A stall explains a failure only if it has lasted until the function gave up.
  void note_wait(bool has_succeeded);
  void note_failure();

 private:
  struct Stall {
    std::string defect;
    std::size_t commits = 0;  // The history had so many when it was seen.
  };

  wt::TimeNs next_step_ns() const override;
  void step() override;
  void stop_flow();
  void await_leftovers();
  std::string open_clients() const;
  Stall find_stall() const;

  RunImpl& run_;
  wt::harness::Session& session_;
  const wt::harness::traffic::History& history_;
  const wt::TimeNs began_ns_;
  std::atomic<wt::DurationNs> slept_ns_ = 0;
  std::atomic<wt::DurationNs> longest_wait_ns_ = 0;
  std::atomic<bool> is_overdue_ = false;
  wt::TimeNs overdue_ns_ = 0;
  Stall stall_;
  std::size_t first_late_request_ =
      SIZE_MAX;  // No fault reaches this request of the history, or a later one.
  bool is_flowing_ = false;
};

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
