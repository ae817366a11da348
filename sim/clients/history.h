// What clients did and saw, for whoever judges a run. Simulated clients write their own part, and the
// witness of harness/check adds the sends of everybody else.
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
  // The witness knows the sends of all but the first kind from their appends alone.
  enum class Origin : std::uint8_t { simulated, real_client, raw_request, command, load, broker };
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
    bool transforms = false;  // Its group's offsets move only in its transactions.
    bool is_admin = false;
    Origin origin = Origin::simulated;
    std::set<std::int64_t> producer_ids = {};
  };
  // All of a record besides the bytes of its value. A history of real clients has none.
  struct Contents {
    std::optional<std::string> key;
    bool is_null = false;
    std::vector<std::pair<std::string, std::optional<std::string>>> headers = {};
    std::int64_t timestamp_ms = -1;  // Pulsar calls it the event time, and has 0 for none. -1 is unknown.
    std::int64_t publish_time_ms = -1;
    std::optional<std::int64_t> schema_version = std::nullopt;  // Pulsar's.
  };
  // How an entry has carried a message to a Pulsar consumer.
  enum class Packing : std::uint8_t { single, pulsar_batch, kafka_batch };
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
    std::optional<Contents> contents = std::nullopt;
    bool is_in_batch = false;                                            // Its batch has further records.
    std::optional<std::pair<Place, std::int64_t>> input = std::nullopt;  // It was made from this record.
    // It identifies the record, and is its place in `writes` + 1. A history file has 0, and only the value.
    std::uint32_t send = 0;
    bool may_be_copied = false;  // A setting or a restart kept its leader from recognising a retry.
    bool is_in_deleted_topic = false;
    bool is_opaque = false;       // It is a chunk, or a delayed or encrypted message.
    bool is_out_of_turn = false;  // A history file does not say which of several equal sends it is.
  };
  struct Read {
    std::uint32_t client = 0;
    std::uint64_t session = 0;  // it reads on without a gap within one session
    Place place;
    std::int64_t offset = 0;
    std::string value;
    Moment seen = 0;
    std::optional<Contents> contents = std::nullopt;
    std::int64_t fetch_offset = -1;  // Only the first record of a response has it.
    std::int32_t leader_epoch = -1;
    std::uint32_t send = 0;  // The Write::send that was appended at this position.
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
    Moment confirmed = 0;  // A broker has confirmed its acknowledgement.
    // Its broker owned the topic, as the witness has seen or a receipt has shown.
    bool by_owner = false;
    // Each attempt to acknowledge it names its transaction, as `Write::transaction` does.
    std::vector<std::uint32_t> acknowledged_in = {};
    bool cumulative = false;  // One of those attempts also covered all earlier messages.
    std::optional<std::string> own_key = std::nullopt;  // It is the key that a Kafka consumer sees.
    std::optional<Contents> contents = std::nullopt;
    Packing packing = Packing::single;
    std::uint32_t send = 0;  // As `Read::send`.
  };
  // A broker has admitted a Pulsar producer to a partition.
  struct Attachment {
    std::uint32_t client = 0;
    Place place;
    std::optional<std::uint64_t> exclusive_epoch;
    Moment asked = 0;
    Moment confirmed = 0;
  };
  // A Pulsar consumer has moved its subscription by a seek, or by deleting it and subscribing again.
  struct Seek {
    std::uint32_t client = 0;
    Place place;
    std::int64_t entry = 0;
    std::optional<std::int64_t> publish_time_ms = std::nullopt;  // It is the target instead of `entry`.
    Moment begun = 0;
    Moment confirmed = 0;
  };
  struct LastMessageId {
    std::uint32_t client = 0;
    Place place;
    MessageId id;
    Moment attached = 0;  // As `Delivery::asked`.
    Moment begun = 0;
    Moment ended = 0;
  };
  // A Pulsar client has offered a schema as a writer or a reader, or has fetched a version.
  struct SchemaUse {
    enum class Kind : std::uint8_t { write, read, fetch };
    Kind kind = Kind::write;
    std::string topic;
    std::string type = {};
    std::string definition = {};
    std::int64_t version = -1;
    Fate fate = Fate::unknown;  // Only IncompatibleSchema is a refusal.
    Moment begun = 0;
    Moment ended = 0;
  };
  // A request of an admin client, with both bodies as JSON text. The response is empty if there was none.
  struct Exchange {
    std::string api;
    std::string request;
    std::string response = {};
    Moment begun = 0;
    Moment ended = 0;
    std::optional<Place> led =
        std::nullopt;  // The broker was the rightful leader of this partition throughout.
  };
  // An admin client or a command has asked for a change, other than by a raw request.
  struct Change {
    enum class Kind : std::uint8_t { create_topic, delete_topic, delete_records, set_config };
    Kind kind = Kind::create_topic;
    Place place;
    std::int64_t number = -1;  // The partition count, or the first offset that stays.
    std::string key = {};      // These two are a config of the topic.
    std::string value = {};
    Moment begun = 0;
    Moment confirmed = 0;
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
  // Any attempt to set an offset of a group, also in a transaction or from outside the group.
  struct OffsetWrite {
    std::string group;
    Commit commit;
    std::uint32_t transaction = 0;
    bool may_be_astray = false;  // Another transaction of its producer may have decided it.
  };
  // A consumer has fetched a stable offset of its group, which is -1 if there is none.
  struct OffsetRead {
    std::string group;
    Place place;
    std::int64_t offset = -1;
    Moment begun = 0;
    Moment ended = 0;
    bool is_fresh = false;  // The broker was the rightful coordinator throughout.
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
    Moment confirmed = 0;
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
  std::vector<OffsetWrite> offset_writes;
  std::vector<OffsetRead> offset_reads;
  std::vector<Seek> seeks;
  std::vector<Attachment> attachments;
  std::vector<LastMessageId> last_message_ids;
  std::vector<SchemaUse> schema_uses;
  std::vector<Exchange> exchanges;
  std::vector<Change> changes;
};

// Notes changes in a history, which may be null. Call the result once they are confirmed.
inline auto begin_changes(History* history, const std::vector<History::Change>& changes) {
  const std::size_t first = history == nullptr ? 0 : history->changes.size();
  const std::size_t count = history == nullptr ? 0 : changes.size();
  for (std::size_t i = 0; i < count; ++i) history->changes.emplace_back(changes[i]).begun = ++history->last;
  return [history, first, count] {
    for (std::size_t i = 0; i < count; ++i) history->changes[first + i].confirmed = ++history->last;
  };
}

}  // namespace wt::clients
