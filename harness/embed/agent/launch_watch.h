// Notes how each new descendant of a process was started. /proc shows only the present working directory and
// arguments, and many services change both soon after their start.
#pragma once

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <optional>
#include <thread>

#include "harness/host/system/linux/process_tree.h"

namespace wt::harness {

class LaunchWatch {
 public:
  explicit LaunchWatch(int root);
  LaunchWatch(const LaunchWatch&) = delete;
  LaunchWatch& operator=(const LaunchWatch&) = delete;
  ~LaunchWatch();

  // Returns the earliest view of the program that the process runs now. Any thread may call it.
  std::optional<Launch> first_launch_of(int pid);

 private:
  using Clock = std::chrono::steady_clock;
  struct Descendant {
    std::uint64_t start_ticks = 0;
    Clock::time_point seen_at;
    std::uint64_t stack_address = 0;  // It identifies the program that `launch` describes.
    std::optional<Launch> launch;
  };

  void run();
  void add_new_processes();
  static void refresh(int pid, const ProcessState& state, Descendant& descendant);

  const int root_;
  int newest_pid_;
  std::mutex mutex_;
  std::condition_variable stopping_;
  bool stopped_ = false;
  std::map<int, Descendant> descendants_;
  std::thread thread_;
};

}  // namespace wt::harness
