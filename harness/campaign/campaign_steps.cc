// The faults of a run: their rules, their passes, and the steps that follow when they have struck.
#include <absl/cleanup/cleanup.h>

#include <algorithm>
#include <utility>

#include "harness/campaign/call_outage.h"
#include "harness/campaign/campaign_run.h"
#include "harness/campaign/run_port.h"
#include "harness/core/text/text.h"
#include "harness/embed/api/cluster_impl.h"
#include "harness/search/fault_injector.h"
#include "harness/search/virtual_runner.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

// A zombie whose successor commits nothing continues after this time.
constexpr std::int64_t kLongestZombie_ms = 20'000;

// Without an input file, another schedule comes from delaying the responses to fetches.
std::vector<json::object> delay_rules(const search::Script& script) {
  constexpr std::int64_t kStep_us = 1'000'000;
  const std::set<std::string> streams = search::flowing_topics(*script.baseline);
  std::vector<std::pair<std::string, std::int32_t>> partitions;
  for (const search::Delivery& delivery : script.baseline->first().deliveries) {
    if (streams.contains(delivery.at.topic) &&
        std::ranges::count(partitions, std::pair(delivery.at.topic, delivery.at.partition)) == 0)
      partitions.emplace_back(delivery.at.topic, delivery.at.partition);
  }
  std::vector<json::object> rules;
  for (std::int64_t left = std::ssize(partitions); const auto& [topic, partition] : partitions) {
    const std::int64_t steps = script.schedule == search::Script::Schedule::reversed ? left-- : 1;
    rules.push_back({{"do", "add_rule"},
                     {"point", "kafka.fetch.read"},
                     {"action", "delay"},
                     {"topic", topic},
                     {"partition", partition},
                     {"delay_us", steps * 3 * kStep_us / std::ssize(partitions)}});
  }
  return rules;
}

}  // namespace

void RunImpl::arm() {
  if (std::exchange(armed_, true)) return;
  detail::ClusterImpl& impl = detail::ClusterImpl::of(cluster_);
  std::vector<faults::Fault> of_any_client;
  std::vector<faults::Fault> of_services;
  if (script_.counts_passes) of_any_client = faults::counters_of(impl.session().options().cluster);
  // An oracle's run lasts as long as its outages need, so they all belong to its services.
  for (const faults::Fault& fault : script_.trial.faults) {
    if (fault.has_rule()) (fault.target.is_service || pace_ ? of_services : of_any_client).push_back(fault);
  }
  wt::Status status;
  if (!of_any_client.empty()) look([&] { status = impl.injector().arm(of_any_client); });
  if (!status.ok()) note_failure("exception", std::string(wt::message_of(status)));
  if (wt::harness::run_link() == nullptr) arm_services(std::move(of_services));
}

void RunImpl::arm_services(std::vector<faults::Fault> ruled) {
  wt::harness::Session& session = detail::ClusterImpl::of(cluster_).session();
  ruled_ = ruled;
  for (faults::Fault& fault : ruled) {
    if (fault.kind == faults::Kind::zombie && fault.target.is_service) fault.delay_ms = kLongestZombie_ms;
  }
  search::FaultSteps::Hooks hooks;
  hooks.now_ns = [this] { return port_->now_ns() - epoch_ns_; };
  hooks.log = [this](const std::string& text, bool struck) {
    fault_events_.push_back({port_->now_ns() - epoch_ns_, text, struck});
  };
  hooks.kill = [this](std::uint32_t, const faults::Fault& fault) {
    port_->run_until([] { return false; }, port_->now_ns() + fault.target.wait_ns);
    port_->processes()->crash(fault.target.main_pid);
  };
  hooks.outage_host = this;
  if (const wt::Status status = steps_.emplace(session, std::move(ruled), hooks).arm(); !status.ok())
    throw Error(ErrorCode::invalid_argument, std::string(wt::message_of(status)));
  if (script_.schedule == search::Script::Schedule::usual || has_staged_input_) return;
  for (const json::object& rule : delay_rules(script_)) cluster_.execute(json::serialize(rule));
}

