#include "sim/cluster/dump/steps.h"

#include <utility>

namespace wt::cluster::dump {
namespace {

constexpr DurationNs kStepPoll_ns = kMillisecond_ns;
// This is less than a caller waits, and more than a broker's session lasts by default.
constexpr DurationNs kStepPatience_ns = 25 * kSecond_ns;

}  // namespace

void Steps::add(std::string awaited, Attempt attempt) {
  steps_.push_back({std::move(awaited), std::move(attempt)});
}

void Steps::start(Process& process, Job job) {
  const auto running = std::make_shared<Running>();
  running->process = process.id();
  running_.push_back(running);
  process.spawn(run_job(std::move(job), running));
}

Task<void> Steps::run_job(Job job, std::shared_ptr<Running> running) {
  const Status status = co_await job();
  running->status = status;
  running->has_ended = true;
}

bool Steps::advance() {
  const auto has_ended = [this](const std::shared_ptr<Running>& task) {
    // The tasks of a dead broker are destroyed, so they cannot tell their end themselves.
    if (!task->has_ended && cluster_.kernel().process(task->process) != nullptr) return false;
    fail(task->has_ended ? task->status
                         : make_status(StatusCode::kUnavailable,
                                       "A broker went down while the command waited for " + awaited_ + "."));
    return true;
  };
  const bool has_progress = std::erase_if(running_, has_ended) > 0;
  if (!running_.empty() || is_over()) return has_progress;
  awaited_ = steps_.front().awaited;
  // Adding to the back of a deque leaves its front in place.
  if (!steps_.front().attempt()) return has_progress;
  steps_.pop_front();
  return true;
}

void Steps::run(const std::shared_ptr<Steps>& steps, std::function<void(const Status&)> done) {
  Kernel& kernel = steps->cluster_.kernel();
  // An attempt that has to wait may have asked for something that comes at this instant.
  for (int idle_rounds = 0; idle_rounds < 2 && !steps->is_over() && !kernel.finding();) {
    idle_rounds = steps->advance() ? 0 : idle_rounds + 1;
    kernel.run_ready();
  }
  if (steps->is_over()) return done(steps->status_);
  Process& process = kernel.create_process("transfer");
  process.spawn(finish_later(process, steps, std::move(done)));
}

Task<void> Steps::finish_later(Process& process, std::shared_ptr<Steps> steps,
                               std::function<void(const Status&)> done) {
  TimeNs progress_ns = process.now();
  while (!steps->is_over()) {
    co_await process.sleep(kStepPoll_ns);
    while (steps->advance()) progress_ns = process.now();
    if (process.now() - progress_ns > kStepPatience_ns)
      steps->fail(
          make_status(StatusCode::kDeadlineExceeded, "The wait for " + steps->awaited_ + " timed out."));
  }
  done(steps->status_);
  process.kernel().kill(process.id());
}

std::shared_ptr<broker::Partition> open_partition(const Cluster& cluster, const std::string& topic,
                                                  std::int32_t index) {
  const controller::ImagePtr image = cluster.image();
  const controller::TopicState* const state = image == nullptr ? nullptr : image->topic(topic);
  const controller::PartitionState* const assigned = state == nullptr ? nullptr : state->partition(index);
  if (assigned == nullptr || assigned->leader < 0 ||
      cluster.status(assigned->leader) != BrokerStatus::running)
    return nullptr;
  const broker::Found found = cluster.broker(assigned->leader)->find(state->topic_id, index);
  const bool is_open = found.partition != nullptr && found.partition->role() == broker::Role::leader;
  return is_open ? found.partition : nullptr;
}

}  // namespace wt::cluster::dump
