// The topic in which coordinators of one kind keep their state, as one broker sees it.
//
// A coordinator has a shard for each partition that its broker leads. The topic comes about when the first
// client looks for a coordinator.
#pragma once

#include <map>
#include <memory>

#include "sim/broker/broker.h"

namespace wt::broker {

class InternalTopic {
 public:
  // `wanted`: as it is created.
  InternalTopic(Process& process, Broker& broker, controller::CreateTopics::Topic wanted)
      : process_(process), broker_(broker), wanted_(std::move(wanted)) {}

  // Null while it is not there.
  const controller::TopicState* state() const { return broker_.image().topic(wanted_.name); }
  // How many partitions it has, or will have.
  std::int32_t partition_count() const;
  // Has the controller create it, unless it is there or somebody asks already.
  void create();

  // Drops the shards that were stopped, and starts those of partitions that the broker has come to lead:
  // `make(partition)` gives a shared pointer to one. To be called after the broker has taken the metadata in.
  template <class Shard, class Make>
  void update(std::map<std::int32_t, std::shared_ptr<Shard>>& shards, Make&& make) const {
    std::erase_if(shards, [](const auto& shard) { return shard.second->stopped(); });
    const controller::TopicState* topic = state();
    if (topic == nullptr) return;
    for (std::int32_t number = 0; number < topic->partition_count(); ++number) {
      if (topic->partition(number)->leader != broker_.id() || shards.count(number) != 0) continue;
      const Found found = broker_.find(topic->topic_id, number);
      if (found.lookup != Lookup::found) continue;
      const std::shared_ptr<Shard> shard = make(found.partition);
      shards.emplace(number, shard);
      shard->start();
    }
  }

 private:
  Task<void> ask();

  Process& process_;
  Broker& broker_;
  const controller::CreateTopics::Topic wanted_;
  bool creating_ = false;
};

}  // namespace wt::broker
