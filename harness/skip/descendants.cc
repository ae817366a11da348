#include "harness/skip/descendants.h"

#include <absl/strings/str_cat.h>
#include <dirent.h>
#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <memory>

#include "harness/gateway/process_tree.h"
#include "harness/skip/membership.h"
#include "harness/timeline/text.h"

namespace wt::harness::skip {
namespace {

Descriptor open_to_read(const std::string& path) {
  return Descriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
}

std::string task_file(int pid, int tid, const char* name) {
  return absl::StrCat("/proc/", pid, "/task/", tid, "/", name);
}

std::string read_to_end(const Descriptor& file) {
  std::string text;
  std::array<char, 512> part{};
  for (ssize_t size = 0; (size = ::read(file.get(), part.data(), part.size())) > 0;)
    text.append(part.data(), static_cast<std::size_t>(size));
  return text;
}

std::string thread_name(int pid, int tid) {
  std::string name = read_to_end(open_to_read(task_file(pid, tid, "comm")));
  if (!name.empty()) name.pop_back();
  return printable(name);
}

bool is_out_of_descriptors() {
  return errno == EMFILE || errno == ENFILE;
}

}  // namespace

Status check_proc(const std::string& proc) {
  if (open_to_read(proc + "/thread-self/children").is_open() && open_to_read(proc + "/loadavg").is_open())
    return ok_status();
  return make_status(StatusCode::kFailedPrecondition,
                     "the kernel does not list a thread's children in /proc (CONFIG_PROC_CHILDREN)");
}

Descendants::Descendants() : load_(open_to_read("/proc/loadavg")) {}

std::optional<ThreadStat> Descendants::read_stat(const Thread& thread) {
  const ssize_t size = ::pread(thread.stat.get(), line_.data(), line_.size(), 0);
  return parse_thread_stat({line_.data(), size < 0 ? 0 : static_cast<std::size_t>(size)});
}

bool Descendants::is_busy(std::size_t thread) {
  Thread& listed = threads_[thread];
  const std::optional<ThreadStat> stat = read_stat(listed);
  if (!stat || stat->has_ended() != listed.has_ended) is_outdated_ = true;
  if (!stat || stat->has_ended()) return false;
  if (stat->is_busy()) return true;
  // The threads of a process are next to each other, and share their image.
  if (thread == 0 || threads_[thread - 1].pid != listed.pid || threads_[thread - 1].has_ended) {
    Process& process = processes_[listed.pid];
    process.live_tid = listed.tid;
    process.image = stat->image();
  }
  return false;
}

std::uint64_t Descendants::cpu_time_ns() {
  std::uint64_t sum_ns = 0;
  for (const auto& [pid, process] : processes_) {
    timespec used{};
    ::clock_gettime(process.cpu_clock, &used);
    sum_ns += static_cast<std::uint64_t>(used.tv_sec * kSecond_ns + used.tv_nsec);
  }
  return sum_ns;
}

bool Descendants::update_list() {
  // The last field is the id that the machine has given out last, so nothing has started while it stays.
  const ssize_t size = ::pread(load_.get(), line_.data(), line_.size(), 0);
  const std::string_view load(line_.data(), size < 0 ? 0 : static_cast<std::size_t>(size));
  const std::string_view newest = load.substr(load.rfind(' ') + 1);
  if (!is_outdated_ && !is_incomplete_ && newest == newest_pid_) return false;
  newest_pid_ = newest;
  const bool was_outdated = is_outdated_;
  const auto ids = [this] {
    std::vector<int> tids;
    tids.reserve(threads_.size());
    for (const Thread& thread : threads_) tids.push_back(thread.tid);
    return tids;
  };
  const std::vector<int> before = ids();
  list_again();
  // The kernel's lists are reliable only while nothing changes, so a change calls for another look.
  is_outdated_ = false;
  const bool has_changed = was_outdated || ids() != before;
  if (has_changed) newest_pid_.clear();
  return has_changed;
}

void Descendants::list_again() {
  is_incomplete_ = false;
  std::vector<Thread> listed;
  std::vector<int> pids = {::getpid()};
  for (std::size_t i = 0; i < pids.size(); ++i) list_process(pids[i], listed, pids);
  threads_ = std::move(listed);
  std::map<int, Process> processes;
  for (const Thread& thread : threads_) {
    const auto [place, is_new] = processes.try_emplace(thread.pid, std::move(processes_[thread.pid]));
    if (is_new) ::clock_getcpuclockid(thread.pid, &place->second.cpu_clock);
    if (is_new && thread.has_ended) place->second.live_tid = 0;
  }
  processes_ = std::move(processes);
}

void Descendants::list_process(int pid, std::vector<Thread>& listed, std::vector<int>& pids) {
  const std::unique_ptr<DIR, int (*)(DIR*)> tasks(::opendir(absl::StrCat("/proc/", pid, "/task").c_str()),
                                                  ::closedir);
  if (tasks == nullptr && is_out_of_descriptors()) is_incomplete_ = true;
  while (const dirent* const entry = tasks == nullptr ? nullptr : ::readdir(tasks.get())) {
    const auto tid = static_cast<int>(std::strtol(entry->d_name, nullptr, 10));
    if (tid == 0) continue;
    const Descriptor file = open_to_read(task_file(pid, tid, "children"));
    if (!file.is_open() && is_out_of_descriptors()) is_incomplete_ = true;
    const std::string children = read_to_end(file);
    char* rest = nullptr;
    for (long child = std::strtol(children.c_str(), &rest, 10); child > 0;
         child = std::strtol(rest, &rest, 10))
      pids.push_back(static_cast<int>(child));
    if (pid == pids.front()) continue;
    const std::optional<std::size_t> known = find(pid, tid);
    Thread thread = known ? std::move(threads_[*known]) : Thread{pid, tid, Descriptor(), false};
    if (!thread.stat.is_open() || is_outdated_) {
      // A new file also covers a thread id that has been used again.
      if (!read_stat(thread)) thread.stat = open_to_read(task_file(pid, tid, "stat"));
      if (!thread.stat.is_open() && is_out_of_descriptors()) is_incomplete_ = true;
      const std::optional<ThreadStat> stat = read_stat(thread);
      if (!stat) continue;
      thread.has_ended = stat->has_ended();
    }
    listed.push_back(std::move(thread));
  }
}

std::optional<std::size_t> Descendants::find(int pid, int tid) const {
  for (std::size_t i = 0; i < threads_.size(); ++i) {
    if (threads_[i].tid == tid && threads_[i].pid == pid) return i;
  }
  return std::nullopt;
}

std::optional<Obstacle> Descendants::find_stranger(const std::string& page_name) {
  if (is_incomplete_)
    return Obstacle{"descriptors", "there are more threads than 'ulimit -n' lets Wavetank watch."};
  for (auto& [pid, process] : processes_) {
    if (process.live_tid == 0 || process.image == process.followed_image) continue;
    const std::string reason = why_not_on_clock(process.live_tid, page_name);
    if (!reason.empty()) {
      const Obstacle stranger = describe_process(pid);
      return Obstacle{"process " + stranger.key, absl::StrCat(stranger.sentence, " ", reason, ".")};
    }
    process.followed_image = process.image;
  }
  return std::nullopt;
}

std::map<std::uint64_t, int> Descendants::sockets() const {
  std::map<std::uint64_t, int> owners;
  for (const auto& [pid, process] : processes_) {
    if (process.live_tid == 0) continue;
    for (const std::uint64_t inode : sockets_of(process.live_tid)) owners.emplace(inode, pid);
  }
  return owners;
}

Obstacle Descendants::describe_process(int pid) {
  const std::string name = thread_name(pid, pid);
  return {name, absl::StrCat("process ", pid, " (", name, ")")};
}

Obstacle Descendants::describe_thread(std::size_t thread) const {
  const Thread& listed = threads_[thread];
  const Obstacle process = describe_process(listed.pid);
  const std::string name = thread_name(listed.pid, listed.tid);
  return {absl::StrCat(name, " of ", process.key),
          absl::StrCat("thread ", listed.tid, " (", name, ") of ", process.sentence)};
}

}  // namespace wt::harness::skip
