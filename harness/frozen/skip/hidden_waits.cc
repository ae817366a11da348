#include "harness/frozen/skip/hidden_waits.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <vector>

#include "harness/host/system/linux/descriptor.h"

namespace wt::harness::skip {
namespace {

enum class TimeoutForm : std::uint8_t { none, always, pointer, milliseconds };
enum class AwaitedForm : std::uint8_t { nothing, descriptor, poll_array, select_set, epoll_set };

struct SleepingCall {
  long number;
  std::string_view name;
  TimeoutForm timeout;
  std::size_t timeout_argument;
  AwaitedForm awaited;
};

// Older headers lack these numbers, which are the same on every architecture.
constexpr long kEpollPwait2Call = 441;
constexpr long kFutexWaitvCall = 449;

constexpr SleepingCall kSleepingCalls[] = {
#ifdef SYS_poll
    {SYS_poll, "poll", TimeoutForm::milliseconds, 2, AwaitedForm::poll_array},
    {SYS_select, "select", TimeoutForm::pointer, 4, AwaitedForm::select_set},
    {SYS_epoll_wait, "epoll_wait", TimeoutForm::milliseconds, 3, AwaitedForm::epoll_set},
#endif
    {SYS_futex, "futex", TimeoutForm::pointer, 3, AwaitedForm::nothing},
    {kFutexWaitvCall, "futex_waitv", TimeoutForm::pointer, 3, AwaitedForm::nothing},
    {SYS_ppoll, "ppoll", TimeoutForm::pointer, 2, AwaitedForm::poll_array},
    {SYS_pselect6, "pselect6", TimeoutForm::pointer, 4, AwaitedForm::select_set},
    {SYS_epoll_pwait, "epoll_pwait", TimeoutForm::milliseconds, 3, AwaitedForm::epoll_set},
    {kEpollPwait2Call, "epoll_pwait2", TimeoutForm::pointer, 3, AwaitedForm::epoll_set},
    {SYS_nanosleep, "nanosleep", TimeoutForm::always, 0, AwaitedForm::nothing},
    {SYS_clock_nanosleep, "clock_nanosleep", TimeoutForm::always, 0, AwaitedForm::nothing},
    {SYS_rt_sigtimedwait, "rt_sigtimedwait", TimeoutForm::pointer, 2, AwaitedForm::nothing},
    {SYS_semtimedop, "semtimedop", TimeoutForm::pointer, 3, AwaitedForm::nothing},
    {SYS_mq_timedsend, "mq_timedsend", TimeoutForm::pointer, 4, AwaitedForm::nothing},
    {SYS_mq_timedreceive, "mq_timedreceive", TimeoutForm::pointer, 4, AwaitedForm::nothing},
    {SYS_io_getevents, "io_getevents", TimeoutForm::pointer, 4, AwaitedForm::nothing},
    {SYS_io_pgetevents, "io_pgetevents", TimeoutForm::pointer, 4, AwaitedForm::nothing},
    // The timeouts of a ring are among its requests, which cannot be seen.
    {SYS_io_uring_enter, "io_uring_enter", TimeoutForm::always, 0, AwaitedForm::nothing},
    {SYS_read, "read", TimeoutForm::none, 0, AwaitedForm::descriptor},
    {SYS_readv, "readv", TimeoutForm::none, 0, AwaitedForm::descriptor},
    {SYS_recvfrom, "recvfrom", TimeoutForm::none, 0, AwaitedForm::descriptor},
    {SYS_recvmsg, "recvmsg", TimeoutForm::none, 0, AwaitedForm::descriptor},
    {SYS_recvmmsg, "recvmmsg", TimeoutForm::none, 0, AwaitedForm::descriptor},
    {SYS_accept, "accept", TimeoutForm::none, 0, AwaitedForm::descriptor},
    {SYS_accept4, "accept4", TimeoutForm::none, 0, AwaitedForm::descriptor},
};

SleepingCall sleeping_call(long number) {
  for (const SleepingCall& row : kSleepingCalls) {
    if (row.number == number) return row;
  }
  return {number, "", TimeoutForm::none, 0, AwaitedForm::nothing};
}

// Returns nothing if the memory cannot be read.
template <class Item>
std::vector<Item> read_memory_of(int tid, std::uint64_t address, std::uint32_t count) {
  constexpr std::uint32_t kMostItems = 65'536;
  std::vector<Item> items(std::min(count, kMostItems));
  const Descriptor memory = open_to_read(absl::StrCat("/proc/", tid, "/mem"));
  if (::pread(memory.get(), items.data(), items.size() * sizeof(Item), static_cast<off_t>(address)) <= 0)
    items.clear();
  return items;
}

std::string descriptor_target(int tid, int descriptor) {
  std::array<char, 64> target{};
  const ssize_t size =
      ::readlink(absl::StrCat("/proc/", tid, "/fd/", descriptor).c_str(), target.data(), target.size());
  return {target.data(), size < 0 ? 0 : static_cast<std::size_t>(size)};
}

std::string descriptor_info(int tid, int descriptor) {
  return read_to_end(open_to_read(absl::StrCat("/proc/", tid, "/fdinfo/", descriptor)));
}

// Returns the descriptors from which the call awaits input.
std::vector<int> awaited_descriptors(int tid, const SystemCall& call, AwaitedForm form) {
  const auto first = static_cast<int>(call.arguments[0]);
  std::vector<int> found;
  if (form == AwaitedForm::descriptor) {
    found.push_back(first);
  } else if (form == AwaitedForm::poll_array) {
    for (const pollfd& item :
         read_memory_of<pollfd>(tid, call.arguments[0], static_cast<std::uint32_t>(call.arguments[1]))) {
      if ((item.events & POLLIN) != 0) found.push_back(item.fd);
    }
  } else if (form == AwaitedForm::select_set) {
    for (const fd_set& set : read_memory_of<fd_set>(tid, call.arguments[1], 1)) {
      for (int descriptor = 0; descriptor < std::min(first, FD_SETSIZE); ++descriptor) {
        if (FD_ISSET(descriptor, &set)) found.push_back(descriptor);
      }
    }
  } else if (form == AwaitedForm::epoll_set) {
    const std::vector<std::string> lines = absl::StrSplit(descriptor_info(tid, first), '\n');
    for (const std::string& line : lines) {
      int descriptor = 0;
      unsigned events = 0;
      if (std::sscanf(line.c_str(), "tfd: %d events: %x", &descriptor, &events) == 2 &&
          (events & POLLIN) != 0)
        found.push_back(descriptor);
    }
  }
  return found;
}

bool has_receive_timeout(int pid, int descriptor) {
  const Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  const Descriptor copy(static_cast<int>(::syscall(SYS_pidfd_getfd, process.get(), descriptor, 0)));
  timeval timeout{};
  socklen_t size_bytes = sizeof timeout;
  return ::getsockopt(copy.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, &size_bytes) == 0 &&
         (timeout.tv_sec != 0 || timeout.tv_usec != 0);
}

// Nobody waits for the background thread of a sanitizer. It has no name, but always sleeps for 100 ms, with
// one timespec as both arguments.
bool is_sanitizer_sleep(int tid, const SystemCall& call) {
  constexpr long kSleep_ns = 100'000'000;
  if (call.number != SYS_nanosleep || call.arguments[0] != call.arguments[1]) return false;
  const std::vector<timespec> duration = read_memory_of<timespec>(tid, call.arguments[0], 1);
  return !duration.empty() && duration[0].tv_sec == 0 && duration[0].tv_nsec == kSleep_ns;
}

std::string real_time_wait_text(std::string_view how) {
  return "waits with a timeout that the clock cannot follow (" + std::string(how) +
         "). If nobody waits for that process, pass its name to --exempt-process.";
}

}  // namespace

std::optional<SystemCall> parse_system_call(std::string_view line) {
  const std::string text(line);
  char* rest = nullptr;
  SystemCall call{std::strtol(text.c_str(), &rest, 10), {}};
  if (rest == text.c_str() || call.number < 0) return std::nullopt;
  for (std::uint64_t& argument : call.arguments) argument = std::strtoull(rest, &rest, 16);
  return call;
}

std::string_view timed_call_name(const SystemCall& call) {
  const SleepingCall row = sleeping_call(call.number);
  const std::uint64_t timeout = call.arguments[row.timeout_argument];
  const bool is_timed = row.timeout == TimeoutForm::always ||
                        (row.timeout == TimeoutForm::pointer && timeout != 0) ||
                        (row.timeout == TimeoutForm::milliseconds && static_cast<int>(timeout) > 0);
  return is_timed ? row.name : "";
}

HiddenWaits::HiddenWaits() {
  for (const int descriptor : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::isatty(descriptor) != 0) terminals_.insert(descriptor_target(::getpid(), descriptor));
  }
  if (open_to_read("/dev/tty").is_open()) terminals_.insert("/dev/tty");
}

std::string HiddenWaits::describe(const Sleeper& sleeper, const SystemCall& call) const {
  const std::string_view timed = sleeper.is_published ? "" : timed_call_name(call);
  if (!timed.empty() && !is_sanitizer_sleep(sleeper.tid, call)) return real_time_wait_text(timed);
  const AwaitedForm form = sleeping_call(call.number).awaited;
  for (const int descriptor : awaited_descriptors(sleeper.tid, call, form)) {
    const std::string target = descriptor_target(sleeper.tid, descriptor);
    if (terminals_.contains(target))
      return "is reading the terminal. If it needs no input, start the command with </dev/null.";
    if (sleeper.is_published) continue;
    if (target == "anon_inode:[timerfd]" && !sleeper.has_timer_thread &&
        descriptor_info(sleeper.tid, descriptor).find("it_value: (0, 0)") == std::string::npos)
      return real_time_wait_text("timerfd");
    if (form == AwaitedForm::descriptor && target.starts_with("socket:") &&
        has_receive_timeout(sleeper.pid, descriptor))
      return real_time_wait_text("SO_RCVTIMEO");
  }
  return "";
}

}  // namespace wt::harness::skip
