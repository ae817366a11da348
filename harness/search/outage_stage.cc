#include "harness/search/outage_stage.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>

#include "harness/check/oracle/oracle.h"
#include "harness/core/text/text.h"
#include "harness/search/deploys.h"
#include "harness/search/sites.h"
#include "harness/search/survey.h"

namespace wt::harness::search {
namespace {

using faults::Role;

enum class Place : std::uint8_t { first, middle };

// One kind of fault at every site with that role.
struct Choice {
  Kind kind;
  Role role;
  Place place;
  bool flows = false;
};

constexpr auto kChoices = std::to_array<Choice>({
    {Kind::error_outage, Role::write, Place::middle},
    // A broker that is lost at the first request leaves the service the most to do without it.
    {Kind::broker_outage, Role::write, Place::first},
    {Kind::broker_outage, Role::commit, Place::first},
    {Kind::broker_outage, Role::transaction_end, Place::first},
    {Kind::retriable, Role::write, Place::first, true},
    {Kind::retriable, Role::write, Place::middle, true},
    {Kind::lost_request, Role::write, Place::first, true},
    {Kind::lost_response, Role::write, Place::middle, true},
    {Kind::crash_broker, Role::write, Place::middle, true},
    {Kind::kill_after, Role::write, Place::middle, true},
    {Kind::unappended_timeout, Role::write, Place::middle, true},
    {Kind::appended_timeout, Role::write, Place::middle},
    {Kind::evict, Role::commit, Place::middle, true},
    {Kind::link_outage, Role::write, Place::first, true},
    {Kind::error_outage, Role::commit, Place::middle},
    {Kind::error_outage, Role::transaction_end, Place::middle},
    {Kind::host_failure, Role::commit, Place::middle},
    {Kind::host_failure, Role::transaction_end, Place::middle},
});

Role role_of(const Step& step) {
  return faults::find_request(step.fault.site.api)->role;
}

bool is_at_request(const Step& step, Kind kind) {
  return step.fault.kind == kind && !step.occurrences.empty();
}

int service_of(const Step& step) {
  return step.fault.target.main_pid / kPidsPerService;
}

// The middle is the earlier of two, so that work is left.
Fault fault_at(const Step& step, Place place, const Catalogue& catalogue) {
  std::vector<std::uint64_t> at_work;
  std::uint64_t last = step.occurrences.size();
  for (std::uint64_t nth = 1; nth <= step.occurrences.size(); ++nth) {
    const Occurrence& one = step.occurrences[nth - 1];
    if (one.is_spared) continue;
    if (one.time_ns >= catalogue.work.begin_ns) at_work.push_back(nth);
    last = nth;
  }
  return step.fault.at(at_work.empty() ? last
                                       : at_work[place == Place::middle ? (at_work.size() - 1) / 2 : 0]);
}

// Returns the number of the first occurrence after that time, which may be beyond the last one.
std::uint64_t first_after(const Step& step, TimeNs time_ns) {
  const auto next = std::ranges::find_if(
      step.occurrences, [time_ns](const Occurrence& one) { return one.time_ns > time_ns && !one.is_spared; });
  return static_cast<std::uint64_t>(next - step.occurrences.begin()) + 1;
}

// Whether a request of a recovery gets this fault. An evicted member goes on with its ordinary requests.
bool strikes_recovery(const Step& step, bool follows_kill) {
  const Kind kind = step.fault.kind;
  const std::string& api = step.fault.site.api;
  const Role role = role_of(step);
  // A wrong position loses or repeats input.
  if (kind == Kind::error_outage)
    return api == "OffsetFetch" || (follows_kill && (api == "ListOffsets" || api == "SUBSCRIBE"));
  if (kind == Kind::kill_after) return follows_kill && role == Role::write;
  if (kind == Kind::rebalance || kind == Kind::evict)
    return follows_kill && role != Role::write && role != Role::commit;
  const bool is_of_transaction = requests::traits_of(api).has(requests::steps_transaction);
  if ((kind != Kind::retriable && kind != Kind::lost_response) || is_of_transaction) return false;
  return follows_kill ? role == Role::other || role == Role::lookup : role == Role::other && api != "Fetch";
}

class OutagePlanner {
 public:
  OutagePlanner(Player& player, const Settings& settings, const VirtualBaseline& baseline, SearchState& state)
      : player_(player), settings_(settings), baseline_(baseline), state_(state), usual_(state.catalogue) {}

