#include "harness/test_command/gradle_link.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "harness/host/system/linux/process_tree.h"

namespace wt::harness::launch {
namespace {

// The daemon waits for the worker's greeting, which even an overloaded machine has sent by then.
constexpr DurationNs kWorkerPause_ns = 200 * kMillisecond_ns;
constexpr DurationNs kDaemonPatience_ns = 20 * kSecond_ns;
// A first call has the method's name behind its length, and then the number of its parameters.
constexpr std::string_view kStopCall("\x85stop\0", 6);
constexpr char kEndOfStream = 2;
// The events of the first class's tests end with its id.
constexpr std::string_view kIdOfFirstClass("\0\0\0\0\0\0\0\2", 8);

}  // namespace

bool is_gradle_worker(const std::vector<std::string>& command) {
  return std::ranges::any_of(command,
                             [](const std::string& word) { return word.ends_with(".GradleWorkerMain"); });
}

bool GradleLink::connect(std::int64_t port, TimeNs now_ns) {
  if (daemon_) return false;
  const std::vector<std::uint64_t> listeners = process::real_listeners(port);
  if (std::ranges::find_first_of(listeners, sockets_of(::getppid())) == listeners.end()) return false;
  daemon_.emplace(static_cast<std::uint16_t>(port), kDaemonPatience_ns);
  due_ns_ = now_ns + kWorkerPause_ns;
  return true;
}

// Another message may end like the stream, which only costs a wait in vain.
void GradleLink::send(std::string_view bytes, TimeNs now_ns) {
  if (!daemon_ || due_ns_ == kNever_ns) return;
  daemon_->write(bytes);
  may_await_end_ = has_tests_ && bytes.ends_with(kEndOfStream) && !bytes.ends_with(kIdOfFirstClass);
  if (may_await_end_) due_ns_ = now_ns + kWorkerPause_ns;
}

std::string GradleLink::receive_tests(process::OutsidePeer& daemon) {
  std::string all;
  while (!all.ends_with(kStopCall) && !daemon.has_ended() && !lacks_stop_) {
    const std::string more = daemon.read_within(kDaemonPatience_ns);
    lacks_stop_ = more.empty() && !daemon.has_ended();
    all += more;
  }
  return all;
}

std::string GradleLink::receive() {
  if (!daemon_) return "";
  std::string bytes = std::exchange(has_tests_, true)
                          ? daemon_->read_within(std::exchange(may_await_end_, false) ? kSecond_ns : 0)
                          : receive_tests(*daemon_);
  due_ns_ = has_ended() ? kNever_ns : due_ns_ + kSecond_ns;
  return bytes;
}

}  // namespace wt::harness::launch
