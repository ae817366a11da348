#include "harness/core/simulation/simulated_cluster.h"

#include "harness/core/journal/json_access.h"
#include "harness/core/simulation/broker_lag.h"
#include "harness/core/simulation/controller_listeners.h"
#include "sim/broker/broker.h"
#include "sim/cluster/controller_ports.h"
#include "sim/cluster/json_fields.h"
#include "sim/cluster/security_listeners.h"
#include "sim/kafka/server/listeners.h"
#include "sim/network/http_server.h"

namespace wt::harness {

std::vector<ListenerSpec> SimulatedCluster::listeners() {
  std::vector<ListenerSpec> listeners;
  const auto add = [&](std::string_view name, Service service, const std::string& suffix = "") {
    for (const std::int32_t broker : cluster_.broker_ids()) {
      ListenerSpec& listener = listeners.emplace_back();
      listener.name = std::string(name) + ":" + std::to_string(broker) + suffix;
      listener.node = cluster_.broker_node(broker);
      listener.service = service;
    }
  };
  add("kafka", Service::kafka);
  if (cluster_.options().pulsar) {
    add("pulsar", Service::pulsar);
    add("admin", kHttpService);
  }
  if (cluster_.options().registry) {
    ListenerSpec& listener = listeners.emplace_back();
    listener.name = "registry";
    listener.node = cluster_.registry_node();
    listener.service = kHttpService;
  }
  for (std::size_t i = 0; i < pulsar_listeners_.size(); ++i)
    add("pulsar", pulsar::service_of(pulsar_listeners_[i], i), ":" + pulsar_listeners_[i].id());
  const std::vector<cluster::ListenerConfig> configured =
      cluster::listeners_of(cluster_.options().security).value();
  for (std::size_t i = 1; i < configured.size(); ++i)
    add("kafka", kafka::service_of_listener(i), ":" + configured[i].name);
  if (!cluster::first_controller_port(cluster_.options())) return listeners;
  for (const cluster::Controllers::Slot& controller : cluster_.controllers().all()) {
    ListenerSpec& listener = listeners.emplace_back();
    listener.name = "kafka:" + std::to_string(controller.id);
    listener.node = controller.node;
    listener.service = Service::kafka;
  }
  return listeners;
}

bool SimulatedCluster::listening(std::size_t listener) {
  if (is_registry(listener)) return cluster_.registry_status() != cluster::BrokerStatus::down;
  if (controller_of(*this, listener))
    return cluster_.controllers().all()[listener - first_controller_listener(*this)].is_listening;
  return cluster_.accepts(broker_of(listener));
}

void SimulatedCluster::set_address(std::size_t listener, std::string_view host, std::uint16_t port) {
  const std::size_t all = listeners().size();
  if (started_ || listener >= all) return;
  const Service service = listeners()[listener].service;
  // Nobody in the cluster needs to know the address of the registry.
  const std::int32_t node = controller_of(*this, listener).value_or(broker_of(listener));
  if (!is_registry(listener)) cluster_.set_broker_address(node, std::string(host), port, service);
  if (++addresses_known_ == all) start_once();
}

std::string SimulatedCluster::introduction(ConnectionId connection, const std::string& subject,
                                           const std::string& host) {
  cluster::json::object call;
  call["certificate_subject"] = subject;
  call["connection"] = connection;
  if (!host.empty()) call["host"] = host;
  return cluster::json::serialize(call);
}

// It is no control command, because only the gateway makes this call.
bool SimulatedCluster::take_introduction(std::string_view request) {
  if (!request.starts_with(R"({"certificate_subject":)")) return false;
  const StatusOr<cluster::json::object> call = cluster::parse_object(request);
  if (!call.ok()) return false;
  cluster::Fields fields(*call);
  const auto connection = static_cast<ConnectionId>(fields.number("connection", 0, 0, INT64_MAX));
  auto& subjects = cluster_.controls().certificate_subjects;
  std::erase_if(subjects, [this](const auto& entry) { return !streams().exists(entry.first); });
  if (std::string subject = fields.text("certificate_subject", ""); !subject.empty())
    subjects[connection] = std::move(subject);
  cluster_.controls().next_client_host = fields.text("host", "");
  return true;
}

std::string SimulatedCluster::moved_ports_call(const std::map<std::int32_t, std::int32_t>& ports) {
  cluster::json::object call;
  cluster::json::array& moves = call["moved_ports"].emplace_array();
  for (const auto& [from, to] : ports) moves.emplace_back(cluster::json::object{{"from", from}, {"to", to}});
  return cluster::json::serialize(call);
}

bool SimulatedCluster::take_moved_ports(std::string_view request) {
  if (!request.starts_with(R"({"moved_ports":)")) return false;
  const StatusOr<cluster::json::object> call = cluster::parse_object(request);
  if (!call.ok()) return false;
  std::map<std::int32_t, std::int32_t>& ports = cluster_.continuation().moved_ports;
  ports.clear();
  for (const cluster::json::value& move : json_access::items(call->at("moved_ports")))
    ports[json_access::number_at<std::int32_t>(move, "from")] =
        json_access::number_at<std::int32_t>(move, "to");
  return true;
}

bool SimulatedCluster::take_clock_lead(std::string_view request) {
  const std::optional<std::int64_t> gained_ms = gained_ms_in(request);
  DurationNs& lead_ns = cluster_.controls().clock_lead_ns;
  if (gained_ms) lead_ns = saturating_add(lead_ns, from_ms(*gained_ms));
  return gained_ms.has_value();
}

std::vector<BrokerWork> SimulatedCluster::work_after(std::span<const std::uint8_t> request) {
  return broker_work_after(request, cluster_);
}

std::string SimulatedCluster::lag_of(const BrokerWork& work, DurationNs lag_ns) {
  return BrokerLag{work, lag_ns}.call();
}

bool SimulatedCluster::take_lag(std::string_view request) {
  const std::optional<BrokerLag> lag = BrokerLag::in_call(request);
  if (lag) lag->begin(cluster_);
  return lag.has_value();
}

void SimulatedCluster::start_without_listeners() {
  start_once();
}

void SimulatedCluster::start_once() {
  if (started_) return;
  started_ = true;
  cluster_.start();
}

}  // namespace wt::harness
