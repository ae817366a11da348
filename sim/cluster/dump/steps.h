// Work that goes through several simulated processes, one step after the other, for one command.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"

namespace wt::cluster::dump {

class Steps {
 public:
  // Returns false while it has to wait, and is then tried again. It may start tasks, add steps or fail.
  using Attempt = std::function<bool()>;
  // It lives as long as its task, which may outlive these steps, so it must own what the task uses.
  using Job = std::function<Task<Status>()>;

  explicit Steps(Cluster& cluster) : cluster_(cluster) {}

  // `awaited` names what the attempt or its tasks wait for, such as "the controller". A step begins when the
  // tasks of the one before have ended.
  void add(std::string awaited, Attempt attempt);
  void start(Process& process, Job job);
  // No further step is attempted. The first failure counts.
  void fail(const Status& status) { status_.Update(status); }

  // Gets as far as this instant allows, and goes on in a process of its own if that is not enough. It runs
  // events, so it must not be called from one.
  static void run(const std::shared_ptr<Steps>& steps, std::function<void(const Status&)> done);

 private:
  struct Step {
    std::string awaited;
    Attempt attempt;
  };
  struct Running {
    ProcessId process = 0;
    bool has_ended = false;
    Status status;
  };

  static Task<void> run_job(Job job, std::shared_ptr<Running> running);
  static Task<void> finish_later(Process& process, std::shared_ptr<Steps> steps,
                                 std::function<void(const Status&)> done);
  // Returns whether a step was taken or a task has ended.
  bool advance();
  bool is_over() const { return !status_.ok() || (steps_.empty() && running_.empty()); }

  Cluster& cluster_;
  std::deque<Step> steps_;
  std::string awaited_;
  std::vector<std::shared_ptr<Running>> running_;
  Status status_;
};

// Returns the partition on its leader, or null unless that is running and has opened the log. The pointer
// must not outlive the broker, so only its tasks may keep it.
std::shared_ptr<broker::Partition> open_partition(const Cluster& cluster, const std::string& topic,
                                                  std::int32_t index);

}  // namespace wt::cluster::dump
