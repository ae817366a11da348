// How a run takes checkpoints, and goes on from one.
#include <algorithm>
#include <utility>

#include "harness/process/supervisor/checkpoint.h"
#include "harness/process/supervisor/problem.h"
#include "harness/process/supervisor/supervisor.h"

namespace wt::harness::process {
namespace {

constexpr std::size_t kMostCheckpoints = 20;
constexpr std::size_t kSpareForStarts = 4;  // Flowing input comes last, when the others may have taken all.
// A checkpoint must save this much real time over the one before it, and a twentieth of what that saves.
constexpr std::chrono::milliseconds kLeastGain{10};
constexpr int kGainDivisor = 20;
// The same for a checkpoint that no fault asks for. It waits for a pause, so that a long start needs only
// few.
constexpr std::chrono::milliseconds kLeastGainAtStart{100};
constexpr int kGainDivisorAtStart = 4;
constexpr DurationNs kPauseAfterStart_ns = 20 * kMillisecond_ns;

bool is_replaceable(const Instance& instance) {
  return instance.service->spec.role == Role::service && instance.has_begun;
}

bool shares_only_start(const RunSettings& settings, TimeNs now_ns) {
  return settings.fault_times_ns.back() - now_ns > kAfterAnyRun_ns / 2;
}

}  // namespace

bool Supervisor::is_before_input() const {
  return std::ranges::none_of(instances_, [](const Instance& one) {
    return one.service->is_test || one.facts.fetches || !one.facts.subscriptions.empty();
  });
}

void Supervisor::choose_checkpoint() {
  // The services of another series share no memory with those of the first, so only one such series is kept.
  snapshots_.checkpoints().remove_if([this](const std::shared_ptr<const Checkpoint>& one) {
    return settings_.pid_series != 0 && one->pid_series != 0 && one->pid_series != settings_.pid_series;
  });
  if (settings_.fault_times_ns.empty()) return;
  for (const std::shared_ptr<const Checkpoint>& checkpoint : snapshots_.checkpoints()) {
    if (checkpoint->seed != seed_ || checkpoint->pid_series != settings_.pid_series ||
        checkpoint->has_flowing_input != settings_.has_flowing_input ||
        (!checkpoint->is_of_start &&
         (shares_only_start(settings_, now()) || checkpoint->holds_input != settings_.holds_input)))
      continue;
    if (checkpoint->time_ns < settings_.fault_times_ns.back() &&
        (replayed_ == nullptr || checkpoint->turns > replayed_->turns))
      replayed_ = checkpoint;
  }
}

// Returns whether the instance is only a transcript for now.
bool Supervisor::begin_transcript(Instance& instance) {
  if (settings_.fault_times_ns.empty() || now() >= settings_.fault_times_ns.back() ||
      instance.service->spec.role != Role::service)
    return false;
  instance.transcript = std::make_unique<Transcript>();
  instance.channel.set_transcript(instance.transcript.get());
  for (std::size_t index = 0; replayed_ != nullptr && index < replayed_->members.size(); ++index) {
    const Checkpoint::Member& member = replayed_->members[index];
    if (member.service != instance.service->index || member.number != instance.number) continue;
    instance.snapshot = member.snapshot;
    *instance.transcript = member.transcript;
    instance.transcript->rewind();
    return true;
  }
  return false;
}

void Supervisor::go_on_as_fork(Instance& instance, std::shared_ptr<FrozenTree> tree) {
  fork_instance(instance, std::move(tree));
  instance.channel.move_to(folder_.path());
}

void Supervisor::after_turn(Instance& instance, std::chrono::nanoseconds real_time) {
  ++turns_;
  last_turn_ns_ = now();
  has_end_since_turn_ = false;
  if (replayed_ == nullptr && instance.transcript) {
    real_time_of_services_ += real_time;
    // No checkpoint follows the run's own fault.
    if (now() >= settings_.fault_times_ns.back() ||
        (shares_only_start(settings_, now()) && !is_before_input()))
      instance.channel.set_transcript(nullptr);
  }
  if (replayed_ == nullptr || turns_ < replayed_->turns) return;
  // A peer that reads a file of the services may have acted otherwise without it.
  if (remarks_.trace != replayed_->trace) throw Problem{"process.start", "has met another peer."};
  replayed_->files->restore(folder_.path());
  for (const Checkpoint::Member& member : replayed_->members) {
    const auto one = std::ranges::find_if(instances_, [&member](const Instance& other) {
      return other.service->index == member.service && other.number == member.number;
    });
    if (one == instances_.end() || (one->pid != 0) != (member.tree != nullptr))
      throw Problem{"process.start", "has met other instances."};
    one->transcript->resume();
    one->channel.backlog() = member.backlog;
    if (member.tree != nullptr) go_on_as_fork(*one, member.tree);
  }
  real_time_of_services_ = saved_real_time_ = std::exchange(replayed_, nullptr)->saved_real_time;
  remarks_.has_used_checkpoint = true;
}

// Nothing has happened to the services since the last turn, so its time is that of the checkpoint.
bool Supervisor::is_checkpoint_due() const {
  const std::vector<TimeNs>& times_ns = settings_.fault_times_ns;
  const auto next_fault = std::ranges::upper_bound(times_ns, last_turn_ns_);
  if (replayed_ != nullptr || next_fault == times_ns.end()) return false;
  const auto gains = [this](std::chrono::nanoseconds least, int divisor) {
    return real_time_of_services_ - saved_real_time_ >= std::max(least, saved_real_time_ / divisor);
  };
  const bool precedes_fault = *next_fault <= now() + kLinkLatency_ns && gains(kLeastGain, kGainDivisor);
  const bool follows_start = now() - last_turn_ns_ >= kPauseAfterStart_ns &&
                             gains(kLeastGainAtStart, kGainDivisorAtStart) && is_before_input();
  if (!precedes_fault && !follows_start) return false;
  if (has_end_since_turn_ || has_changed_real_file_ || !remarks_.lasting_state.empty() ||
      snapshots_.checkpoints().size() >= kMostCheckpoints + (follows_start ? kSpareForStarts : 0))
    return false;
  const auto is_unknown = [](const Instance& one) {
    return is_replaceable(one) && (!one.transcript || !one.transcript->is_complete());
  };
  return std::ranges::none_of(instances_, is_unknown);
}

void Supervisor::before_turn() {
  if (!is_checkpoint_due()) return;
  saved_real_time_ = real_time_of_services_;
  auto checkpoint =
      std::make_shared<Checkpoint>(Checkpoint{turns_, last_turn_ns_, remarks_.trace, saved_real_time_, seed_,
                                              settings_.pid_series, is_before_input()});
  checkpoint->holds_input = settings_.holds_input;
  checkpoint->has_flowing_input = settings_.has_flowing_input;
  HeldFiles held;
  bool is_whole = true;
  for (Instance& instance : instances_) {
    if (!is_replaceable(instance) || !is_whole) continue;
    Checkpoint::Member& member = checkpoint->members.emplace_back(Checkpoint::Member{
        instance.service->index, instance.number, instance.snapshot, *instance.transcript, nullptr, {}});
    if (instance.pid == 0) continue;
    std::optional<Channel> frozen = instance.channel.freeze();
    member.backlog = instance.channel.backlog();
    // A request to start a program has paths of this run.
    is_whole = frozen && (member.backlog.empty() || member.backlog.back().as<ShimExec>() == nullptr);
    if (!frozen) continue;
    member.tree = std::make_shared<FrozenTree>(
        *std::move(frozen), real_processes(instance.pid, instance.parent->processes()),
        [parent = instance.parent, pid = instance.pid] { parent->reap(pid); });
    held.add(member.tree->processes());
    go_on_as_fork(instance, member.tree);
  }
  HeldFiles held_by_peers;
  std::set<std::string> spared = {WT_SHARED_MEMORY_FOLDER};
  for (const Instance& peer : instances_) {
    if (peer.service->spec.role == Role::service || peer.pid == 0) continue;
    spared.insert(peer.service_name);
    held_by_peers.add(real_processes(peer.pid, peer.parent->processes()));
  }
  if (is_whole)
    checkpoint->files = SavedFiles::save(snapshots_.workspace(), folder_.path(), spared, held, held_by_peers);
  if (checkpoint->files) snapshots_.checkpoints().push_back(std::move(checkpoint));
}

}  // namespace wt::harness::process
