// A thread of the cluster's own. It has a stack as large as on Linux, for which the parsers limit their
// depth, and leaves signals to the threads of the host.
#pragma once

#include <functional>
#include <memory>

namespace wt::harness {

class Thread {
 public:
  // Throws std::system_error, as std::thread does.
  explicit Thread(std::function<void()> work);
  Thread(const Thread&) = delete;
  Thread& operator=(const Thread&) = delete;
  // Waits for the end of the work.
  ~Thread();

 private:
  struct State;
  const std::unique_ptr<State> state_;
};

}  // namespace wt::harness
