#include "sim/kafka/quotas/connection_limits.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <optional>

#include "absl/strings/ascii.h"
#include "sim/broker/broker.h"
#include "sim/controller/config_checks.h"
#include "sim/controller/config_defs.h"
#include "sim/kafka/server/service.h"
#include "sim/kernel/finding.h"

namespace wt::kafka {
namespace {

constexpr std::int64_t kNoLimit = std::numeric_limits<std::int32_t>::max();
constexpr std::size_t kMaxHosts = 10'000;  // Beyond it, the measurement of another host starts again.

// Returns the quota connection_creation_rate of the host, or else that of the default host.
std::int64_t rate_of_host(const controller::MetadataImage& image, const std::string& host) {
  if (image.quotas().empty()) return kNoLimit;
  for (const std::optional<std::string>& name : {std::optional(host), std::optional<std::string>()}) {
    const auto entity = image.quotas().find(controller::QuotaEntity{{"ip", name}});
    if (entity == image.quotas().end()) continue;
    const auto bits = entity->second.find("connection_creation_rate");
    if (bits == entity->second.end()) continue;
    // float-ok: The controller has checked that the value is a whole number, so the conversion is exact.
    return static_cast<std::int64_t>(std::bit_cast<double>(bits->second));
  }
  return kNoLimit;
}

}  // namespace

std::int64_t ConnectionLimits::limit(const std::string& key) const {
  return controller::broker_config_int(broker_.image(), broker_.id(), key, kNoLimit);
}

bool ConnectionLimits::has_room(const ConnectionState& connection, const std::string& host,
                                const std::string& prefix) {
  std::int64_t of_host = limit("max.connections.per.ip");
  if (const std::string* const text =
          controller::broker_config(broker_.image(), broker_.id(), "max.connections.per.ip.overrides")) {
    const std::map<std::string, std::int64_t> overrides = controller::connection_overrides(*text);
    if (const auto found = overrides.find(host); found != overrides.end()) of_host = found->second;
  }
  const auto from_host = connections_by_host_.find(host);
  const std::int64_t of_broker = controller::broker_config_int(
      broker_.image(), broker_.id(), "max.connections", static_cast<std::int64_t>(max_connections_));
  return std::ssize(hosts_) < of_broker &&
         listeners_[connection.listener].connections < limit(prefix + "max.connections") &&
         (from_host == connections_by_host_.end() ? 0 : from_host->second) < of_host;
}

// Counts a connection, and returns by how many milliseconds it comes too early. As in Kafka, the rate is
// measured over all quota windows but one, at least, and no delay is longer than one window.
std::int64_t ConnectionLimits::record(Samples& samples, std::int64_t rate, std::int64_t now_ms) const {
  if (rate >= kNoLimit) return 0;
  const QuotaWindows& windows = service_.options().byte_quota_windows;
  while (!samples.empty() && now_ms - samples.front().start_ms >= windows.count * windows.length_ms)
    samples.pop_front();
  if (samples.empty() || now_ms - samples.back().start_ms >= windows.length_ms)
    samples.push_back({now_ms, 0});
  ++samples.back().connections;
  if (rate <= 0) return windows.length_ms;
  std::int64_t connections = 0;
  for (const Sample& sample : samples) connections += sample.connections;
  const std::int64_t measured_ms =
      std::max(now_ms - samples.front().start_ms, (windows.count - 1) * windows.length_ms);
  return std::clamp<std::int64_t>(connections * 1000 / rate - measured_ms, 0, windows.length_ms);
}

ConnectionVerdict ConnectionLimits::admit(const ConnectionState& connection, const std::string& host,
                                          TimeNs now_ns) {
  const std::string prefix =
      "listener.name." + absl::AsciiStrToLower(service_.options().listeners[connection.listener].name) + ".";
  if (!has_room(connection, host, prefix)) return {0, false};
  const std::int64_t now_ms = to_ms(now_ns);
  if (const std::int64_t rate = rate_of_host(broker_.image(), host); rate < kNoLimit) {
    if (samples_by_host_.size() >= kMaxHosts) samples_by_host_.erase(samples_by_host_.begin());
    Samples& samples = samples_by_host_[host];
    if (const std::int64_t early_ms = record(samples, rate, now_ms); early_ms > 0) {
      --samples.back().connections;
      return {from_ms(early_ms), false};
    }
  }
  Listener& listener = listeners_[connection.listener];
  const std::int64_t turn_ms = std::max(now_ms, listener.accepts_at_ms);
  const std::int64_t by_broker_ms = record(samples_, limit("max.connection.creation.rate"), turn_ms);
  const std::int64_t by_listener_ms =
      record(listener.samples, limit(prefix + "max.connection.creation.rate"), turn_ms);
  listener.accepts_at_ms = turn_ms + std::max(by_broker_ms, by_listener_ms);
  hosts_[connection.id] = host;
  ++listener.connections;
  ++connections_by_host_[host];
  return {from_ms(listener.accepts_at_ms - now_ms), true};
}

void ConnectionLimits::release(const ConnectionState& connection) {
  const auto host = hosts_.extract(connection.id);
  WT_INVARIANT(!host.empty(), "kafka.connection.count", "a connection is released twice");
  if (--connections_by_host_[host.mapped()] == 0) connections_by_host_.erase(host.mapped());
  --listeners_[connection.listener].connections;
}

}  // namespace wt::kafka
