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
};

class ObstacleLog {
 public:
  // Shorter delays are normal, for example while a connection is being accepted.
  static constexpr DurationNs kObstaclePatience_ns = 200 * kMillisecond_ns;
  static constexpr DurationNs kBusyPatience_ns = 10 * kSecond_ns;
  static constexpr std::size_t kMostKeys = 1000;

  // The tree has been idle for this much more real time in vain. Returns true once for each key.
  bool add_delay(const std::string& key, DurationNs delay_ns);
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
