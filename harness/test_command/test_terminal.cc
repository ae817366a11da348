#include "harness/test_command/test_terminal.h"

#include <absl/strings/match.h>
#include <absl/strings/str_replace.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>

namespace wt::harness::launch {
namespace {

// Maven responds to these two events of its forked JVM, and pings it in real time.
constexpr std::string_view kSurefireBye = ":maven-surefire-event:\003:bye:";
constexpr std::string_view kSurefireNextTest = ":maven-surefire-event:\011:next-test:";
constexpr std::string_view kSurefirePing = ":maven-surefire-command:\004:noop:";

volatile std::sig_atomic_t latest_ending_signal = 0;
bool has_open_line = false;  // Both outputs mostly lead to one terminal or log.

// One line at a time, so that the pieces do not depend on the speed of the writer.
std::string read_input_line(bool takes_any_piece) {
  constexpr std::size_t kMost_bytes = 1 << 16;
  static std::string rest;
  while (rest.size() < kMost_bytes && (takes_any_piece ? rest.empty() : !absl::StrContains(rest, '\n')) &&
         await_descriptor(STDIN_FILENO, POLLIN)) {
    std::string part(kMost_bytes - rest.size(), '\0');
    const ssize_t size = ::read(STDIN_FILENO, part.data(), part.size());
    if (size <= 0) break;
    rest.append(part, 0, static_cast<std::size_t>(size));
  }
  const std::size_t end = takes_any_piece ? std::string::npos : rest.find('\n');
  std::string line = rest.substr(0, end == std::string::npos ? end : end + 1);
  rest.erase(0, line.size());
  return line;
}

}  // namespace

void catch_ending_signals(bool has_debugger) {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) {
    struct sigaction action {};
    ::sigaction(signal, nullptr, &action);
    if (signal == SIGHUP && action.sa_handler == SIG_IGN) continue;  // This is nohup.
    action.sa_handler = [](int number) { latest_ending_signal = number; };
    if (signal == SIGINT && has_debugger) action.sa_handler = SIG_IGN;
    ::sigaction(signal, &action, nullptr);
  }
}

int ending_signal() {
  return latest_ending_signal;
}

bool await_descriptor(int descriptor, short event) {
  constexpr int kLook_ms = 100;
  pollfd awaited{descriptor, event, 0};
  while (::poll(&awaited, 1, kLook_ms) <= 0) {
    if (ending_signal() != 0) return false;
  }
  return true;
}

void tell_user(const std::string& text) {
  print_own_line("wavetank: " + text);
}

void print_own_line(const std::string& text) {
  write_whole(STDERR_FILENO, (has_open_line ? "\n" : "") + text + "\n");
}

// A parent such as Node may have made the descriptor non-blocking.
void write_whole(int descriptor, std::string_view text) {
  if (!text.empty()) has_open_line = text.back() != '\n';
  while (!text.empty()) {
    const ssize_t size = ::write(descriptor, text.data(), text.size());
    if (size > 0) text.remove_prefix(static_cast<std::size_t>(size));
    if (size < 0 && ((errno != EAGAIN && errno != EINTR) || !await_descriptor(descriptor, POLLOUT))) return;
  }
}

void TestTerminal::print(int descriptor, std::string_view text) {
  ++prints_;
  write_whole(descriptor, text);
  if (descriptor != STDOUT_FILENO) return;
  tail_ += text;
  is_surefire_ = is_surefire_ || absl::StrContains(tail_, ":maven-surefire-event:");
  if (tail_.find(kSurefireBye) != std::string::npos || tail_.find(kSurefireNextTest) != std::string::npos) {
    awaits_surefire_ = true;
    tail_.clear();
  }
  if (tail_.size() > kSurefireNextTest.size()) tail_.erase(0, tail_.size() - kSurefireNextTest.size());
}

std::optional<std::string> TestTerminal::read(bool is_needed) {
  if (!(is_surefire_ ? awaits_surefire_ : is_needed)) return std::nullopt;
  if (!is_surefire_) return read_input_line(false);
  for (;;) {
    const std::string input = read_input_line(true);
    std::string commands = absl::StrReplaceAll(input, {{std::string(kSurefirePing), ""}});
    if (commands.empty() && !input.empty()) continue;
    awaits_surefire_ = false;
    return commands;
  }
}

}  // namespace wt::harness::launch
