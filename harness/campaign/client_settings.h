// Turns the arguments of a simulated client's constructor into the fields of the command add_client.
#pragma once

#include <string>
#include <vector>

#include "harness/campaign/call_table.h"
#include "sim/cluster/json_fields.h"
#include "wavetank/campaign.h"

namespace wavetank {
inline namespace v1 {
namespace sim {

struct ClientSettings {
  wt::harness::calls::Call constructor;
  std::string kind;  // The name of the command's field that takes `fields`.
  wt::cluster::json::object fields{};
  Duration longest_timeout{0};  // of those that exceed their defaults
};

// These throw Error for a timeout that no client can have.
ClientSettings client_settings(ProducerOptions options);
ClientSettings client_settings(const std::string& group, const std::vector<std::string>& topics,
                               const ConsumerOptions& options);
ClientSettings client_settings(const std::string& group, const std::vector<std::string>& topics,
                               const ShareConsumerOptions& options);
ClientSettings client_settings(const std::string& topic, const PulsarProducerOptions& options);
ClientSettings client_settings(const std::string& topic, const std::string& subscription,
                               const PulsarConsumerOptions& options);

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
