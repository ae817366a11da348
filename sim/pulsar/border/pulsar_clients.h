// Compares what Pulsar clients do with Kafka's topic configs and ACLs, and warns where those would have
// stopped a Kafka client.
#pragma once

#include <string_view>

#include "sim/controller/acls.h"
#include "sim/pulsar/topics/topics.h"

namespace wt::pulsar {

void check_topic_configs(broker::Broker& broker, const broker::Partition& partition,
                         const formats::Entry& entry);

// The role is empty for a client that has not logged in, and `topic` is Pulsar's name.
void check_acls(Topics& topics, std::string_view role, controller::AclOperation operation,
                std::string_view topic);
// An ACL can change while a producer or a consumer is open.
void check_acls(Topics& topics, std::string_view role, controller::AclOperation operation,
                const Topic& topic);

// Only Wavetank refuses the name of the subscription that stands for Kafka's clients, and a long one.
void warn_of_subscription_name(Kernel& kernel, std::string_view problem);

}  // namespace wt::pulsar
