// Finds the reader of each Fetch, which names no group, and reports `Fetched` and `Delivered`.
//
// The first Fetch of a partition on a connection belongs to the first of these that has its client id:
// 1. A recent OffsetFetch that fits its offset. If a member with another client id holds the partition, a
// consumer without a group fits as well.
// 2. A reader that had come to that offset, and has lost its connection or its leader. If it has closed the
//    connection for no visible reason and is no connected member, or has been started again since, a consumer
//    without a group fits as well.
// 3. A member that holds the partition and has no reader.
// If several groups fit, the reader is uncertain and names them all. If a limit has displaced the evidence,
// every group fits.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/formats/uuid.h"
#include "sim/kernel/observer.h"
#include "sim/network/byte_stream.h"
#include "sim/traffic/forgotten.h"
#include "sim/traffic/offset_lookups.h"

namespace wt::traffic {

struct GroupFacts {
  bool is_known = false;                    // A coordinator has loaded it.
  std::map<OffsetLookups::Key, bool> held;  // the partitions of its members, and whether those are connected
  std::map<std::uint64_t, std::int64_t> commits;  // by subject_key()

  bool is_held_by_other(const OffsetLookups::Key& key) const {
    const auto holder = held.lower_bound({key.first, 0});
    return holder != held.end() && holder->first.first == key.first && !held.contains(key);
  }
  bool has_commit(const OffsetLookups::Key& key, std::int64_t offset) const {
    const auto found = commits.find(key.first);
    return found != commits.end() && found->second == offset;
  }
};

// What only the whole cluster knows.
struct ClusterFacts {
  std::function<GroupFacts(const std::string& group)> group;
  std::function<const broker::Partition*(std::string_view topic, std::int32_t partition)> leader_log;
};

class Fetches final : public Observer {
 public:
  Fetches(Kernel& kernel, const Streams& streams, ClusterFacts facts);

  void on_intervention(const events::Intervention& intervention) override;
  void on_process_change(const events::ProcessChange& change) override;
  void on_link_change(const events::LinkChange& change) override;
  void on_fault_hit(const events::FaultHit& hit) override;
  void on_client_left(const events::ClientLeft& left) override;
  void on_connection_end(const events::ConnectionEnd& end) override;
  void on_kafka_consumer_start(const events::KafkaConsumerStart& start) override;
  void on_assignment(const events::Assignment& assignment) override;
  void on_offset_lookup(const events::OffsetLookup& lookup) override;
  void on_kafka_arrival(const events::KafkaArrival& arrival) override;
  void on_fetched_range(const events::FetchedRange& range) override;
  void on_kafka_response(const events::KafkaResponse& event) override;

 private:
  using Key = OffsetLookups::Key;
  using Lookup = OffsetLookups::Lookup;
  using Groups = std::set<std::string>;
  // A connection that has carried a Fetch.
  struct Link {
    TimeNs asked_ns = 0;    // Its latest Fetch arrived then.
    TimeNs failed_ns = -1;  // A rule last acted on it then, or a Fetch got an error.
    bool has_quit = false;  // Its client has closed it, and nothing had gone wrong since its latest Fetch.
  };
  // The fetches of one partition over one connection.
  struct Stream {
    std::shared_ptr<Reader> reader{};
    std::uint64_t connection = 0;
    std::int32_t broker = -1;
    std::int64_t asked = -1;     // the offset of its latest Fetch
    std::int64_t position = -1;  // where that has ended, if its records have left
    TimeNs active_ns = 0;
    bool has_successor = false;  // Its reader has gone on over another connection, at `active_ns`.
    bool is_outlived = false;    // A later OffsetFetch may have begun another life of its consumer.
    std::size_t claims = 0;      // So many uncertain readers may be its successor.
    std::shared_ptr<const Link> link{};
  };
  // The other streams of a client id in a partition, with the latest first.
  struct Namesakes {
    std::vector<Stream*> served;     // They still have a connection to the broker of the Fetch.
    std::vector<Stream*> stopped;    // They have none, and had come to the offset of the Fetch.
    std::vector<Stream*> behind;     // They have none, and had not come so far.
    std::vector<Stream*> succeeded;  // They had come to that offset, where another Fetch has just gone on.
    std::vector<Stream*> all;        // They have no successor.
    bool is_partial = false;         // There are more.
  };
  struct Attribution {
    std::shared_ptr<Reader> reader;
    std::optional<std::int64_t> commit{};
  };
  // A partition with records, in a response that has yet to leave.
  struct Unsent {
    Key key;
    std::string topic;
    Uuid topic_id;
    events::FetchedRange range;  // Its names are void.
    ReaderPtr reader;
    std::int64_t position = -1;
    std::optional<std::int64_t> commit;
    bool is_simulated = false;
  };

  bool make_room();
  bool may_have_ended(const Key& key, const std::vector<Stream*>& streams);
  void note_errors(const events::KafkaResponse& event, const kafka::FetchResponse& response);
  const GroupFacts& facts_of(const std::string& group);
  Groups returning(const Key& key, const std::vector<Stream*>& stopped, TimeNs since_ns);
  Namesakes namesakes_of(const Key& key, const events::FetchedRange& range);
  static Attribution follow(const std::vector<Lookup*>& lookups, Groups groups,
                            const events::FetchedRange& range);
  Attribution begin_life(const Key& key, const std::vector<Lookup*>& lookups, const Namesakes& namesakes,
                         const events::FetchedRange& range);
  std::shared_ptr<Reader> succeed(const Key& key, std::vector<Stream*> stopped,
                                  const events::FetchedRange& range);
  Groups without_reader(const Key& key, const Namesakes& namesakes, const events::FetchedRange& range);
  Groups dispute(const Key& key, const Namesakes& namesakes, const events::FetchedRange& range);
  Attribution attribute_first(const Key& key, const events::FetchedRange& range);
  Attribution attribute_jump(const Key& key, const std::shared_ptr<Reader>& known,
                             const events::FetchedRange& range, bool is_simulated);

  Kernel& kernel_;
  const Streams& connections_;
  const ClusterFacts facts_;
  OffsetLookups lookups_;
  std::map<std::pair<Key, std::uint64_t>, Stream> streams_;    // with the connection
  std::map<std::uint64_t, std::vector<Unsent>> unsent_;        // by connection
  std::map<std::string, std::string, std::less<>> simulated_;  // their groups, by client id
  std::map<std::string, std::vector<std::string>, std::less<>>
      joined_;                                            // the latest groups of each client id
  std::map<std::uint64_t, std::shared_ptr<Link>> links_;  // by connection
  TimeNs outage_ns_ = -1;                                 // A process or the network last changed then.
  Forgotten forgotten_simulated_;                         // by client id
  Forgotten forgotten_members_;                           // the same
  Forgotten forgotten_streams_;                           // by Key
  // The client id that was last assigned each partition of each group. Once it is full, others are unknown.
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> assigned_;
  // One Fetch may ask about the same groups for thousands of partitions.
  std::map<std::string, GroupFacts> groups_;
  std::uint64_t groups_step_ = 0;
  Observation observation_;
};

}  // namespace wt::traffic
