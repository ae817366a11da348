// apply_broker_config: broker properties that the cluster has an option for, and those that it can keep.
#include <charconv>

#include "harness/embed/pulsar_settings.h"
#include "harness/embed/session.h"
#include "sim/cluster/option_table.h"
#include "sim/controller/config_defs.h"

namespace wt::harness {
namespace {

Status bad(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

// "1:broker.rack" is the rack of broker 1, "broker.rack" that of all.
Status set_rack(cluster::ClusterOptions& options, std::string_view brokers, const std::string& rack) {
  options.racks.resize(static_cast<std::size_t>(options.brokers));
  if (brokers.empty()) {
    for (std::string& each : options.racks) each = rack;
    return ok_status();
  }
  std::int32_t broker = 0;
  const auto [end, error] = std::from_chars(brokers.data(), brokers.data() + brokers.size(), broker);
  const bool is_number = error == std::errc() && end == brokers.data() + brokers.size();
  if (!is_number || broker < options.first_broker_id || broker - options.first_broker_id >= options.brokers)
    return bad("There is no broker '" + std::string(brokers) + "'.");
  options.racks[static_cast<std::size_t>(broker - options.first_broker_id)] = rack;
  return ok_status();
}

}  // namespace

Status apply_broker_config(SessionOptions& options, const std::string& key, const std::string& value) {
  if (const std::size_t colon = key.find(':'); colon != std::string::npos || key == "broker.rack") {
    const std::string of = colon == std::string::npos ? std::string() : key.substr(0, colon);
    if (colon != std::string::npos && key.substr(colon + 1) != "broker.rack") {
      return bad("Only 'broker.rack' can be set for one broker, not '" + key.substr(colon + 1) + "'.");
    }
    return set_rack(options.cluster, of, value);
  }
  if (key == "metric.reporters") {
    // Whatever the classes are called: there is one receiver, and it counts.
    options.cluster.telemetry_receiver = !value.empty();
    return ok_status();
  }
  // Every name of Kafka's has a dot, except `listeners`, and no name of Pulsar's has one.
  const bool is_kafka = key.find('.') != std::string::npos || key == "listeners";
  const StatusOr<bool> taken = is_kafka ? cluster::take_file_config(options.cluster, key, value)
                                        : apply_pulsar_setting(options, key, value);
  if (!taken.ok()) return taken.status();
  if (*taken) return ok_status();
  const controller::ConfigDef* def = controller::find_config(controller::broker_config_defs(), key);
  if (def == nullptr) return bad("Kafka has no broker config '" + key + "'.");
  if (const controller::Error error = controller::validate_config_value(*def, value); !error.ok()) {
    return bad("'" + key + "': " + error.message);
  }
  if (def->read_only) {
    // A properties file from elsewhere should start a double all the same; what it asks is not promised.
    options.cluster.static_configs[key] = def->sensitive ? "" : value;
    options.cluster.warnings[key] = "The broker config '" + key + "' has no effect.";
    return ok_status();
  }
  options.broker_configs[key] = value;
  return ok_status();
}

}  // namespace wt::harness
