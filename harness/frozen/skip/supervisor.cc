#include "harness/frozen/skip/supervisor.h"

#include <absl/strings/str_format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include <algorithm>
#include <atomic>
#include <cerrno>

#include "harness/frozen/skip/socket_table.h"
#include "harness/host/system/shared_clock.h"

namespace wt::harness::skip {
namespace {

// The pause between two rounds is a share of the time since the last progress, within these limits.
constexpr DurationNs kShortestPause_ns = 30 * kMicrosecond_ns;
constexpr DurationNs kLongestPause_ns = 10 * kMillisecond_ns;
// A look at an obstacle lists sockets or memory maps, and so takes much longer than a probe.
constexpr DurationNs kShortestBlockedPause_ns = 2 * kMillisecond_ns;
constexpr DurationNs kLongestBlockedPause_ns = 100 * kMillisecond_ns;
// After an advance, clients get this long to read their responses before their timeouts end.
constexpr DurationNs kLongestHold_ns = 500 * kMillisecond_ns;

template <class Value>
Value load_shared(Value& field) {
  return std::atomic_ref(field).load();
}

// This process may itself be on the clock of an outer supervisor.
TimeNs machine_ns() {
  WallClock& wall = process_wall_clock();
  return wall.monotonic_ns() - wall.skipped_ns();
}

// A process that writes to a full pipe waits for a reader who is not on the clock.
bool is_output_blocked() {
  std::array<pollfd, 2> outputs = {{{STDOUT_FILENO, POLLOUT, 0}, {STDERR_FILENO, POLLOUT, 0}}};
  return ::poll(outputs.data(), outputs.size(), 0) != static_cast<int>(outputs.size());
}

// Children inherit both settings, so they apply only while the supervisor runs.
class SupervisorLimits {
 public:
  SupervisorLimits() : slack_ns_(::prctl(PR_GET_TIMERSLACK)) {
    ::prctl(PR_SET_TIMERSLACK, kMicrosecond_ns);
    ::getrlimit(RLIMIT_NOFILE, &descriptors_);
    const rlimit most{descriptors_.rlim_max, descriptors_.rlim_max};
    ::setrlimit(RLIMIT_NOFILE, &most);
  }
  SupervisorLimits(const SupervisorLimits&) = delete;
  SupervisorLimits& operator=(const SupervisorLimits&) = delete;
  ~SupervisorLimits() {
    ::prctl(PR_SET_TIMERSLACK, slack_ns_);
    ::setrlimit(RLIMIT_NOFILE, &descriptors_);
  }

