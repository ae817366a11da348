// Does work in child processes. It touches no other child and no signal of the calling process.
#pragma once

#include <functional>
#include <list>
#include <optional>
#include <string>

#include "sim/cluster/json_fields.h"

namespace wt::harness {

class WorkerPool {
 public:
  using Value = cluster::json::value;
  // A worker that is used again gets a null request before it ends.
  using Work = std::function<Value(const Value& request)>;
  enum class Lifetime : std::uint8_t { one_request, many_requests };
  struct Done {
    std::size_t id = 0;
    Value result;             // It is null if the worker has died.
    bool was_killed = false;  // The worker has died of SIGKILL.
  };

  WorkerPool(Work work, Lifetime lifetime) : work_(std::move(work)), lifetime_(lifetime) {}
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;
  // It sends SIGTERM to the busy workers, and waits for all. A worker for one request has the caller's
  // handler. One for many requests dies, unless its work has set a handler to clean up.
  ~WorkerPool();

  // Whether this system can fork.
  static bool is_available();
  // Returns false, with errno set, if no process can be started.
  bool start(std::size_t id, const Value& request);
  // Returns a result, or nothing after a moment.
  std::optional<Done> wait();
  std::size_t busy() const;

 private:
  struct Worker {
    int pid = 0;
    int socket = -1;
    std::optional<std::size_t> id{};
    std::string received{};
  };
  bool add_worker();
  [[noreturn]] void serve(int socket) const;
  std::optional<Done> collect(std::list<Worker>::iterator worker);

  const Work work_;
  const Lifetime lifetime_;
  std::list<Worker> workers_;
};

}  // namespace wt::harness
