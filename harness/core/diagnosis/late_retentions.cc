#include "harness/core/diagnosis/late_retentions.h"

#include <algorithm>
#include <utility>

#include "harness/core/diagnosis/trouble_history.h"
#include "harness/core/journal/json_access.h"
#include "sim/cluster/subscriptions.h"
#include "sim/controller/policies.h"
#include "sim/pulsar/policies/policies.h"

namespace wt::harness::diagnosis {

bool LateRetentions::has_retention(const controller::MetadataImage& image,
                                   const controller::TopicState& topic) const {
  const auto& file = cluster_.options().static_configs;
  const auto policy =
      cluster::parse_object(pulsar::policy_of(image, topic, "retention", {file.begin(), file.end()}));
  return policy.ok() && json_access::number_at(*policy, "retentionTimeInMinutes") != 0;
}

void LateRetentions::add_start(const controller::TopicState& topic) {
  const auto subscriptions = cluster::subscriptions_of(cluster_, topic.name);
  if (!subscriptions) return;
  Start& start = remembered(starts_, topic.topic_id) = {cluster_.kernel().now(), {}};
  for (const cluster::SubscriptionView& one : *subscriptions) {
    if (!one.durable) continue;
    std::int64_t& first = start.first_held.try_emplace(one.partition, one.next_unacked).first->second;
    first = std::min(first, one.next_unacked);
  }
}

void LateRetentions::compare_metadata() {
  const controller::ImagePtr before = std::exchange(image_, cluster_.image());
  if (!cluster_.options().pulsar || before == nullptr || image_ == nullptr) return;
  const auto compare = [&](const controller::TopicState& topic) {
    const controller::TopicState* const former = before->topic(topic.topic_id);
    if (former != nullptr && has_retention(*image_, topic) && !has_retention(*before, *former))
      add_start(topic);
  };
  controller::for_each_topic_with_new_settings(*before, *image_, compare);
  controller::MetadataImage::for_each_changed_topic(
      *before, *image_, [&](const controller::TopicState* former, const controller::TopicState* topic) {
        if (former == nullptr) return;
        if (topic == nullptr) {
          starts_.erase(former->topic_id);
        } else if (former->properties != topic->properties) {
          compare(*topic);
        }
      });
}

std::optional<TimeNs> LateRetentions::unheld_until(const broker::Partition& log, std::int64_t ordinal) const {
  const controller::TopicState* const topic =
      image_ == nullptr ? nullptr : image_->topic(log.identity().topic);
  const auto start = topic == nullptr ? starts_.end() : starts_.find(topic->topic_id);
  if (start == starts_.end()) return std::nullopt;
  const auto held = start->second.first_held.find(log.identity().index);
  if (held != start->second.first_held.end() && held->second <= ordinal) return std::nullopt;
  return start->second.time_ns;
}

}  // namespace wt::harness::diagnosis
