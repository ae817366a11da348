// The threads of all descendants of this process, as /proc shows them.
//
// Each thread's stat file stays open, because it is read before every jump.
#pragma once

#include <time.h>

#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/frozen/skip/hidden_waits.h"
#include "harness/frozen/skip/idle.h"
#include "harness/frozen/skip/membership.h"
#include "harness/frozen/skip/obstacles.h"
#include "harness/frozen/skip/peers.h"
#include "harness/host/system/linux/descriptor.h"
#include "sim/kernel/status.h"

namespace wt::harness::skip {

// The error is a clause that says what the /proc at this path lacks.
Status check_proc(const std::string& proc);

class Descendants final : public ThreadSource {
 public:
  explicit Descendants(Exemptions exemptions);

  std::size_t thread_count() const override { return threads_.size(); }
  bool is_busy(std::size_t thread) override;
  std::uint64_t cpu_time_ns() override;
  bool update_list() override;

  // Returns the index of a listed thread.
  std::optional<std::size_t> find(int pid, int tid) const;
  bool has_process(int pid) const { return processes_.contains(pid); }
  // Returns a process that is neither an ancestor nor a descendant of this one, and is not exempt.
  std::optional<int> find_unrelated(int pid);
  // Returns the first process that does not follow the clock. It relies on a probe that has found the tree
  // idle.
  std::optional<Obstacle> find_stranger(const std::string& page_name);
  // Returns the first thread that waits in real time or for a person. `published` are the ids of the threads
  // that have a WaitSlot. This and the next two rely on find_stranger().
  std::optional<Obstacle> find_hidden_wait(std::span<const int> published);
  // The processes whose connections and waits are no obstacles at present.
  const std::set<int>& excused() const { return excused_; }
  bool is_maven(int pid) const { return processes_.at(pid).role == BuildRole::maven; }
  // Whether a thread has run since the probe, so that what was found afterwards may be wrong.
  bool has_run_since_probe();
  // The last process whose system calls the kernel has refused to show, or 0.
  int unreadable_pid() const { return unreadable_pid_; }
  // Returns the process id for each socket inode.
  std::map<std::uint64_t, int> sockets() const;

  // These return a name as the key, and "process 12 (java)" or "thread 14 (main) of process 12 (java)".
  static Obstacle describe_process(int pid);
  Obstacle describe_thread(std::size_t thread) const;

 private:
  struct Thread {
    int pid = 0;
    int tid = 0;
    Descriptor stat;
    bool has_ended = false;
    Descriptor call{-1};
  };
  struct Process {
    clockid_t cpu_clock = 0;
    int live_tid = 0;  // The main thread may end before the others. It is 0 if all have ended.
    std::string image;
    std::string followed_image;  // With this image, the process was found to follow the clock.
    bool is_exempt = false;
    BuildRole role = BuildRole::other;
    int timer_tid = 0;
    std::uint64_t cpu_ns = 0;
    std::uint64_t cleared_cpu_ns = 0;  // At this CPU time, the process had no hidden wait.
  };

  std::optional<ThreadStat> read_stat(const Thread& thread);
  std::optional<SystemCall> read_call(Thread& thread);
  void list_process(int pid, std::vector<Thread>& listed, std::vector<int>& pids);
  void list_again();

  const Exemptions exemptions_;
  const HiddenWaits hidden_waits_;
  const Descriptor load_;
  std::set<int> excused_;
  std::uint64_t probed_cpu_ns_ = 0;
  int unreadable_pid_ = 0;
  std::string newest_pid_;
  bool is_outdated_ = true;
  bool is_incomplete_ = false;  // The supervisor has run out of descriptors.
  std::vector<Thread> threads_;
  std::map<int, Process> processes_;
  std::array<char, 1024> line_{};
};

}  // namespace wt::harness::skip
