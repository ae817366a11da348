// Functions with the signatures that releases have exported. No other source of the library sees those
// declarations, so this one is compiled alone.
#define WAVETANK_COMPAT 3
#define WAVETANK_DETAIL_FORMER_SYMBOLS
#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {

std::vector<TopicRecord> Cluster::write(const std::string& topic, std::vector<TopicRecord> records) {
  return write_all(topic, std::move(records));
}

sim::PulsarConsumer::PulsarConsumer(Run& run, const std::string& topic, const std::string& subscription,
                                    const std::string& type)
    : PulsarConsumer(run, topic, subscription, PulsarConsumerOptions{type}) {}

}  // namespace v1
}  // namespace wavetank
