#include "harness/campaign/run_port.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>
#include <utility>

#include "harness/embed/api/cluster_impl.h"
#include "harness/process/services/settling.h"

namespace wavetank {
inline namespace v1 {
namespace detail {
namespace {

thread_local RunPort* port_of_thread = nullptr;

}  // namespace

RunPort* RunPort::current() noexcept {
  return port_of_thread;
}

RunPort::RunPort(sim::RunImpl& run)
    : run_(run),
      simulated_(ClusterImpl::of(run.cluster()).session().simulated()),
      runner_(ClusterImpl::of(run.cluster()).session().driver().runner()),
      kernel_(simulated_.kernel()),
      outer_(std::exchange(port_of_thread, this)) {}

RunPort::~RunPort() {
  if (processes_ != nullptr) {
    runner_.set_guest(nullptr);
    simulated_.cluster().rules().set_listener(nullptr);
    processes_.reset();
  }
  port_of_thread = outer_;
}

void RunPort::attach_processes(std::unique_ptr<sim::RunProcesses> processes) {
  processes_ = std::move(processes);
  runner_.set_guest(this);
  simulated_.cluster().rules().set_listener([this](const wt::FaultNotice& notice) {
    if (notice.kind == wt::FaultNotice::Kind::hit) {
      processes_->on_hit(notice.connection);
      if (activity_before_sleep_ns_) sleeps_until_ns_ = 0;
      return;
    }
    has_input_ = true;
    processes_->on_signal(notice);
  });
}

void RunPort::raise_failure() {
  if (failed()) run_.fail("finding", "An invariant was violated.");
}

// --- time ---

void RunPort::run_until(const std::function<bool()>& done, std::int64_t limit_ns) {
  runner_.run_until([&] { return run_.failed() || done(); }, limit_ns);
}

void RunPort::sleep_until(wt::TimeNs time_ns) {
  sleeps_until_ns_ = time_ns;
  run_until([] { return false; }, time_ns);
}

void RunPort::await_activity(wt::TimeNs deadline_ns, wt::TimeNs passive_until_ns) {
  const wt::TimeNs look_ns = std::min(deadline_ns, now_ns() + wt::harness::process::kConditionInterval_ns);
  if (processes_ == nullptr) return run_until([] { return false; }, look_ns);
  // Runs that wait in different ways share the start of their services, which must not show the difference.
  sleeps_until_ns_ = processes_->is_before_input() ? 0 : std::max(look_ns, passive_until_ns);
  activity_before_sleep_ns_ = processes_->length().last_activity_ns();
  const absl::Cleanup wake = [this] {
    sleeps_until_ns_ = 0;
    activity_before_sleep_ns_.reset();
  };
  run_until([this] { return is_woken(); }, look_ns);
}

bool RunPort::is_woken() const {
  return activity_before_sleep_ns_ && *activity_before_sleep_ns_ != processes_->length().last_activity_ns();
}

wt::TimeNs RunPort::passive_until_ns() const {
  const bool has_work =
      is_woken() || !blocked_.empty() || !to_reset_.empty() || simulated_.streams().external_pending();
  // The cluster's bytes need a link's latency. So a rule's kill or pause can find a process that much ahead.
  const wt::TimeNs arrival_ns = wt::saturating_add(kernel_.next_due(), wt::harness::process::kLinkLatency_ns);
  return has_work ? 0 : std::min(sleeps_until_ns_, arrival_ns);
}

void RunPort::run() {
  do {
    has_input_ = false;
    if (failed()) return;
    runner_.unblock(std::exchange(blocked_, {}));
    for (const wt::ConnectionId connection : std::exchange(to_reset_, {}))
      deliver(wt::harness::EntryKind::reset, connection);
    processes_->run();
  } while (has_input_);
}

wt::TimeNs RunPort::next_due() const {
  return failed() ? wt::kNever_ns : processes_->next_due_ns();
}

// --- connections ---

std::uint64_t RunPort::connect_listener(std::size_t listener) {
  if (failed() || !simulated_.listening(listener)) return 0;
  wt::ConnectionId connection = 0;
  runner_.accept(listener, "", [&connection](wt::ConnectionId id) { connection = id; });
  return simulated_.streams().exists(connection) ? connection : 0;
}

void RunPort::write(std::uint64_t connection, std::string_view bytes) {
  if (processes_ != nullptr) processes_->on_write(connection);
  deliver(wt::harness::EntryKind::bytes, connection, wt::Slice::copy_of(bytes));
}

void RunPort::close(std::uint64_t connection) {
  if (!simulated_.streams().exists(connection)) return;
  closed_.insert(connection);
  deliver(wt::harness::EntryKind::half_close, connection);
}

void RunPort::deliver(wt::harness::EntryKind kind, wt::ConnectionId connection, wt::Slice bytes) {
  if (kernel_.finding()) return;
  std::vector<wt::harness::ConnectionInput> inputs;
  inputs.push_back({kind, connection, std::move(bytes)});
  runner_.deliver(inputs);
}

void RunPort::on_outputs(std::vector<wt::harness::Output>& outputs) {
  has_input_ = true;
  for (const wt::harness::Output& output : outputs) {
    if (closed_.erase(output.connection) > 0) {
      if (!output.over) to_reset_.push_back(output.connection);
      continue;
    }
    for (const wt::Slice& bytes : output.bytes) processes_->on_bytes(output.connection, bytes.text());
    if (output.ended || output.reset || output.over) processes_->on_closed(output.connection, output.reset);
    if (output.blocked) blocked_.push_back(output.connection);
  }
}

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
