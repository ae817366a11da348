// DescribeCluster (60).
#include "sim/kafka/wire/messages/cluster.h"
#include "sim/broker/broker.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/security/authorizer.h"
#include "sim/kafka/server/controller_service.h"

namespace wt::kafka {
namespace {

constexpr std::int8_t kBrokers = 1;
constexpr std::int8_t kControllers = 2;
constexpr std::int32_t kAllClusterOperations = 8096;

DescribeClusterResponse wrong_endpoint(ErrorCode code, std::string message) {
  DescribeClusterResponse response;
  response.error_code = code;
  response.error_message = std::move(message);
  return response;
}

void add_controllers(const RequestContext& context, std::int32_t leader, DescribeClusterResponse& response) {
  response.endpoint_type = kControllers;
  response.controller_id = leader;
  for (const VoterAddress& voter : voter_addresses(context.service.groups().options().static_configs))
    response.brokers.push_back({voter.id, voter.host, voter.port, std::nullopt, false});
}

}  // namespace

Task<Reply> handle_describe_cluster(RequestContext& context) {
  const auto& request = context.body<DescribeClusterRequest>();
  const ControllerService* const controller = as_controller(context.service);
  // Unlike a broker, a controller describes the cluster only to those who may alter it.
  if (controller != nullptr && context.service.options().authorizer &&
      !Authorizer(context).check(AclOperation::alter, AclResourceType::cluster,
                                 controller::kClusterResourceName))
    co_return error_reply(context, ErrorCode::kClusterAuthorizationFailed);
  if (request.endpoint_type != kBrokers && request.endpoint_type != kControllers) {
    co_return answer_with(
        wrong_endpoint(ErrorCode::kUnsupportedEndpointType,
                       "Unsupported endpoint type " + std::to_string(request.endpoint_type)));
  }
  if (request.endpoint_type != (controller != nullptr ? kControllers : kBrokers)) {
    // Version 0 has no endpoint type, and so no error for it.
    co_return answer_with(wrong_endpoint(
        context.version() == 0 ? ErrorCode::kInvalidRequest : ErrorCode::kMismatchedEndpointType,
        std::string("The request was sent to an endpoint of type ") +
            (controller != nullptr ? "CONTROLLER" : "BROKER") + ", but we wanted an endpoint of type " +
            (controller != nullptr ? "BROKER" : "CONTROLLER")));
  }
  DescribeClusterResponse response;
  response.cluster_id = context.broker.cluster_id();
  if (request.include_cluster_authorized_operations)
    response.cluster_authorized_operations = kAllClusterOperations;
  if (controller != nullptr) {
    add_controllers(context, controller->leader(), response);
    co_return answer_with(std::move(response));
  }
  for (const auto& [id, state] : context.broker.image().brokers()) {
    if (!state.active() && !request.include_fenced_brokers) continue;
    const auto address = context.broker.endpoint_of(id);
    if (!address) continue;
    if (state.active() && response.controller_id < 0) response.controller_id = id;
    auto& broker = response.brokers.emplace_back();
    broker.broker_id = id;
    broker.host = address->host;
    broker.port = address->port;
    broker.rack = address->rack;
    broker.is_fenced = state.fenced;
  }
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
