// What has taken effect, and for whom. These events are derived from those of the lower folders. See
// sim/kernel/observer.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/kafka/events.h"
#include "sim/traffic/kafka_requests.h"
#include "sim/traffic/reader.h"

namespace wt::kafka {
struct Transaction;
}
namespace wt::pulsar {
struct TxnId;
}

namespace wt::events {

// An entry of either protocol is in the log, whatever its writer is told. It needs a traffic::Writes.
struct Stored {
  const broker::Partition& leader;
  const formats::Entry& entry;
  std::uint64_t connection = 0;  // Only the batch of a Produce has one.
  std::int32_t correlation_id = 0;
};

// A broker has read one partition for this reader's Fetch. Its records count only with `Delivered`.
struct Fetched {
  const FetchedRange& range;
  const traffic::ReaderPtr& reader;
  std::int64_t position = -1;  // The reader had come so far over this connection.
  // If the Fetch follows from an OffsetFetch, this is the committed offset, or -1 if there was none.
  std::optional<std::int64_t> commit{};
  bool is_simulated = false;   // Such a consumer reports with KafkaPoll what it takes of a response.
  bool follows_limit = false;  // There were too many readers, so the earlier ones are forgotten.
};

// The records of that Fetch leave for a client that is still there. Its range has no log any more.
struct Delivered {
  const Fetched& fetch;
  const Uuid& topic_id;
  const kafka::FetchResponse::PartitionData& data;

  traffic::Delivery delivery() const {
    return traffic::delivery_in({std::string(fetch.range.topic), fetch.range.partition}, data,
                                fetch.range.offset);
  }
};

// The decision is in the transaction log, whatever the producer is told. It is reported once, however often
// coordinators replay it.
struct TransactionDecided {
  struct OfKafka {
    const kafka::TransactionShard& shard;
    const kafka::Transaction& decision;
    traffic::Producer producer;  // The transaction has no write with a later epoch.
  };
  std::string_view transaction;  // Kafka's transactional id, or the id of a Pulsar transaction
  bool commits = false;
  // Exactly one of these is set.
  const OfKafka* of_kafka = nullptr;
  const pulsar::TxnId* of_pulsar = nullptr;
};

// A group's offset has taken effect, or has ended otherwise with its transaction.
struct Committed {
  enum class Outcome : std::uint8_t {
    committed,
    aborted,
    unknown,  // Too many transactions were open, so nothing will tell the end of this one.
  };
  std::string_view group;
  const traffic::Place& place;
  std::int64_t offset = 0;
  Outcome outcome = Outcome::committed;
  std::string_view transactional_id{};  // It is set once the transaction is decided.
};

// A JoinGroup has got a group.instance.id that another member id had, or an InitProducerId has asked for a
// transactional id anew.
struct Takeover {
  const kafka::RequestContext& request;
  std::string_view former_member;     // It is empty for an InitProducerId.
  std::string_view transactional_id;  // It is empty for a JoinGroup.
  TimeNs arrived_ns = 0;
  TimeNs began_ns = 0;  // Its handler began then.
  bool has_met_rule = false;
  bool is_overtaken = false;  // It had arrived before the request whose effect it replaces.
  bool has_client_left = false;

  // Such a request may be the victim's own, so it shows no rival.
  bool is_late() const noexcept { return is_overtaken || has_client_left; }
};

}  // namespace wt::events
