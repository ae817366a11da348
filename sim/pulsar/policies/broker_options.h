// The settings of a Pulsar broker that act below its Pulsar front end: on access and on retention.
#pragma once

#include <map>
#include <string>

#include "sim/broker/broker.h"

namespace wt::pulsar {

inline constexpr std::string_view kCertificateProvider =
    "org.apache.pulsar.broker.authentication.AuthenticationProviderTls";
bool has_certificate_provider(const std::map<std::string, std::string>& file);

// `file` holds the settings with which the brokers are started. A token key that `options` has already stays.
void apply_broker_settings(const std::map<std::string, std::string>& file, broker::BrokerOptions& options);

}  // namespace wt::pulsar
