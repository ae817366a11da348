// A fault point: a place in the product's own code at which a rule can act, and which actions it can take
// there. points.inc has the list.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "sim/kernel/hash.h"

namespace wt {

enum class FaultAction : std::uint8_t {
  observe,       // count the hit and do nothing
  crash,         // kill the process that reached the point
  crash_leader,  // kill the broker that leads the site's partition
  crash_broker,  // kill the broker named by `target_broker`
  pause,         // stop the process that reached the point until it is resumed
  move_leader,   // ask the controller for another leader of the site's partition
  delay,         // go on after `delay_ns`
  hold,          // go on when the rule is released
  answer,        // give `error_code` instead of doing the work
  answer_after,  // do the work, then give `error_code`
  drop_request,  // swallow the request: no work, no answer
  drop_answer,   // do the work, swallow the answer
  close,         // close the connection instead of doing the work
  close_after,   // do the work, close the connection instead of answering
  refuse,        // a service call fails before it has any effect
  lose_answer,   // a service call takes effect, its answer is lost
  lose_request,  // a service call has no effect, and its caller is not told
  throttle,      // tell the client a throttle time of `delay_ns`, and read nothing from it for that long
  corrupt,       // damage a record batch in a response, so that its checksum is wrong

  expire_member,      // end the session of the group member that sent the request, then handle the request
  abort_transaction,  // time out the transaction that the request names, then handle the request
  kill_client,        // kill the client's process instead of handling the request
  kill_client_after,  // kill the client's process and still handle the request
  pause_client,       // stop the client's process and hold the request until the rule is released
};

// Whether the action is aimed at the client that sent a request rather than at the cluster.
constexpr bool is_client_action(FaultAction action) noexcept {
  return action >= FaultAction::expire_member;
}

// Rules number Pulsar's errors from here, so that no error of one protocol passes for an error of the other.
inline constexpr std::int32_t kFirstPulsarError = 60'000;

// A set of actions.
class FaultActions {
 public:
  template <class... Actions>
  constexpr explicit FaultActions(Actions... actions) noexcept : bits_((0u | ... | bit(actions))) {}
  constexpr bool has(FaultAction action) const noexcept { return (bits_ & bit(action)) != 0; }
  constexpr FaultActions operator|(FaultActions other) const noexcept {
    other.bits_ |= bits_;
    return other;
  }

 private:
  static constexpr std::uint32_t bit(FaultAction action) noexcept {
    return 1u << static_cast<unsigned>(action);
  }
  std::uint32_t bits_ = 0;
};

// What happens to processes and to time, which every point allows.
inline constexpr FaultActions kAtEveryPoint(FaultAction::observe, FaultAction::crash,
                                            FaultAction::crash_leader, FaultAction::crash_broker,
                                            FaultAction::pause, FaultAction::move_leader, FaultAction::delay,
                                            FaultAction::hold);

// Points are known by the path that they lie on, so that a rule costs nothing on the others.
enum class FaultPath : std::uint8_t { storage, kafka, pulsar, transactions, other };
inline constexpr std::size_t kFaultPaths = static_cast<std::size_t>(FaultPath::other) + 1;

constexpr FaultPath path_of(std::string_view point) noexcept {
  // All that an append passes, and a read of what it left.
  for (const std::string_view prefix : {"append.", "metadata.", "objects.", "broker.derived."}) {
    if (point.starts_with(prefix)) return FaultPath::storage;
  }
  if (point.starts_with("kafka.")) return FaultPath::kafka;
  if (point.starts_with("pulsar.")) return FaultPath::pulsar;
  return point.starts_with("txn.") ? FaultPath::transactions : FaultPath::other;
}

// The log kind without which no process passes a point.
enum class NeededLog : std::uint8_t { any, shared, replicated };
// The kind of controller without which no process passes a point.
enum class NeededControllers : std::uint8_t { any, single, quorum };

struct FaultPoint {
  constexpr FaultPoint(std::string_view point_name, FaultActions own_actions, std::string_view where,
                       NeededLog needed_log = NeededLog::any)
      : name(point_name),
        help(where),
        hash(hash_text(point_name)),
        also(own_actions),
        path(path_of(point_name)),
        log(point_name.starts_with("pulsar.") ? NeededLog::shared : needed_log) {}
  constexpr FaultPoint(std::string_view point_name, FaultActions own_actions, std::string_view where,
                       NeededControllers needed_controllers)
      : FaultPoint(point_name, own_actions, where) {
    controllers = needed_controllers;
  }

  std::string_view name;
  std::string_view help;
  std::uint64_t hash;
  FaultActions also;  // what the point carries out besides kAtEveryPoint
  FaultPath path;
  NeededLog log;
  NeededControllers controllers = NeededControllers::any;

  constexpr bool exists_with(bool replicated_log) const noexcept {
    return log != (replicated_log ? NeededLog::shared : NeededLog::replicated);
  }
  constexpr bool exists_with_controllers(bool quorum) const noexcept {
    return controllers != (quorum ? NeededControllers::single : NeededControllers::quorum);
  }
  // Whether the action has an effect here.
  constexpr bool carries_out(FaultAction action) const noexcept {
    return (kAtEveryPoint.has(action) || also.has(action)) && !lacks_target(action);
  }
  // Whether a rule may name the action. Released points also take those that lack a target, with a warning,
  // because programs and recordings of earlier releases contain such rules.
  constexpr bool accepts(FaultAction action) const noexcept {
    return carries_out(action) || (kAtEveryPoint.has(action) && !name.starts_with("registry."));
  }

 private:
  // Where a point has a broker but no partition, crash_leader crashes that broker.
  constexpr bool lacks_target(FaultAction action) const noexcept {
    if (action != FaultAction::crash_leader && action != FaultAction::move_leader) return false;
    const bool is_call_of_broker = name == "controller.heartbeat" || name == "controller.registration";
    if (name.starts_with("registry.") || (name.starts_with("controller.") && !is_call_of_broker)) return true;
    return action == FaultAction::move_leader &&
           (is_call_of_broker || name.starts_with("kafka.sasl.") || name.starts_with("txn.verif") ||
            name.starts_with("broker.metadata."));
  }
};

}  // namespace wt
