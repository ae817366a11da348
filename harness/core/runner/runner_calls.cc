// The runner's calls that complete later: requests, advances and waits.
#include <algorithm>
#include <utility>

#include "harness/core/runner/runner.h"
#include "harness/core/simulation/skipped_time.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness {
namespace {

bool has_run_out_of_memory(const Kernel& kernel) {
  return kernel.finding() && kernel.finding()->message == std::bad_alloc().what();
}

Status ended_by_finding(const Kernel& kernel) {
  if (has_run_out_of_memory(kernel))
    return make_status(StatusCode::kFailedPrecondition,
                       "the process has run out of memory, which has ended the run");
  return make_status(StatusCode::kFailedPrecondition, "a finding has ended the run");
}

}  // namespace

Status Runner::why_over() const {
  return stored_.ok() ? ended_by_finding(kernel_)
                      : make_status(StatusCode::kUnavailable, message_of(stored_));
}

// Dropping a call reports stopped_status() to its callback.
void Runner::enqueue(std::function<void()> call) {
  if (!finished_) calls_.push_back(std::move(call));
}

void Runner::run_calls() {
  if (clients_.awaits_failover() && !is_failing_over()) clients_.note_failover_ended();
  while (!calls_.empty()) {
    const std::function<void()> call = std::move(calls_.front());
    calls_.pop_front();
    call();
  }
  while (!advancing_ && !advances_.empty()) {
    Advance next = std::move(advances_.front());
    advances_.pop_front();
    begin_advance(std::move(next));
  }
  if (advancing_) continue_advance();
  if (advancing_ || watchers_.empty()) return;
  if (options_.clock == ClockMode::virtual_time) run_for_watchers();
  if (options_.clock == ClockMode::flow) skip_failover();
}

// Results are held back until the end of the turn, so that the ports already show what a call has done.
void Runner::run_callbacks() {
  if (after_turn_.empty()) return;
  for (const std::function<void()>& callback : std::exchange(after_turn_, {})) callback();
}

void Runner::execute(std::string request, Callback<StatusOr<std::string>> done) {
  enqueue([this, request = std::move(request), done = exactly_once(std::move(done))] {
    StatusOr<std::string> response = why_over();
    if (!over_) {
      const Status allowed = command_check_ ? command_check_(request) : ok_status();
      response = allowed.ok() ? StatusOr<std::string>(record_and_execute(request)) : allowed;
      if (has_run_out_of_memory(kernel_) || !may_respond()) response = why_over();
    }
    after_turn_.emplace_back([done, response = std::move(response)]() mutable { done(std::move(response)); });
  });
}

std::string Runner::execute_now(const std::string& request) {
  if (over_ || kernel_.finding()) return cluster::error_answer("stopped", "the run is over");
  return record_and_execute(request);
}

// --- steps ---

TimeNs Runner::next_step_ns() const {
  TimeNs next_ns = kNever_ns;
  if (over_ || kernel_.finding()) return next_ns;
  for (const Stepper* const stepper : steppers_) next_ns = std::min(next_ns, stepper->next_step_ns());
  return next_ns;
}

void Runner::take_steps() {
  if (next_step_ns() > kernel_.now()) return;
  for (Stepper* const stepper : std::vector(steppers_)) {
    if (stepper->next_step_ns() <= kernel_.now()) stepper->step();
  }
}

// --- advances ---

void Runner::advance(DurationNs by_ns, bool silence_counts, Callback<Status> done) {
  enqueue([this, by_ns, silence_counts, done = exactly_once(std::move(done))] {
    advances_.push_back({by_ns, silence_counts, done});
  });
}

void Runner::begin_advance(Advance advance) {
  advancing_ = std::move(advance.done);
  advance_start_ns_ = kernel_.now();
  if (over_) return complete_advance(why_over());
  if (guest_ != nullptr) {
    run_until([] { return false; }, saturating_add(kernel_.now(), advance.by_ns));
    return complete_advance(ok_status());
  }
  begin_batch();
  if (recorder_ != nullptr) {
    AdvancePayload payload;
    payload.by_ns = advance.by_ns;
    payload.silence_counts = advance.silence_counts;
    recorder_->input_of(EntryKind::advance, payload);
    recorder_->flush();
  }
  boundary_.begin_jump(advance.by_ns, advance.silence_counts);
}

// Runs one part, so that a long advance does not hold up other calls.
void Runner::continue_advance() {
  constexpr DurationNs kPart_ns = 20 * kMillisecond_ns;
  constexpr std::uint64_t kInstantsBetweenLooks = 64;
  const TimeNs before_ns = kernel_.now();
  const std::int64_t until_wall_ns = wall_.monotonic_ns() + kPart_ns;
  while (boundary_.jumping() && !boundary_.interrupted() && wall_.monotonic_ns() < until_wall_ns)
    boundary_.run_jump(kInstantsBetweenLooks);
  pacer_.jumped(kernel_.now() - before_ns);
  if (!boundary_.jumping()) complete_advance(ok_status());
}

