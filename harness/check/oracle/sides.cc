// The parts of roles.h that apply roles to requests.
#include <algorithm>

#include "harness/check/oracle/roles.h"

namespace wt::harness::oracle {
namespace {

// Keeps the candidates that have the property, unless none has it.
template <class Predicate>
void prefer(std::vector<const Activity*>& candidates, const Predicate& predicate) {
  const auto lacks = [&](const Activity* one) { return !predicate(*one); };
  if (!std::all_of(candidates.begin(), candidates.end(), lacks)) std::erase_if(candidates, lacks);
}

Side common_side(std::vector<const Activity*> candidates, const ClientRequest& request) {
  if (!request.group.empty())
    prefer(candidates, [&](const Activity& one) { return one.group == request.group; });
  if (!request.transactional_id.empty())
    prefer(candidates, [&](const Activity& one) { return one.transactional_id == request.transactional_id; });
  prefer(candidates, [&](const Activity& one) { return one.client_id == request.client_id; });
  const auto services = std::ranges::count(candidates, true, &Activity::service);
  if (candidates.empty() || (services > 0 && services < std::ssize(candidates))) return Side::unknown;
  return services > 0 ? Side::service : Side::test;
}

Side side_of(const Roles& roles, const History& history, const ClientRequest& request,
             const std::string& topic) {
  const auto process = history.processes.find(request.pid);
  const bool is_known = process != history.processes.end();
  const bool is_declared = is_known && process->second.declared_main != 0;
  const std::string name = is_known ? process_name(process->second.arguments) : "";
  std::vector<const Activity*> candidates;
  for (const Activity& activity : roles.activities) {
    if (!roles.is_declared || !is_known || activity.is_declared == is_declared)
      candidates.push_back(&activity);
  }
  const auto does_the_same = [&](const Activity& one) {
    return one.topic == topic && one.writes == request.writes();
  };
  if (std::ranges::none_of(candidates, [&](const Activity* one) { return does_the_same(*one); })) {
    if (roles.is_declared && is_known) return is_declared ? Side::service : Side::test;
    // Only the test's own process tells that a new kind of request is none of the service's.
    std::erase_if(candidates, [&name](const Activity* one) { return one->process != name; });
    return common_side(std::move(candidates), request) == Side::test ? Side::test : Side::unknown;
  }
  prefer(candidates, does_the_same);
  prefer(candidates, [&name](const Activity& one) { return one.process == name; });
  return common_side(std::move(candidates), request);
}

}  // namespace

bool Roles::is_service(const ClientRequest& request) const {
  std::vector<const Activity*> candidates;
  for (const Activity& activity : activities) {
    if (activity.pid == request.pid) candidates.push_back(&activity);
  }
  if (request.writes() || request.reads() || request.api == "ListOffsets") {
    prefer(candidates, [&](const Activity& one) {
      return one.writes == request.writes() &&
             std::count(request.topics.begin(), request.topics.end(), one.topic) > 0;
    });
  }
  // The commands for a Pulsar coordinator name no producer and no consumer.
  if (request.pulsar && request.traits().has(requests::steps_transaction))
    prefer(candidates, [](const Activity& one) { return one.in_pulsar_transaction; });
  return common_side(std::move(candidates), request) == Side::service;
}

bool Roles::resembles_service(const History& history, const ClientRequest& request,
                              const std::string& topic) const {
  return side_of(*this, history, request, topic) == Side::service;
}

Side Sides::of(const ClientRequest& request, const std::string& topic) {
  const bool writes = request.writes();
  const auto client =
      std::tie(request.pid, writes, request.client_id, request.group, request.transactional_id, topic);
  const auto found = known_.find(client);
  return found != known_.end() ? found->second : known_[client] = side_of(roles_, history_, request, topic);
}

std::string service_of(const History& history, int pid) {
  const auto process = history.processes.find(pid);
  if (process == history.processes.end()) return "";
  const auto main = history.processes.find(process->second.declared_main);
  return process_name((main == history.processes.end() ? process : main)->second.arguments);
}

std::string client_of(const ClientRequest& request) {
  return request.client_id.empty() ? "a client" : request.client_id;
}

}  // namespace wt::harness::oracle
