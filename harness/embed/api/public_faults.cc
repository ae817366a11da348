#include "harness/embed/api/public_faults.h"

#include <algorithm>
#include <optional>

#include "harness/core/simulation/rule_request.h"
#include "harness/core/text/text.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/process/faults/counted.h"
#include "harness/search/fault_injector.h"

namespace wavetank {
inline namespace v1 {
namespace {

namespace faults = wt::harness::faults;

// The rule of such a fault is known to be valid.
bool is_listed(const faults::Fault& fault) {
  if (!fault.stem.starts_with("cluster: ")) return true;
  return std::ranges::count(faults::point_faults({{fault.point, 1}}, 1), fault.stem, &faults::Fault::stem) >
         0;
}

}  // namespace

faults::Fault detail::typed(const sim::Fault& fault) {
  if (!fault.action.empty())
    return faults::rule_fault(fault.point, fault.action, {fault.api}, fault.error, fault.delay_ms)
        .at(fault.nth);
  const auto numbered = fault.nth == 1 ? faults::split_number(fault.point) : std::nullopt;
  const auto& [stem, nth] = numbered.value_or(std::pair(fault.point, fault.nth));
  return faults::fault_named(stem).value_or(faults::own_fault(stem)).at(nth);
}

sim::Fault detail::published(const faults::Fault& fault) {
  if (fault.has_rule() && !fault.target.is_service) {
    sim::Fault parts{fault.point, fault.action, fault.nth, fault.site.api, fault.error, fault.delay_ms};
    if (typed(parts).stem == fault.stem) return parts;
  }
  const bool looks_numbered = fault.nth == 1 && faults::split_number(fault.stem);
  return {looks_numbered ? fault.stem + " #1" : fault.stem, "", fault.nth};
}

void detail::check_faults(const std::vector<sim::Fault>& faults, Options options) {
  options.clock = Clock::virtual_time;
  options.drive = Drive::caller;
  options.recording = Recording::off();
  std::optional<Cluster> probe;
  for (const sim::Fault& given : faults) {
    const faults::Fault fault = typed(given);
    if (fault.nth == 0) throw Error(ErrorCode::invalid_argument, "The occurrences of a point count from 1.");
    if (given.action.empty() && (!given.api.empty() || !given.error.empty() || given.delay_ms != 0))
      throw Error(
          ErrorCode::invalid_argument,
          "The fault " + to_string(given) + " has an API, an error or a delay, so it needs an action.");
    if (!fault.has_rule() || is_listed(fault)) continue;
    const auto request = wt::harness::rule_request(faults::rule_of(fault));
    if (!request.ok()) ClusterImpl::raise(request.status());
    if (!probe) ClusterImpl::of(probe.emplace(options)).is_campaign_run = true;
    unwrap(probe->execute(json::serialize(*request)));
  }
}

std::string sim::Fault::name() const {
  return detail::typed(*this).name();
}

std::string sim::to_string(const Fault& fault) {
  return "{" + detail::text_literal(fault.name()) + "}";
}

// --- Cluster ---

void Cluster::inject(const std::vector<sim::Fault>& faults) {
  const auto impl = impl_;
  impl->check_callable(false);
  if (impl->is_campaign_run)
    throw Error(ErrorCode::invalid_argument, "In a campaign, give the faults to Campaign::run_with.");
  detail::check_faults(faults, impl->options());
  std::vector<faults::Fault> chosen;
  for (const sim::Fault& fault : faults) {
    if (!chosen.emplace_back(detail::typed(fault)).has_rule())
      throw Error(ErrorCode::invalid_argument,
                  "A cluster has no fault " + to_string(fault) +
                      ". Those of run.fault(), of a simulated client's call and of a sim::Process need "
                      "Campaign::run_with.");
  }
  detail::ClusterImpl& cluster = *impl;
  cluster.on_own_thread([&] {
    cluster.injector().bound_downtime();
    cluster.awaited_faults.insert(cluster.awaited_faults.end(), chosen.begin(), chosen.end());
    wt::harness::Runner& runner = cluster.session().core().runner();
    runner.execute_now(wt::harness::search::faults_note(chosen));
    runner.before_first_client([&cluster] {
      // A fault whose rule is refused counts as unreached.
      for (const faults::Fault& fault : std::exchange(cluster.awaited_faults, {}))
        cluster.injector().arm({fault}).IgnoreError();
    });
  });
}

std::vector<sim::Fault> Cluster::unreached_faults() const {
  const auto impl = impl_;
  impl->check_callable(false);
  std::vector<sim::Fault> unreached;
  const auto add = [&unreached](const faults::Fault& fault) { unreached.push_back({fault.name()}); };
  impl->on_own_thread([&] {
    for (const auto& armed : impl->injector().armed()) {
      if (armed.hits == 0) add(armed.fault);
    }
    std::ranges::for_each(impl->awaited_faults, add);
  });
  return unreached;
}

}  // namespace v1
}  // namespace wavetank
