// The variables of Apache's, Confluent's and Bitnami's Kafka images, and what their start scripts derive.
#pragma once

#include <set>
#include <string>

#include "harness/host/config/image_settings.h"

namespace wt::harness {

bool is_of_kafka_image(const std::string& variable);
// Returns whether the variable sets a broker config or the cluster id.
bool is_kafka_setting(const std::string& variable);

// Removes each variable from `unused` that has an effect or a warning of its own.
Status apply_kafka_variables(SessionOptions& options, const Variables& variables,
                             std::set<std::string>& unused);

}  // namespace wt::harness
