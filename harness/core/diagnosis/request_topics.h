// Newer versions of a Kafka request or response give a topic's id instead of its name.
#pragma once

#include <string>

#include "sim/broker/broker.h"
#include "sim/kafka/server/context.h"

namespace wt::harness::diagnosis {

std::string topic_name_in(const kafka::RequestContext& request, const auto& topic) {
  return topic.name.empty() ? request.broker.topic_name(topic.topic_id) : topic.name;
}

}  // namespace wt::harness::diagnosis
