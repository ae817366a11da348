#include "harness/explore/fault_effect.h"

#include <algorithm>

namespace wt::harness::explore {
namespace {

// A new Kafka record can have the timestamp of the refused one only if it follows at once.
bool library_has_retried(const History& history, const ClientRequest& refused) {
  const TimeNs from_ns = refused.time_ns + (refused.pulsar ? 0 : 5 * kMillisecond_ns);
  return refused.fingerprint != 0 && std::ranges::any_of(history.requests, [&](const ClientRequest& request) {
           return request.time_ns > from_ns && request.pid == refused.pid &&
                  request.topics == refused.topics && request.fingerprint == refused.fingerprint;
         });
}

bool successor_had_work(const History& history) {
  const auto is_of_successor = [&history](const ClientRequest& request) {
    const auto process = history.processes.find(request.pid);
    return process != history.processes.end() && process->second.replacement;
  };
  return std::ranges::any_of(
             history.deliveries,
             [&](const Delivery& delivery) { return is_of_successor(history.requests[delivery.request]); }) ||
         std::ranges::any_of(history.requests, [&](const ClientRequest& request) {
           return request.writes() && is_of_successor(request);
         });
}

}  // namespace

std::string absent_effect(const Trial& trial, const History& history) {
  const auto hit = std::ranges::find_if(history.requests, &ClientRequest::hit);
  if (trial.faults.size() != 1 || hit == history.requests.end()) return "";
  if (trial.has(FaultKind::refused) && library_has_retried(history, *hit))
    return "The client library sent the refused record again by itself, so the service's handling of a "
           "failed send was not tested.";
  if (trial.has(FaultKind::zombie) && !successor_had_work(history))
    return "The second instance got no work, so a zombie beside its successor was not tested.";
  // A request that is dropped, and a write without a response, are work in flight by themselves.
  if (trial.kills() && hit->handled && !hit->writes() && !successor_had_work(history))
    return "The kill left no work for the next instance, so it did not test a crash in the middle of the "
           "work.";
  return "";
}

}  // namespace wt::harness::explore
