// Decides whether all threads of a process tree are waiting, although they can only be looked at one by one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

namespace wt::harness::skip {

// What the decision needs to know about a tree. The threads keep running between any two calls.
class ThreadSource {
 public:
  virtual ~ThreadSource() = default;
  virtual std::size_t thread_count() const = 0;
  virtual bool is_busy(std::size_t thread) = 0;
  // It changes whenever a listed thread has run and stopped again.
  virtual std::uint64_t cpu_time_ns() = 0;
  // Brings the list up to date, and returns whether a thread has started or ended.
  virtual bool update_list() = 0;
};

struct Activity {
  bool is_idle = false;
  // Without one, a tree that is not idle has changed during the look, and may well be idle by now.
  std::optional<std::size_t> busy_thread;
};

// An idle result means that every thread was waiting at the end of the call, unless the outside woke one.
// They were then in the same waits when `read_waits` was called. `suspect` is looked at first.
Activity probe_activity(ThreadSource& threads, std::size_t suspect, const std::function<void()>& read_waits);

// The parts of a line of /proc/PID/task/TID/stat that matter here. They point into the line.
struct ThreadStat {
  std::string_view name;
  char state = 0;
  std::string_view rest;

  // A thread that waits for the disk or stands in a debugger is busy. One that SIGSTOP has paused is not.
  bool is_busy() const { return state != 'S' && state != 'T' && !has_ended(); }
  bool has_ended() const { return state == 'Z' || state == 'X'; }
  // The addresses of the code and the stack, which change when the process executes another program.
  std::string_view image() const;
};
std::optional<ThreadStat> parse_thread_stat(std::string_view line);

}  // namespace wt::harness::skip
