#include "harness/search/sites.h"

#include <absl/strings/str_join.h>

#include <algorithm>
#include <set>

#include "harness/core/text/text.h"

namespace wt::harness::search {
namespace {

using faults::Site;
using faults::Subject;

bool site_matches(const Site& site, const ClientRequest& request) {
  const auto fits = [](const std::string& filter, const std::string& name) {
    return filter.empty() || filter == name;
  };
  return request.api == site.api && fits(site.client_id, request.client_id) &&
         fits(site.group, request.group) && fits(site.transactional_id, request.transactional_id) &&
         (site.topic.empty() || std::ranges::count(request.topics, site.topic) > 0);
}

struct SiteUse {
  Site site;
  faults::Target target{.is_service = true, .restartable = true};
  std::vector<Occurrence> requests{};
  std::vector<Occurrence> deliveries{};  // These are the requests that brought records.
  std::string service{};
  bool wants_receipt = false;
  bool is_pulsar_cpp = false;
  bool is_transactional = false;

  bool is_unused() const { return std::ranges::all_of(requests, &Occurrence::is_spared); }
};

struct Variant {
  const History& history;
  oracle::Roles roles;
  const std::vector<std::string>& aimed;
  std::set<std::string> names;  // the client ids, groups, transactional ids and topics that occur
  std::set<std::pair<std::string, std::int32_t>> delivered;  // the partitions whose records were received

  Variant(const History& run, const Settings& settings)
      : history(run), roles(oracle::infer_roles(run, settings.overrides)), aimed(settings.aimed) {
    for (const ClientRequest& request : history.requests) {
      names.insert({request.client_id, request.group, request.transactional_id});
      names.insert(request.topics.begin(), request.topics.end());
    }
    for (const Delivery& delivery : history.deliveries)
      delivered.emplace(delivery.at.topic, delivery.at.partition);
  }

  // Returns nothing when the test sends such a request too.
  std::optional<SiteUse> use_of(const Site& site) const {
    SiteUse use{site};
    // Services with one client id share a site, whose requests a rule counts together.
    const bool has_aimed =
        !aimed.empty() && std::ranges::any_of(history.requests, [&](const ClientRequest& one) {
          return site_matches(site, one) && is_aimed(one);
        });
    const auto is_spared = [&](const ClientRequest& one) { return has_aimed && !is_aimed(one); };
    std::set<std::size_t> fetches;
    for (const Delivery& delivery : history.deliveries) {
      if (delivery.at.topic == site.topic && site_matches(site, history.requests[delivery.request]) &&
          fetches.insert(delivery.request).second)
        use.deliveries.push_back(
            {.time_ns = delivery.time_ns, .is_spared = is_spared(history.requests[delivery.request])});
    }
    for (const ClientRequest& request : history.requests) {
      if (!site_matches(site, request)) continue;
      if (!roles.is_service(request)) return std::nullopt;
      if (!is_spared(request)) note_process(request, use);
      if (use.is_unused() || request.time_ns <= history.work_end_ns)
        use.requests.push_back({.time_ns = request.time_ns,
                                .locates_input = locates_input(request),
                                .is_spared = is_spared(request)});
      const auto software = history.software.find(request.connection);
      use.is_pulsar_cpp = software != history.software.end() && software->second.starts_with("Pulsar-CPP");
      use.wants_receipt = use.wants_receipt || request.wants_receipt;
      use.is_transactional = request.in_pulsar_transaction || !request.transactional_id.empty();
    }
    return use;
  }

  bool locates_input(const ClientRequest& request) const {
    return request.api == "ListOffsets" && std::ranges::any_of(request.partitions, [this](const auto& one) {
             return delivered.contains(one);
           });
  }

  std::string service_of(const ClientRequest& request) const {
    const auto process = history.processes.find(request.pid);
    return process == history.processes.end() || process->second.arguments.empty()
               ? ""
               : process->second.arguments.front();
  }

  bool is_aimed(const ClientRequest& request) const {
    return std::ranges::count(aimed, service_of(request)) > 0;
  }

  void note_process(const ClientRequest& request, SiteUse& use) const {
    faults::Target& target = use.target;
    if (use.service.empty()) use.service = service_of(request);
    target.restartable = target.restartable && roles.restartable.contains(request.pid);
    if (target.main_pid == 0 && std::ranges::count(roles.activities, request.pid, &oracle::Activity::pid) > 0)
      target.main_pid = request.pid;
  }

