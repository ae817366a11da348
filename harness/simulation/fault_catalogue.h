// The faults at the requests of clients, which explore and campaigns choose from. single_faults.h has those
// at the cluster's own points.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace wt::harness::catalogue {

enum class FaultKind : std::uint8_t {
  kill_before,
  kill_after,
  kill_during,
  stall_and_kill,  // The request waits until an automatic commit is due, and then the kill follows.
  rebalance,       // The member is evicted while records are on their way to it.
  refused,         // The client does not retry this error, which stands for retries that are used up.
  evict,
  fence,
  zombie,
  slow,
  retriable,
  lost_response,
  lost_request,
  crash,
  of_process,  // harness/process names these and carries them out.
  // These need a replicated log.
  lagging_followers,
  power_failure,
  unclean_election,
};

struct KindRow {
  std::string_view name;
  std::string_view action;  // A fault that begins with "hold" takes further steps.
};

// The rows are in the order of FaultKind.
inline constexpr auto kKinds = std::to_array<KindRow>({
    {"kill before", "kill_client"},
    {"kill after", "kill_client_after"},
    {"kill while processing", "hold"},
    {"stall and kill at", "kill_client"},
    {"rebalance at", "hold"},
    {"refuse", "answer"},
    {"evict before", "expire_member"},
    {"fence before", "abort_transaction"},
    {"zombie at", "pause_client"},
    {"slow", "delay"},
    {"retriable error to", "answer"},
    {"lose response to", "close_after"},
    {"disconnect before", "close"},
    {"crash broker at", "crash"},
    {"", ""},
    {"lagging followers at", "hold"},
    {"power failure at", "hold"},
    {"unclean election at", "hold"},
});
inline constexpr std::string_view kFormerRebalanceName = "deliver twice at";

constexpr const KindRow& row_of(FaultKind kind) {
  return kKinds.at(static_cast<std::size_t>(kind));
}

// What a request means to a program. Campaigns leave the lookups to the faults of points.
enum class Role : std::uint8_t { write, commit, transaction_end, heartbeat, other, lookup };

struct ApiRow {
  std::string_view name;
  Role role;
  std::string_view retriable_error;  // A real broker can give this error to that request.
};

inline constexpr auto kKafkaApis = std::to_array<ApiRow>({
    {"Produce", Role::write, "NOT_ENOUGH_REPLICAS"},
    {"OffsetCommit", Role::commit, "NOT_COORDINATOR"},
    {"TxnOffsetCommit", Role::commit, "NOT_COORDINATOR"},
    {"ShareAcknowledge", Role::commit, "SHARE_SESSION_NOT_FOUND"},
    {"EndTxn", Role::transaction_end, "NOT_COORDINATOR"},
    {"Heartbeat", Role::heartbeat, "NOT_COORDINATOR"},
    {"ConsumerGroupHeartbeat", Role::heartbeat, "NOT_COORDINATOR"},
    {"ShareGroupHeartbeat", Role::heartbeat, "NOT_COORDINATOR"},
    {"Fetch", Role::other, "NOT_LEADER_OR_FOLLOWER"},
    {"ShareFetch", Role::other, "SHARE_SESSION_NOT_FOUND"},
    {"ListOffsets", Role::other, "NOT_LEADER_OR_FOLLOWER"},
    {"OffsetFetch", Role::other, "NOT_COORDINATOR"},
    {"JoinGroup", Role::other, "NOT_COORDINATOR"},
    {"SyncGroup", Role::other, "NOT_COORDINATOR"},
    {"InitProducerId", Role::other, "COORDINATOR_LOAD_IN_PROGRESS"},
    {"AddPartitionsToTxn", Role::other, "NOT_COORDINATOR"},
    {"AddOffsetsToTxn", Role::other, "NOT_COORDINATOR"},
    {"Metadata", Role::lookup, ""},
    {"FindCoordinator", Role::lookup, "COORDINATOR_NOT_AVAILABLE"},
});

inline constexpr auto kPulsarCommands = std::to_array<ApiRow>({
    {"SEND", Role::write, "PersistenceError"},
    {"ACK", Role::commit, ""},
    {"END_TXN", Role::transaction_end, "TransactionCoordinatorNotFound"},
    {"NEW_TXN", Role::other, "TransactionCoordinatorNotFound"},
    {"PRODUCER", Role::other, "ServiceNotReady"},
    {"SUBSCRIBE", Role::other, "ServiceNotReady"},
    {"ADD_PARTITION_TO_TXN", Role::lookup, "TransactionCoordinatorNotFound"},
    {"ADD_SUBSCRIPTION_TO_TXN", Role::lookup, "TransactionCoordinatorNotFound"},
});

// Returns null for a request without faults.
constexpr const ApiRow* find_request(std::string_view name) {
  for (const ApiRow& row : kKafkaApis) {
    if (row.name == name) return &row;
  }
  for (const ApiRow& row : kPulsarCommands) {
    if (row.name == name) return &row;
  }
  return nullptr;
}

// The delay of a retriable error lets other requests queue up behind the one that fails.
inline constexpr std::int64_t kRetriableDelay_ms = 200;
// Clients commit automatically every 5 s by default.
inline constexpr std::int64_t kPastAutomaticCommit_ms = 6'000;

inline constexpr const char* kKafkaRefusal = "UNKNOWN_SERVER_ERROR";
inline constexpr const char* kPulsarRefusal = "NotAllowedError";
// Pulsar's C++ client, which those for Python and Node wrap, sends again after every other error.
inline constexpr const char* kPulsarCppRefusal = "ChecksumError";

constexpr bool is_refusal(std::string_view error) {
  return error == kKafkaRefusal || error == kPulsarRefusal || error == kPulsarCppRefusal;
}

}  // namespace wt::harness::catalogue
