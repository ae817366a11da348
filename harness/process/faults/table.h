// The kinds of fault, with their names, actions and delays, and the requests at which each can strike.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "sim/clients/request_traits.h"

namespace wt::harness::faults {

// Within each subject, the kinds that find the most come first.
enum class Kind : std::uint8_t {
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
  late,
  timeout,
  retriable,
  lost_response,
  lost_request,
  crash_broker,
  lagging_followers,
  power_failure,
  unclean_election,
  crash,
  sigterm,
  slow_thread,
  stall,
  second_instance,
  worker_killed,
  refused_connection,
  lost_connection,
  peer_crash,
  peer_unavailable,
  peer_late,
  peer_outage,
  peer_slow,
  full_disk,
  repeated_record,
  unreadable_record,
  added_partition,
  error_outage,
  link_outage,
  broker_outage,
  cluster_outage,
  rolling_restart,
  host_failure,
  unappended_timeout,
  appended_timeout,
  transactional_input,
  late_markers,     // Only tests and a campaign's real clients get it,
  response_outage,  // and only the latter get this.
  pause,            // See pauses.h.
  own,
  point,
  // These two last for one call of a campaign's simulated client.
  lost_requests,
  lost_responses,
};

// What a fault strikes: a client's request, the replicas behind a Produce, a process inside the simulation,
// the loaded input, a point that the user's function declares, one of the cluster's inner points, or a call
// of a simulated client.
enum class Subject : std::uint8_t { request, replicas, process, input, program, cluster, call };

// The records in work for which a fault has a class of its own. A client library recovers from some faults by
// itself, and then only its earlier and concurrent requests matter. Nothing can overtake the last record.
enum class Situations : std::uint8_t { first_and_middle, all };

enum Trait : std::uint32_t {
  kills = 1U << 0,
  kills_later = 1U << 1,  // The kill does not come at once.
  evicts = 1U << 2,       // The fault voids a commit or a transaction.
  loses_response = 1U << 3,
  delays_response = 1U << 4,
  fails_broker = 1U << 5,
  fails_peer = 1U << 6,
  lasts = 1U << 7,    // More requests can fail than the one that is struck.
  signals = 1U << 8,  // The rule signals the client's process, and has it started again.
  at_delivery = 1U << 9,
  after_handling = 1U << 10,   // A Kafka broker has handled the request by then.
  rarely_finds = 1U << 11,     // Client libraries mostly recover by themselves, so these runs come late.
  waits = 1U << 12,            // The fault needs a clock that runs.
  of_outage_stage = 1U << 13,  // See search::Trial::is_in_outage_stage.
  repeats = 1U << 14,          // The rule strikes every request from the chosen one on, until it is removed.
  gives_retriable_error = 1U << 15,
  loses_request = 1U << 16,
  carries_deploy =
      1U << 17,  // Work stays in flight while it lasts, so an instance stops, joins or is killed then.
};

struct KindRow {
  Kind kind;
  std::string_view name;
  Subject subject;
  Situations situations;
  std::uint32_t traits = 0;
  std::string_view action{};  // A fault that begins with "hold" takes further steps.
  std::int64_t delay_ms = 0;
  std::string_view why_absent = "the service takes no such step";
  std::int64_t outage_ms = 0;  // The failure lasts so long, unless the service gives up or keeps retrying.

