// Turns the requests of real clients to the schema registry and to Pulsar's admin API into commands.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "harness/replay/convert/draft.h"
#include "sim/formats/http/http.h"

namespace wt::harness::convert {

// The recording has the bytes of a request, and the trace says when a server takes it and how it responds.
class HttpClients {
 public:
  HttpClients(Draft& draft, SimulatedCluster& simulated)
      : draft_(draft), simulated_(simulated), listeners_(simulated.listeners()) {}

  void on_input(const Entry& input);
  void on_record(const TraceRecord& record);

 private:
  struct Sent {
    ConnectionId recorded_connection = 0;
    http::Request request;
  };

  void begin(const TraceRecord& taken);
  void end(ConnectionId connection, int status);

  Draft& draft_;
  SimulatedCluster& simulated_;
  std::vector<ListenerSpec> listeners_;
  std::map<ConnectionId, std::optional<http::RequestReader>> readers_;  // Other protocols have none.
  std::deque<Sent> sent_;                                               // No server has taken these yet.
  bool has_failed_lookup_ = false;
};

}  // namespace wt::harness::convert
