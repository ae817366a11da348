#include "tests/conformance/sim/sim_target.h"

#include "absl/strings/str_split.h"
#include "harness/host/config/session_options.h"
#include "sim/cluster/option_table.h"
#include "sim/config/warnings.h"
#include "sim/formats/byte_reader.h"
#include "sim/kafka/server/controls.h"
#include "sim/kafka/server/listeners.h"

namespace wt::conformance {
namespace {

constexpr std::int32_t kFirstListenerPort = 29'092;

absl::Status apply(const std::string& setting, cluster::ClusterOptions& options) {
  const std::size_t equals = setting.find('=');
  const std::string key = setting.substr(0, equals);
  const std::string value = equals == std::string::npos ? "" : setting.substr(equals + 1);
  if (key == "replica.selector.class") {
    options.static_configs[key] = value;
    return absl::OkStatus();
  }
  if (key.ends_with(":broker.rack")) {
    options.racks.resize(static_cast<std::size_t>(options.brokers));
    options.racks.at(std::stoul(key) - 1) = value;
    return absl::OkStatus();
  }
  if (key == "sasl.enabled.mechanisms") {
    options.security.mechanisms = absl::StrSplit(value, ',');
    return absl::OkStatus();
  }
  const absl::StatusOr<bool> taken = cluster::take_file_config(options, key, value);
  if (!taken.ok()) return taken.status();
  if (*taken) return absl::OkStatus();
  if (config::warning_about(config::ResourceType::broker, key, value, config::SetAt::start,
                            options.replicated))
    return absl::UnimplementedError("Wavetank has no setting " + setting);
  options.static_configs[key] = value;
  return absl::OkStatus();
}

// Settings that concern listeners are read as those of a broker's file are.
absl::Status apply_with_listeners(const ClusterSpec& spec, cluster::ClusterOptions& options) {
  harness::SessionOptions session;
  session.cluster = options;
  std::vector<std::string> settings = spec.listener_settings(std::vector<int>(spec.listeners.size()));
  for (std::string& setting : spec.resolved_settings()) settings.push_back(std::move(setting));
  for (const std::string& setting : settings) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(setting, absl::MaxSplits('=', 1));
    absl::Status applied = harness::apply_broker_config(session, parts.first, parts.second);
    if (!applied.ok()) return applied;
  }
  options = std::move(session.cluster);
  return absl::OkStatus();
}

}  // namespace

SimTarget::SimTarget(const cluster::ClusterOptions& options, std::size_t further_listeners)
    : cluster_(options), commands_(cluster_) {
  // Outside the simulation, the sockets give these listeners the addresses that brokers advertise.
  std::int32_t port = kFirstListenerPort;
  for (std::size_t listener = 1; listener <= further_listeners; ++listener) {
    for (std::int32_t broker = 1; broker <= options.brokers; ++broker)
      cluster_.set_broker_address(broker, "127.0.0.1", port++, kafka::service_of_listener(listener));
  }
  cluster_.start();
  cluster_.kernel().run_ready();
}

absl::StatusOr<std::unique_ptr<SimTarget>> SimTarget::start(const ClusterSpec& spec, std::uint64_t seed) {
  cluster::ClusterOptions options;
  options.seed = seed;
  options.brokers = spec.brokers;
  options.pulsar = spec.pulsar;
  options.replicated = options.crash_by_session = spec.replicated;
  options.security.users = spec.users;
  if (!spec.users.empty()) options.security.protocol = cluster::SecurityProtocol::sasl_plaintext;
  if (spec.listeners.empty()) {
    for (const std::string& setting : spec.settings) {
      const absl::Status applied = apply(setting, options);
      if (!applied.ok()) return applied;
    }
  } else if (absl::Status applied = apply_with_listeners(spec, options); !applied.ok()) {
    return applied;
  }
  return std::unique_ptr<SimTarget>(new SimTarget(options, spec.listeners.size()));
}