  constexpr bool has(Trait trait) const { return (traits & trait) != 0; }
};

// Clients commit automatically every 5 s by default.
inline constexpr std::int64_t kPastAutomaticCommit_ms = 6'000;
// The delay of a failure lets other requests queue up behind the one that fails.
inline constexpr std::int64_t kQueueing_ms = 200;
// Most retry loops give up within a minute, and a group member's session ends after 45 s.
inline constexpr std::int64_t kOutage_ms = 70'000;
// librdkafka's producer gives up after 300 s, and a consumer leaves its group after as long without a poll.
inline constexpr std::int64_t kWriteOutage_ms = 330'000;

inline constexpr auto kKinds = std::to_array<KindRow>({
    {Kind::kill_before, "kill before", Subject::request, Situations::all, kills | signals, "kill_client"},
    {Kind::kill_after, "kill after", Subject::request, Situations::all, kills | signals, "kill_client_after"},
    {Kind::kill_during, "kill while processing", Subject::request, Situations::all,
     kills | kills_later | at_delivery, "hold"},
    {Kind::stall_and_kill, "stall and kill at", Subject::request, Situations::all,
     kills | kills_later | signals | waits, "kill_client", kPastAutomaticCommit_ms},
    {Kind::rebalance, "rebalance at", Subject::request, Situations::all, at_delivery, "hold"},
    {Kind::refused, "refuse", Subject::request, Situations::all, 0, "answer"},
    {Kind::evict, "evict before", Subject::request, Situations::all, evicts, "expire_member"},
    {Kind::fence, "fence before", Subject::request, Situations::all, evicts, "abort_transaction"},
    {Kind::zombie, "zombie at", Subject::request, Situations::all, signals, "pause_client"},
    {Kind::slow, "slow", Subject::request, Situations::first_and_middle,
     delays_response | lasts | after_handling | rarely_finds | waits, "delay", 2'500},
    {Kind::late, "late response to", Subject::request, Situations::first_and_middle,
     delays_response | lasts | after_handling | rarely_finds | waits | carries_deploy, "delay",
     kPastAutomaticCommit_ms},
    // Clients give up a request, and coordinators a transaction, after 60 s by default.
    {Kind::timeout, "time out", Subject::request, Situations::first_and_middle,
     loses_response | delays_response | lasts | after_handling | rarely_finds | waits, "delay", 70'000},
    {Kind::retriable, "retriable error to", Subject::request, Situations::first_and_middle,
     gives_retriable_error | rarely_finds, "answer", kQueueing_ms},
    {Kind::lost_response, "lose response to", Subject::request, Situations::first_and_middle,
     loses_response | rarely_finds, "close_after"},
    {Kind::lost_request, "disconnect before", Subject::request, Situations::first_and_middle,
     loses_request | rarely_finds, "close"},
    {Kind::crash_broker, "crash broker at", Subject::request, Situations::first_and_middle,
     fails_broker | after_handling | rarely_finds, "crash"},
    {Kind::lagging_followers, "lagging followers at", Subject::replicas, Situations::first_and_middle,
     fails_broker | waits, "hold", 0, "the log is not replicated"},
    {Kind::power_failure, "power failure at", Subject::replicas, Situations::first_and_middle,
     fails_broker | waits, "hold", 0, "the log is not replicated"},
    {Kind::unclean_election, "unclean election at", Subject::replicas, Situations::first_and_middle,
     fails_broker | waits, "hold", 0, "the log is not replicated"},
    {Kind::crash, "crash", Subject::process, Situations::all},
    {Kind::sigterm, "SIGTERM", Subject::process, Situations::all},
    {Kind::slow_thread, "slow thread", Subject::process, Situations::first_and_middle},
    {Kind::stall, "stall", Subject::process, Situations::all, 0, "", 0,
     "no other instance would get its work"},
    {Kind::second_instance, "second instance", Subject::process, Situations::all, 0, "", 0,
     "no other instance would get its work"},
    {Kind::worker_killed, "worker killed", Subject::process, Situations::all, 0, "", 0,
     "the service has no worker processes"},
    {Kind::refused_connection, "refused connection", Subject::process, Situations::first_and_middle,
     fails_peer, "", 0, "the service has no peer"},
    {Kind::lost_connection, "lost connection", Subject::process, Situations::all, fails_peer, "", 0,
     "the service has no peer"},
    {Kind::peer_crash, "peer crash", Subject::process, Situations::first_and_middle, fails_peer | lasts, "",
     0, "no peer that the service calls runs inside"},
    {Kind::peer_unavailable, "503 response", Subject::process, Situations::all, fails_peer, "", 0,
     "no HTTP peer that it calls runs inside without TLS"},
    // HTTP clients that have a timeout mostly wait for 60 s or less.
    {Kind::peer_late, "late response", Subject::process, Situations::first_and_middle, fails_peer | lasts, "",
     70'000, "no HTTP peer that it calls runs inside without TLS"},
    {Kind::peer_outage, "outage", Subject::process, Situations::first_and_middle,
     fails_peer | lasts | of_outage_stage | carries_deploy, "", 0,
     "no peer that the service calls runs inside", kOutage_ms},
    {Kind::peer_slow, "slow response", Subject::process, Situations::first_and_middle,
     fails_peer | lasts | of_outage_stage | carries_deploy, "", kPastAutomaticCommit_ms},
    {Kind::full_disk, "full disk", Subject::process, Situations::first_and_middle,
     fails_peer | of_outage_stage},
    {Kind::repeated_record, "repeated record in", Subject::input, Situations::all},
    {Kind::unreadable_record, "unreadable record in", Subject::input, Situations::first_and_middle},
    // A consumer learns of a new partition within metadata.max.age.ms, which is five minutes by default.
    {Kind::added_partition, "added partition in", Subject::input, Situations::all, 0, "", 330'000},
    {Kind::error_outage, "outage: retriable error to", Subject::request, Situations::first_and_middle,
     gives_retriable_error | lasts | repeats | of_outage_stage | carries_deploy, "answer", kQueueing_ms, "",
     kOutage_ms},
    {Kind::link_outage, "outage: disconnect before", Subject::request, Situations::first_and_middle,
     loses_request | loses_response | lasts | repeats | of_outage_stage, "close", kQueueing_ms, "",
     kOutage_ms},
    {Kind::broker_outage, "outage: crash broker at", Subject::request, Situations::first_and_middle,
     fails_broker | after_handling | lasts | of_outage_stage, "crash", 0, "", kOutage_ms},
    {Kind::cluster_outage, "outage: unreachable cluster at", Subject::request, Situations::first_and_middle,
     fails_broker | lasts | of_outage_stage, "hold", 0, "", kOutage_ms},
    {Kind::rolling_restart, "outage: rolling restart at", Subject::request, Situations::first_and_middle,
     fails_broker | lasts | of_outage_stage, "hold", 0, "", kWriteOutage_ms},
    // Nobody closes the connections of a lost host or ends its sessions, so the successor meets them.
    {Kind::host_failure, "outage: kill before", Subject::request, Situations::first_and_middle,
     kills | signals | of_outage_stage, "kill_client", 0, "", kOutage_ms},
    {Kind::unappended_timeout, "REQUEST_TIMED_OUT before", Subject::request, Situations::first_and_middle,
     gives_retriable_error | delays_response | lasts | of_outage_stage, "answer", kPastAutomaticCommit_ms},
    {Kind::appended_timeout, "REQUEST_TIMED_OUT after", Subject::request, Situations::first_and_middle,
     loses_response | delays_response | lasts | after_handling | of_outage_stage, "answer",
     kPastAutomaticCommit_ms},
    {Kind::transactional_input, "aborted transactions in", Subject::input, Situations::all, of_outage_stage},
    {Kind::late_markers, "late markers after", Subject::request, Situations::first_and_middle,
     repeats | waits, "delay", kPastAutomaticCommit_ms},
    {Kind::response_outage, "outage: lose response to", Subject::request, Situations::first_and_middle,
     loses_response | lasts | repeats | of_outage_stage, "close_after", 0, "", kOutage_ms},
    {Kind::pause, "long pause", Subject::process, Situations::all},
    {Kind::own, "own fault", Subject::program, Situations::all},
    // A delay at an inner point is longer than the clients of a campaign wait for a response.
    {Kind::point, "fault of the cluster", Subject::cluster, Situations::all, 0, "", 3'000},
    {Kind::lost_requests, "outage: lose requests of", Subject::call, Situations::all,
     loses_request | lasts | of_outage_stage, "drop_request"},
    {Kind::lost_responses, "outage: lose responses to", Subject::call, Situations::all,
     loses_response | lasts | of_outage_stage, "drop_answer"},
});

constexpr const KindRow& row_of(Kind kind) {
  return kKinds.at(static_cast<std::size_t>(kind));
}

static_assert(std::ranges::all_of(kKinds, [](const KindRow& row) { return &row_of(row.kind) == &row; }));

class KindSet {
 public:
  constexpr KindSet() = default;
  constexpr KindSet(std::initializer_list<Kind> kinds) {
    for (const Kind kind : kinds) add(kind);
  }
  constexpr void add(Kind kind) { bits_ |= bit_of(kind); }
  constexpr bool has(Kind kind) const { return (bits_ & bit_of(kind)) != 0; }

 private:
  static constexpr std::uint64_t bit_of(Kind kind) { return std::uint64_t{1} << static_cast<unsigned>(kind); }
  std::uint64_t bits_ = 0;
};

constexpr KindSet kinds_with(Trait trait) {
  KindSet kinds;
  for (const KindRow& row : kKinds) {
    if (row.has(trait)) kinds.add(row.kind);
  }
  return kinds;
}

inline constexpr KindSet kKills = kinds_with(kills);
inline constexpr KindSet kSignals = kinds_with(signals);
inline constexpr KindSet kAtDeliveries = kinds_with(at_delivery);
inline constexpr KindSet kBrokerFailures = kinds_with(fails_broker);
inline constexpr KindSet kOutageStage = kinds_with(of_outage_stage);
inline constexpr KindSet kHandovers = {Kind::sigterm, Kind::second_instance};

using requests::Role;

struct RequestRow {
  constexpr RequestRow(std::string_view api, std::string_view error, KindSet its_kinds)
      : name(api), retriable_error(error), kinds(its_kinds) {
    const auto command = std::ranges::find(requests::kPulsarRows, api, &requests::Row::name);
    is_pulsar = command != requests::kPulsarRows.end();
    role = is_pulsar ? command->traits.role : requests::of_kafka_api(api).role;
  }

  std::string_view name;
  bool is_pulsar = false;
  Role role = Role::other;
  std::string_view retriable_error;  // A real broker can give this error to that request.
  KindSet kinds;

  bool changes_state() const { return kinds.has(Kind::kill_after); }
  // A request can have each outage whose short form it can have.
  constexpr bool can_have_outage(Kind kind) const {
    if (kind == Kind::error_outage) return kinds.has(Kind::retriable);
    if (kind == Kind::link_outage) return kinds.has(Kind::lost_request);
    if (kind == Kind::host_failure) return kinds.has(Kind::kill_before);
    if (kind == Kind::unappended_timeout || kind == Kind::appended_timeout)
      return role == Role::write && !is_pulsar;
    return (kind == Kind::broker_outage || kind == Kind::cluster_outage || kind == Kind::rolling_restart) &&
           kinds.has(Kind::crash_broker);
  }
};

constexpr auto request_rows() {
  using enum Kind;
  constexpr KindSet kFailures = {retriable, lost_response};
  constexpr KindSet kCommands = {retriable, lost_response, lost_request};
  constexpr KindSet kHeartbeats = {retriable, lost_response, evict};
  constexpr KindSet kCommits = {kill_before, kill_after,    evict,        zombie,      late,
                                retriable,   lost_response, lost_request, crash_broker};
  return std::to_array<RequestRow>({
      {"Produce",
       "NOT_ENOUGH_REPLICAS",
       {kill_before, kill_after, stall_and_kill, refused, evict, fence, slow, late, timeout, retriable,
        lost_response, lost_request, crash_broker, lagging_followers, power_failure, unclean_election}},
      {"OffsetCommit", "NOT_COORDINATOR", kCommits},
      {"TxnOffsetCommit", "NOT_COORDINATOR", kCommits},
      {"ShareAcknowledge",
       "SHARE_SESSION_NOT_FOUND",
       {kill_before, kill_after, evict, late, retriable, lost_response, lost_request, crash_broker}},
      {"EndTxn",
       "NOT_COORDINATOR",
       {kill_before, kill_after, fence, late, retriable, lost_response, lost_request, crash_broker}},
      {"Heartbeat", "NOT_COORDINATOR", kHeartbeats},
      {"ConsumerGroupHeartbeat", "NOT_COORDINATOR", kHeartbeats},
      {"ShareGroupHeartbeat", "NOT_COORDINATOR", kHeartbeats},
      {"Fetch", "NOT_LEADER_OR_FOLLOWER", {kill_during, rebalance, retriable, lost_response}},
      {"ShareFetch", "SHARE_SESSION_NOT_FOUND", {kill_before, kill_after, retriable, lost_response}},
      {"ListOffsets", "NOT_LEADER_OR_FOLLOWER", kFailures},
      {"OffsetFetch", "NOT_COORDINATOR", kFailures},
      {"JoinGroup", "NOT_COORDINATOR", kFailures},
      {"SyncGroup", "NOT_COORDINATOR", kFailures},
      {"InitProducerId", "COORDINATOR_LOAD_IN_PROGRESS", kFailures},
      {"AddPartitionsToTxn", "NOT_COORDINATOR", kFailures},
      {"AddOffsetsToTxn", "NOT_COORDINATOR", kFailures},
      {"Metadata", "", {lost_response}},
      {"FindCoordinator", "COORDINATOR_NOT_AVAILABLE", kFailures},
      {"SEND",
       "PersistenceError",
       {kill_before, kill_after, refused, evict, fence, slow, late, timeout, retriable, lost_response,
        lost_request, crash_broker}},
      {"ACK", "", {kill_before, kill_after, evict, zombie, late, lost_response, lost_request, crash_broker}},
      {"END_TXN",
       "TransactionCoordinatorNotFound",
       {kill_before, kill_after, fence, zombie, late, retriable, lost_response, lost_request, crash_broker}},
      {"NEW_TXN", "TransactionCoordinatorNotFound", kFailures},
      {"PRODUCER", "ServiceNotReady", kCommands},
      {"SUBSCRIBE", "ServiceNotReady", {kill_during, retriable, lost_response, lost_request}},
      {"ADD_PARTITION_TO_TXN", "TransactionCoordinatorNotFound", kFailures},
      {"ADD_SUBSCRIPTION_TO_TXN", "TransactionCoordinatorNotFound", kFailures},
  });
}
inline constexpr auto kRequests = request_rows();

// Returns null for a request without faults.
constexpr const RequestRow* find_request(std::string_view name) {
  for (const RequestRow& row : kRequests) {
    if (row.name == name) return &row;
  }
  return nullptr;
}

inline bool changes_state(std::string_view api) {
  const RequestRow* const row = find_request(api);
  return row != nullptr && row->changes_state();
}

inline constexpr const char* kKafkaRefusal = "UNKNOWN_SERVER_ERROR";
inline constexpr const char* kPulsarRefusal = "NotAllowedError";
// Pulsar's C++ client, which those for Python and Node wrap, sends again after every other error.
inline constexpr const char* kPulsarCppRefusal = "ChecksumError";

}  // namespace wt::harness::faults
