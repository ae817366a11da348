// A request permits its effect from its arrival on, because the effect precedes the response. This tells
// afterwards whether the broker has refused it, which takes the permission back.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "sim/clients/history.h"
#include "sim/cluster/json_fields.h"
#include "sim/kafka/events.h"

namespace wt::harness::check {

// Returns what a response says of one part of its request. An empty group or topic, or the partition -1,
// stands for all.
clients::Fate fate_of_request(const cluster::json::value& response, const std::string& group,
                              const clients::History::Place& place);

class RequestWatch {
 public:
  using Listener = std::function<void(clients::Fate)>;

  // The listener learns the fate of one part of the request, unless the broker's own response is never seen.
  void follow(const kafka::RequestContext& request, std::string group, clients::History::Place place,
              Listener listener);

  void see_arrival(const kafka::RequestContext& request);
  // A rule will replace the response to the present request of this connection.
  void see_forgery(std::uint64_t connection) { requests_[connection].is_forged = true; }
  void see_response(const kafka::RequestContext& request, const kafka::Reply& reply);

 private:
  struct Part {
    std::string group;
    clients::History::Place place;
    Listener listener;
  };
  struct Request {
    std::vector<Part> parts;
    bool is_forged = false;
  };

  std::map<std::uint64_t, Request> requests_;  // A broker serves one request of each connection at a time.
};

}  // namespace wt::harness::check