absl::Status SimTarget::send(const ConnectionId& connection, const SliceList& bytes) {
  if (connection.uses_tls) return absl::UnimplementedError("TLS exists only over sockets");
  Open& open = open_[connection];
  if (open.id != 0 && !open.closed) take(open);
  if (open.id == 0 || open.closed) {
    cluster_.controls().next_client_host = connection.source_address;
    const auto id = cluster_.streams().external_connect(
        cluster_.outside_node(), cluster_.broker_node(connection.broker), connection.service);
    if (!id.ok()) return id.status();
    open = Open();
    open.id = *id;
  }
  for (const Slice& slice : bytes) cluster_.streams().external_write(open.id, slice);
  return absl::OkStatus();
}

void SimTarget::take(Open& open) {
  Streams::External out = cluster_.streams().external_take(open.id);
  for (const Slice& slice : out.bytes) {
    open.buffered.insert(open.buffered.end(), slice.bytes().begin(), slice.bytes().end());
  }
  open.closed = open.closed || out.ended || out.reset;
}

std::optional<Slice> SimTarget::cut_frame(Open& open) {
  if (open.buffered.size() < 4) return std::nullopt;
  ByteReader reader(open.buffered);
  const std::size_t end = 4 + std::size_t{reader.u32()};
  if (open.buffered.size() < end) return std::nullopt;
  Slice frame = Slice::copy_of(std::span(open.buffered).first(end).subspan(4));
  open.buffered.erase(open.buffered.begin(), open.buffered.begin() + static_cast<std::ptrdiff_t>(end));
  return frame;
}

Reply SimTarget::receive(const ConnectionId& connection, std::int64_t wait_ms) {
  Open& open = open_[connection];
  Kernel& kernel = cluster_.kernel();
  const TimeNs limit_ns = kernel.now() + from_ms(wait_ms);
  Reply reply;
  for (;;) {
    take(open);
    if (std::optional<Slice> frame = cut_frame(open)) {
      reply.kind = Reply::Kind::kFrame;
      reply.frame = *std::move(frame);
      return reply;
    }
    if (open.closed) {
      reply.kind = Reply::Kind::kClosed;
      reply.frame = Slice::copy_of(open.buffered);
      return reply;
    }
    if (!kernel.step(limit_ns)) {
      kernel.run_until(limit_ns);
      return reply;
    }
  }
}

void SimTarget::close_all() {
  for (auto& [name, open] : open_) {
    if (!open.closed) cluster_.streams().external_reset(open.id);
  }
  open_.clear();
  cluster_.kernel().run_ready();
}

void SimTarget::sleep_ms(std::int64_t duration_ms) {
  cluster_.kernel().run_until(cluster_.kernel().now() + from_ms(duration_ms));
}

absl::Status SimTarget::do_command(const std::string& command) {
  const std::string answer = commands_.execute(command);
  cluster_.kernel().run_ready();
  return answer.find("\"ok\":true") != std::string::npos ? absl::OkStatus() : absl::InternalError(answer);
}

absl::Status SimTarget::crash_broker(int broker) {
  return do_command(R"({"do":"crash_broker","broker":)" + std::to_string(broker) + "}");
}

absl::Status SimTarget::stop_broker(int broker) {
  absl::Status status = do_command(R"({"do":"stop_broker","broker":)" + std::to_string(broker) + "}");
  // The other targets return only when the broker has ended.
  constexpr std::int64_t kShutdown_ms = 1000;
  sleep_ms(kShutdown_ms);
  return status;
}

absl::Status SimTarget::restart_broker(int broker) {
  return do_command(R"({"do":"restart_broker","broker":)" + std::to_string(broker) + "}");
}

absl::Status SimTarget::move_leader(std::string_view topic, std::int32_t partition, int broker) {
  return do_command(R"({"do":"move_leader","topic":")" + std::string(topic) + R"(","partition":)" +
                    std::to_string(partition) + R"(,"to":)" + std::to_string(broker) + "}");
}

std::string SimTarget::finding() {
  const std::optional<Finding>& found = cluster_.kernel().finding();
  return found ? found->check + ": " + found->message : std::string();
}

}  // namespace wt::conformance
