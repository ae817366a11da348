// Fault rules: what happens at which point of the product's own code, to whom, how often.
//
// Product code names its points: `co_await rules.at(process, site)`. Without an armed rule that
// matches, a point costs one comparison, suspends nothing, draws nothing and takes no sequence
// number, so arming a rule leaves the rest of a run alone. points.inc lists the points.
#pragma once

#include <array>
#include <coroutine>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/faults/point.h"
#include "sim/kernel/kernel.h"
#include "sim/kernel/process.h"

namespace wt {

std::string_view fault_action_name(FaultAction action);
std::optional<FaultAction> fault_action_from_name(std::string_view name);
// The names of the actions that a rule may take at the point.
std::vector<std::string_view> all_fault_actions_at(const FaultPoint& point);
// The same without the actions on clients and those that have no effect there. Campaigns draw from this list.
std::vector<std::string_view> fault_actions_at(const FaultPoint& point);

// Whether a rule's topic filter selects the topic. An empty filter selects all topics. One '*', which no
// topic name contains, stands for any text.
bool topic_matches(std::string_view filter, std::string_view topic);

// What one request names. A rule's filter matches when any of the names does.
struct FaultNames {
  struct Partition {
    std::string topic;
    std::int32_t partition = -1;  // -1: the topic as a whole
  };
  std::vector<Partition> partitions;
  std::vector<std::string> groups;
  std::vector<std::string> transactional_ids;
  std::string member_id;
};

// Where execution is: the point, and what is known there. Views and names must outlive the call.
struct FaultSite {
  explicit FaultSite(const FaultPoint& at) : point(&at) {}
  const FaultPoint* point;
  std::int32_t broker = -1;
  std::string_view topic;
  std::int32_t partition = -1;
  std::string_view client_id;
  std::string_view group;
  std::int32_t api_key = -1;
  std::int32_t api_version = -1;
  std::uint64_t connection = 0;
  const FaultNames* names = nullptr;  // besides topic, partition and group above
  FaultActions impossible{};          // A rule with one of these actions does not match this pass.
};

// One of several things that a rule does, one after the other.
struct FaultStep {
  FaultAction action = FaultAction::answer;
  std::int32_t error_code = 0;
  DurationNs delay_ns = 0;
};

struct FaultRule {
  // Exact, or a prefix followed by '*': all points that begin so and can do what the rule wants.
  std::string point;
  FaultAction action = FaultAction::observe;
  // Filters: empty or absent matches everything.
  std::string topic;
  std::string client_id;
  std::string group;
  std::string transactional_id;
  std::optional<std::int32_t> partition;
  std::optional<std::int32_t> broker;
  std::optional<std::int32_t> api_key;
  std::optional<std::uint64_t> connection;
  // Which of the matching passes: skip the first `skip`, of the others take every `every`-th, then act
  // `count` times (-1: always), each with the probability `probability_ppm`, decided by a hash of seed,
  // rule and occurrence.
  std::uint64_t skip = 0;
  std::uint64_t every = 1;
  std::int64_t count = -1;
  std::uint32_t probability_ppm = kPpmAlways;
  DurationNs delay_ns = 0;  // of `delay`; before any other action that the point carries out itself
  std::int32_t error_code = 0;
  std::int32_t target_broker = -1;
  // With kill_client and pause_client: another instance of the client's process is started.
  bool restart = false;
  bool may_stay_unused = false;  // See FaultRules::unused().
  // Instead of `action`: the n-th hit does the n-th step, and after the last one the rule is used up.
  std::vector<FaultStep> steps;

  // Whether it means some of the partitions that a request names.
  bool names_partitions() const noexcept { return !topic.empty() || partition.has_value(); }
  bool means(const FaultNames::Partition& named) const {
    return topic_matches(topic, named.topic) && (!partition || *partition == named.partition);
  }
};

// False if the rule's action has no effect at any of the points that it names.
bool has_effect(const FaultRule& rule);
// Whether all points that the rule names need the other log kind.
bool needs_other_log(const FaultRule& rule, bool replicated_log);
// Whether the pattern names points, and all of them need the other kind of controller: a quorum or a single
// one.
bool needs_other_controllers(std::string_view pattern, bool quorum);

using RuleId = std::uint32_t;

// What a point has to do itself; actions on processes and time have happened when it sees this.
struct FaultDecision {
  FaultAction action = FaultAction::observe;
  RuleId rule = 0;  // 0: no rule matched
  std::int32_t error_code = 0;
  DurationNs delay_ns = 0;
  // The filters of the rule, for an action that concerns these partitions of a request only.
  std::string topic;
  std::optional<std::int32_t> partition;
  bool is(FaultAction a) const noexcept { return rule != 0 && action == a; }
  explicit operator bool() const noexcept { return rule != 0 && action != FaultAction::observe; }
};

// What the outside world is told about a rule, so that it can signal a real process.
struct FaultNotice {
  enum class Kind : std::uint8_t { hit, kill, pause, resume };
  Kind kind = Kind::hit;
  RuleId rule = 0;
  std::uint64_t connection = 0;  // 0: the point does not know one
  bool restart = false;
};

// Returns what FaultRules::add() would refuse in the rule, whatever the cluster is like.
absl::Status check_rule(const FaultRule& rule);

class FaultRules {
 public:
  explicit FaultRules(Kernel& kernel) : kernel_(kernel) {}
  // Ends all processes, whose frames may be held here.
  ~FaultRules() { kernel_.shut_down(); }
  FaultRules(const FaultRules&) = delete;
  FaultRules& operator=(const FaultRules&) = delete;