  void plan() {
    add_deploy_steps(usual_);
    const bool is_left_out = std::ranges::count(settings_.without, kOutageStagePattern) > 0;
    const auto is_unknown = [this](const std::string& name) {
      return find_trials(usual_, name).first.empty();
    };
    if (settings_.only.empty() ? is_left_out : std::ranges::none_of(settings_.only, is_unknown)) return;
    survey_flowing_input();
    if (!settings_.only.empty() && std::ranges::none_of(settings_.only, is_unknown)) return;
    for (const Choice& choice : kChoices) add_choice(choice);
    for (const Step& step : usual_.steps) {
      if (is_at_request(step, Kind::transactional_input)) add({{step.fault}});
      if (is_at_request(step, Kind::error_outage) && step.fault.site.api == "Fetch")
        add({{fault_at(step, Place::middle, usual_)}});
      // Pulsar has no error for an ACK.
      if (is_at_request(step, Kind::link_outage) && step.fault.site.api == "ACK")
        add({{fault_at(step, Place::middle, usual_)}});
    }
    std::set<int> services;
    for (const Step& step : usual_.steps) {
      if (step.fault.target.is_service && is_aimed_at({{step.fault}}, settings_.aimed, usual_))
        services.insert(service_of(step));
    }
    for (const int service : services) {
      add_cluster_outages(service);
      add_eviction_in_outage(service);
      add_lost_pulsar_producer(service);
      add_recovery(service, Kind::kill_after, {Role::transaction_end, Role::commit, Role::write});
      add_recovery(service, Kind::evict, {Role::commit, Role::heartbeat});
    }
    for (Trial& trial : deploy_trials(usual_)) add(std::move(trial));
  }

 private:
  bool is_wanted(const Trial& trial) const {
    return std::ranges::none_of(settings_.without,
                                [&trial](const auto& one) { return matches_pattern(trial, one); });
  }

  void add(Trial trial) {
    trial.is_in_outage_stage = true;
    if (names_.insert(trial.name()).second) usual_.outages.push_back(std::move(trial));
  }

  std::optional<Survey> survey(Trial trial) {
    if (settings_.is_interrupted() || settings_.is_time_over()) {
      if (!std::exchange(is_cut_short_, true))
        state_.summary.unseen.emplace_back("The time was over before all faults of a recovery were listed.");
      return std::nullopt;
    }
    Script script = survey_script(std::move(trial), settings_, baseline_, ++state_.last_run);
    if (baseline_.late_topics.empty()) script.fault_times_ns = {process::kAfterAnyRun_ns};
    return play_survey(player_, script, settings_);
  }

  // A batch job, or a service that forms windows by the time of arrival, has never asked for such input.
  void survey_flowing_input() {
    const std::set<std::string> topics = flowing_topics(baseline_);
    const auto can_flow = [&topics](const WrittenRecord& one) { return topics.contains(one.at.topic); };
    if (!player_.has_input_file() || std::ranges::none_of(baseline_.first().loaded, can_flow)) return;
    std::optional<Survey> run = survey({.has_flowing_input = true});
    if (run && run->has_usual_result) flowing_ = std::make_shared<Catalogue>(std::move(run->catalogue));
    if (!flowing_ && !is_cut_short_)
      state_.summary.unseen.emplace_back(
          "No fault is injected while the input flows, because the result differs without faults when the "
          "records "
          "arrive one by one.");
  }

  // Without flowing input, only a kind that the other stages lack is worth a run.
  void add_at(const Step& step, Place place, bool flows) {
    if (flows) return add(Trial{{fault_at(step, place, *flowing_)}}.with_flowing_input());
    if (faults::kOutageStage.has(step.fault.kind)) add({{fault_at(step, place, usual_)}});
  }

  const std::vector<Step>& steps(bool flows) const { return flows ? flowing_->steps : usual_.steps; }

  void add_choice(const Choice& choice) {
    const bool flows = choice.flows && flowing_;
    for (const Step& step : steps(flows)) {
      if (is_at_request(step, choice.kind) && role_of(step) == choice.role) add_at(step, choice.place, flows);
    }
  }

  // Returns the service's first step of that kind with the first of these roles that it has.
  const Step* step_of(const std::vector<Step>& all, int service, Kind kind,
                      std::initializer_list<Role> roles) const {
    for (const Role role : roles) {
      const auto found = std::ranges::find_if(all, [&](const Step& step) {
        return is_at_request(step, kind) && role_of(step) == role && service_of(step) == service &&
               is_wanted({{step.fault}});
      });
      if (found != all.end()) return &*found;
    }
    return nullptr;
  }

  void add_cluster_outages(int service) {
    const bool flows = flowing_ != nullptr;
    for (const Kind kind : {Kind::cluster_outage, Kind::rolling_restart}) {
      if (const Step* const step = step_of(steps(flows), service, kind, {Role::write, Role::commit}))
        add_at(*step, kind == Kind::cluster_outage ? Place::middle : Place::first, flows);
    }
    // A consumer meets an outage differently while it is idle or commits.
    if (const Step* const step = step_of(usual_.steps, service, Kind::cluster_outage, {Role::commit}))
      add_at(*step, Place::middle, false);
  }

