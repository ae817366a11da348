// What the clients of one cluster did in one run. Planning and judging see nothing else, so unit tests can
// write a history by hand.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "harness/core/simulation/run_event.h"
#include "sim/clients/request_traits.h"
#include "sim/kernel/time.h"
#include "sim/traffic/reader.h"

namespace wt::harness::traffic {

// A Kafka request or a Pulsar command. All times in a history count from the start of the cluster.
struct ClientRequest {
  TimeNs time_ns = 0;
  std::uint64_t connection = 0;
  int pid = 0;  // 0: unknown
  bool pulsar = false;
  std::string api;        // "Produce", "SEND"
  std::string client_id;  // For Pulsar it is the name that the client gave its producer or consumer.
  std::string group;      // For Pulsar it is the subscription.
  std::string transactional_id;
  std::vector<std::string> topics;
  // The partitions of a Fetch, a ListOffsets, an OffsetFetch or a commit, with their topics.
  std::vector<std::pair<std::string, std::int32_t>> partitions;
  std::string details;   // ", 2 records"
  std::string error;     // The first error in the response.
  bool handled = false;  // The broker made a response, which may have been lost afterwards.
  bool hit = false;      // A fault rule acted on it.
  bool read_uncommitted = false;
  bool in_pulsar_transaction = false;
  bool wants_receipt = false;    // It is an ACK whose client waits for a response.
  bool resent = false;           // The same message has been sent in the same Pulsar transaction before.
  bool wants_earliest = false;   // It is a ListOffsets or a SEEK for the start of a log.
  bool lacks_member_id = false;  // It is a JoinGroup that the broker took for a new member's.
  bool is_exclusive = false;     // A SUBSCRIBE that turns every other consumer away.
  bool is_reader = false;        // A SUBSCRIBE without a durable subscription.
  bool unordered = false;  // It reads through a Shared subscription or a share group, which keep no order.
  std::uint64_t fingerprint = 0;  // The wt::traffic::retry_key() of a write, and 0 for other requests.
  std::size_t hidden_by =
      0;  // If it is not 0, that request's success has hidden this one's error from librdkafka.

  // A write shares this only with the retries that its client library makes.
  using WriteId = std::tuple<int, std::vector<std::string>, std::uint64_t>;
  std::optional<WriteId> write_id() const {
    return fingerprint == 0 ? std::nullopt : std::optional(WriteId(pid, topics, fingerprint));
  }
  const requests::Traits& traits() const { return requests::traits_of(api); }
  bool writes() const { return traits().role == requests::Role::write; }
  // A member of a share group acknowledges with either request.
  bool shares() const { return traits().has(requests::in_share_session); }
  bool commits() const { return traits().role == requests::Role::commit || shares(); }
  bool reads() const { return traits().has(requests::asks_for_records) || commits(); }
};

struct RecordPosition {
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  friend auto operator<=>(const RecordPosition&, const RecordPosition&) = default;
};

// A lost write was acknowledged, and a later leader of a replicated log lacks it. A dropped one was sent with
// acks=0 and never reached the log.
enum class WriteState : std::uint8_t { committed, open, aborted, lost, dropped };

// A Kafka header or a Pulsar property.
struct RecordHeader {
  std::string name;
  std::optional<std::string> value;
};

struct WrittenRecord {
  RecordPosition at;
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<RecordHeader> headers;
  std::int64_t timestamp_ms = -1;      // as its Kafka producer sent it
  std::optional<std::size_t> request;  // Its index in the history; it is unknown for Pulsar.
  WriteState state = WriteState::committed;
  bool transactional = false;
  bool idempotent = false;
  // These are JSON texts, if the schemas that the record names have decoded it.
  std::optional<std::string> key_json;
  std::optional<std::string> value_json;
  std::string value_error;  // It says why a value that should have a schema was not decoded.

  std::optional<std::size_t> pulsar_send;  // The latest SEND that can have brought this message.

