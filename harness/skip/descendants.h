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

#include "harness/skip/descriptor.h"
#include "harness/skip/idle.h"
#include "harness/skip/obstacles.h"
#include "sim/kernel/status.h"

namespace wt::harness::skip {

// The error is a clause that says what the /proc at this path lacks.
Status check_proc(const std::string& proc);

class Descendants final : public ThreadSource {
 public:
  Descendants();

  std::size_t thread_count() const override { return threads_.size(); }
  bool is_busy(std::size_t thread) override;
  std::uint64_t cpu_time_ns() override;
  bool update_list() override;

  // Returns the index of a listed thread.
  std::optional<std::size_t> find(int pid, int tid) const;
  bool has_process(int pid) const { return processes_.contains(pid); }
  // Returns the first process that does not follow the clock. It relies on a probe that has found the tree
  // idle.
  std::optional<Obstacle> find_stranger(const std::string& page_name);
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
  };
  struct Process {
    clockid_t cpu_clock = 0;
    int live_tid = 0;  // The main thread may end before the others. It is 0 if all have ended.
    std::string image;
    std::string followed_image;  // With this image, the process was found to follow the clock.
  };

  std::optional<ThreadStat> read_stat(const Thread& thread);
  void list_process(int pid, std::vector<Thread>& listed, std::vector<int>& pids);
  void list_again();

  const Descriptor load_;
  std::string newest_pid_;
  bool is_outdated_ = true;
  bool is_incomplete_ = false;  // The supervisor has run out of descriptors.
  std::vector<Thread> threads_;
  std::map<int, Process> processes_;
  std::array<char, 1024> line_{};
};

}  // namespace wt::harness::skip
