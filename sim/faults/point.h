// A fault point: a place in the product's own code at which a rule can act, and which actions it can take
// there. points.inc has the list.
#pragma once

#include <compare>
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

// A set of the values of an enumeration that has at most 64.
template <class Enum>
class EnumSet {
 public:
  template <class... Values>
  constexpr explicit EnumSet(Values... values) noexcept : bits_((std::uint64_t{0} | ... | bit(values))) {}

  constexpr bool has(Enum value) const noexcept { return (bits_ & bit(value)) != 0; }
  constexpr EnumSet operator|(EnumSet other) const noexcept {
    other.bits_ |= bits_;
    return other;
  }

  constexpr EnumSet operator&(EnumSet other) const noexcept {
    other.bits_ &= bits_;
    return other;
  }
  constexpr auto operator<=>(const EnumSet&) const = default;

 private:
  static constexpr std::uint64_t bit(Enum value) noexcept {
    return std::uint64_t{1} << static_cast<unsigned>(value);
  }

  std::uint64_t bits_ = 0;
};

using FaultActions = EnumSet<FaultAction>;

// What happens to processes and to time, which every point allows.
inline constexpr FaultActions kAtEveryPoint(FaultAction::observe, FaultAction::crash,
                                            FaultAction::crash_leader, FaultAction::crash_broker,
                                            FaultAction::pause, FaultAction::move_leader, FaultAction::delay,
                                            FaultAction::hold);

// Points are known by the path that they lie on, so that a rule costs nothing on the others.
enum class FaultPath : std::uint8_t { storage, kafka, pulsar, transactions, other };
inline constexpr std::size_t kFaultPaths = static_cast<std::size_t>(FaultPath::other) + 1;

// The code in which a point lies.
enum class FaultComponent : std::uint8_t {
  storage,  // What an append to the shared log passes, and a read of what it left.
  metadata_store,
  broker,
  kafka_server,
  pulsar_server,
  registry,
  groups,
  transactions,
  controller,
  membership,  // A broker's calls to the controller.
  activation,
};

// The protocol whose request numbers and errors a rule at the point uses.
enum class FaultProtocol : std::uint8_t { none, kafka, pulsar, registry };

// The client's request that arrives at the point or gets its response there.
enum class FaultRequest : std::uint8_t { none, any, produce, fetch, acknowledge, authenticate };

enum class FaultPhase : std::uint8_t {
  received,  // The request has had no effect yet.
  write,     // A send or the end of a transaction passes the point, possibly after its response.
  handled,   // The request has had its effect, and its response is not sent yet.
  other,
};

// A part of a cluster without which no process passes the point.
enum class FaultNeed : std::uint8_t {
  shared_log,
  replicated_log,
  single_controller,
  quorum,
  followers,
  bookies,
  pulsar,
  registry,
  sasl,
  share_groups,
};

enum class FaultFilter : std::uint8_t {
  broker,
  topic,
  partition,
  client_id,
  group,
  transactional_id,
  api,
  connection
};

constexpr FaultPath path_of(FaultComponent component) noexcept {
  if (component == FaultComponent::storage || component == FaultComponent::metadata_store)
    return FaultPath::storage;
  if (component == FaultComponent::kafka_server) return FaultPath::kafka;
  if (component == FaultComponent::pulsar_server) return FaultPath::pulsar;
  return component == FaultComponent::transactions ? FaultPath::transactions : FaultPath::other;
}

struct FaultPoint {
  std::string_view name;
  FaultComponent component;
  FaultProtocol protocol;
  FaultRequest request;
  FaultPhase phase;
  EnumSet<FaultNeed> needs;
  EnumSet<FaultFilter> filters;  // What a site says at this point.
  FaultActions also;             // what the point carries out besides kAtEveryPoint
  std::string_view help;
  std::uint64_t hash = hash_text(name);
  FaultPath path = path_of(component);

  constexpr bool exists_with(bool replicated_log) const noexcept {
    return !needs.has(replicated_log ? FaultNeed::shared_log : FaultNeed::replicated_log);
  }
  constexpr bool exists_with_controllers(bool quorum) const noexcept {
    return !needs.has(quorum ? FaultNeed::single_controller : FaultNeed::quorum);
  }
  constexpr bool involves_controller() const noexcept {
    return component == FaultComponent::controller || component == FaultComponent::membership ||
           component == FaultComponent::activation;
  }

  // Whether the action has an effect here.
  constexpr bool carries_out(FaultAction action) const noexcept {
    return (kAtEveryPoint.has(action) || also.has(action)) && !lacks_target(action);
  }
  // Whether a rule may name the action. Released points also take those that lack a target, with a warning,
  // because programs and recordings of earlier releases contain such rules.
  constexpr bool accepts(FaultAction action) const noexcept {
    return carries_out(action) || (kAtEveryPoint.has(action) && component != FaultComponent::registry);
  }

 private:
  // Where a point has a broker but no partition, crash_leader crashes that broker.
  constexpr bool lacks_target(FaultAction action) const noexcept {
    if (action != FaultAction::crash_leader && action != FaultAction::move_leader) return false;
    if (component == FaultComponent::registry || component == FaultComponent::controller) return true;
    return action == FaultAction::move_leader && !filters.has(FaultFilter::partition) &&
           component != FaultComponent::activation;
  }
};

}  // namespace wt
