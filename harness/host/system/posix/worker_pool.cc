#include "harness/host/system/worker_pool.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <utility>
#include <vector>

#include "harness/host/system/posix/native_sockets.h"
#include "harness/host/system/posix/spawn.h"

#ifdef __LLVM_INSTR_PROFILE_GENERATE
#include <profile/instr_prof_interface.h>
#endif

namespace wt::harness {
namespace {

constexpr int kWorkerPoll_ms = 100;

void send_line(int socket, const WorkerPool::Value& value) {
  send_whole(socket, cluster::json::serialize(value) + "\n");  // A dead worker shows when it is collected.
}

// Returns null for a line that was cut short.
WorkerPool::Value value_in_line(const std::string& line) {
  cluster::json::parse_options options;
  options.allow_invalid_utf8 = true;
  boost::system::error_code ignored;
  return cluster::json::parse(line, ignored, {}, options);
}

// Returns false at the end of the stream. Each side sends one line and then waits for the other's.
bool receive_line(int socket, int flags, std::string& received) {
  std::array<char, 16'384> buffer{};
  while (!received.ends_with('\n')) {
    const ssize_t count = ::recv(socket, buffer.data(), buffer.size(), flags);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return count < 0 && errno == EAGAIN;
    received.append(buffer.data(), static_cast<std::size_t>(count));
  }
  return true;
}

// Blocks or unblocks SIGTERM in this thread, and returns whether it was blocked.
bool block_termination(bool blocks) {
  sigset_t termination;
  sigset_t before;
  sigemptyset(&termination);
  sigaddset(&termination, SIGTERM);
  ::pthread_sigmask(blocks ? SIG_BLOCK : SIG_UNBLOCK, &termination, &before);
  return sigismember(&before, SIGTERM) == 1;
}

}  // namespace

bool WorkerPool::is_available() {
  return true;
}

WorkerPool::~WorkerPool() {
  for (const Worker& worker : workers_) {
    if (worker.id) ::kill(worker.pid, SIGTERM);
    ::shutdown(worker.socket, SHUT_RDWR);
  }
  for (const Worker& worker : workers_) {
    await_child(worker.pid);
    ::close(worker.socket);
  }
}

std::size_t WorkerPool::busy() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(workers_, [](const Worker& worker) { return worker.id.has_value(); }));
}

bool WorkerPool::start(std::size_t id, const Value& request) {
  if (busy() == workers_.size() && !add_worker()) return false;
  Worker& worker = *std::ranges::find_if(workers_, [](const Worker& one) { return !one.id; });
  worker.id = id;
  send_line(worker.socket, request);
  return true;
}

bool WorkerPool::add_worker() {
  std::array<int, 2> ends{};
  if (!native::open_socket_pair(ends)) return false;
  std::fflush(nullptr);
  const int parent = ::getpid();
  // A handler of the caller must not swallow a SIGTERM that comes before the worker has set its own.
  const bool was_blocked = block_termination(true);
  const int child = ::fork();
  if (child != 0) block_termination(was_blocked);
  if (child == 0) {
    // A simulated run has nothing to clean up that its janitor would not.
    if (lifetime_ == Lifetime::many_requests) ::signal(SIGTERM, SIG_DFL);
    block_termination(was_blocked && lifetime_ == Lifetime::one_request);
    signal_at_parent_end(SIGTERM);
    if (::getppid() != parent) ::_exit(0);
    ::close(ends[0]);
    for (const Worker& other : workers_) ::close(other.socket);
    serve(ends[1]);
  }
  ::close(ends[1]);
  if (child < 0) ::close(ends[0]);
  if (child > 0) workers_.push_back({child, ends[0]});
  return child > 0;
}

// An exception must not unwind into the copy of the caller, which may be a test framework.
void WorkerPool::serve(int socket) const {
  ::setsid();  // The terminal's Ctrl-C is for the parent, which ends the workers in good order.
  try {
    for (std::string line; receive_line(socket, 0, line); line.clear()) {
      const Value result = work_(value_in_line(line));
      std::fflush(nullptr);
      send_line(socket, result);
      if (lifetime_ == Lifetime::one_request) ::_exit(0);
    }
    if (lifetime_ == Lifetime::many_requests) work_(nullptr);
  } catch (...) {
    ::_exit(1);
  }
#ifdef __LLVM_INSTR_PROFILE_GENERATE
  ::__llvm_profile_dump();  // _exit would lose the counts with which the packages are optimised.
#endif
  ::_exit(0);
}

std::optional<WorkerPool::Done> WorkerPool::wait() {
  std::vector<pollfd> sockets;
  for (const Worker& worker : workers_) {
    if (worker.id) sockets.push_back({worker.socket, POLLIN, 0});
  }
  ::poll(sockets.data(), sockets.size(), kWorkerPoll_ms);
  for (auto worker = workers_.begin(); worker != workers_.end(); ++worker) {
    if (!worker->id) continue;
    if (std::optional<Done> done = collect(worker)) return done;
  }
  return std::nullopt;
}

// A descendant of a dead worker may still hold its socket, so the end of the stream is not the only sign.
std::optional<WorkerPool::Done> WorkerPool::collect(std::list<Worker>::iterator worker) {
  siginfo_t ended{};
  ::waitid(P_PID, static_cast<id_t>(worker->pid), &ended, WEXITED | WNOHANG | WNOWAIT);
  const bool is_alive = receive_line(worker->socket, MSG_DONTWAIT, worker->received) && ended.si_pid == 0;
  const bool is_complete = worker->received.ends_with('\n');
  if (is_alive && !is_complete) return std::nullopt;
  Done done{*std::exchange(worker->id, {}), value_in_line(std::exchange(worker->received, {}))};
  if (!is_alive || lifetime_ == Lifetime::one_request) {
    const int status = await_child(worker->pid);
    done.was_killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
    ::close(worker->socket);
    workers_.erase(worker);
  } else {
    workers_.splice(workers_.end(), workers_, worker);  // A quick worker must not keep the others waiting.
  }
  return done;
}

}  // namespace wt::harness