void Runner::complete_advance(const Status& status) {
  // Under a virtual clock, no client has a clock that could follow it.
  if (options_.listen && options_.clock != ClockMode::virtual_time)
    wall_.move(kernel_.now() - advance_start_ns_);
  after_turn_.emplace_back([done = std::exchange(advancing_, nullptr), status] { done(status); });
}

bool Runner::end_advance() {
  if (!advancing_ || !boundary_.jumping()) return false;
  begin_batch();
  if (recorder_ != nullptr) recorder_->input(EntryKind::jump_ended, 0, {});
  boundary_.end_jump();
  complete_advance(make_status(StatusCode::kAborted, "another call has ended the jump"));
  return true;
}

// --- waits ---

void Runner::watch(std::function<bool()> condition, DurationNs timeout_ns, Callback<StatusOr<bool>> done,
                   Failover failover, std::exception_ptr* thrown) {
  // A wait without a timeout is only a look.
  const bool adds_failovers =
      failover == Failover::is_added && timeout_ns > 0 && options_.clock != ClockMode::frozen;
  enqueue([this, condition = std::move(condition), timeout_ns, done = exactly_once(std::move(done)), thrown,
           adds_failovers] {
    watchers_.push_back({condition, saturating_add(watch_time(), timeout_ns), done, thrown, adds_failovers});
  });
}

bool Runner::Watcher::holds() const {
  try {
    return condition();
  } catch (...) {
    if (thrown != nullptr) *thrown = std::current_exception();
    return true;
  }
}

TimeNs Runner::watch_time() const {
  return options_.clock == ClockMode::frozen ? wall_.monotonic_ns() : kernel_.now();
}

TimeNs Runner::earliest_deadline() const {
  TimeNs earliest_ns = kNever_ns;
  for (const Watcher& watcher : watchers_) {
    if (!watcher.paused_ns) earliest_ns = std::min(earliest_ns, watcher.deadline_ns);
  }
  return earliest_ns;
}

// Stops the timeouts that a failover does not count towards, or lets them run on.
void Runner::follow_failover() {
  const bool is_under_way = is_failing_over();
  for (Watcher& watcher : watchers_) {
    if (!watcher.adds_failovers || is_under_way == watcher.paused_ns.has_value()) continue;
    if (is_under_way) {
      watcher.paused_ns = kernel_.now();
    } else {
      watcher.deadline_ns = saturating_add(watcher.deadline_ns, kernel_.now() - *watcher.paused_ns);
      watcher.paused_ns.reset();
    }
  }
}

// A shared clock skips idle time by itself.
void Runner::skip_failover() {
  if (over_ || !is_failing_over() || wall_.is_shared() || clients_.is_any_there(kernel_.now())) return;
  const TimeNs before_ns = kernel_.now();
  run_for_watchers();
  const DurationNs gained_ns = kernel_.now() - before_ns;
  pacer_.jumped(gained_ns);
  if (options_.listen && to_ms(gained_ns) > 0 && !kernel_.finding() && !boundary_.interrupted())
    record_and_execute(clock_lead_note(to_ms(gained_ns)));
}

// It ends early when a failover begins or ends, because that changes the deadlines.
void Runner::run_for_watchers() {
  const bool was_failing_over = is_failing_over();
  follow_failover();
  const auto needs_look = [this, was_failing_over] {
    return is_failing_over() != was_failing_over || std::ranges::any_of(watchers_, &Watcher::holds);
  };
  run_until(needs_look, earliest_deadline());
}

void Runner::run_until(const std::function<bool()>& done, TimeNs limit_ns) {
  if (guest_ == nullptr && steppers_.empty()) return (void)boundary_.run_until(done, limit_ns);
  const std::function<bool()> needs_look = [&] {
    return (guest_ != nullptr && guest_->has_input()) || next_step_ns() <= kernel_.now() || done();
  };
  for (;;) {
    take_steps();
    if (guest_ != nullptr) guest_->run();
    if (done() || kernel_.now() >= limit_ns || kernel_.finding() || boundary_.interrupted()) return;
    const TimeNs due_ns = std::min(next_step_ns(), guest_ == nullptr ? kNever_ns : guest_->next_due());
    (void)boundary_.run_until(needs_look, std::min(limit_ns, due_ns));
  }
}

void Runner::check_watchers() {
  if (watchers_.empty()) return;
  follow_failover();
  const TimeNs now_ns = watch_time();
  std::erase_if(watchers_, [&](const Watcher& watcher) {
    const bool holds = watcher.holds();
    // A wait does not time out during an advance, so that it sees the state at the end of that too.
    const bool is_late =
        (now_ns >= watcher.deadline_ns && !watcher.paused_ns && !advancing_) || kernel_.finding().has_value();
    if (holds || is_late) watcher.done(holds);
    return holds || is_late;
  });
}

}  // namespace wt::harness
