// The settings with which clients reach the public Cluster.
#include <algorithm>

#include "harness/api/cluster_impl.h"
#include "sim/cluster/security_listeners.h"
#include "sim/formats/token/token.h"

namespace wavetank {
inline namespace v1 {
namespace {

using Settings = std::map<std::string, std::string>;

// The client logs in as the first user, with the first enabled mechanism that takes a password.
void add_login(const wt::cluster::SecurityOptions& security, const std::string& listener,
               Settings& settings) {
  const std::vector<std::string> mechanisms = wt::cluster::mechanism_names(security, listener);
  const auto mechanism = std::ranges::find_if(
      mechanisms, [](const std::string& name) { return name == "PLAIN" || name.starts_with("SCRAM-"); });
  const auto user =
      std::ranges::find_if(security.users, [](const auto& entry) { return entry.first != wt::kTokenPrefix; });
  if (user == security.users.end() || (mechanism == mechanisms.end() && !mechanisms.empty())) return;
  settings["sasl.mechanism"] = mechanisms.empty() ? "PLAIN" : *mechanism;
  settings["sasl.username"] = user->first;
  settings["sasl.password"] = user->second;
}

}  // namespace

std::map<std::string, std::string> Cluster::client_config(const std::string& group) const {
  const auto impl = impl_;
  Settings settings{{"bootstrap.servers", kafka_bootstrap()},
                    {"reconnect.backoff.ms", "10"},
                    {"reconnect.backoff.max.ms", "50"},
                    {"retry.backoff.ms", "20"},
                    {"topic.metadata.refresh.interval.ms", "100"},
                    {"log.connection.close", "false"},
                    {"log_level", "2"}};
  const wt::harness::SessionOptions& options = impl->session().options();
  const wt::cluster::ListenerConfig listener =
      wt::cluster::listeners_of(options.cluster.security).value().front();
  const wt::cluster::SecurityProtocol protocol = listener.protocol;
  if (protocol != wt::cluster::SecurityProtocol::plaintext)
    settings["security.protocol"] = wt::cluster::protocol_name(protocol);
  if (wt::cluster::uses_sasl(protocol)) add_login(options.cluster.security, listener.name, settings);
  if (wt::cluster::uses_tls(protocol) && !tls_ca_file().empty()) {
    settings["ssl.ca.location"] = tls_ca_file();
    if (options.tls.client_auth != wt::harness::ClientAuth::none && options.tls.client_ca_file.empty())
      settings["ssl.certificate.location"] = settings["ssl.key.location"] = tls_client_file();
  }
  if (group.empty()) return settings;
  settings.insert({{"group.id", group},
                   {"auto.offset.reset", "earliest"},
                   {"fetch.wait.max.ms", "50"},
                   {"fetch.error.backoff.ms", "20"},
                   {"auto.commit.interval.ms", "50"},
                   {"heartbeat.interval.ms", "50"}});
  return settings;
}

}  // namespace v1
}  // namespace wavetank
