// Finds out from its system call whether a sleeping thread waits for something that the clock cannot hasten.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace wt::harness::skip {

struct SystemCall {
  long number = 0;
  std::array<std::uint64_t, 6> arguments{};
};
// Parses /proc/PID/task/TID/syscall. It returns nothing for a thread that is not asleep in a call.
std::optional<SystemCall> parse_system_call(std::string_view line);
// Returns the name of the call if its arguments include a timeout, and otherwise an empty string.
std::string_view timed_call_name(const SystemCall& call);

struct Sleeper {
  int pid = 0;
  int tid = 0;
  bool is_published = false;      // The preload library has made the call.
  bool has_timer_thread = false;  // The process sets its timers through that library.
};

class HiddenWaits {
 public:
  HiddenWaits();

  // Without a terminal, a published wait hides nothing.
  bool has_terminal() const { return !terminals_.empty(); }
  // Returns a predicate with its remedy, such as "is reading the terminal. …", or an empty string.
  std::string describe(const Sleeper& sleeper, const SystemCall& call) const;

 private:
  // The paths of this process's terminal. One that the command makes for its own children has no person at
  // it.
  std::set<std::string> terminals_;
};

}  // namespace wt::harness::skip
