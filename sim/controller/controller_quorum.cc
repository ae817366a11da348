// A controller that is one voter of a quorum. It is active while its voter leads, and a standby otherwise.
#include <utility>

#include "sim/controller/controller.h"
#include "sim/controller/quorum/member.h"
#include "sim/faults/points.h"

namespace wt::controller {
namespace {

constexpr std::size_t kRecentRecords = 1000;

}  // namespace

Task<void> Controller::run_in_quorum() {
  for (;;) {
    co_await quorum_->until_established();
    epoch_ = quorum_->voter().epoch();
    image_ = quorum_->voter().log().committed().image;
    recent_ = RecentBatches(kRecentRecords);
    if (image_->end_offset() == 0) co_await bootstrap();
    if (!quorum_->leads(epoch_)) continue;
    activate();
    quorum_->announce_active();
    // What is left in the queue must not be carried into a later epoch.
    while (active_ || queue_.size() > 0) {
      const std::optional<std::unique_ptr<Work>> next = co_await queue_.pop();
      Work& work = **next;
      if (!active_) {
        if (work.job == Job::request) calls_.reply(options_.node, work.call, quorum_->not_controller());
        continue;
      }
      working_ = true;
      co_await process_work(work);
      working_ = false;
    }
  }
}

void Controller::resign() {
  if (!std::exchange(active_, false)) return;
  sessions_.clear();
  for (const Waiting& fetch : std::exchange(waiting_, {}))
    calls_.reply(options_.node, fetch.call, quorum_->not_controller());
  push(std::make_unique<Work>(Job::resign));
}

Task<bool> Controller::append_to_quorum(const BatchPtr& batch, const ImagePtr& image) {
  const FaultSite site("controller.record.append"_point);
  FaultDecision fault = co_await rules_.at(process_, site);
  while (fault.is(FaultAction::refuse) || fault.is(FaultAction::lose_request)) {
    const DurationNs wait_ns =
        fault.is(FaultAction::refuse) ? options_.log_retry_backoff_ns : options_.log_timeout_ns;
    co_await process_.back_off(wait_ns);
    if (!quorum_->leads(epoch_)) co_return false;
    fault = co_await rules_.at(process_, site);
  }
  const bool committed = co_await quorum_->append(epoch_, batch, image);
  if (fault.is(FaultAction::lose_answer)) co_await process_.back_off(options_.log_timeout_ns);
  co_return committed;
}

// A deposed controller may not know it yet. Its heartbeat responses are harmless, because they name its
// epoch, but any other response could contradict what its successor has committed.
Task<bool> Controller::confirm_leadership(const Work& work) {
  const MessageBody* const request = work.request.get();
  if (work.job != Job::request || message_cast<BrokerHeartbeat>(request) != nullptr ||
      message_cast<DescribeQuorum>(request) != nullptr)
    co_return true;
  const BatchPtr no_batch;
  const bool confirmed = co_await quorum_->append(epoch_, no_batch, image_);
  co_return confirmed;
}

}  // namespace wt::controller
