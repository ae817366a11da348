// Turns the requests of real clients to the schema registry and to Pulsar's admin API into commands.
#pragma once

#include <vector>

#include "harness/replay/convert/draft.h"
#include "sim/formats/http/http.h"
#include "sim/network/events.h"

namespace wt::harness::convert {

class HttpClients final : public Observer {
 public:
  HttpClients(Draft& draft, SimulatedCluster& simulated)
      : draft_(draft), simulated_(simulated), listeners_(simulated.listeners()) {}

  void on_input(const Entry& input);
  void on_http_request(const events::HttpRequest& event) override;
  void on_http_response(const events::HttpResponse& response) override;

 private:
  Draft& draft_;
  SimulatedCluster& simulated_;
  std::vector<ListenerSpec> listeners_;
  bool has_failed_lookup_ = false;
  Observation observation_{simulated_.kernel().observers(), *this};
};

}  // namespace wt::harness::convert
