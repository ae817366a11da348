// Every append with its sender. It gives each record that a client has read its send, and adds the sends of
// real clients, raw requests, commands and loaded files to the history.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/check/history/history_check.h"
#include "sim/broker/partition.h"

namespace wt::harness::check {

// A leader has tried to store one entry.
struct Append {
  formats::EntryHeader header;
  Uuid topic_id;
  std::int32_t leader_epoch = -1;  // A loaded entry may have another one in its header.
  clients::History::Moment at = 0;
  std::uint32_t first_send = 0;  // Its records have consecutive sends.
  std::uint32_t sends = 0;
  std::vector<std::int32_t>
      offset_deltas{};  // It is empty for a simulated client, whose batches have no gaps.
  std::int64_t size_bytes = 0;
  std::int64_t oldest_ms = 0;   // The earliest of its timestamps and its append time.
  std::uint64_t retry_key = 0;  // A real client's retry has the same one. It is 0 for anybody else.
  bool may_be_copied = false;
  bool is_stored = false;               // Its leader has said so.
  std::uint32_t ended_transaction = 0;  // These two belong to a marker.
  bool commits = false;

  std::int64_t offset_of(std::uint32_t index) const {
    return header.base_offset + (offset_deltas.empty() ? std::int64_t{index} : offset_deltas[index]);
  }
};

struct Sender {
  clients::History::Origin origin = clients::History::Origin::simulated;
  std::string name{};
  std::uint32_t send = 0;  // The first send of a simulated client's batch.
  bool waits_for_replicas = true;
  // The leader recognises a retry of what was appended less than so long ago.
  std::int64_t remembered_ms = 0;
  bool is_forgotten = false;  // It retries a batch that the leader has forgotten in a restart.
};

class AppendLog {
 public:
  using Place = clients::History::Place;

  explicit AppendLog(clients::History& history) : history_(history) {}

  const Append& add(const broker::Partition& leader, const formats::Entry& entry, const Sender& sender);
  void note_stored(const broker::Partition& leader, std::int64_t offset, std::size_t entries);
  const std::map<Place, std::vector<Append>>& all() const noexcept { return appends_; }

  // Gives the reads and deliveries that lack one their send.
  void attribute(clients::History& history) const;
  // Returns the sends in Pulsar transactions whose next marker commits.
  std::set<std::uint32_t> committed_by_pulsar() const;
  // Reports a batch of a real idempotent producer that is in the final log twice. With `notes_plain_retries`,
  // such a batch of any other real producer becomes a note.
  void check_retries(const clients::Audit& audit, bool notes_plain_retries,
                     clients::Findings& findings) const;

 private:
  void link_sends(const Sender& sender, Append& append);
  void add_sends(const Place& place, const formats::Entry& entry, const Sender& sender, Append& append);
  std::uint32_t client_for(const Sender& sender, bool publishes);

  // The last part tells Pulsar's transactions apart, and is -1 for Kafka's.
  using TransactionKey = std::tuple<Uuid, std::int32_t, std::int64_t, std::int32_t>;
  static TransactionKey transaction_key(const Place& place, const Append& append);

  clients::History& history_;
  std::map<Place, std::vector<Append>> appends_;
  std::map<std::tuple<clients::History::Origin, std::string, bool, bool>, std::uint32_t> clients_;
  std::map<TransactionKey, std::uint32_t> open_transactions_;  // Each partition counts for itself.
  std::map<std::uint64_t, std::int64_t> first_times_ms_;       // By the first send or the retry key.
};

}  // namespace wt::harness::check