  // A member sends a heartbeat every 3 s, and most producers have reported their first failure after 30 s.
  void add_eviction_in_outage(int service) {
    constexpr std::uint64_t kHeartbeatsBefore = 12;
    const Step* const write = step_of(usual_.steps, service, Kind::error_outage, {Role::write});
    const Step* const heartbeat = step_of(usual_.steps, service, Kind::evict, {Role::heartbeat});
    if (write == nullptr || heartbeat == nullptr) return;
    const Fault outage = fault_at(*write, Place::first, usual_);
    const TimeNs time_ns = write->occurrences[outage.nth - 1].time_ns;
    add({{outage, heartbeat->fault.at(first_after(*heartbeat, time_ns) + kHeartbeatsBefore)}});
  }

  // A Pulsar client reconnects after each error to a SEND, and may start the send's timeout anew. So a send
  // fails for good, while ACKs succeed, only if its producer cannot be created again.
  void add_lost_pulsar_producer(int service) {
    const Step* const send = step_of(usual_.steps, service, Kind::lost_request, {Role::write});
    if (send == nullptr) return;
    const auto creation = std::ranges::find_if(usual_.steps, [&](const Step& step) {
      return is_at_request(step, Kind::error_outage) && step.fault.site.api == "PRODUCER" &&
             service_of(step) == service;
    });
    if (creation != usual_.steps.end())
      add({{fault_at(*send, Place::middle, usual_), creation->fault.at(creation->occurrences.size() + 1)}});
  }

  void add_recovery(int service, Kind kind, std::initializer_list<Role> roles) {
    const Step* const struck = step_of(usual_.steps, service, kind, roles);
    if (struck == nullptr) return;
    const Fault first = fault_at(*struck, Place::middle, usual_);
    const std::optional<Survey> after = survey({{first}});
    if (!after) return;
    const std::vector<ClientRequest>& requests = after->run.history.requests;
    const auto hit = std::ranges::find_if(requests, &ClientRequest::hit);
    if (hit == requests.end()) return;
    for (const Step& step : after->catalogue.steps) {
      const std::uint64_t nth = first_after(step, hit->time_ns);
      if (service_of(step) != service || nth > step.occurrences.size() || step.fault.site == first.site ||
          !strikes_recovery(step, kind == Kind::kill_after))
        continue;
      // Some requests, such as those that restore state, come only in a recovery.
      const auto has_stem = [&step](const Step& one) { return one.fault.stem == step.fault.stem; };
      if (std::ranges::none_of(usual_.steps, has_stem)) usual_.steps.push_back({step.fault});
      // A name that two sites share means the first, so a finding at the other could not be repeated.
      if (std::ranges::find_if(usual_.steps, has_stem)->fault.site == step.fault.site)
        add({{first, step.fault.at(nth)}});
    }
  }

  Player& player_;
  const Settings& settings_;
  const VirtualBaseline& baseline_;
  SearchState& state_;
  Catalogue& usual_;
  std::shared_ptr<const Catalogue>& flowing_ = usual_.flowing;
  std::set<std::string> names_;
  bool is_cut_short_ = false;
};

// Many bugs need a backlog above one poll or one batch, and no search can invent the user's records.
void describe_reach(const VirtualBaseline& baseline, Summary& summary) {
  constexpr std::int64_t kLargeInput = 1000;
  std::int64_t records = 0;
  for (const auto& [topic, input] : baseline.inputs) {
    const auto is_of_topic = [&name = topic](const WrittenRecord& one) { return one.at.topic == name; };
    if (input.is_internal) continue;
    records =
        std::max<std::int64_t>(records, std::ranges::count_if(baseline.first().loaded, is_of_topic) +
                                            std::ranges::count_if(baseline.first().records, is_of_topic));
  }
  if (records > 0 && records <= kLargeInput)
    summary.unseen.push_back(
        absl::StrCat("No input topic has more than ", counted(records, "record"),
                     ", so no run has a backlog above one poll or one batch. That takes over ", kLargeInput,
                     " with most clients."));
  if (!baseline.held && baseline.recovery.signs.value_or(std::set<Sign>()).empty())
    summary.unseen.emplace_back(
        "No run proves that the service still works afterwards, because without faults it does not react to "
        "a copy "
        "of an input record or to a repeated call.");
}

}  // namespace

void plan_outage_stage(Player& player, const Settings& settings, const VirtualBaseline& baseline,
                       SearchState& state) {
  if (state.compares_nothing) return;
  if (settings.only.empty()) describe_reach(baseline, state.summary);
  OutagePlanner(player, settings, baseline, state).plan();
}

}  // namespace wt::harness::search
