// Finds the group or lone consumer to which each Fetch belongs, and counts its records once the response
// leaves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/deliveries/offset_lookups.h"
#include "sim/cluster/deliveries/tracks.h"
#include "sim/kernel/observer.h"

namespace wt::cluster::deliveries {

class FetchWatch final : public Observer {
 public:
  FetchWatch(Cluster& cluster, Tracks& tracks);

  // The readers stay, because a consumer that outlives a reset does not ask for its offsets again.
  void forget_responses();

  void on_kafka_consumer_start(const events::KafkaConsumerStart& start) override;
  void on_assignment(const events::Assignment& assignment) override;
  void on_offset_lookup(const events::OffsetLookup& lookup) override;
  void on_fetched_range(const events::FetchedRange& range) override;
  void on_kafka_response(const events::KafkaResponse& event) override;

 private:
  // One partition on one connection.
  struct Reader {
    TrackKey key;
    Uuid topic_id{};
    Range answered{};
    Tracks::Hint hint{};
  };
  struct Link {
    std::map<std::pair<std::int32_t, Uuid>, Reader> readers;
    // Those that have records in the response to this request, in its order.
    std::int32_t correlation_id = 0;
    std::vector<Reader*> unsent;
  };

  bool is_of_simulated_consumer(const events::FetchedRange& range) const;
  void make_room();
  Reader& reader_of(Link& link, const events::FetchedRange& range);
  TrackKey owner_of(const events::FetchedRange& range);
  bool is_served(const Track& track, const events::FetchedRange& range) const;
  std::optional<TrackKey> predecessor_of(const events::FetchedRange& range) const;
  std::vector<std::string> assigned_groups_of(const events::FetchedRange& range) const;
  bool follows_lone_consumer(const events::FetchedRange& range) const;
  TrackKey group_at(const events::FetchedRange& range, const OffsetLookups::Lookup& lookup);
  void begin_without_skip(const TrackKey& key, const events::FetchedRange& range);

  Cluster& cluster_;
  Tracks& tracks_;
  OffsetLookups lookups_;
  std::set<std::string, std::less<>> simulated_;  // the client ids of simulated consumers
  std::map<std::string, std::vector<std::string>, std::less<>> groups_;  // the latest ones of each client id
  std::map<std::uint64_t, Link> links_;                                  // by connection
  std::size_t readers_ = 0;
  std::size_t sweep_at_ = 0;
  std::uint64_t last_instance_ = 0;
  Observation observation_;
};

}  // namespace wt::cluster::deliveries
