// When the services are ready for input, as the wire shows it, and a test that waits for that.
#include <algorithm>

#include "harness/process/services/settling.h"
#include "harness/process/supervisor/supervisor.h"

namespace wt::harness::process {
namespace {

// A service joins its groups one after the other, with pauses that are shorter than this.
constexpr DurationNs kCalm_ns = 2 * kSecond_ns;
// An outbox relay neither listens nor reads a topic.
constexpr DurationNs kCalmWithoutInput_ns = 10 * kSecond_ns;
// A service that produces all the time is never calm.
constexpr DurationNs kLongestStart_ns = 30 * kSecond_ns;
constexpr DurationNs kLongestHold_ns = 3 * kMinute_ns;

bool is_under_test(const Service& service) {
  return !service.is_test && service.spec.role == Role::service;
}

}  // namespace

bool Supervisor::is_ready(Instance& instance) {
  Instance::Readiness& state = instance.readiness;
  const std::size_t listeners = network_.listeners_of(instance);
  const std::uint64_t steps = instance.facts.inquiries + listeners;
  const bool waits = network_.awaits_cluster(instance);
  if (std::exchange(state.steps, steps) != steps || waits) state.last_step_ns = now();
  const bool takes_input = listeners > 0 || instance.facts.fetches || !instance.facts.subscriptions.empty();
  const DurationNs calm_ns = now() - std::max(state.last_step_ns, instance.started_ns);
  state.is_reached = state.is_reached || calm_ns >= (takes_input ? kCalm_ns : kCalmWithoutInput_ns) ||
                     (!waits && now() - instance.started_ns >= kLongestStart_ns);
  return state.is_reached && instance.kill_at_ns == kNever_ns;
}

std::string Supervisor::unready_service() {
  std::string name;
  for (const Service& service : services_) {
    if (is_under_test(service) && service.succession.awaits_start()) name = service.spec.launch.name;
  }
  for (Instance& instance : instances_) {
    const Service& service = *instance.service;
    if (is_under_test(service) && instance.pid != 0 && service.succession.is_latest(instance.number) &&
        !is_ready(instance))
      name = instance.service_name;
  }
  return name;
}

const Service& Supervisor::mark_test(const std::string& name) {
  Service& test = *std::find_if(services_.rbegin(), services_.rend(),
                                [&name](const Service& service) { return service.spec.launch.name == name; });
  test.is_test = true;
  return test;
}

// A refusal takes no time, so all calls of a test would fail during one restart. A load balancer would wait
// too.
void Supervisor::connect_test(Instance& test, std::int64_t port) {
  if (!test.held_connect) test.held_connect = {port, now()};
  const Endpoint* const server = network_.server_of(port);
  if (network_.was_bound(port) && server != &test && now() - test.held_connect->since_ns < kLongestHold_ns &&
      !unready_service().empty()) {
    test.is_stalled = true;
    test.due_ns = now() + kConditionInterval_ns;
    has_held_test_ = true;
    return;
  }
  test.held_connect.reset();
  const std::int64_t link = open_link(test, port);
  if (link == 0 && !network_.was_bound(port)) test.refused_ports.insert(port);
  const bool is_call = server != nullptr && is_under_test(*static_cast<const Instance*>(server)->service);
  if (link != 0 && is_call) network_.calls().watch(link, port);
  respond(test, ShimConnected{link});
}

}  // namespace wt::harness::process