void RunImpl::count_hits() {
  if (!armed_ || std::exchange(has_counted_hits_, true)) return;
  // A rule that the program has removed cannot tell any more, and is not reported as unreached.
  for (std::size_t index = 0; steps_ && index < steps_->rules().size(); ++index) {
    const auto state = simulated().rules().state(steps_->rules()[index]);
    if (!state || state->hits > 0) played_.struck.push_back(ruled_[index]);
  }
  for (const search::FaultInjector::Armed& armed : detail::ClusterImpl::of(cluster_).injector().armed()) {
    if (script_.counts_passes) played_.passes[faults::counter_name(armed.fault)] = armed.hits;
    if (!script_.counts_passes && armed.hits > 0) played_.struck.push_back(armed.fault);
  }
  if (script_.counts_passes && (real_clients_ || played_.has_real_clients)) count_lookups();
}

// No rule counts these, because the cluster's points cover the few that simulated clients make.
void RunImpl::count_lookups() {
  for (const search::ClientRequest& request : taps_->so_far().requests) {
    const faults::RequestRow* const row = faults::find_request(request.api);
    if (row != nullptr && row->role == faults::Role::lookup) ++played_.passes[faults::counter_name(*row)];
  }
}

void RunImpl::plan_end(wt::TimeNs end_ns) {
  port_->processes()->length().plan_outage_end(port_->now_ns(), epoch_ns_ + end_ns);
}

void RunImpl::close_abandoned_connections() {
  port_->processes()->close_abandoned_connections();
}

std::uint64_t RunImpl::exits() const {
  return port_->processes()->exits();
}

std::uint64_t RunImpl::commits() const {
  return port_->processes()->commits();
}

bool RunImpl::strikes(const faults::Fault& fault, std::uint64_t pass) {
  const auto chosen = std::ranges::find_if(script_.trial.faults, [&](const faults::Fault& one) {
    return !one.has_rule() && one.nth == pass && one.stem == fault.stem;
  });
  if (chosen != script_.trial.faults.end()) strike(*chosen);
  return chosen != script_.trial.faults.end();
}

void RunImpl::strike(const faults::Fault& fault) {
  played_.struck.push_back(fault);
  const wt::TimeNs time_ns = std::chrono::nanoseconds(cluster_.now().time_since_epoch()).count() - epoch_ns_;
  played_.struck_ns = played_.struck_ns.value_or(time_ns);
  const std::string words = wt::harness::printable(fault.name());
  note_event(kOwnFaultActor, words);
  events_.back().is_fault = true;
  fault_events_.push_back({time_ns, words, false, std::string(kOwnFaultActor)});
}

bool RunImpl::fault(const std::string& name) {
  const std::uint64_t pass = ++played_.own_passes[name];
  if (pass == 1 && faults::fault_named(name))
    throw Error(ErrorCode::invalid_argument,
                "'" + name + "' is one of Wavetank's own faults. Choose another name.");
  const auto has_name = [&name](const faults::Fault& one) { return one.stem == name; };
  return std::ranges::any_of(script_.trial.faults, has_name) && strikes(faults::own_fault(name), pass);
}

