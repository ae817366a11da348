// Takes the place of harness/embed/agent.
#include "harness/host/session/agent.h"

#include "harness/core/runner/command_effects.h"
#include "harness/embed/refusals/needs_linux.h"
#include "wavetank/explore.h"

namespace wt::harness {
namespace {

// There is never an exploration to join.
class LoneAgent final : public Agent {
 public:
  Status attach(Session& /*session*/, bool /*fixture*/,
                const std::vector<std::string>& /*variables*/) override {
    return ok_status();
  }
  Status attach_embedded(Session& /*session*/) override { return ok_status(); }
  void wait_for_ending() const override {}
};

}  // namespace

std::unique_ptr<Agent> make_agent(SessionOptions& /*options*/) {
  return std::make_unique<LoneAgent>();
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

}  // namespace wt::harness

namespace wavetank {
inline namespace v1 {

ExploreResult explore(const std::function<bool(Cluster&)>& /*test*/, const ExploreOptions& /*options*/) {
  throw Error(
      ErrorCode::invalid_argument,
      wt::harness::needs_linux("wavetank::explore", "follows and signals the processes of your service",
                               "use a sim::Campaign with simulated clients"));
}

std::string explore_run_dir() {
  return "";
}

}  // namespace v1
}  // namespace wavetank
