#include "sim/cluster/controller_ports.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"
#include "sim/kafka/groups/settings.h"
#include "sim/kafka/server/controller_service.h"
#include "sim/kafka/server/static_configs.h"

namespace wt::cluster {
namespace {

constexpr std::size_t kPlaceholderPort = 9192;

void write_voters(const std::vector<kafka::VoterAddress>& voters, config::Map& file) {
  std::string line;
  for (const kafka::VoterAddress& voter : voters)
    absl::StrAppend(&line, line.empty() ? "" : ",", voter.id, "@", voter.host, ":", voter.port);
  file[std::string(kafka::kQuorumVotersLine)] = std::move(line);
}

// A controller without metadata would know no users and no ACLs.
Task<void> listen_with_metadata(Controllers::Slot& slot, kafka::KafkaServer& server) {
  co_await slot.port_metadata->until_offset(1);
  server.listen(slot.node);
  slot.is_listening = true;
}

// A voter that leads is not the active controller until it has committed an entry of its epoch.
std::int32_t leader_known_to(const Controllers::Slot& slot) {
  if (slot.controller->active()) return slot.id;
  const std::int32_t leader = slot.member == nullptr ? -1 : slot.member->voter().known_leader();
  return leader == slot.id ? -1 : leader;
}

}  // namespace

std::optional<std::uint16_t> first_controller_port(const ClusterOptions& options) {
  if (options.security.configs.empty()) return std::nullopt;
  const std::optional<std::int64_t> port =
      config::Resolver(options.security.configs).number(config::broker::kControllerPort);
  if (!port) return std::nullopt;
  return static_cast<std::uint16_t>(*port);
}

void add_controller_ports(Cluster& cluster, config::Map& file) {
  if (!first_controller_port(cluster.options())) return;
  std::vector<kafka::VoterAddress> voters;
  for (const Controllers::Slot& slot : cluster.controllers().all())
    voters.push_back({slot.id, "127.0.0.1", static_cast<std::uint16_t>(kPlaceholderPort + voters.size())});
  write_voters(voters, file);
  connect_clients_to_controllers(cluster);
}

void set_controller_address(config::Map& file, std::int32_t controller, const std::string& host,
                            std::int32_t port) {
  std::vector<kafka::VoterAddress> voters = kafka::voter_addresses(file);
  const auto known = std::ranges::find(voters, controller, &kafka::VoterAddress::id);
  if (known == voters.end()) return;
  *known = {controller, host, static_cast<std::uint16_t>(port)};
  write_voters(voters, file);
}

void connect_clients_to_controllers(Cluster& cluster) {
  if (!first_controller_port(cluster.options())) return;
  for (const Controllers::Slot& slot : cluster.controllers().all()) {
    cluster.links().set_latency(cluster.outside_node(), slot.node, {});
    cluster.links().set_latency(slot.node, cluster.outside_node(), {});
  }
}

std::string bootstrap_controllers(const Cluster& cluster) {
  std::string list;
  for (const kafka::VoterAddress& voter : kafka::voter_addresses(cluster.broker_file()))
    absl::StrAppend(&list, list.empty() ? "" : ",", voter.host, ":",
                    cluster.continuation().port_for(voter.port));
  return list;
}

void open_controller_port(Cluster& cluster, Controllers::Slot& slot) {
  Process& process = *cluster.kernel().process(slot.process);
  const ClusterOptions& given = cluster.options();
  broker::BrokerOptions node;
  node.id = node.follower.broker = slot.id;
  node.cluster_id = node.follower.cluster_id = given.cluster_id;
  node.node = node.follower.node = slot.node;
  node.storage = cluster.storage_options(slot.id, slot.node);
  node.access = access(given.security);
  cluster.controllers().complete(node.follower);
  auto& observer =
      process.emplace<broker::Broker>(process, cluster.calls(), cluster.streams(), cluster.rules(), node);

  kafka::ServiceOptions options;
  apply_security(given.security, options);
  options.listeners.resize(1);
  options.profile = kafka::find_profile(given.profile);
  kafka::apply_static_configs(cluster.broker_file(), options);
  options.num_partitions = given.default_partitions;
  options.default_replication_factor = given.default_replication_factor;
  options.node_id = slot.id;
  options.controls = &cluster.controls();
  auto& service =
      process.emplace<kafka::ControllerService>(process, options, [&slot] { return leader_known_to(slot); });
  // Handlers find the node's file at the group coordinator, which never gets a partition here.
  service.set_groups(process.emplace<kafka::GroupCoordinator>(
      process, observer, kafka::coordinator_options(cluster.broker_file(), options.profile->switches, 1)));

  kafka::ServerOptions limits;
  limits.max_idle_ns = given.max_idle_ns;
  limits.max_connections = given.max_connections;
  limits.max_request_bytes = given.max_request_bytes;
  auto& server = process.emplace<kafka::KafkaServer>(process, observer, service, limits);
  slot.port_metadata = &observer.follower();
  slot.port_metadata->start();
  process.spawn(listen_with_metadata(slot, server));
}

}  // namespace wt::cluster
