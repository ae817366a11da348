// The commands for the processes of brokers.
#include "sim/cluster/commands/controllers.h"
#include "sim/cluster/commands/states.h"
#include "sim/cluster/storage_services.h"

namespace wt::cluster::commands {
namespace {

struct BrokerRequest {
  std::int32_t broker = 0;

  void describe(Table& table) {
    table.name("Broker");
    table.field("broker", broker, "The id of the broker.").required().between(0, kMaxId);
  }
};

template <void (Cluster::*kAction)(std::int32_t)>
Result<Nothing> on_broker(const Context& context, const BrokerRequest& request) {
  if (!context.cluster.has_broker(request.broker)) return no_broker(request.broker);
  (context.cluster.*kAction)(request.broker);
  return run_ready(context);
}

template <void (Cluster::*kAction)(std::int32_t)>
Command broker_command(std::string_view name, std::string_view path, std::string_view summary) {
  return command<&on_broker<kAction>>(name, summary).route("POST", path).example(R"({"broker":1})");
}

constexpr std::size_t kMaxCapabilities = 64;
constexpr std::size_t kMaxCapability_bytes = 1024;

struct StartRequest : BrokerRequest {
  std::string cluster_id;
  Map<std::string> capabilities;
  bool local_log = false;

  void describe(Table& table) {
    BrokerRequest::describe(table);
    // It keeps the name Broker, which released scenario schemas give to the step restart_broker.
    table.field("cluster_id", cluster_id,
                "A cluster id for this process, which the controller rejects unless it is its own.");
    table.field("capabilities", capabilities, "Capabilities that replace or add to those of this process.");
    table.field("local_log", local_log,
                "Whether this process finds a local log, which keeps it from starting.");
  }
};

Result<Nothing> restart_broker(const Context& context, const StartRequest& request) {
  if (!context.cluster.has_broker(request.broker)) return no_broker(request.broker);
  if (request.cluster_id.find('/') != std::string::npos) return invalid("A cluster id has no slash.");
  const bool differs =
      !request.cluster_id.empty() || !request.capabilities.entries.empty() || request.local_log;
  if (differs && context.cluster.options().replicated)
    return invalid("Only shared storage has an activation barrier that a broker could fail.");
  BrokerOverrides overrides;
  overrides.cluster_id = request.cluster_id;
  overrides.local_log = request.local_log;
  for (const auto& [field, value] : request.capabilities.entries) {
    if (overrides.capabilities.size() == kMaxCapabilities ||
        field.size() + value.size() > kMaxCapability_bytes)
      return invalid("A broker takes at most 64 capabilities of 1024 bytes each.");
    overrides.capabilities[field] = value;
  }
  context.cluster.storage().override_next_start(request.broker, std::move(overrides));
  context.cluster.restart(request.broker);
  return run_ready(context);
}

struct BrokerList {
  std::vector<BrokerState> brokers;
  std::string controller;

  void describe(Table& table) {
    table.name("BrokerList");
    table.field("brokers", brokers, "All brokers, by id.");
    table.field("controller", controller, "The status of the controller. A quorum without a leader is down.")
        .one_of({"running", "down"});
  }
};

Result<BrokerList> get_brokers(const Context& context, const Nothing&) {
  return BrokerList{broker_states(context.cluster),
                    context.cluster.controller() == nullptr ? "down" : "running"};
}

}  // namespace

void BrokerState::describe(Table& table) {
  table.name("BrokerState");
  table.field("id", id, "The id of the broker.");
  table.field("status", status, "The status of its process.").one_of({"running", "paused", "down"});
  table.field("fenced", fenced, "Whether the controller has fenced the broker.");
  table.field("address", address, "The host and port that it has registered for Kafka clients.");
  table.field("serving", serving, "Whether the broker runs and accepts connections.");
}

std::string status_name(BrokerStatus status) {
  if (status == BrokerStatus::running) return "running";
  return status == BrokerStatus::paused ? "paused" : "down";
}

std::vector<BrokerState> broker_states(const Cluster& cluster) {
  const controller::ImagePtr image = cluster.image();
  std::vector<BrokerState> states;
  for (const std::int32_t id : cluster.broker_ids()) {
    const controller::BrokerState* const registered = image == nullptr ? nullptr : image->broker(id);
    BrokerState& state = states.emplace_back();
    state.id = id;
    state.status = status_name(cluster.status(id));
    state.fenced = registered == nullptr || registered->fenced;
    state.serving = cluster.status(id) == BrokerStatus::running && cluster.accepts(id);
    if (registered != nullptr && !registered->endpoints->empty())
      state.address = registered->endpoints->front().host + ":" +
                      std::to_string(cluster.continuation().port_for(registered->endpoints->front().port));
  }
  return states;
}

Subject broker_commands() {
  Subject subject = {
      "Brokers and the controller",
      {
          query<&get_brokers>("brokers", "Lists all brokers with their status and address.")
              .route("GET", "/v1/brokers"),
          broker_command<&Cluster::crash>(
              "crash_broker", "/v1/brokers/{id:broker}/crash",
              "Kills a broker. Its memory is lost, its connections break and its ports refuse clients."),
          broker_command<&Cluster::stop>(
              "stop_broker", "/v1/brokers/{id:broker}/stop",
              "Shuts a broker down as SIGTERM does, after other brokers have taken over its partitions."),
          command<&restart_broker>("restart_broker", "Starts a broker, or starts it again on the same ports.")
              .route("POST", "/v1/brokers/{id:broker}/restart")
              .example(R"({"broker":1})"),
          broker_command<&Cluster::pause>("pause_broker", "/v1/brokers/{id:broker}/pause",
                                          "Pauses a broker as SIGSTOP does."),
          broker_command<&Cluster::resume>("resume_broker", "/v1/brokers/{id:broker}/resume",
                                           "Resumes a paused broker."),
          broker_command<&Cluster::close_port>("close_port", "/v1/brokers/{id:broker}/close_port",
                                               "Closes the connections of clients to a broker and refuses "
                                               "new ones. The broker keeps its partitions."),
          broker_command<&Cluster::open_port>("open_port", "/v1/brokers/{id:broker}/open_port",
                                              "Lets clients connect to a broker again."),
      },
  };
  add_controller_commands(subject);
  return subject;
}

}  // namespace wt::cluster::commands