std::optional<json::object> RunImpl::call_client(calls::Call which, const std::string& client,
                                                 const json::object& request, std::string& error) {
  constexpr std::size_t kMostOccurrences = 100'000;
  const calls::CallRow& row = calls::row_of(which);
  const bool has_outages = !healed_ && !row.request.empty();
  const std::uint64_t nth = has_outages ? ++call_counts_.at(calls::index_of(which)) : 0;
  const auto chosen = std::ranges::find_if(script_.trial.faults, [&](const faults::Fault& one) {
    return one.subject() == faults::Subject::call && one.nth == nth &&
           one.stem == calls::call_fault(one.kind, row).stem;
  });
  wt::harness::Session& session = detail::ClusterImpl::of(cluster_).session();
  std::optional<calls::CallOutage> outage;
  const absl::Cleanup end_outage = [&] {
    if (outage) (void)session.driver().call([&outage] { outage.reset(); });
  };
  const std::size_t event = events_.size();
  if (has_outages && chosen != script_.trial.faults.end()) {
    strike(*chosen);
    look([&] { outage.emplace(session.core(), chosen->kind, row, client); });
  }
  look([&] {
    if (!call_watch_) call_watch_.emplace(simulated());
    call_watch_->begin(which, client);
  });
  std::optional<json::object> response = call(request, &error);
  calls::CallWatch::Progress progress;
  bool has_struck = false;
  look([&] {
    progress = call_watch_->end(response.has_value());
    has_struck = outage && outage->has_struck();
  });
  if (outage) events_.at(event).end = cluster_.now();
  if (outage && !has_struck)
    std::erase_if(played_.struck,
                  [&](const auto& one) { return one.stem == chosen->stem && one.nth == nth; });
  for (const faults::Kind kind : calls::kOutages) {
    if (!script_.lists_steps || !has_outages || !calls::can_have(row, kind) || nth > kMostOccurrences)
      continue;
    const bool would_strike = kind == faults::Kind::lost_responses
                                  ? progress.has_effect
                                  : progress.was_handled || row.needs_disconnect;
    if (would_strike) played_.call_occurrences[calls::call_fault(kind, row).stem].push_back(nth);
  }
  return response;
}

bool RunImpl::process_fault(faults::Kind kind, const faults::Moment& moment, faults::KindSet sequels) {
  if (healed_) return false;
  const std::vector<faults::Fault> named = faults::process_faults(kind, moment);
  bool has_struck = false;
  ++process_order_;
  for (const faults::Fault& fault : named) {
    if (kind == faults::Kind::crash && fault.moment.steps.empty())
      played_.effects_hash = wt::fold64(played_.effects_hash, static_cast<std::uint64_t>(elapsed_ns()));
    const auto [entry, is_new] = process_passes_.try_emplace(fault.stem, played_.steps.size(), 0);
    auto& [index, passes] = entry->second;
    if (is_new) played_.steps.push_back({fault});
    search::Step& step = played_.steps[index];
    has_struck = strikes(fault, ++passes) || has_struck;
    for (const faults::Kind sequel :
         {faults::Kind::crash, faults::Kind::sigterm, faults::Kind::second_instance}) {
      if (sequels.has(sequel) && std::ranges::count(step.sequels, sequel, &faults::Fault::kind) == 0)
        step.sequels.push_back(faults::process_fault(sequel, faults::Moment::while_slow(moment.service)));
    }
    if (!script_.lists_steps) continue;
    const bool is_alias = &fault != &named.front();
    step.occurrences.push_back({.time_ns = elapsed_ns(),
                                .order = process_order_,
                                .exchange = moment.exchange,
                                .purpose = moment.is_covered ? faults::Purpose::none : faults::Purpose::work,
                                .send = moment.send,
                                .is_alias = is_alias,
                                .is_in_place = moment.is_in_place});
    search::Occurrence& first =
        played_.steps[process_passes_.at(named.front().stem).first].occurrences.back();
    if (is_alias && fault.moment.steps.empty()) first.other_names.push_back(fault.at(passes).name());
  }
  return has_struck;
}

bool RunImpl::has_steps() const {
  return !healed_ && port_->processes() != nullptr &&
         (pace_ || std::ranges::any_of(script_.trial.faults,
                                       [](const faults::Fault& fault) { return fault.target.is_service; }));
}

void RunImpl::take_steps() {
  if (!has_steps()) return;
  steps_->poll();
  port_->processes()->take_steps();
}

void RunImpl::sleep_until(wt::TimeNs time_ns) {
  while (has_steps() && port_->now_ns() < time_ns && !port_->failed()) {
    port_->await_activity(time_ns, steps_->is_under_way() ? 0 : time_ns);
    if (!port_->failed()) take_steps();
  }
  port_->sleep_until(time_ns);
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
