// Takes the place of harness/embed/agent.
#include "harness/host/session/agent.h"

#include "harness/core/runner/command_effects.h"
#include "harness/embed/refusals/needs_linux.h"

namespace wt::harness {

std::unique_ptr<Agent> make_agent(SessionOptions& /*options*/) {
  return nullptr;
}

void watch_client_processes(Driver& driver, cluster::Cluster& /*cluster*/) {
  driver.runner().set_command_check([](const std::string& request) {
    if (!adds_rule_for_process(request)) return ok_status();
    return make_status(
        StatusCode::kInvalidArgument,
        needs_linux("A rule that kills or pauses a client", "looks up the process of a connection",
                    "hold the request with a rule and end the client yourself"));
  });
}

Status watch_clients_of_server(Session& /*session*/, bool /*is_fixture*/) {
  return ok_status();
}

}  // namespace wt::harness
