// The checks that a controller makes on all configs of a topic, a group or a subscription together.
#pragma once

#include "sim/config/def.h"
#include "sim/config/resolver.h"
#include "sim/config/resource.h"
#include "sim/formats/kafka_error.h"

namespace wt::config {

// Gives each known config the form in which a broker reports it.
void normalize_configs(ResourceType type, int release, Map& configs);

KafkaError validate_topic_configs(const Map& configs, int release = kNewestRelease);
// The configs of the brokers limit what a group may choose.
KafkaError validate_group_configs(const Map& configs, const Resolver& brokers = {},
                                  int release = kNewestRelease);
KafkaError validate_client_metrics_configs(const Map& configs);

}  // namespace wt::config