 private:
  const long slack_ns_;
  rlimit descriptors_{};
};

}  // namespace

StatusOr<std::unique_ptr<Supervisor>> Supervisor::create(Exemptions exemptions, Warn warn) {
  Status supported = check_proc("/proc");
  if (supported.ok()) supported = read_socket_table().status();
  if (supported.ok() && ::prctl(PR_SET_CHILD_SUBREAPER, 1) != 0)
    supported =
        make_status(StatusCode::kFailedPrecondition, "the kernel does not let a process adopt orphans");
  if (!supported.ok()) {
    return make_status(StatusCode::kFailedPrecondition,
                       "Idle time cannot be skipped here, because " + std::string(message_of(supported)) +
                           ". The kernel is too old or lacks that feature, or a sandbox hides it.");
  }
  StatusOr<std::unique_ptr<ClockFolder>> folder = ClockFolder::create();
  if (!folder.ok()) return folder.status();
  return std::make_unique<Supervisor>(*std::move(folder), std::move(exemptions), std::move(warn));
}

Supervisor::Supervisor(std::unique_ptr<ClockFolder> folder, Exemptions exemptions, Warn warn)
    : folder_(std::move(folder)),
      page_(folder_->page()),
      warn_(std::move(warn)),
      tree_(exemptions),
      peers_(page_, std::move(exemptions)),
      progressed_at_ns_(machine_ns()) {}

Supervisor::~Supervisor() {
  correct_timeouts();
}

DurationNs Supervisor::skipped_ns() const {
  return load_shared(page_.skipped_ns);
}

TimeNs Supervisor::now_ns() const {
  return machine_ns() + skipped_ns();
}

std::optional<siginfo_t> Supervisor::run_until(TimeNs deadline_ns, const sigset_t& signals,
                                               DurationNs most_real_ns,
                                               const std::function<bool()>& is_needed) {
  const SupervisorLimits limits;
  const RealTimeWaits real_time;
  const TimeNs start_ns = machine_ns();
  for (DurationNs pause_ns = 0;;) {
    const timespec pause{0, pause_ns};
    siginfo_t signal{};
    const bool has_signal = ::sigtimedwait(&signals, &signal, &pause) > 0;
    warn_of_notes();
    if (has_signal) return signal;
    const TimeNs round_ns = machine_ns();
    if (now_ns() >= deadline_ns || round_ns - start_ns >= most_real_ns || (is_needed && is_needed()))
      return std::nullopt;
    // A longer gap is the caller's own work, or a stop of this process.
    const DurationNs elapsed_ns =
        std::min(round_ns - std::exchange(round_at_ns_, round_ns), kLongestBlockedPause_ns);
    const Round round = run_round(deadline_ns, elapsed_ns);
    if (round == Round::progressed) progressed_at_ns_ = round_ns;
    if (round != Round::blocked) blame_last_woken(elapsed_ns);
    pause_ns = pause_after(round, deadline_ns);
  }
}

DurationNs Supervisor::pause_after(Round round, TimeNs deadline_ns) const {
  const DurationNs share_ns = (machine_ns() - progressed_at_ns_) / (round == Round::unsettled ? 16 : 4);
  const DurationNs pause_ns = round == Round::blocked
                                  ? std::clamp(share_ns, kShortestBlockedPause_ns, kLongestBlockedPause_ns)
                                  : std::clamp(share_ns, kShortestPause_ns, kLongestPause_ns);
  const TimeNs shared_ns = now_ns();
  const TimeNs needed_ns = std::min(deadline_ns, next_stale_deadline(waits_, shared_ns));
  return std::clamp<DurationNs>(needed_ns - shared_ns, 0, pause_ns);
}

Supervisor::Round Supervisor::run_round(TimeNs deadline_ns, DurationNs elapsed_ns) {
  const TimeNs real_ns = machine_ns();
  if (real_ns - swept_at_ns_ > kSecond_ns) free_dead_slots();
  const std::uint64_t connections = load_shared(page_.connections);
  peers_.collect_contacts(connections);
  // Only a cluster's advance moves the clock without the supervisor.
  if (const DurationNs all_skipped_ns = skipped_ns(); all_skipped_ns != known_skipped_ns_) {
    known_skipped_ns_ = all_skipped_ns;
    if (real_ns >= holds_waits_until_ns_) holds_waits_until_ns_ = real_ns + kLongestHold_ns;
  }
  read_waits(waits_);
  if (real_ns >= holds_waits_until_ns_ && end_due_waits()) return Round::unsettled;
  const Activity activity = probe_activity(tree_, suspect_, [this] { read_waits(waits_); });
  if (activity.busy_thread) {
    note_busy(*activity.busy_thread, elapsed_ns);
    return Round::waiting;
  }
  if (!activity.is_idle) return Round::unsettled;
  obstacles_.note_idle();
  if (std::exchange(holds_waits_until_ns_, 0) > real_ns) return Round::progressed;
  return try_jump(deadline_ns, elapsed_ns, connections);
}

Supervisor::Round Supervisor::try_jump(TimeNs deadline_ns, DurationNs elapsed_ns, std::uint64_t connections) {
  if (const std::optional<Obstacle> obstacle = find_obstacle()) return blocked_by(*obstacle, elapsed_ns);
  if (!peers_.is_clear(tree_, connections)) {
    // The look takes so long that the probe has to be repeated.
    const std::optional<Obstacle> obstacle = peers_.look(tree_, connections, machine_ns());
    return obstacle ? blocked_by(*obstacle, elapsed_ns) : Round::progressed;
  }
  const std::optional<Obstacle> hidden = find_hidden_wait();
  if (tree_.has_run_since_probe()) return Round::unsettled;
  if (hidden) return blocked_by(*hidden, elapsed_ns);
  // The kernel's own timers may have woken a thread since the probe. Its wait is then due or gone.
  read_waits(waits_after_probe_);
  if (waits_after_probe_ != waits_ || !peers_.is_clear(tree_, load_shared(page_.connections)))
    return Round::unsettled;
  const Jump jump = plan_jump(waits_, machine_ns() + known_skipped_ns_, deadline_ns);
  if (jump.by_ns == 0 || jump.by_ns > kMostSkipped_ns - known_skipped_ns_) return Round::waiting;
  DurationNs expected_ns = known_skipped_ns_;
  if (!std::atomic_ref(page_.skipped_ns).compare_exchange_strong(expected_ns, expected_ns + jump.by_ns))
    return Round::unsettled;
  known_skipped_ns_ += jump.by_ns;
  if (jump.overrun) note_overrun(*jump.overrun);
  end_due_waits();
  return Round::progressed;
}

// --- waits ---

void Supervisor::read_waits(std::vector<Wait>& waits) const {
  waits.clear();
  const auto used = static_cast<std::size_t>(std::clamp<int>(load_shared(page_.slots_used), 0, kWaitSlots));
  const DurationNs all_skipped_ns = skipped_ns();
  for (std::size_t index = 0; index < used; ++index) {
    WaitSlot& slot = page_.slots[index];
    const TimeNs deadline_ns = load_shared(slot.deadline_ns);
    const std::uint64_t thread = deadline_ns == 0 ? 0 : load_shared(slot.thread);
    if (thread == 0) continue;
    waits.push_back({index, static_cast<int>(thread >> 32), static_cast<int>(thread & UINT32_MAX),
                     deadline_ns, load_shared(slot.skipped_ns) != all_skipped_ns,
                     load_shared(slot.spins) != 0});
  }
}

// Returns whether there were any.
bool Supervisor::end_due_waits() {
  const TimeNs shared_ns = machine_ns() + known_skipped_ns_;
  bool has_ended_any = false;
  for (const Wait& wait : waits_) {
    TimeNs deadline_ns = wait.deadline_ns;
    if (deadline_ns == kResolvingName || deadline_ns > shared_ns) continue;
    if (!std::atomic_ref(page_.slots[wait.slot].deadline_ns).compare_exchange_strong(deadline_ns, 0))
      continue;
    signal_thread(wait);
    last_woken_ = wait;
    has_ended_any = true;
  }
  return has_ended_any;
}

void Supervisor::correct_timeouts() {
  read_waits(waits_);
  for (const Wait& wait : waits_) {
    if (wait.is_stale && wait.deadline_ns != kResolvingName) signal_thread(wait);
  }
}

// Whatever the page says, only a descendant is ever signalled.
void Supervisor::signal_thread(const Wait& wait) {
  std::optional<std::size_t> thread = tree_.find(wait.pid, wait.tid);
  if (!thread && tree_.update_list()) thread = tree_.find(wait.pid, wait.tid);
  if (!thread) return;
  ::tgkill(wait.pid, wait.tid, kClockSignal);
  suspect_ = *thread;
}

// A thread that is killed during a wait leaves its slot occupied.
void Supervisor::free_dead_slots() {
  swept_at_ns_ = machine_ns();
  const int used = std::clamp<int>(load_shared(page_.slots_used), 0, kWaitSlots);
  for (WaitSlot& slot : std::span(page_.slots, static_cast<std::size_t>(used))) {
    const std::uint64_t thread = load_shared(slot.thread);
    if (thread == 0 ||
        ::tgkill(static_cast<int>(thread >> 32), static_cast<int>(thread & UINT32_MAX), 0) == 0 ||
        errno != ESRCH || load_shared(slot.thread) != thread)
      continue;
    std::atomic_ref(slot.deadline_ns).store(0);
    std::atomic_ref(slot.thread).store(0);
  }
}

// --- what prevents skipping ---

std::optional<Obstacle> Supervisor::find_obstacle() {
  if (std::optional<Obstacle> stranger = tree_.find_stranger(folder_->page_name())) return stranger;
  if (const int pid = load_shared(page_.overflowed_pid); tree_.has_process(pid)) {
    return Obstacle{"overflow", Descendants::describe_process(pid).sentence +
                                    " has more waits, timers or connections than the clock can follow."};
  }
  for (const Wait& wait : waits_) {
    if (wait.deadline_ns != kResolvingName) continue;
    return Obstacle{"name",
                    Descendants::describe_process(wait.pid).sentence + " is waiting for a name server.",
                    2 * kSecond_ns};
  }
  if (is_output_blocked()) return Obstacle{"output", "nobody is reading the command's output."};
  return std::nullopt;
}

Supervisor::Round Supervisor::blocked_by(const Obstacle& obstacle, DurationNs elapsed_ns) {
  blame_.add(obstacle, elapsed_ns);
  last_woken_.reset();
  if (obstacles_.add_delay(obstacle.key, elapsed_ns, obstacle.extra_patience_ns))
    warn_({obstacle.key, (obstacle.is_past_contact ? "" : "no time is skipped while ") + obstacle.sentence});
  return Round::blocked;
}

std::optional<Obstacle> Supervisor::find_hidden_wait() {
  published_.clear();
  const int used = std::clamp<int>(load_shared(page_.slots_used), 0, kWaitSlots);
  for (WaitSlot& slot : std::span(page_.slots, static_cast<std::size_t>(used)))
    published_.push_back(static_cast<int>(load_shared(slot.thread) & UINT32_MAX));
  return tree_.find_hidden_wait(published_);
}

void Supervisor::warn_of_notes() {
  if (const int pid = load_shared(page_.lone_advance_pid); pid != 0 && obstacles_.is_new("advance")) {
    warn_(
        {"advance",
         absl::StrFormat("an advance in process %d has moved only its own cluster, because other clusters or "
                         "their tests share the clock. To let the time pass for clients too, sleep for it.",
                         pid)});
  }
  if (const int pid = load_shared(page_.crowded_advance_pid);
      pid != 0 && obstacles_.is_new("crowded advance")) {
    warn_({"crowded advance",
           absl::StrFormat("an advance of process %d has moved the clock of its other clusters too. If these "
                           "belong to parallel tests, set WAVETANK_COMPAT=4.",
                           pid)});
  }
  if (const int owner = load_shared(page_.advance_owner_pid); owner != 0) {
    const std::optional<int> other = tree_.find_unrelated(owner);
    // The owner's cluster waits for this before it stops.
    int seen = owner;
    std::atomic_ref(page_.advance_owner_pid).compare_exchange_strong(seen, 0);
    if (other && obstacles_.is_new("wide advance")) {
      warn_({"wide advance",
             absl::StrFormat("an advance of process %d has moved the clock of %s too, which it has "
                             "not started. A test there may time out.",
                             owner, Descendants::describe_process(*other).sentence)});
    }
  }
  if (const int pid = tree_.unreadable_pid(); pid != 0 && obstacles_.is_new("unreadable")) {
    warn_({"unreadable", "the kernel does not show the system calls of " +
                             Descendants::describe_process(pid).sentence +
                             ", so time races while it reads a terminal or waits without libc."});
  }
}

// The time between short jumps is charged to the threads whose deadlines have ended them.
void Supervisor::blame_last_woken(DurationNs elapsed_ns) {
  constexpr DurationNs kSampleInterval_ns = 50 * kMillisecond_ns;
  unsampled_jumping_ns_ += elapsed_ns;
  if (unsampled_jumping_ns_ < kSampleInterval_ns) return;
  const DurationNs sampled_ns = std::exchange(unsampled_jumping_ns_, 0);
  const std::optional<Wait> wait = std::exchange(last_woken_, std::nullopt);
  const std::optional<std::size_t> thread = wait ? tree_.find(wait->pid, wait->tid) : std::nullopt;
  if (!thread) return;
  blame_.add(
      {absl::StrFormat("waking %d", wait->tid), tree_.describe_thread(*thread).sentence + " wakes up often."},
      sampled_ns);
}

std::string Supervisor::culprit() const {
  return blame_.culprit(skipped_ns(), machine_ns() - started_at_ns_);
}

void Supervisor::note_busy(std::size_t thread, DurationNs elapsed_ns) {
  suspect_ = thread;
  // Reading a thread's name costs more than a probe, so only some busy rounds do it.
  constexpr DurationNs kSampleInterval_ns = 250 * kMillisecond_ns;
  unsampled_busy_ns_ += elapsed_ns;
  if (unsampled_busy_ns_ < kSampleInterval_ns) return;
  const Obstacle busy = tree_.describe_thread(thread);
  blame_.add({busy.key, busy.sentence + " is busy."}, unsampled_busy_ns_);
  const std::optional<Obstacle> busiest =
      obstacles_.add_busy_time(busy, std::exchange(unsampled_busy_ns_, 0));
  if (!busiest) return;
  warn_({busiest->key, absl::StrFormat("no time has been skipped for %d s, because %s is busy.",
                                       ObstacleLog::kBusyPatience_ns / kSecond_ns, busiest->sentence)});
}

void Supervisor::note_overrun(const Wait& wait) {
  if (spinners_.size() >= ObstacleLog::kMostKeys || !spinners_.insert(wait.tid).second) return;
  const std::optional<std::size_t> thread = tree_.find(wait.pid, wait.tid);
  if (!thread) return;
  const Obstacle spinner = tree_.describe_thread(*thread);
  const std::string key = "spinning " + spinner.key;
  if (!obstacles_.is_new(key)) return;
  warn_({key, absl::StrFormat("%s wakes up every millisecond, so its timers may be up to %d ms late.",
                              spinner.sentence, to_ms(kSpinSlack_ns))});
}

std::string skipped_text(DurationNs skipped_ns, DurationNs real_ns, const std::string& culprit) {
  const auto seconds = [](DurationNs duration_ns) { return static_cast<double>(duration_ns) / kSecond_ns; };
  return absl::StrFormat("skipped %.1f s of idle time in %.1f s", seconds(skipped_ns), seconds(real_ns)) +
         (culprit.empty() ? "" : "; the main delay: " + culprit);
}

}  // namespace wt::harness::skip
