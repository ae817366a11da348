// What the role of a client may do, where clients log in with tokens: with topics the same as in Pulsar's
// protocol, with the cluster nothing.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <utility>

#include "sim/faults/rules.h"
#include "sim/kafka/server/context.h"

namespace wt::kafka {

using TopicSet = std::set<std::string, std::less<>>;

RequestContext with_request(const RequestContext& context, const Request& request);
// Returns the context's request with another body.
template <class Body>
std::unique_ptr<Request> request_with(const RequestContext& context, Body body) {
  auto request = std::make_unique<Request>();
  request->api = context.request.api;
  request->header = context.request.header;
  request->body = AnyMessage(Body::kTable);
  *request->body.get<Body>() = std::move(body);
  return request;
}
bool asks_for_all_topics(const RequestContext& context);
// Handles the request without the refused topics, and adds those to the response with `code`.
Task<Reply> run_without_topics(Handler handler, RequestContext& context, const FaultNames& names,
                               const TopicSet& refused, ErrorCode code);

// Whether there is anything that the client may not do.
bool is_limited(const broker::Broker& broker, const ConnectionState& connection);
// Does what such a client may have done; its other topics are answered with TOPIC_AUTHORIZATION_FAILED.
Task<Reply> run_limited(Handler handler, RequestContext& context);

// For a fetch, whose session knows topics that the request does not name.
bool may_consume(const RequestContext& context, std::string_view topic);

}  // namespace wt::kafka