  // InvalidArgument for a rule that can never act: unknown point, an action that the point does not carry
  // out, contradictory counts.
  // ResourceExhausted with too many rules.
  absl::StatusOr<RuleId> add(FaultRule rule);
  // Releases what the rule holds. False for an unknown id.
  bool remove(RuleId id);
  void remove_all();
  // Lets go what the rule holds now, or of it the `count` that wait longest; false for an unknown id.
  bool release(RuleId id, std::size_t count = std::numeric_limits<std::size_t>::max());
  // Whether a rule has throttled a client since the last call. Such a throttle outlives its rule.
  bool take_throttled() noexcept { return std::exchange(has_throttled_, false); }
  // Whether a rule can still act on that path. If not, no point there does anything, and nobody needs to find
  // out what a site is.
  bool armed(FaultPath path) const noexcept { return armed_[static_cast<std::size_t>(path)] > 0; }

  struct RuleState {
    RuleId id = 0;
    FaultRule rule;
    std::uint64_t passes = 0;  // sites that matched the filters
    std::uint64_t hits = 0;    // times it acted
    std::size_t holding = 0;
    std::optional<std::uint64_t> left;  // hits until it is used up
  };
  std::optional<RuleState> state(RuleId id) const;
  std::vector<RuleState> all() const;

  // Returns a present or removed rule that fails its test: it has a count and never fired, and nobody has
  // read its hits. None of these three functions changes the course of a run.
  std::optional<RuleState> unused(RuleId id) const;
  void note_read(RuleId id);
  // Injected faults can keep a test from reaching the point of its own rule.
  void set_disturbed(bool is_disturbed) noexcept { is_disturbed_ = is_disturbed; }

  // The first armed rule that matches, in order of their ids, counted as a hit. Rules that only observe
  // count their hits too, and never stand in the way of a later rule.
  FaultDecision decide(const FaultSite& site);

  // Actions on brokers are carried out by the cluster: (action, site, rule).
  using Executor = std::function<void(FaultAction, const FaultSite&, const FaultRule&)>;
  void set_executor(Executor executor) { executor_ = std::move(executor); }

  // The listener must not touch the simulation: a replay has none and takes the same course.
  using Listener = std::function<void(const FaultNotice&)>;
  void set_listener(Listener listener) { listener_ = std::move(listener); }

  class PointAwaiter;
  // `co_await rules.at(process, site)`: crashes, pauses, moves, delays and holds happen here, and the
  // caller sees no decision; every other action is returned, after its delay, for the caller to carry out.
  PointAwaiter at(Process& process, const FaultSite& site);
  // The same for what decide() has returned in code that cannot suspend. Nothing happens if the rule has been
  // removed since.
  PointAwaiter at(Process& process, const FaultSite& site, const FaultDecision& decided);

 private:
  friend class PointAwaiter;
  struct Armed {
    FaultRule rule;
    std::uint64_t passes = 0;
    std::uint64_t hits = 0;
    bool is_read = false;
    std::vector<PointAwaiter*> held;
    std::array<bool, kFaultPaths> paths = {};  // where it can act; nowhere once it is used up
  };
  void arm(Armed& armed);
  void disarm(Armed& armed);
  static RuleState state_of(RuleId id, const Armed& armed);
  void carry_out(const FaultDecision& decision, const FaultSite& site);

  Kernel& kernel_;
  std::map<RuleId, Armed> rules_;
  std::array<std::size_t, kFaultPaths> armed_ = {};  // how many of them
  RuleId next_id_ = 1;
  std::map<RuleId, RuleState> removed_unused_;  // the latest ones
  bool is_disturbed_ = false;
  bool has_throttled_ = false;
  Executor executor_;
  Listener listener_;
};

class FaultRules::PointAwaiter {
 public:
  PointAwaiter(FaultRules& rules, Process& process, const FaultSite& site, const FaultDecision* decided);
  PointAwaiter(const PointAwaiter&) = delete;
  PointAwaiter& operator=(const PointAwaiter&) = delete;
  ~PointAwaiter();

  bool await_ready() const noexcept { return !suspends_; }
  void await_suspend(std::coroutine_handle<> frame);
  FaultDecision await_resume() {
    if (is_client_action(decision_.action)) finish_client_action();
    return done_ ? FaultDecision{} : std::move(decision_);
  }

 private:
  friend class FaultRules;
  void notify(FaultNotice::Kind kind);
  void finish_client_action();
  void resume_after(DurationNs delay_ns, TimerKind kind);
  void unlink();

  FaultRules& rules_;
  Process& process_;
  FaultDecision decision_;
  FaultNotice notice_;
  bool done_ = false;  // carried out here
  bool suspends_ = false;
  bool linked_ = false;
  EventId event_;
  std::coroutine_handle<> frame_;
};

}  // namespace wt
