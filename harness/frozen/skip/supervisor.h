// Runs a shared clock for the descendants of this process, and skips the time in which all of them are
// waiting.
//
// The supervisor has no thread. Time is skipped only inside run_until(), so the caller's own work counts as
// busy.
#pragma once

#include <signal.h>

#include <functional>
#include <memory>

#include "harness/frozen/skip/clock_folder.h"
#include "harness/frozen/skip/descendants.h"
#include "harness/frozen/skip/jumps.h"
#include "harness/frozen/skip/peer_watch.h"

namespace wt::harness::skip {

class Supervisor {
 public:
  // It receives each warning once.
  using Warn = std::function<void(const Obstacle&)>;

  // It makes this process adopt orphans, which the caller must collect. The error is a sentence.
  static StatusOr<std::unique_ptr<Supervisor>> create(Exemptions exemptions, Warn warn);
  Supervisor(std::unique_ptr<ClockFolder> folder, Exemptions exemptions, Warn warn);
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;
  ~Supervisor();

  // Every child must be started with these variables (NAME=VALUE).
  std::vector<std::string> variables() const { return folder_->variables(); }
  // The shared monotonic clock, and how far it is ahead of the machine's.
  TimeNs now_ns() const;
  DurationNs skipped_ns() const;

  // Returns one of the blocked `signals` when it arrives. It returns nothing once the shared clock has
  // reached the deadline, once the real time has passed, or once `is_needed` holds, which is asked before
  // every jump.
  std::optional<siginfo_t> run_until(TimeNs deadline_ns, const sigset_t& signals,
                                     DurationNs most_real_ns = kNever_ns,
                                     const std::function<bool()>& is_needed = {});
  // Makes all waits end on time without the supervisor. Call it before staying away from run_until() for
  // long.
  void correct_timeouts();
  // If skipping has gained little so far, returns the largest cause as a clause.
  std::string culprit() const;

 private:
  // What one round has come to. It decides how soon the next one follows.
  enum class Round : std::uint8_t { progressed, unsettled, waiting, blocked };

  Round run_round(TimeNs deadline_ns, DurationNs elapsed_ns);
  Round try_jump(TimeNs deadline_ns, DurationNs elapsed_ns, std::uint64_t connections);
  DurationNs pause_after(Round round, TimeNs deadline_ns) const;
  void read_waits(std::vector<Wait>& waits) const;
  bool end_due_waits();
  void signal_thread(const Wait& wait);
  void free_dead_slots();
  std::optional<Obstacle> find_obstacle();
  std::optional<Obstacle> find_hidden_wait();
  void warn_of_notes();
  void blame_last_woken(DurationNs elapsed_ns);
  void note_busy(std::size_t thread, DurationNs elapsed_ns);
  void note_overrun(const Wait& wait);
  Round blocked_by(const Obstacle& obstacle, DurationNs elapsed_ns);

  const std::unique_ptr<ClockFolder> folder_;
  ClockPage& page_;
  const Warn warn_;
  Descendants tree_;
  PeerWatch peers_;
  ObstacleLog obstacles_;
  BlameLog blame_;
  std::optional<Wait> last_woken_;
  DurationNs unsampled_jumping_ns_ = 0;
  std::vector<int> published_;
  std::vector<Wait> waits_;
  std::vector<Wait> waits_after_probe_;
  std::size_t suspect_ = 0;  // The thread that was busy or was woken last.
  std::set<int> spinners_;
  DurationNs known_skipped_ns_ = 0;
  DurationNs unsampled_busy_ns_ = 0;
  // These are on the machine's clock.
  TimeNs progressed_at_ns_;
  const TimeNs started_at_ns_ = progressed_at_ns_;
  TimeNs round_at_ns_ = progressed_at_ns_;
  TimeNs swept_at_ns_ = 0;
  TimeNs holds_waits_until_ns_ = 0;
};

// Returns the last line of a run, as in "skipped 463.2 s of idle time in 5.4 s", with the culprit if there is
// one.
std::string skipped_text(DurationNs skipped_ns, DurationNs real_ns, const std::string& culprit);

}  // namespace wt::harness::skip
