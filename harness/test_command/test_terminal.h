// The user's side of `wavetank test`: the standard streams and the signals.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wt::harness::launch {

// From now on SIGINT, SIGTERM, SIGHUP and SIGQUIT only interrupt a system call. A debugger uses SIGINT
// itself.
void catch_ending_signals(bool has_debugger);
// Returns the latest of them, or 0.
int ending_signal();
// Waits for an event of poll(). Returns false after an ending signal.
bool await_descriptor(int descriptor, short event);

// These print on standard error, the second behind the program's name.
void print_own_line(const std::string& text);
void tell_user(const std::string& text);
void write_whole(int descriptor, std::string_view text);

// The standard streams of process::Terminal.
class TestTerminal {
 public:
  void print(int descriptor, std::string_view text);
  std::optional<std::string> read(bool is_needed);
  std::uint64_t prints() const { return prints_; }

 private:
  std::uint64_t prints_ = 0;
  std::string tail_;  // The end of the standard output.
  bool is_surefire_ = false;
  bool awaits_surefire_ = false;
};

}  // namespace wt::harness::launch
