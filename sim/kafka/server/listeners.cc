#include "sim/kafka/server/listeners.h"

#include "sim/broker/broker.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/wire/messages/cluster.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/metadata.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/share_fetch.h"

namespace wt::kafka {

void use_own_listener(const RequestContext& context, AnyMessage& response) {
  const Controls* const controls = context.service.controls();
  const bool has_moved = controls != nullptr && !controls->continuation.moved_ports.empty();
  if (context.connection.listener == 0 && !has_moved) return;
  const std::string name = endpoint_name(context.connection.listener);
  const auto replace = [&](std::int32_t broker, auto& node) {
    const controller::Endpoint* endpoint = context.broker.image().endpoint(broker, name);
    if (node.host.empty()) return;
    if (endpoint != nullptr && context.connection.listener != 0) {
      node.host = endpoint->host;
      node.port = endpoint->port;
    }
    if (has_moved) node.port = controls->continuation.port_for(node.port);
  };
  const auto replace_all = [&replace](auto& nodes) {
    for (auto& node : nodes) replace(node.node_id, node);
  };
  if (auto* metadata = response.get<MetadataResponse>()) replace_all(metadata->brokers);
  if (auto* produce = response.get<ProduceResponse>()) replace_all(produce->node_endpoints);
  if (auto* fetch = response.get<FetchResponse>()) replace_all(fetch->node_endpoints);
  if (auto* shared = response.get<ShareFetchResponse>()) replace_all(shared->node_endpoints);
  if (auto* acknowledged = response.get<ShareAcknowledgeResponse>())
    replace_all(acknowledged->node_endpoints);
  if (auto* found = response.get<FindCoordinatorResponse>()) {
    replace(found->node_id, *found);
    replace_all(found->coordinators);
  }
  if (auto* cluster = response.get<DescribeClusterResponse>()) {
    for (auto& node : cluster->brokers) replace(node.broker_id, node);
  }
}

}  // namespace wt::kafka
