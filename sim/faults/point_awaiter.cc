// What happens to a task that reaches a fault point at which a rule acts.
#include <utility>

#include "sim/faults/rules.h"

namespace wt {
namespace {

// Lets the coordinator finish ending a session or a transaction before the request reaches it.
constexpr DurationNs kCoordinatorHeadStart_ns = kMillisecond_ns;

bool is_for_coordinator(FaultAction action) {
  return action == FaultAction::expire_member || action == FaultAction::abort_transaction;
}

bool is_executed(FaultAction action) {
  return action == FaultAction::crash || action == FaultAction::crash_leader ||
         action == FaultAction::crash_broker || action == FaultAction::pause ||
         action == FaultAction::move_leader || is_for_coordinator(action);
}

bool is_held(FaultAction action) {
  return action == FaultAction::hold || action == FaultAction::pause_client;
}

}  // namespace

FaultRules::PointAwaiter FaultRules::at(Process& process, const FaultSite& site) {
  return PointAwaiter(*this, process, site, nullptr);
}

FaultRules::PointAwaiter FaultRules::at(Process& process, const FaultSite& site,
                                        const FaultDecision& decided) {
  return PointAwaiter(*this, process, site, &decided);
}

FaultRules::PointAwaiter::PointAwaiter(FaultRules& rules, Process& process, const FaultSite& site,
                                       const FaultDecision* decided)
    : rules_(rules), process_(process) {
  const bool can_act =
      decided != nullptr ? rules_.rules_.contains(decided->rule) : rules_.armed(site.point->path);
  if (!can_act || !process_.alive()) return;  // the dead reach no point
  decision_ = decided != nullptr ? *decided : rules_.decide(site);
  if (!decision_) return;
  notice_.rule = decision_.rule;
  notice_.connection = site.connection;
  notice_.restart = rules_.rules_.at(decision_.rule).rule.restart;
  notify(FaultNotice::Kind::hit);
  // A Pulsar consumer has no coordinator, so its connection evicts it.
  if (decision_.action == FaultAction::expire_member && site.point->path == FaultPath::pulsar) return;
  if (is_executed(decision_.action)) {
    done_ = true;
    rules_.carry_out(decision_, site);
    // A process that this kills goes on to its next suspension with no effect, so suspend at once.
    suspends_ =
        !process_.alive() || decision_.action == FaultAction::pause || is_for_coordinator(decision_.action);
    return;
  }
  if (decision_.action == FaultAction::pause_client) {
    if (notice_.restart) rules_.carry_out(decision_, site);
    notify(FaultNotice::Kind::pause);
  }
  done_ = decision_.action == FaultAction::delay || is_held(decision_.action);
  suspends_ = done_ || (decision_.delay_ns > 0 && decision_.action != FaultAction::throttle);
}

FaultRules::PointAwaiter::~PointAwaiter() {
  process_.cancel(event_);
  unlink();
  // The client also continues when its request dies with the broker.
  if (notice_.kind == FaultNotice::Kind::pause) notify(FaultNotice::Kind::resume);
}

void FaultRules::PointAwaiter::notify(FaultNotice::Kind kind) {
  notice_.kind = kind;
  if (rules_.listener_) rules_.listener_(notice_);
}

// Inside the simulation a killed client is a closed connection.
void FaultRules::PointAwaiter::finish_client_action() {
  const bool before = decision_.action == FaultAction::kill_client;
  if (!before && decision_.action != FaultAction::kill_client_after) return;
  notify(FaultNotice::Kind::kill);
  decision_.action = before ? FaultAction::close : FaultAction::close_after;
}

void FaultRules::PointAwaiter::unlink() {
  if (!std::exchange(linked_, false)) return;
  auto found = rules_.rules_.find(decision_.rule);
  if (found != rules_.rules_.end()) std::erase(found->second.held, this);
}

void FaultRules::PointAwaiter::resume_after(DurationNs delay_ns, TimerKind kind) {
  event_ = process_.schedule_at(
      saturating_add(process_.now(), delay_ns), kind,
      [](void* awaiter, std::uint64_t) {
        auto& self = *static_cast<PointAwaiter*>(awaiter);
        self.event_ = {};
        self.unlink();
        self.process_.kernel().resume(self.frame_);
      },
      this, 0, kind == TimerKind::park ? notice_.connection : 0);
}

void FaultRules::PointAwaiter::await_suspend(std::coroutine_handle<> frame) {
  frame_ = frame;
  if (is_held(decision_.action)) {
    linked_ = true;
    rules_.rules_.at(decision_.rule).held.push_back(this);
    if (decision_.action == FaultAction::pause_client && decision_.delay_ns > 0)
      resume_after(decision_.delay_ns, TimerKind::backoff);
  } else if (!is_executed(decision_.action)) {
    resume_after(decision_.delay_ns, TimerKind::backoff);
  } else if (process_.alive() && is_for_coordinator(decision_.action)) {
    resume_after(kCoordinatorHeadStart_ns, TimerKind::park);
  } else if (process_.alive()) {
    event_ = process_.resume_soon(frame);
  }
}

}  // namespace wt
