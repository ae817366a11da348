#include "harness/check/judge/stage.h"

namespace wt::harness::scenario {

using cluster::json::object;

void SimulatedStage::begin() {
  cluster_.start();
  if (recorder_ != nullptr) {
    JournalHead head;
    head.options_json = cluster::to_json(cluster_.options());
    head.clock = ClockMode::virtual_time;
    head.output_window_bytes = kDefaultOutputWindow_bytes;
    recorder_->start(cluster_.kernel(), std::move(head));
  }
  if (cluster_.options().start_stopped) return;
  wait([this] { return cluster_.settled(); }, cluster_.kernel().now() + kMinute_ns);
}

std::string SimulatedStage::execute(const object& call) {
  if (cluster_.kernel().finding()) return cluster::error_answer("stopped", "a finding has ended the run");
  if (recorder_ != nullptr) {
    recorder_->checkpoints();
    recorder_->begin_batch();
    recorder_->input(EntryKind::execute, 0, Slice::copy_of(cluster::json::serialize(call)).bytes());
  }
  std::string answer = commands_.execute(call);
  if (recorder_ != nullptr) recorder_->executed(answer);
  cluster_.kernel().run_ready();
  return answer;
}

void SimulatedStage::pass(DurationNs by_ns) {
  cluster_.kernel().run_until(saturating_add(cluster_.kernel().now(), by_ns));
}

void SimulatedStage::wait(const std::function<bool()>& done, TimeNs limit_ns) {
  cluster_.kernel().run_until_condition(done, limit_ns);
  cluster_.kernel().run_ready();
}

// A session that has ended, or stands still after a finding, answers for itself.
std::string SocketStage::execute(const object& call) {
  StatusOr<std::string> answer = session_.driver().execute(cluster::json::serialize(call));
  return answer.ok() ? std::move(*answer) : cluster::error_answer("stopped", message_of(answer.status()));
}

std::string SocketStage::query(const object& question) const {
  return session_.simulated().query(cluster::json::serialize(question));
}

void SocketStage::pass(DurationNs by_ns) {
  (void)session_.driver().wait_until([] { return false; }, by_ns);
}

void SocketStage::wait(const std::function<bool()>& done, TimeNs limit_ns) {
  (void)session_.driver().wait_until(done, limit_ns - cluster().kernel().now());
}

}  // namespace wt::harness::scenario
