// What clients did and saw, for whoever judges a run. Only what a broker knew at a share fetch comes from
// the cluster's inside.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace wt::clients {

// What a client was told about something that it wanted.
enum class Fate : std::uint8_t {
  refused,  // it has not happened, and will not
  unknown,  // it may have
  done,
};

struct History {
  using Place = std::pair<std::string, std::int32_t>;  // topic and partition
  // Everything that is begun, ended or seen has a moment of its own; 0: never.
  using Moment = std::uint64_t;
  using MessageId = std::pair<std::int64_t, std::int32_t>;  // Pulsar's: an entry, and a place in its batch

  struct Subscription {
    enum class Order : std::uint8_t { none, by_key, whole };  // that its type promises
    std::string topic;
    std::string name;
    Order order = Order::whole;
    bool from_start = true;
    bool compacted = false;      // The consumer reads the compacted copy of its topic.
    bool transactional = false;  // The consumer can acknowledge in transactions.
  };
  struct ShareMember {
    std::string group;
    bool from_start = false;  // It has made its group start at the beginning of each partition.
  };
  struct Client {
    std::string name;
    bool once = false;                     // its producer is idempotent: a record is there once
    bool read_committed = false;           // its consumer sees no open and no aborted transaction
    std::string group;                     // in which it shares the partitions of topics; empty: none
    std::vector<std::string> topics = {};  // these
    bool left = false;                     // its group, for good
    bool publishes = false;  // it is a Pulsar producer: whether a record is there once is up to the topic
    std::optional<Subscription> subscription = std::nullopt;  // of a Pulsar consumer
    bool leader_acks = false;                         // its producer does not wait for the followers (acks=1)
    std::optional<ShareMember> share = std::nullopt;  // of a share consumer, which also has `topics`
    std::string transactional_id = {};
  };
  struct Write {
    std::uint32_t client = 0;
    Place place;
    std::optional<std::string> key;
    std::string value;
    Fate fate = Fate::unknown;
    std::int64_t offset = -1;       // that it was told
    std::uint32_t transaction = 0;  // place in `transactions` + 1; 0: none
    Moment begun = 0;
    Moment ended = 0;
    MessageId id = {-1, 0};  // that a Pulsar producer was told
    bool only_read = false;  // its producer got no answer: fate, offset and end are a reader's
    bool tombstone = false;  // It has no value, which readers report as an empty one.
  };
  struct Read {
    std::uint32_t client = 0;
    std::uint64_t session = 0;  // it reads on without a gap within one session
    Place place;
    std::int64_t offset = 0;
    std::string value;
    Moment seen = 0;
  };
  // A Pulsar consumer has handed a message to its application.
  struct Delivery {
    std::uint32_t client = 0;
    Place place;
    MessageId id;
    std::optional<std::string> key;  // of its entry
    std::string value;
    Moment asked = 0;  // when the consumer subscribed at the broker that sent it
    Moment seen = 0;
    Moment confirmed = 0;  // its acknowledgement was …
    bool by_owner =
        false;  // … by that broker, before it had to subscribe anew: so that one still owned the topic
    // Each attempt to acknowledge it names its transaction, as `Write::transaction` does.
    std::vector<std::uint32_t> acknowledged_in = {};
    bool cumulative = false;  // One of those attempts also covered all earlier messages.
    std::optional<std::string> own_key = std::nullopt;  // It is the key that a Kafka consumer sees.
  };
  // Pulsar's compaction of a partition has finished.
  struct Compaction {
    Place place;
    std::int64_t horizon = 0;  // The first entry that it has not covered.
    Moment ended = 0;
  };
  // A share consumer has received a record with its lock.
  struct Acquisition {
    std::uint32_t client = 0;
    Place place;
    std::int64_t offset = 0;
    std::int32_t leader_epoch = -1;  // in which the consumer believed
    Moment asked = 0;                // when it sent the fetch
    Fate finished = Fate::refused;   // whether it has accepted or rejected the record
    // When the broker confirmed an acknowledgement of any type, which a replaced leader cannot do.
    Moment confirmed = 0;
    std::int32_t brokers_epoch = 0;  // The broker knew this leader epoch when it was asked.
  };
  // A share fetch that brought no records from a partition, although its broker may have handed some out.
  struct FailedShareFetch {
    std::string group;
    Moment refused =
        0;  // It is 0 without a response, and the fetch may then be carried out at any later time.
  };
  // A group reads on from here whatever it has read before: somebody said so, or it began at the end.
  struct Leap {
    std::string group;
    Place place;
    std::int64_t offset = 0;
    Moment after = 0;  // It explains nothing that happened up to this moment.
  };
  // How far a member of a group has read a partition, as it told the group.
  struct Commit {
    std::uint32_t client = 0;
    Place place;
    std::int64_t offset = 0;
    Fate fate = Fate::unknown;
    bool comes_late = false;  // one of its requests was never answered, and may still be carried out
    Moment begun = 0;
    Moment ended = 0;
  };
  // What a simulated Kafka producer knew of one of its transactions.
  struct ProducerEpoch {
    std::uint32_t client = 0;
    std::int64_t producer_id = -1;
    std::int16_t epoch = -1;
    bool is_version_2 = false;
    Moment abort_asked = 0;
    Moment ended = 0;              // The confirmation of its commit or abort.
    std::int16_t next_epoch = -1;  // The producer's epoch afterwards.
  };
  struct Transaction {
    Fate fate = Fate::refused;  // whether it was committed
    Moment ending = 0;          // somebody asked to commit it
  };

  std::vector<Client> clients;
  std::vector<Write> writes;         // of each client in the order of sending
  std::vector<Read> reads;           // of each client in the order of seeing
  std::vector<Delivery> deliveries;  // in the order of seeing
  std::vector<Compaction> compactions;
  std::vector<Leap> leaps;
  std::vector<Commit> commits;  // in the order in which they were begun
  std::vector<Transaction> transactions;
  std::vector<Acquisition> acquisitions;  // in the order of their arrival
  // By their moment `asked` and partition. A fetch is listed until it has succeeded.
  std::map<std::pair<Moment, Place>, FailedShareFetch> failed_share_fetches;
  // These were fetched from a broker that had not heard that the group starts at the beginning.
  std::set<std::pair<std::string, Place>> may_start_at_end;
  Moment last = 0;
  std::map<std::uint32_t, ProducerEpoch> epochs;  // By `Write::transaction`.
};

}  // namespace wt::clients
