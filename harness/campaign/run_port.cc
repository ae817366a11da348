#include "harness/campaign/run_port.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "harness/embed/api/cluster_impl.h"
#include "harness/process/services/settling.h"
#include "sim/kernel/warnings.h"

namespace wavetank {
inline namespace v1 {
namespace detail {
namespace {

constexpr std::uint64_t kFreeClockReads = 1000;
constexpr wt::DurationNs kClockReadCost_ns = 10 * wt::kMicrosecond_ns;

thread_local ClientPort* port_of_thread = nullptr;

}  // namespace

ClientPort* current_port() noexcept {
  return port_of_thread;
}

RunPort::RunPort(sim::RunImpl& run)
    : run_(run),
      simulated_(ClusterImpl::of(run.cluster()).session().simulated()),
      runner_(ClusterImpl::of(run.cluster()).session().driver().runner()),
      kernel_(simulated_.kernel()),
      outer_(std::exchange(port_of_thread, this)),
      began_ns_(kernel_.now()) {}

RunPort::~RunPort() {
  if (user_ != nullptr || processes_ != nullptr) {
    runner_.set_guest(nullptr);
    simulated_.cluster().rules().set_listener(nullptr);
    processes_.reset();
    delete user_.get();  // Its destructor still finds it through user().
    std::ignore = user_.release();
  }
  port_of_thread = outer_;
}

void RunPort::attach(std::unique_ptr<PortUser> user) {
  user_ = std::move(user);
  become_guest();
}

void RunPort::attach_processes(std::unique_ptr<sim::RunProcesses> processes) {
  processes_ = std::move(processes);
  become_guest();
}

void RunPort::become_guest() {
  runner_.set_guest(this);
  simulated_.cluster().rules().set_listener([this](const wt::FaultNotice& notice) {
    using Kind = wt::FaultNotice::Kind;
    if (notice.kind == Kind::hit && processes_ != nullptr) processes_->on_hit(notice.connection);
    if (notice.kind == Kind::hit && activity_before_sleep_ns_) sleeps_until_ns_ = 0;
    if (notice.kind == Kind::hit) return;
    PortUser::Signal signal = PortUser::Signal::kill;
    if (notice.kind == Kind::pause) signal = PortUser::Signal::pause;
    if (notice.kind == Kind::resume) signal = PortUser::Signal::resume;
    has_input_ = true;
    if (user_ != nullptr) user_->on_signal(notice.connection, signal, notice.restart);
    if (processes_ != nullptr) processes_->on_signal(notice.connection, signal, notice.restart);
  });
}

std::vector<int> RunPort::brokers() const {
  return simulated_.cluster().broker_ids();
}

bool RunPort::requires_sasl() const {
  return simulated_.cluster().options().security.sasl();
}

// --- time ---

std::int64_t RunPort::read_clock_ns() {
  if (kernel_.now() > clock_ns_) {
    clock_ns_ = kernel_.now();
    clock_reads_ = 0;
  }
  if (++clock_reads_ > kFreeClockReads) clock_ns_ += kClockReadCost_ns;
  return clock_ns_;
}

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
  const bool has_work = is_woken() || user_ != nullptr || !blocked_.empty() || !to_reset_.empty() ||
                        simulated_.streams().external_pending();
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
    if (user_ != nullptr) user_->run();
    if (processes_ != nullptr) processes_->run();
  } while (has_input_);
}

wt::TimeNs RunPort::next_due() const {
  if (failed()) return wt::kNever_ns;
  return std::min(user_ == nullptr ? wt::kNever_ns : user_->next_due_ns(),
                  processes_ == nullptr ? wt::kNever_ns : processes_->next_due_ns());
}

// --- connections ---

std::uint64_t RunPort::connect(int broker) {
  const std::vector<int> ids = brokers();
  const auto found = std::find(ids.begin(), ids.end(), broker);
  if (found == ids.end()) return 0;
  return connect_listener(simulated_.kafka_listener(0, static_cast<std::size_t>(found - ids.begin())));
}

std::uint64_t RunPort::connect_listener(std::size_t listener) {
  if (failed() || !simulated_.listening(listener)) return 0;
  run_.note_connection();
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
    const auto tell = [&output](auto& clients, auto... is_reset) {
      for (const wt::Slice& bytes : output.bytes) clients.on_bytes(output.connection, bytes.text());
      if (output.ended || output.reset || output.over) clients.on_closed(output.connection, is_reset...);
    };
    if (user_ != nullptr) tell(*user_);
    if (processes_ != nullptr) tell(*processes_, output.reset);
    if (output.blocked) blocked_.push_back(output.connection);
  }
}

// --- faults and failures ---

// A fault may cause what the warning blames on the program, so only the runs without faults raise it.
bool RunPort::warn(const std::string& name, const std::string& message) {
  if (run_.has_faults() && !kernel_.warnings().strict()) return true;
  return wt::warn_or_refuse(kernel_, name, message).ok();
}

void RunPort::raise_failure() {
  if (failed()) end_program();
}

void RunPort::note_failure(const std::string& check, const std::string& what) {
  run_.note_failure(check, what);
}

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
