// Connects Kafka's configs (sim/config) with the metadata.
#pragma once

#include <string_view>
#include <vector>

#include "sim/config/resolver.h"
#include "sim/controller/errors.h"
#include "sim/controller/image.h"
#include "sim/controller/options.h"

namespace wt::controller {

// The metadata keeps the lines of the brokers' files as configs of these two resources, which no client can
// name. The second has the values in milliseconds that follow from lines in hours or minutes.
inline constexpr std::string_view kBrokerFiles = "files";
inline constexpr std::string_view kConvertedBrokerFiles = "files.converted";

// A resolver is valid as long as the image does not change. With kNoBroker, it has no broker's own values.
config::Resolver broker_configs(const MetadataImage& image, BrokerId broker);
config::Resolver topic_configs(const MetadataImage& image, std::string_view topic, BrokerId broker);
config::Resolver group_configs(const MetadataImage& image, std::string_view group, BrokerId broker);

// Raises a warning for each config of `after` that differs from `before` and has no effect. In strict mode it
// returns INVALID_CONFIG for the first of them.
Error warn_of_configs(const ControllerOptions& options, TimeNs now_ns, ConfigResourceType type,
                      const ConfigMap& before, const ConfigMap& after);

// Derives the controller's options from `options.static_configs`.
void apply_static_configs(ControllerOptions& options);
// Returns the records with which the lines of the brokers' files enter the metadata.
std::vector<ConfigRecord> static_config_records(const ControllerOptions& options);

}  // namespace wt::controller
