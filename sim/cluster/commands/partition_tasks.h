// Runs one task in the process of each partition's leader, for the commands that write and read records.
//
// The records bypass the front ends: rules at the points append.* act on them, and rules at kafka.* do not.
#pragma once

#include <functional>
#include <memory>

#include "sim/cluster/commands/command.h"

namespace wt::cluster::commands {

// Returns the number of partitions of a topic, or 0 when there is no such topic.
inline std::int32_t partition_count(const Cluster& cluster, const std::string& topic) {
  const controller::ImagePtr image = cluster.image();
  const controller::TopicState* const known = image == nullptr ? nullptr : image->topic(topic);
  return known == nullptr ? 0 : known->partition_count();
}

struct LeaderPart {
  std::int32_t index = 0;
  std::shared_ptr<broker::Partition> partition;
};

// One command on its way. Its tasks own it, so a broker's crash leaves the command without a response, as it
// does any client's request. `Part` derives from LeaderPart.
template <class Part>
struct PartitionTasks {
  std::vector<Part> parts;
  std::size_t open = 0;
  std::string error;
  std::function<void(PartitionTasks&)> done;

  std::optional<Failure> find_leaders(Cluster& cluster, const std::string& topic) {
    for (Part& part : parts) {
      const std::string name = topic + "-" + std::to_string(part.index);
      const std::optional<PartitionView> known = cluster.partition(topic, part.index);
      if (!known) return not_found("There is no partition " + name + ".");
      broker::Broker* const leader = known->leader < 0 ? nullptr : cluster.broker(known->leader);
      if (leader != nullptr) part.partition = leader->find(topic, part.index).partition;
      if (part.partition == nullptr) return not_found("The partition " + name + " has no leader now.");
    }
    return std::nullopt;
  }

  void end_part() {
    if (--open == 0) done(*this);
  }
};

template <class Part>
void start_tasks(Cluster& cluster, const std::shared_ptr<PartitionTasks<Part>>& tasks,
                 Task<void> (*run)(std::shared_ptr<PartitionTasks<Part>>, std::size_t)) {
  tasks->open = tasks->parts.size();
  for (std::size_t at = 0; at < tasks->parts.size(); ++at)
    cluster.broker(tasks->parts[at].partition->identity().broker)->process().spawn(run(tasks, at));
}

inline constexpr std::int32_t kMaxRecordsAtOnce = 10'000;

Command write_records_command();

}  // namespace wt::cluster::commands
