#include "sim/kafka/server/seen_request.h"

#include <utility>

#include "sim/broker/broker.h"
#include "sim/kafka/faults/request_names.h"

namespace wt::kafka {

SeenRequest seen_header(const RequestContext& context) {
  SeenRequest seen;
  seen.time_ns = context.process.now();
  seen.broker = context.broker.id();
  seen.connection = context.connection.id;
  seen.api_key = context.request.api->key;
  seen.api_version = context.version();
  seen.correlation_id = context.request.header.correlation_id;
  seen.client_id = context.client_id;
  seen.denials = context.connection.denials;
  return seen;
}

SeenRequest seen_request(const RequestContext& context) {
  SeenRequest seen = seen_header(context);
  FaultNames names = names_in(context);
  if (!names.partitions.empty()) {
    seen.topic = std::move(names.partitions.front().topic);
    seen.partition = names.partitions.front().partition;
  }
  if (!names.groups.empty()) seen.group = std::move(names.groups.front());
  if (!names.transactional_ids.empty()) seen.transactional_id = std::move(names.transactional_ids.front());
  return seen;
}

}  // namespace wt::kafka