  std::optional<std::size_t> write() const { return request ? request : pulsar_send; }
  // Comparisons and reports look into this text.
  std::string readable_value() const { return value_json ? *value_json : value.value_or(""); }
};

// A record that a broker sent to a consumer.
struct Delivery {
  RecordPosition at;
  std::optional<std::string> key;
  std::size_t request = 0;  // the Fetch, or the SUBSCRIBE of a Pulsar consumer
  TimeNs time_ns = 0;
  // Only the requests from this index on can be a reaction to the record. Times cannot tell that, because a
  // waiting Fetch gets its response at the instant of the Produce.
  std::size_t next_request = 0;
  // With interop=kop, it is set if the other protocol has written the record, and aborted its transaction.
  std::shared_ptr<const WrittenRecord> aborted_record{};
  wt::traffic::ReaderPtr reader{};  // Only a Fetch needs one, because the other requests name their group.
};

// An offset that a coordinator accepted.
struct OffsetCommit {
  RecordPosition at;
  std::size_t request = 0;
  WriteState state = WriteState::committed;
  bool foreign = false;  // The partition was not assigned to the member.
};

// A Fetch for the offset that a ListOffsets has just given its client as the end of the log.
struct FetchAtEnd {
  RecordPosition at;
  std::size_t request = 0;
};

// A thread of a service has waited without a deadline, until librdkafka woke it or for good.
struct ThreadWait {
  TimeNs began_ns = 0;
  TimeNs ended_ns = kNever_ns;
};

struct ClientProcess {
  std::vector<std::string> arguments;  // as it was started
  int declared_main = 0;               // It belongs to this process, which Wavetank started for --service.
  bool listens = false;                // It has a listening TCP socket.
  bool is_host = false;                // It is the test or a peer.
  bool replacement = false;            // Wavetank started it in place of another process.
  bool is_supervised = false;          // Its service is started again after a failure.
  bool may_keep_state = true;          // False if its service has changed no file and called no peer.
  bool has_stopped_cleanly = false;    // It has handled SIGTERM, and ended within its grace period.
  std::vector<ThreadWait> waits{};
};

struct ProcessChange {
  enum class Kind : std::uint8_t { killed, exited, started };
  TimeNs time_ns = 0;
  Kind kind = Kind::killed;
  int pid = 0;
};

// How a topic of a replicated log is set up.
struct TopicReplication {
  std::size_t replicas = 0;
  bool allows_unclean_election = false;
};

// Offsets that a replicated log has lost.
struct LogLoss {
  enum class Cause : std::uint8_t { not_replicated, unclean_election, not_flushed };
  std::string topic;
  Cause cause = Cause::not_replicated;
};

// A step of a replication fault, or a loss.
struct ClusterEvent {
  TimeNs time_ns = 0;
  std::string text;
  bool struck = false;  // With this step, the fault has had its effect.
  std::string who = "cluster";
};

// The rest of a process id is the number of its instance.
inline constexpr int kPidsPerService = 1000;

struct History {
  std::vector<ClientRequest> requests;
  std::vector<WrittenRecord> records;  // The records of a partition are in the order of their offsets.
  std::vector<WrittenRecord> loaded;   // No client has written these, and their topics were read.
  // The records of the writes that a fault hit or a broker rejected. Their offsets mean nothing.
  std::vector<WrittenRecord> hit_records;
  // A broker has acknowledged these as the retry of an aborted batch with other records, and not stored them.
  std::vector<WrittenRecord> mistaken_retries;
  std::vector<Delivery> deliveries;
  std::vector<OffsetCommit> commits;
  std::vector<FetchAtEnd> fetches_at_end;
  // The records that each share group has received and has neither accepted nor rejected.
  std::map<std::string, std::set<RecordPosition>> unfinished_shares;
  // The number of unacknowledged Pulsar entries at the end, by topic and subscription.
  std::map<std::pair<std::string, std::string>, std::int64_t> backlogs;
  std::set<std::string> blocked_topics;  // An open Pulsar transaction hides their later messages at the end.
  std::set<std::string> topics;          // those that exist at the end
  std::set<std::string> compacted_topics;
  // With interop=kop, the topics with an aborted transaction, and whether that was Pulsar's.
  std::set<std::pair<std::string, bool>> visible_aborts;
  std::map<std::string, int> unsupported_versions;  // by the API whose request a broker has refused for it
  std::map<std::uint64_t, std::string> software;    // the client library's name and version, by connection
  std::map<std::uint64_t, wt::traffic::ReaderPtr> readers;  // the latest of each connection that has fetched
  std::map<int, ClientProcess> processes;
  std::vector<ProcessChange> changes;                   // from the first fault on
  std::map<std::string, TopicReplication> replication;  // It has the written topics of a replicated log.
  std::vector<LogLoss> losses;                          // It has only those that took an acknowledged record.
  std::vector<ClusterEvent> cluster_events;
  std::shared_ptr<const std::vector<RunEvent>> events;  // Only a run with processes has them.
  bool has_peer = false;  // A server such as a database has run inside the simulation.
  TimeNs end_ns = 0;
  TimeNs work_end_ns = kNever_ns;  // Later requests are those of an idle service.
  TimeNs release_ns = kNever_ns;   // The input that was held back arrives, after all faults.
  // The Unix times that the clients' own clocks showed at the start and at the end. The reader takes the
  // cluster's, which a runner must replace if its clients have other clocks.
  TimeNs wall_start_ns = 0;
  TimeNs wall_end_ns = 0;
  bool is_restless = false;  // The services had effects for as long as the run allowed.
  std::string violation;     // an invariant of Wavetank itself that was violated
  std::string problem;       // why the history is incomplete; empty when it is complete

  // Returns null if no Fetch of the request's connection has been attributed.
  const wt::traffic::Reader* reader_of(const ClientRequest& request) const {
    const auto found = readers.find(request.connection);
    return found == readers.end() ? nullptr : found->second.get();
  }
  // Returns kNever_ns if the request is unknown.
  TimeNs time_of_write(const WrittenRecord& record) const {
    return record.write() ? requests[*record.write()].time_ns : kNever_ns;
  }
  // Whether an instance has stopped or joined, and none has died.
  bool has_only_clean_changes() const {
    return !changes.empty() && std::ranges::all_of(changes, [this](const ProcessChange& one) {
      return one.kind == ProcessChange::Kind::started ||
             (processes.contains(one.pid) && processes.at(one.pid).has_stopped_cleanly);
    });
  }
  bool has_change(ProcessChange::Kind kind) const {
    return std::ranges::find(changes, kind, &ProcessChange::kind) != changes.end();
  }
};

}  // namespace wt::harness::traffic
