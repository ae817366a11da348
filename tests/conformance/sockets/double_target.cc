#include "tests/conformance/sockets/double_target.h"

#include <functional>
#include <random>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/kafka/server/listeners.h"
#include "sim/network/http_server.h"

namespace wt::conformance {
namespace {

absl::Status guarded(const std::function<void()>& call) {
  try {
    call();
    return absl::OkStatus();
  } catch (const wavetank::Error& error) {
    return absl::InternalError(error.what());
  }
}

// "pulsar://127.0.0.1:6650,127.0.0.1:6651"
absl::StatusOr<std::vector<Address>> parse_url(std::string_view url) {
  if (url.empty()) return absl::NotFoundError("the port is closed");
  return parse_addresses(url.substr(url.find("//") + 2));
}

}  // namespace

DoubleTarget::DoubleTarget(std::unique_ptr<wavetank::Cluster> cluster, std::vector<Address> addresses)
    : SocketTarget(std::move(addresses), nullptr), cluster_(std::move(cluster)) {}

absl::StatusOr<std::unique_ptr<DoubleTarget>> DoubleTarget::start(const ClusterSpec& spec) {
  // The library tells only the ports of the main listener, so the others are chosen here, and may be taken.
  constexpr int kAttempts = 10;
  constexpr int kFirstPort = 21'000;
  constexpr int kPorts = 10'000;
  std::random_device random;
  std::vector<int> ports(spec.listeners.size());
  for (int attempt = 1;; ++attempt) {
    for (int& port : ports) port = kFirstPort + static_cast<int>(random() % kPorts);
    absl::StatusOr<std::unique_ptr<DoubleTarget>> target = start(spec, ports);
    if (target.ok() || ports.empty() || attempt == kAttempts) return target;
  }
}

absl::StatusOr<std::unique_ptr<DoubleTarget>> DoubleTarget::start(const ClusterSpec& spec,
                                                                  const std::vector<int>& listener_ports) {
  wavetank::Options options;
  options.brokers = spec.brokers;
  options.log_kind = spec.replicated ? wavetank::LogKind::replicated : wavetank::LogKind::shared;
  options.crash_by_session = spec.replicated;
  std::vector<std::string> settings = spec.listener_settings(listener_ports);
  for (std::string& setting : spec.resolved_settings()) settings.push_back(std::move(setting));
  for (const std::string& setting : settings) {
    const std::size_t equals = setting.find('=');
    if (equals == std::string::npos) return absl::InvalidArgumentError("no setting: " + setting);
    const std::string key = setting.substr(0, equals);
    const std::string value = setting.substr(equals + 1);
    if (key == "connections.max.reauth.ms") {
      std::int64_t lifetime_ms = 0;
      if (!absl::SimpleAtoi(value, &lifetime_ms)) return absl::InvalidArgumentError("no number: " + setting);
      options.sasl_session_lifetime = std::chrono::milliseconds(lifetime_ms);
    } else if (key == "sasl.enabled.mechanisms") {
      options.sasl_mechanisms = absl::StrSplit(value, ',');
    } else {
      options.broker_configs[key] = value;
    }
  }
  options.sasl_users = spec.users;
  if (!spec.users.empty()) options.security_protocol = wavetank::SecurityProtocol::sasl_plaintext;
  std::unique_ptr<wavetank::Cluster> cluster;
  const absl::Status started = guarded([&] { cluster = std::make_unique<wavetank::Cluster>(options); });
  if (!started.ok()) return started;
  absl::StatusOr<std::vector<Address>> addresses = parse_addresses(cluster->kafka_bootstrap());
  if (!addresses.ok()) return addresses.status();
  const absl::StatusOr<std::vector<Address>> pulsar = parse_url(cluster->pulsar_url());
  const absl::StatusOr<std::vector<Address>> admin = parse_url(cluster->admin_url());
  auto target = std::unique_ptr<DoubleTarget>(new DoubleTarget(std::move(cluster), *std::move(addresses)));
  if (pulsar.ok()) target->add(Service::pulsar, *pulsar);
  if (admin.ok()) target->add(kHttpService, *admin);
  for (std::size_t i = 0; i < listener_ports.size(); ++i)
    target->add(kafka::service_of_listener(i + 1), consecutive_addresses(listener_ports[i], spec.brokers));
  return target;
}

std::int64_t DoubleTarget::now_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(cluster_->now().time_since_epoch()).count();
}

void DoubleTarget::sleep_ms(std::int64_t duration_ms) {
  // Members that are not heard of meanwhile are silent, as against a real broker.
  cluster_->advance(std::chrono::milliseconds(duration_ms), wavetank::Silence::counts);
}

absl::Status DoubleTarget::crash_broker(int broker) {
  return guarded([&] { cluster_->crash(broker); });
}

absl::Status DoubleTarget::stop_broker(int broker) {
  return guarded([&] { cluster_->stop(broker); });
}

absl::Status DoubleTarget::restart_broker(int broker) {
  return guarded([&] { cluster_->restart(broker); });
}

absl::Status DoubleTarget::move_leader(std::string_view topic, std::int32_t partition, int broker) {
  return guarded([&] { cluster_->move_leader(std::string(topic), partition, broker); });
}

std::string DoubleTarget::finding() const {
  const std::optional<wavetank::Finding> found = cluster_->finding();
  return found ? found->check + ": " + found->message : std::string();
}

}  // namespace wt::conformance
