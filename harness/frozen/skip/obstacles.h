// Keeps account of what prevents skipping, and decides when the user is warned. It reads no clock.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/kernel/time.h"

namespace wt::harness::skip {

struct Obstacle {
  // It leaves out process ids and ephemeral ports, so that one cause is reported once.
  std::string key;
  std::string sentence;
  // A cause that healthy programs have too is reported only after this much more delay than the others.
  DurationNs extra_patience_ns = 0;
  bool is_past_contact = false;
};

// Samples what the real time of a run goes to, for its last line.
class BlameLog {
 public:
  // The sentence of a cause is a clause, such as "thread 14 (main) of process 12 (java) is busy."
  void add(const Obstacle& cause, DurationNs real_ns);
  // Returns the sentence of the largest cause, or nothing if the run was short or has gained enough.
  std::string culprit(DurationNs skipped_ns, DurationNs real_ns) const;

 private:
  std::map<std::string, std::pair<DurationNs, std::string>> causes_;
};

class ObstacleLog {
 public:
  // Shorter delays are normal, for example while a connection is being accepted.
  static constexpr DurationNs kObstaclePatience_ns = 200 * kMillisecond_ns;
  // A compiler or the start of a JVM stays below this, also on a busy machine.
  static constexpr DurationNs kBusyPatience_ns = 2 * kMinute_ns;
  static constexpr std::size_t kMostKeys = 1000;

  // The tree has been idle for this much more real time in vain. Returns true once for each key.
  bool add_delay(const std::string& key, DurationNs delay_ns, DurationNs extra_patience_ns = 0);
  // Returns true the first time that it is given a key.
  bool is_new(const std::string& key) { return add_delay(key, kObstaclePatience_ns); }

  // Adds real time during which this thread was found busy. Returns the thread that was found most, once the
  // tree has not been idle for kBusyPatience_ns.
  std::optional<Obstacle> add_busy_time(const Obstacle& thread, DurationNs busy_ns);
  void note_idle();

 private:
  struct BusyThread {
    std::string sentence;
    DurationNs busy_ns = 0;
  };

  std::map<std::string, DurationNs> delays_ns_;
  std::map<std::string, BusyThread> busy_threads_;
  DurationNs busy_ns_ = 0;
};

}  // namespace wt::harness::skip
