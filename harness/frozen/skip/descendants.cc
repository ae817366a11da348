#include "harness/frozen/skip/descendants.h"

#include <absl/strings/str_cat.h>
#include <dirent.h>
#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <memory>

#include "harness/core/text/text.h"
#include "harness/frozen/skip/clock_page.h"
#include "harness/host/system/linux/process_tree.h"

namespace wt::harness::skip {
namespace {

std::string task_file(int pid, int tid, const char* name) {
  return absl::StrCat("/proc/", pid, "/task/", tid, "/", name);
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

Descendants::Descendants(Exemptions exemptions)
    : exemptions_(std::move(exemptions)), load_(open_to_read("/proc/loadavg")) {}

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
  if (stat->name == WT_TIMER_THREAD) processes_[listed.pid].timer_tid = listed.tid;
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
  for (auto& [pid, process] : processes_) {
    timespec used{};
    ::clock_gettime(process.cpu_clock, &used);
    process.cpu_ns = static_cast<std::uint64_t>(used.tv_sec * kSecond_ns + used.tv_nsec);
    sum_ns += process.cpu_ns;
  }
  probed_cpu_ns_ = sum_ns;
  return sum_ns;
}

bool Descendants::has_run_since_probe() {
  const std::uint64_t before_ns = probed_cpu_ns_;
  return cpu_time_ns() != before_ns;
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

std::optional<int> Descendants::find_unrelated(int pid) {
  // A probe that finds a busy thread leaves the list as it is.
  update_list();
  std::map<int, int> parents;
  for (const Thread& thread : threads_) {
    const std::optional<ThreadStat> stat = thread.tid == thread.pid ? read_stat(thread) : std::nullopt;
    if (!stat || stat->has_ended()) continue;
    std::from_chars(stat->rest.data(), stat->rest.data() + stat->rest.size(), parents[thread.pid]);
  }
  const auto descends = [&parents](int from, int ancestor) {
    // Process ids that were used again meanwhile could form a cycle.
    for (std::size_t left = parents.size(); left > 0 && from != ancestor && parents.contains(from); --left)
      from = parents.at(from);
    return from == ancestor;
  };
  if (!parents.contains(pid)) return std::nullopt;
  for (const auto& [other, parent] : parents) {
    if (descends(other, pid) || descends(pid, other)) continue;
    if (!exemptions_.has_process(describe_process(other).key)) return other;
  }
  return std::nullopt;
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
      if (!read_stat(thread)) thread = Thread{pid, tid, open_to_read(task_file(pid, tid, "stat")), false};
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
    const Obstacle stranger = describe_process(pid);
    process.is_exempt = exemptions_.has_process(stranger.key);
    const std::string reason = process.is_exempt ? "" : why_not_on_clock(process.live_tid, page_name);
    if (!reason.empty()) {
      return Obstacle{
          "process " + stranger.key,
          absl::StrCat(stranger.sentence, " ", reason,
                       ". If it sets no timers that matter, pass --exempt-process ", stranger.key, ".")};
    }
    process.role = build_role_of(process.live_tid);
    process.followed_image = process.image;
  }
  const bool runs_surefire = std::any_of(processes_.begin(), processes_.end(), [](const auto& item) {
    return item.second.role == BuildRole::surefire && item.second.live_tid != 0;
  });
  excused_.clear();
  for (const auto& [pid, process] : processes_) {
    if (process.is_exempt || (process.role == BuildRole::maven && runs_surefire)) excused_.insert(pid);
  }
  return std::nullopt;
}

std::optional<SystemCall> Descendants::read_call(Thread& thread) {
  if (!thread.call.is_open()) thread.call = open_to_read(task_file(thread.pid, thread.tid, "syscall"));
  const ssize_t size = thread.call.is_open() ? ::pread(thread.call.get(), line_.data(), line_.size(), 0) : -1;
  if (size >= 0) return parse_system_call({line_.data(), static_cast<std::size_t>(size)});
  // The file also fails for a thread that is ending.
  if (const std::optional<ThreadStat> stat = read_stat(thread); stat && stat->state == 'S')
    unreadable_pid_ = thread.pid;
  return std::nullopt;
}

std::optional<Obstacle> Descendants::find_hidden_wait(std::span<const int> published) {
  for (std::size_t index = 0; index < threads_.size(); ++index) {
    Thread& thread = threads_[index];
    const Process& process = processes_[thread.pid];
    if (thread.has_ended || process.cleared_cpu_ns == process.cpu_ns || excused_.contains(thread.pid))
      continue;
    const bool is_published = std::find(published.begin(), published.end(), thread.tid) != published.end();
    if (is_published && !hidden_waits_.has_terminal()) continue;
    const std::optional<SystemCall> call = read_call(thread);
    if (!call) continue;
    const bool has_timer_thread = process.timer_tid != 0 && find(thread.pid, process.timer_tid);
    const std::string reason =
        hidden_waits_.describe({thread.pid, thread.tid, is_published, has_timer_thread}, *call);
    if (reason.empty()) continue;
    const Obstacle sleeper = describe_thread(index);
    return Obstacle{absl::StrCat(sleeper.key, " ", reason), absl::StrCat(sleeper.sentence, " ", reason)};
  }
  for (auto& [pid, process] : processes_) process.cleared_cpu_ns = process.cpu_ns;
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
