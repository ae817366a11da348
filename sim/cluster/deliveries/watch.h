// Turns the traffic of a cluster into the tracks of its readers. It takes no event of a produce on the fast
// path.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <utility>

#include "sim/cluster/deliveries/tracks.h"
#include "sim/kernel/observer.h"

namespace wt::cluster::deliveries {

class Watch final : public Observer {
 public:
  explicit Watch(Cluster& cluster);

  const Tracks& tracks() const noexcept { return tracks_; }
  // Returns when that client of the share group last sent a ShareFetch, or -1.
  TimeNs last_share_fetch_ns(const std::string& group, const std::string& client) const;
  // Returns the positions that the reader may have received in an earlier run, or that compaction has
  // removed.
  Ranges unknown(const TrackKey& key, const Uuid& topic_id) const;
  // Whether the partition has had a reader that may belong to any group.
  bool has_unknown_reader(const TrackKey& key, const Uuid& topic_id) const;

  void on_intervention(const events::Intervention& intervention) override;
  void on_log_loss(const events::LogLoss& lost) override;
  void on_log_restored(const events::LogRestored& restored) override;
  void on_fetched(const events::Fetched& fetch) override;
  void on_delivered(const events::Delivered& delivered) override;
  void on_kafka_poll(const events::KafkaPoll& poll) override;
  void on_kafka_response(const events::KafkaResponse& event) override;
  void on_subscription_start(const events::SubscriptionStart& start) override;
  void on_subscription_seek(const events::SubscriptionSeek& seek) override;
  void on_dispatch(const events::Dispatch& dispatch) override;
  void on_pulsar_response(const events::PulsarResponse& response) override;
  void on_connection_end(const events::ConnectionEnd& end) override;

 private:
  // What holds for all readers of a partition.
  struct Log {
    Uuid topic_id{};
    std::int64_t restored_offsets = 0;  // An earlier run has written those before.
    std::int64_t restored_ordinals = 0;
    std::map<std::string, std::int64_t> loaded_commits{};  // by group
    bool is_compacted = false;
    bool has_unknown_reader = false;
    RangeCounts removed{};  // the gaps that responses have shown
  };

  struct SentEntry {
    std::int64_t ordinal = 0;
    std::int32_t messages = 0;
    Range offsets{};  // It is empty unless the consumer gets them all.
  };
  struct HeldEntry {
    TrackKey key;
    Uuid topic_id;
    std::string consumer;
    SentEntry entry;
  };

  static void note_entry(Track& track, std::string_view consumer, const SentEntry& entry);
  Log& log_of(const broker::Partition& leader);
  const Log* find_log(const TrackKey& key, const Uuid& topic_id) const;
  void aim_at(std::string_view topic, std::int32_t partition, std::string_view group, std::string_view client,
              std::uint64_t instance);
  bool follows_lone_consumer(std::int64_t offset) const;
  // `gaps` are those that the response itself has shown.
  void note_delivery(Track& track, std::string_view client, Range offsets, const Ranges* gaps = nullptr);
  Track& track_of(const broker::Partition& log, std::string_view subscription);

  Cluster& cluster_;
  Tracks tracks_{cluster_};
  std::map<std::pair<std::string, std::int32_t>, Log> logs_;  // only those with something to note
  TrackKey key_;  // Its strings keep their memory from one delivery to the next.
  std::map<std::pair<std::string, std::string>, TimeNs> share_fetches_ns_;  // by group and client id
  // The entries that wait behind a rule, by connection and consumer id. Their connection limits them.
  std::map<std::uint64_t, std::map<std::uint64_t, std::deque<HeldEntry>>> held_;
  Observation observation_;
};

}  // namespace wt::cluster::deliveries
