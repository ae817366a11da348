// Remembers when topics got a Pulsar retention, which comes too late for what Pulsar has deleted by then.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "sim/cluster/cluster.h"

namespace wt::harness::diagnosis {

class LateRetentions {
 public:
  explicit LateRetentions(cluster::Cluster& cluster) : cluster_(cluster), image_(cluster.image()) {}

  void compare_metadata();
  // Returns when the topic's retention began, if no subscription held that entry then.
  std::optional<TimeNs> unheld_until(const broker::Partition& log, std::int64_t ordinal) const;

 private:
  struct Start {
    TimeNs time_ns = 0;
    std::map<std::int32_t, std::int64_t> first_held;  // by partition
  };
  bool has_retention(const controller::MetadataImage& image, const controller::TopicState& topic) const;
  void add_start(const controller::TopicState& topic);

  cluster::Cluster& cluster_;
  controller::ImagePtr image_;
  std::map<Uuid, Start> starts_;
};

}  // namespace wt::harness::diagnosis