  // The work begins with the first record that the service receives or writes.
  WorkSpan work() const {
    constexpr DurationNs kOnItsWay_ns = 5 * kMillisecond_ns;
    const auto delivery = std::ranges::find_if(history.deliveries, [this](const Delivery& one) {
      return roles.is_service(history.requests[one.request]);
    });
    if (delivery != history.deliveries.end()) return {delivery->time_ns, history.work_end_ns};
    const auto write = std::ranges::find_if(
        history.requests, [this](const ClientRequest& one) { return one.writes() && roles.is_service(one); });
    return {write == history.requests.end() ? 0 : write->time_ns - kOnItsWay_ns, history.work_end_ns};
  }
};

// A name that differs between the runs cannot be the filter of a rule.
std::vector<Site> sites_of(const std::vector<Variant>& variants) {
  const auto stable = [&variants](const std::string& name) {
    return std::ranges::all_of(variants,
                               [&name](const Variant& variant) { return variant.names.contains(name); })
               ? name
               : "";
  };
  std::vector<Site> sites;
  for (const ClientRequest& request : variants.front().history.requests) {
    if (faults::find_request(request.api) == nullptr || !variants.front().roles.is_service(request)) continue;
    // The requests of a share session name a topic only when they add it or acknowledge its records.
    const bool by_topic =
        (request.writes() || request.reads() || request.api == "ListOffsets") && !request.shares();
    for (const std::string& topic : by_topic ? request.topics : std::vector<std::string>{""}) {
      const Site site{request.api, stable(request.client_id), stable(topic), stable(request.group),
                      stable(request.transactional_id)};
      if (std::ranges::find(sites, site) == sites.end()) sites.push_back(site);
    }
  }
  return sites;
}

// Every run repeats the first one up to its fault. Returns nothing if the test sends the request in any run.
std::optional<SiteUse> common_use(const Site& site, const std::vector<Variant>& variants) {
  for (const Variant& variant : std::span(variants).subspan(1)) {
    if (!variant.use_of(site)) return std::nullopt;
  }
  return variants.front().use_of(site);
}

// Returns why the site cannot have the fault, or nothing.
std::string obstacle_to(Kind kind, const SiteUse& use, const Baseline& baseline) {
  const History& history = baseline.first();
  const bool has_members =
      std::ranges::any_of(baseline.inputs, [](const auto& input) { return input.second.is_read_in_group; });
  const bool writes = faults::find_request(use.site.api)->role == faults::Role::write;

  if ((faults::kSignals.has(kind) || kind == Kind::kill_during) && !use.target.restartable)
    return "the service cannot be restarted";
  if (kind == Kind::stall_and_kill && !baseline.commits_late) return "the service does not commit late";
  if (kind == Kind::evict && writes && !has_members) return "the service is in no group";
  if (kind == Kind::fence && writes && !use.is_transactional) return "the service has no transactions";
  // A Pulsar broker ignores the ACK of a closed consumer, whose client would wait longer than most tests do.
  if (kind == Kind::evict && use.wants_receipt) return "the consumer would only wait for a receipt";
  const auto topic = history.replication.find(use.site.topic);
  if (faults::row_of(kind).subject == Subject::replicas && topic == history.replication.end())
    return "the log is not replicated";
  if ((kind == Kind::lagging_followers || kind == Kind::unclean_election) && topic->second.replicas == 1)
    return use.site.topic + " has only one replica";
  return "";
}

// Such a fault is tried only when its name is given.
std::string reason_for_no_class(Kind kind, const SiteUse& use, const Baseline& baseline) {
  const std::string& topic = use.site.topic;
  if (kind == Kind::unclean_election && !baseline.first().replication.at(topic).allows_unclean_election)
    return topic + " does not permit it";
  const auto is_exclusive = [&use](const ClientRequest& one) {
    return one.is_exclusive && one.pid == use.target.main_pid;
  };
  // The successor would be turned away at every start.
  if (kind == Kind::zombie && std::ranges::any_of(baseline.first().requests, is_exclusive))
    return "no other instance would get its work";
  const auto input = baseline.inputs.find(topic);
  const bool is_in_group = input != baseline.inputs.end() && input->second.is_read_in_group;
  return kind == Kind::rebalance && !is_in_group ? "the service is in no group" : "";
}

void add_steps_at(SiteUse use, const std::string& suffix, const Baseline& baseline, Catalogue& catalogue) {
  const faults::RequestRow& request = *faults::find_request(use.site.api);
  if (const auto input = baseline.inputs.find(use.site.topic); input != baseline.inputs.end())
    use.target.group = input->second.group;
  use.target.service = use.service;
  use.target.wait_ns =
      baseline.reaction_ns > 0 ? std::min(baseline.reaction_ns / 2, kSecond_ns) : 50 * kMillisecond_ns;
  for (std::size_t index = 0; index < faults::kKinds.size(); ++index) {
    const auto kind = static_cast<Kind>(index);
    if (!request.kinds.has(kind) && !(request.can_have_outage(kind) && catalogue.has_outage_stage)) continue;
    std::string obstacle = obstacle_to(kind, use, baseline);
    if (obstacle.empty()) {
      Step step{faults::request_fault(kind, use.site)};
      step.fault.stem += suffix;
      step.fault.target = use.target;
      if (kind == Kind::refused && use.is_pulsar_cpp) step.fault.error = faults::kPulsarCppRefusal;
      obstacle = reason_for_no_class(kind, use, baseline);
      if (obstacle.empty())
        step.occurrences = faults::kAtDeliveries.has(kind) ? use.deliveries : use.requests;
      catalogue.steps.push_back(std::move(step));
    }
    if (!obstacle.empty()) catalogue.obstacles.try_emplace(kind, obstacle);
  }
}

void add_steps_of(const std::vector<SiteUse>& uses, const Baseline& baseline, Catalogue& catalogue) {
  for (const SiteUse& use : uses) {
    const bool is_ambiguous = std::ranges::count(uses, faults::site_name(use.site), [](const SiteUse& other) {
                                return faults::site_name(other.site);
                              }) > 1;
    const std::string suffix = is_ambiguous ? " as " + use.site.group + use.site.transactional_id : "";
    add_steps_at(use, suffix, baseline, catalogue);
  }
}

}  // namespace

void add_request_steps(const Baseline& baseline, const Settings& settings, SearchState& state) {
  std::vector<Variant> variants;
  for (const oracle::Observation& variant : baseline.runs->variants)
    variants.emplace_back(variant.history, settings);
  Catalogue& catalogue = state.catalogue;
  std::vector<std::string>& limits = state.summary.limits;
  catalogue.work = variants.front().work();
  std::vector<SiteUse> uses;
  for (const Site& site : sites_of(variants)) {
    std::optional<SiteUse> use = common_use(site, variants);
    if (!use && faults::changes_state(site.api))
      limits.push_back("No fault is aimed at " + faults::site_name(site) +
                       ", because the test sends the same request. Give the test its own client id.");
    if (use && !use->requests.empty()) uses.push_back(*std::move(use));
  }
  const auto is_shared = [](const SiteUse& use) {
    return std::ranges::any_of(use.requests, &Occurrence::is_spared);
  };
  if (const auto shared = std::ranges::find_if(uses, is_shared); shared != uses.end())
    limits.push_back("Another service also sends " + faults::site_name(shared->site) +
                     ", so an outage or an eviction can hit it too. Give each service its own client id.");
  add_steps_of(uses, baseline, catalogue);
}

Catalogue requests_of_run(const History& run, const Baseline& baseline, const Settings& settings) {
  std::vector<Variant> variants = {{run, settings}};
  for (const oracle::Observation& variant : baseline.runs->variants)
    variants.emplace_back(variant.history, settings);
  std::vector<SiteUse> uses;
  for (const Site& site : sites_of(variants)) {
    if (std::optional<SiteUse> use = common_use(site, variants)) uses.push_back(*std::move(use));
  }
  Catalogue catalogue{.work = variants.front().work(), .has_outage_stage = true};
  add_steps_of(uses, baseline, catalogue);
  return catalogue;
}

void describe_gaps(const Settings& settings, SearchState& state) {
  const Catalogue& catalogue = state.catalogue;
  Summary& summary = state.summary;
  if (!settings.only.empty() || settings.only_number) return;
  std::set<Kind> present;
  for (const Step& step : catalogue.steps) {
    if (!step.occurrences.empty()) present.insert(step.fault.kind);
  }
  std::map<std::string, std::vector<std::string>> by_reason;
  for (std::size_t index = 0; index < static_cast<std::size_t>(Kind::late_markers); ++index) {
    const auto kind = static_cast<Kind>(index);
    if (present.contains(kind) || (faults::kOutageStage.has(kind) && kind != Kind::peer_outage) ||
        (faults::row_of(kind).subject == Subject::input && !settings.has_input_faults))
      continue;
    const auto known = catalogue.obstacles.find(kind);
    by_reason[known == catalogue.obstacles.end() ? std::string(faults::row_of(kind).why_absent)
                                                 : known->second]
        .emplace_back(faults::row_of(kind).name);
  }
  for (const auto& [reason, kinds] : by_reason)
    summary.absent.push_back("'" + absl::StrJoin(kinds, "', '") + "': " + reason + ".");
  if (!settings.without.empty())
    summary.absent.push_back("'" + absl::StrJoin(settings.without, "', '") + "': left out by " +
                             settings.option("without") + ".");
  if (const std::set aimed(settings.aimed.begin(), settings.aimed.end()); !aimed.empty()) {
    summary.aimed.assign(aimed.begin(), aimed.end());
    summary.absent.push_back("The faults of all services but " + absl::StrJoin(aimed, " and ") +
                             ": left out by --aim.");
  }
  if (!settings.has_input_faults) {
    const bool can_ask = settings.front_end == FrontEnd::command;
    summary.unseen.push_back(
        absl::StrCat("No fault has repeated or damaged an input record, or added a partition.",
                     can_ask ? " See --input-faults." : ""));
  }
  summary.unseen.emplace_back("No fault loses what was written to a file.");
}

}  // namespace wt::harness::search
