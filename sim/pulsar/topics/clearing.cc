#include "sim/pulsar/topics/clearing.h"

#include <string>

#include "sim/broker/interventions.h"
#include "sim/pulsar/compaction/compaction.h"
#include "sim/pulsar/topics/topics.h"
#include "sim/stream/keys.h"

namespace wt::pulsar {

Task<bool> Topics::drop_compacted_copy(std::string kafka_name, std::int32_t partition) {
  const controller::TopicState* state = broker_.image().topic(kafka_name);
  if (state == nullptr) co_return true;
  const std::string name(kCompactionSubscription);
  TopicPtr topic = loaded(state->topic_id, partition);
  if (topic == nullptr || !topic->is_open()) {
    // Most topics were never compacted, and those are not loaded for this.
    const std::string key = stream::cursor_prefix(broker_.cluster_id(), {state->topic_id, partition}) + name;
    const CursorStore::Stored stored = co_await cursors_.find(key);
    if (stored.version == metadata::kAbsent) co_return true;
    topic = co_await open_partition(kafka_name, partition);
    if (topic == nullptr) co_return false;
  }
  const std::shared_ptr<Subscription> holder = topic->find(name);
  if (holder == nullptr) co_return true;
  // Only this subscription names the copy, and its end also ends a compaction that is under way.
  const bool is_removed = co_await topic->remove(holder);
  if (!is_removed) co_return false;
  // Subscriptions that could still read the copy have not followed the start of the log.
  for (const auto& [other, subscription] : topic->subscriptions())
    subscription->pass(topic->shared_partition()->ordinals().start);
  topic->compaction()->apply_threshold();
  co_return true;
}

Task<broker::Refusal> clear_partition(Topics* topics, std::shared_ptr<broker::Partition> partition) {
  broker::observe_in(*partition, Intervention::Kind::delete_records, -1);
  constexpr std::int64_t kHighWatermark = -1;
  const broker::Refusal refusal = co_await partition->delete_before(kHighWatermark);
  if (refusal != broker::Refusal::none || topics == nullptr) co_return refusal;
  const broker::PartitionIdentity& identity = partition->identity();
  const bool is_dropped = co_await topics->drop_compacted_copy(identity.topic, identity.index);
  co_return is_dropped ? broker::Refusal::none : broker::Refusal::not_leader;
}

}  // namespace wt::pulsar
