// What a subscription's type or a topic's entry format has done to the messages of one Pulsar consumer.
#pragma once

#include <string>

#include "sim/broker/partition.h"

namespace wt::pulsar {
class Subscription;
struct Consumer;
}  // namespace wt::pulsar

namespace wt::harness::diagnosis {

// Each returns the rest of a sentence about the consumer, or an empty text. Only its latest deliveries count,
// and only while the leader has them in memory.

// It has got entries in a format that it cannot decode, or a delayed message before its time.
std::string wrong_delivery(const broker::Partition& log, const pulsar::Subscription& subscription,
                           const pulsar::Consumer& consumer);
std::string uncounted_redelivery(const broker::Partition& log, const pulsar::Subscription& subscription,
                                 const pulsar::Consumer& consumer);
// It has got a Kafka batch as one entry, whatever keys that has.
std::string whole_batches(const broker::Partition& log, const pulsar::Consumer& consumer);

}  // namespace wt::harness::diagnosis
