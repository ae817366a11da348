// What a Kafka request or a Pulsar command means, for all code that treats requests by their kind.
// sim/kafka/wire/traits.h and sim/pulsar/wire/commands.inc have the rows.
#pragma once

#include <cstdint>
#include <string_view>

namespace wt::requests {

// What the request means to its program.
enum class Role : std::uint8_t { write, commit, transaction_end, heartbeat, other, lookup };

// What it takes to repeat the request's effect in a scenario.
enum class Purpose : std::uint8_t {
  change,
  topic_change,  // It may create or delete a topic before its response.
  heartbeat,
  position,  // It reads or sets an offset, so a repeat changes nothing.
  fetch,
  permits,
  lookup,   // It matters only if it fails.
  session,  // A simulated client opens and keeps its connection by itself.
  secret,
};

enum class Addressee : std::uint8_t {
  coordinator,  // That of its group, or else of its transactional id, or else any broker.
  transaction_coordinator,
  leader,
  same_broker,
};

// A row combines these with `|`.
enum Trait : std::uint32_t {
  is_routine = 1U << 0U,  // Clients repeat it while nothing happens.
  finds_way = 1U << 1U,   // It tells a client where to send its requests.
  asks_for_records = 1U << 2U,
  in_share_session = 1U << 3U,    // It may carry acknowledgements.
  has_effect = 1U << 4U,          // It changes what others can read, whatever its fields say.
  gives_up = 1U << 5U,            // A consumer hands its partitions or messages back.
  may_fail_unnoticed = 1U << 6U,  // No client acts on its error.
  starts_producer = 1U << 7U,     // Its response can give a producer the identity with which it writes on.
  steps_transaction = 1U << 8U,   // It asks a transaction coordinator to begin, extend or end a transaction.
  commits_in_transaction = 1U << 9U,
  writes_markers = 1U << 10U,
  deletes_offsets = 1U << 11U,
  changes_share_group = 1U << 12U,
  changes_features = 1U << 13U,
  describes_groups = 1U << 14U,
  describes_transactions = 1U << 15U,
  acts_on_topic = 1U << 16U,   // It concerns all partitions of a topic that it names.
  names_prefixes = 1U << 17U,  // The name of a topic in it may be only a prefix.
  // An administrator's request either names no id that a cluster assigns, so that a scenario can send it
  // again as it was, or it needs raw steps.
  is_repeatable = 1U << 18U,
  needs_raw_step = 1U << 19U,
  loads_share_state = 1U << 20U,  // Its sender plays the leader of a share partition.
};

struct Traits {
  Role role;
  Purpose purpose;
  Addressee addressee;
  std::uint32_t traits;

  // Whether it has any of them.
  constexpr bool has(std::uint32_t wanted) const { return (traits & wanted) != 0; }
};

// A row's columns, each of which is required.
constexpr Traits row(Role role, Purpose purpose, Addressee addressee, std::uint32_t traits) {
  return {role, purpose, addressee, traits};
}

struct Row {
  std::int32_t number;  // on the wire
  std::string_view name;
  Traits traits;
};

// It stands for a request that neither protocol has, and for what only a Pulsar broker sends.
inline constexpr Traits kUnknown = row(Role::other, Purpose::change, Addressee::coordinator, 0);

}  // namespace wt::requests
