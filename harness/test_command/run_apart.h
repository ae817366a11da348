// Gives a run a `wavetank test` of its own, so that it runs exactly as its Repeat line will.
#pragma once

#include <functional>

#include "harness/host/system/linux/descriptor.h"
#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Both return the exit code, and leave all output in TestRun::output_file(). A run with a debugger has the
// user's terminal instead. They may throw a process::Problem.
int run_apart(const TestRun& run, const std::function<void()>& each_second = nullptr);
int run_apart(const TestRun& run, const Start& start);

// Such a run that stops just before its faults are armed. Each branch is a fork of its processes and of their
// supervisor, and so takes exactly the course of a new run.
class Trunk {
 public:
  Trunk() = default;
  Trunk(const Trunk&) = delete;
  Trunk& operator=(const Trunk&) = delete;
  ~Trunk() { end(); }

  // Is like run_apart(). A simulation that cannot be frozen just runs to its end, and the next call starts
  // anew.
  int run_branch(const TestRun& run, const Start& start);
  bool is_waiting() const { return process_ != 0; }
  void end();

 private:
  Descriptor link_;
  pid_t process_ = 0;
};

// The trunk's side. Returns true in each branch, and false after the last. `prepare` precedes all but the
// first.
bool serve_branches(const std::function<void()>& prepare);

}  // namespace wt::harness::launch
