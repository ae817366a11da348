#include "harness/replay/fuzzer/share_out.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <set>
#include <vector>

#include "harness/host/system/worker_pool.h"

namespace wt::harness::fuzzer {

Status share_out(std::uint64_t count, int jobs, const std::function<std::string(std::uint64_t)>& work,
                 const std::function<bool(std::uint64_t, const std::optional<std::string>&)>& result,
                 const Wanted& wanted) {
  std::uint64_t next = 0;
  if (!WorkerPool::is_available()) {
    while (next < count && (!wanted || wanted()) && result(next, work(next))) ++next;
    return ok_status();
  }
  using Value = WorkerPool::Value;
  const auto work_on = [&work](const Value& number) {
    return number.is_null() ? Value() : Value(work(number.to_number<std::uint64_t>()));
  };
  WorkerPool pool(work_on, WorkerPool::Lifetime::many_requests);
  // When memory is scarce, Linux may kill a process for another one's fault. What is killed a second time has
  // brought that about itself.
  std::set<std::uint64_t> killed;
  std::vector<std::uint64_t> waiting;
  while (next < count || !waiting.empty() || pool.busy() > 0) {
    if (waiting.empty() && next < count) waiting.push_back(next++);
    const bool has_room = pool.busy() < static_cast<std::size_t>(std::max(jobs, 1));
    if (has_room && !waiting.empty() && pool.start(waiting.back(), waiting.back())) {
      waiting.pop_back();
      continue;
    }
    if (pool.busy() == 0)
      return make_status(StatusCode::kResourceExhausted,
                         std::string("No process can be started: ") + std::strerror(errno));
    const std::optional<WorkerPool::Done> done = pool.wait();
    if (wanted && !wanted()) break;
    if (!done) continue;
    std::optional<std::string> text;
    if (done->result.is_string()) text = cluster::view(done->result.get_string());
    if (!text && done->was_killed && killed.insert(done->id).second) {
      waiting.push_back(done->id);
    } else if (!result(done->id, text)) {
      break;
    }
  }
  return ok_status();
}

}  // namespace wt::harness::fuzzer
