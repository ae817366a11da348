// Turns the events of a cluster into the tracks of its readers. It takes no event of a produce on the fast
// path.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "sim/cluster/deliveries/fetch_watch.h"
#include "sim/cluster/deliveries/tracks.h"
#include "sim/kernel/observer.h"

namespace wt::cluster::deliveries {

class Watch final : public Observer {
 public:
  explicit Watch(Cluster& cluster);

  const Tracks& tracks() const noexcept { return tracks_; }
  // Returns when that client of the share group last sent a ShareFetch, or -1.
  TimeNs last_share_fetch_ns(const std::string& group, const std::string& client) const;

  void on_intervention(const events::Intervention& intervention) override;
  void on_log_loss(const events::LogLoss& lost) override;
  void on_kafka_poll(const events::KafkaPoll& poll) override;
  void on_kafka_response(const events::KafkaResponse& event) override;
  void on_subscription_start(const events::SubscriptionStart& start) override;
  void on_subscription_seek(const events::SubscriptionSeek& seek) override;
  void on_dispatch(const events::Dispatch& dispatch) override;

 private:
  Track& track_of(const broker::Partition& log, std::string_view subscription);

  Cluster& cluster_;
  Tracks tracks_{cluster_};
  FetchWatch fetches_{cluster_, tracks_};
  TrackKey key_;  // Its strings keep their memory from one delivery to the next.
  std::map<std::pair<std::string, std::string>, TimeNs> share_fetches_ns_;  // by group and client id
  Observation observation_;
};

}  // namespace wt::cluster::deliveries
