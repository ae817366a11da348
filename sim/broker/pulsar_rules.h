// What the Kafka front end tells and asks the Pulsar front end of its broker, which knows Pulsar's policies.
#pragma once

#include <cstdint>
#include <string>

#include "sim/broker/client_traffic.h"

namespace wt::broker {

class Partition;

class PulsarRules {
 public:
  virtual ~PulsarRules() = default;

  // These warn if a Pulsar client would have been stopped.
  virtual void note_produce(Partition& partition, const ClientTraffic::Counted& records) = 0;
  virtual void note_fetch(Partition& partition, const ClientTraffic::Counted& records) = 0;
  // The topic is created or grows, which the metadata may not show yet.
  virtual void note_partitions(const std::string& topic, std::int32_t count) = 0;

  // Returns whether Metadata creates the absent topic. `by_kafka` is auto.create.topics.enable.
  virtual bool admit_automatic_creation(const std::string& topic, bool by_kafka) = 0;
};

}  // namespace wt::broker
