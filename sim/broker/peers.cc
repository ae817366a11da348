#include "sim/broker/peers.h"

#include <algorithm>

namespace wt::broker {

Peers::Peers(Process& process, Calls& calls, const PeerOptions& options)
    : process_(process), calls_(calls), options_(options) {
  calls_.serve(options_.node, process_, *this);
}

void Peers::on_call(NodeId, CallId id, BodyPtr request) {
  const char* type = request->type();
  const auto served = std::find_if(served_.begin(), served_.end(),
                                   [type](const Served& candidate) { return candidate.type == type; });
  WT_INVARIANT(served != served_.end(), "broker.peers.type", "no broker answers this type of request");
  served->begin(id, std::move(request));
}

CallOptions Peers::call_options(NodeId to, const PeerCall& about) const {
  CallOptions call;
  call.from = options_.node;
  call.to = to;
  call.timeout_ns = about.timeout_ns > 0 ? about.timeout_ns : options_.timeout_ns;
  call.point = about.point;
  call.broker = options_.broker;
  call.topic = about.topic;
  call.partition = about.partition;
  call.names = about.names;
  return call;
}

}  // namespace wt::broker
