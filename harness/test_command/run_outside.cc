#include "harness/test_command/run_outside.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <map>

#include "harness/check/exit_codes.h"
#include "harness/host/system/child.h"
#include "harness/host/system/linux/descriptor.h"
#include "harness/process/supervisor/problem.h"
#include "harness/test_command/frameworks/runner_summary.h"
#include "harness/test_command/test_terminal.h"

namespace wt::harness::launch {
namespace {

bool is_same_stream(int one, int other) {
  struct stat first {};
  struct stat second {};
  return ::fstat(one, &first) == 0 && ::fstat(other, &second) == 0 && first.st_dev == second.st_dev &&
         first.st_ino == second.st_ino;
}

// Carries a child's standard output and error to those of this process, and to the reader.
class OutputRelay {
 public:
  explicit OutputRelay(OutputReader& reader) : reader_(reader) {}

  // Returns the descriptors for the child. Streams that lead to one place share a pipe, which keeps their
  // order.
  std::map<int, int> open() {
    const bool is_shared = is_same_stream(STDOUT_FILENO, STDERR_FILENO);
    for (std::size_t i = 0; i < (is_shared ? 1 : 2); ++i) {
      std::array<int, 2> ends{};
      if (::pipe2(ends.data(), O_CLOEXEC) != 0) process::throw_system_problem("creating a pipe", errno);
      sources_.at(i) = Descriptor(ends[0]);
      sinks_.at(i) = Descriptor(ends[1]);
    }
    return {{STDOUT_FILENO, sinks_[0].get()}, {STDERR_FILENO, sinks_.at(is_shared ? 0 : 1).get()}};
  }

  void close_sinks() { sinks_ = {Descriptor(), Descriptor()}; }
  bool is_open() const { return sources_[0].is_open() || sources_[1].is_open(); }

  // Returns whether anything has happened.
  bool pass_on(int wait_ms) {
    std::array<pollfd, 2> ready = {{{sources_[0].get(), POLLIN, 0}, {sources_[1].get(), POLLIN, 0}}};
    if (::poll(ready.data(), ready.size(), wait_ms) <= 0) return false;
    for (std::size_t i = 0; i < ready.size(); ++i) {
      if (ready.at(i).revents == 0) continue;
      const ssize_t size = ::read(ready.at(i).fd, part_.data(), part_.size());
      if (size == 0) sources_.at(i) = Descriptor();
      if (size <= 0) continue;
      const std::string_view text(part_.data(), static_cast<std::size_t>(size));
      write_whole(i == 0 ? STDOUT_FILENO : STDERR_FILENO, text);
      reader_.take(i == 0 ? STDOUT_FILENO : STDERR_FILENO, text);
    }
    return true;
  }

 private:
  OutputReader& reader_;
  std::array<Descriptor, 2> sources_{Descriptor(), Descriptor()};
  std::array<Descriptor, 2> sinks_{Descriptor(), Descriptor()};
  std::array<char, 1 << 16> part_{};
};

}  // namespace

int run_outside(const std::vector<std::string>& command, OutputReader* reader) {
  constexpr int kLook_ms = 50;
  constexpr int kMaxLastParts = 100;
  std::optional<OutputRelay> relay;
  if (reader != nullptr) relay.emplace(*reader);
  StatusOr<Child> child = Child::start(command, {}, relay ? relay->open() : std::map<int, int>());
  if (!child.ok()) {
    tell_user(std::string(message_of(child.status())));
    return kExitNoCommand;
  }
  if (relay) relay->close_sinks();
  // A daemon of the tool may keep the pipes open after the tool has ended.
  while (!child->exit_code() && ending_signal() == 0) {
    siginfo_t ended{};
    relay && relay->is_open() ? void(relay->pass_on(kLook_ms))
                              : void(::waitid(P_ALL, 0, &ended, WEXITED | WNOWAIT));
  }
  const int code = child->end();
  for (int part = 0; relay && part < kMaxLastParts && relay->pass_on(0); ++part) {
  }
  return ending_signal() != 0 ? 128 + ending_signal() : code;
}

}  // namespace wt::harness::launch
