#include "harness/host/gateway/driver.h"

#include "harness/host/gateway/socket_settings.h"
#include "harness/host/system/files.h"
#include "harness/host/system/sockets.h"
#include "harness/host/system/test_run.h"
#include "harness/host/system/this_process.h"

namespace wt::harness {

Driver::Driver(Simulated& simulated, const DriverOptions& options, WallClock& wall, Recorder* recorder)
    : options_(options),
      wall_(wall),
      kernel_(simulated.kernel()),
      streams_(simulated.streams()),
      runner_(simulated, static_cast<const RunnerOptions&>(options), *this, wall, recorder) {
  runner_.set_interrupt(&stopping_);
  if (const PauseLink* const pauses = options.listen && !options.may_flow ? pauses_of_test_run() : nullptr)
    late_.emplace(*pauses, runner_, wall, options.clock == ClockMode::flow && options.drive == Drive::thread);
}

Driver::~Driver() {
  stop();
  if (spare_descriptor_ >= 0) close_file(spare_descriptor_);  // it was never started
}

// --- life ---

Status Driver::start() {
  if (started_ || stopping_)
    return make_status(StatusCode::kFailedPrecondition, "the driver was started before");
  if (Status opened = poller_->open(); !opened.ok()) return opened;
  spare_descriptor_ = open_placeholder();
  // The lowest free number is always taken, so a high one means that few are left.
  if (const std::optional<int> limit = options_.spare_descriptors > 0 ? descriptor_limit() : std::nullopt)
    end_of_descriptors_ = *limit - options_.spare_descriptors;
  if (Status started = runner_.start(); !started.ok()) return started;
  started_ = true;
  owner_.store(std::this_thread::get_id());
  if (options_.drive == Drive::thread) {
    owner_.store({});
    thread_.emplace([this] { run_thread(); });
  }
  return ok_status();
}

StatusOr<ListenerAddress> Driver::open_listener(std::size_t index, const ListenerSpec& spec) {
  const ListenerOptions socket = socket_of(options_, index);
  StatusOr<std::unique_ptr<Listener>> listener = Listener::bind(*poller_, index, socket.host, socket.port);
  if (socket.may_move && (!listener.ok() || !(*listener)->listen().ok()))
    listener = Listener::bind(*poller_, index, socket.host, 0);
  if (!listener.ok()) return listener.status();
  // A port that cannot be listened on is an error now, not when the broker comes up.
  if (Status listens = (*listener)->listen(); !listens.ok()) return listens;
  ListenerAddress address = advertised_address(socket, spec, (*listener)->port());
  // Under `wavetank test`, the ports are simulated.
  if (socket.port == address.port && !is_in_test_run() && is_taken_on_ipv6_loopback(socket.port)) {
    const std::string port = std::to_string(socket.port);
    warn_of_machine("machine.port." + port,
                    "Another server listens on [::1]:" + port + ", so clients of localhost:" + port +
                        " may reach it instead of this cluster. Stop it, or choose another port.");
  }
  const std::lock_guard lock(addresses_mutex_);
  addresses_.push_back(address);
  listeners_.push_back(std::move(*listener));
  return address;
}

void Driver::warn_of_machine(const std::string& name, const std::string& message) {
  warn(kernel_, WarningKind::machine, name, message);
}

bool Driver::set_listening(std::size_t index, bool listening) {
  Listener& listener = *listeners_[index];
  if (listening == listener.listening()) return true;
  if (listening) return listener.listen().ok();
  listener.stop();
  return true;
}

void Driver::run_thread() {
  mark_cluster_thread();
  owner_.store(std::this_thread::get_id());
  while (!stopping_.load(std::memory_order_relaxed) && !is_ending_flow_.load()) turn(kNever_ns);
  if (options_.drive == Drive::thread) finish();
}

void Driver::begin_flow() {
  // Another thread of the caller may be in a turn. Below the scheduler, only one of them runs at a time.
  while (in_turn_) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  owner_.store({});
  runner_.set_clock(ClockMode::flow);
  thread_.emplace([this] { run_thread(); });
}

void Driver::end_flow() {
  is_ending_flow_.store(true);
  poller_->wake();
  thread_.reset();
  is_ending_flow_.store(false);
  owner_.store(std::this_thread::get_id());
  runner_.set_clock(ClockMode::virtual_time);
}

void Driver::stop() {
  if (!started_ || in_forked_child()) return;
  stopping_.store(true);
  poller_->wake();
  thread_.reset();
  if (options_.drive == Drive::caller) finish();
  started_ = false;
}

bool Driver::pump(DurationNs at_most_wall_ns) {
  if (!started_ || stopping_.load() || in_turn_ || in_forked_child()) return false;
  turn(std::max<DurationNs>(0, at_most_wall_ns));
  return true;
}

// The end of the run, on the driver's thread.
void Driver::finish() {
  mailbox_.close();
  runner_.finish();
  if (plugin_ != nullptr) plugin_->on_finish();
  for (auto& [id, connection] : connections_) {
    connection->leave(*poller_);
    connection->close();
  }
  connections_.clear();
  dropped_.clear();
  listeners_.clear();
  if (spare_descriptor_ >= 0) close_file(std::exchange(spare_descriptor_, -1));
}

void Driver::on_finding() {
  for (auto& [id, connection] : connections_) {
    connection->leave(*poller_);
    connection->close();
  }
  dirty_.clear();
  touched_.clear();
  paused_.clear();
  hungry_.clear();
  long_sends_.clear();
  inputs_.clear();
  caught_up_.clear();
  if (late_) late_->clear();
  connections_.clear();
  stats_.queued_bytes = 0;
}

void Driver::turn(DurationNs at_most_wall_ns) {
  in_turn_ = true;
  ++stats_.turns;
  const bool busy =
      (!mailbox_.empty() && !(late_ && late_->holds_calls())) || work_left() || stopping_.load();
  if (late_) at_most_wall_ns = std::min(at_most_wall_ns, late_->wait_ns());
  const DurationNs wait_ns = runner_.prepare_sleep(busy ? 0 : at_most_wall_ns);
  ready_ = poller_->wait(wait_ns == kNever_ns ? -1 : wait_ns);
  // The runner reads no connection during an advance or after a finding, but a closed port must refuse then
  // too.
  for (const Poller::Ready& event : ready_) {
    if (event.source->kind == PollSource::Kind::listener)
      static_cast<Listener*>(event.source)->reset_waiting();
  }
  runner_.turn();
  dropped_.clear();
  in_turn_ = false;
}

std::vector<ListenerAddress> Driver::addresses() const {
  const std::lock_guard lock(addresses_mutex_);
  return addresses_;
}

std::vector<ConnectionId> Driver::open_connections() const {
  std::vector<ConnectionId> open;
  for (const auto& [id, connection] : connections_) {
    if (!connection->has_client_closed()) open.push_back(id);
  }
  return open;
}

DriverStats Driver::stats() {
  const auto look = [this] {
    DriverStats stats = stats_;
    stats.open_connections = connections_.size();
    return stats;
  };
  const StatusOr<DriverStats> stats = call(look);
  return stats.ok() ? *stats : look();
}

}  // namespace wt::harness
