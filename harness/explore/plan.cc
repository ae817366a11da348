#include "harness/explore/plan.h"

#include <absl/strings/match.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_split.h>
#include <fnmatch.h>

#include <algorithm>
#include <tuple>

#include "sim/kernel/hash.h"

namespace wt::harness::explore {
namespace {

using enum catalogue::FaultKind;

constexpr int kSlowResponse_ms = 2500;

// Every request of the catalogue that is not listed here gets a retriable error and a lost response.
std::vector<FaultKind> kinds_at(const std::string& api) {
  static const std::map<std::string, std::vector<FaultKind>> kChoices = {
      {"Produce",
       {kill_before, kill_after, stall_and_kill, refused, slow, retriable, lost_response, crash,
        lagging_followers, power_failure, unclean_election}},
      {"OffsetCommit", {kill_before, kill_after, evict, zombie, retriable, lost_response, crash}},
      {"TxnOffsetCommit", {kill_after, evict, zombie, retriable, lost_response}},
      {"EndTxn", {kill_before, kill_after, fence, retriable, lost_response, crash}},
      {"SEND", {kill_before, kill_after, refused, slow, retriable, lost_response, lost_request, crash}},
      {"ACK", {kill_before, kill_after, evict, zombie, lost_request, crash}},
      {"END_TXN", {kill_before, kill_after, fence, zombie, retriable, lost_response, lost_request, crash}},
      {"ShareAcknowledge", {kill_before, kill_after, retriable, lost_response, crash}},
      {"ShareFetch", {kill_before, kill_after, retriable, lost_response}},
      {"Fetch", {kill_during, rebalance, retriable, lost_response}},
      {"Metadata", {lost_response}},
      {"JoinGroup", {retriable}},
      {"PRODUCER", {retriable, lost_response, lost_request}},
      // After a retriable error to its first SUBSCRIBE, Pulsar's C++ client hangs whatever the service does.
      {"SUBSCRIBE", {kill_during, lost_response, lost_request}},
  };
  const auto found = kChoices.find(api);
  return found == kChoices.end() ? std::vector{retriable, lost_response} : found->second;
}

bool signals(FaultKind kind) {
  return kind == kill_before || kind == kill_after || kind == stall_and_kill || kind == zombie;
}

bool follows_delivery(FaultKind kind) {
  return kind == kill_during || kind == rebalance;
}

std::string kind_name(FaultKind kind) {
  return std::string(catalogue::row_of(kind).name);
}

bool is_possible(FaultKind kind, const SiteUse& use, const Baseline& baseline) {
  if (kind == stall_and_kill && (!baseline.commits_late || baseline.frozen_clock)) return false;
  if (signals(kind) || kind == kill_during) return use.restartable;
  // A Pulsar broker ignores the ACK of a closed consumer, whose client would wait longer than most tests do.
  if (kind == evict && use.wants_receipt) return false;
  if (!is_replication_fault(kind)) return kind != slow || !baseline.frozen_clock;
  const auto topic = baseline.replication.find(use.site.topic);
  return topic != baseline.replication.end() && !baseline.frozen_clock &&
         (kind == power_failure || topic->second.replicas > 1);
}

// A fault without occurrences is tried only when --only names it.
std::uint64_t occurrences(FaultKind kind, const SiteUse& use, const Baseline& baseline) {
  // Only an operator can force such an election.
  if (kind == unclean_election && !baseline.replication.at(use.site.topic).allows_unclean_election) return 0;
  if (kind == rebalance && !baseline.group_inputs.contains(use.site.topic)) return 0;
  return follows_delivery(kind) ? use.deliveries : use.count;
}

// Every fault of a cluster once, under its name without the number.
struct Candidate {
  std::size_t cluster = 0;
  PlannedFault fault;
  std::uint64_t count = 0;
  std::string stem;

  Trial at(std::uint64_t nth) const {
    Trial trial{cluster, {fault}, stem + " #" + std::to_string(nth)};
    trial.faults[0].nth = nth;
    return trial;
  }
};

std::vector<Candidate> candidates_of(const std::vector<Baseline>& baselines) {
  std::vector<Candidate> candidates;
  for (std::size_t cluster = 0; cluster < baselines.size(); ++cluster) {
    const Baseline& baseline = baselines[cluster];
    for (const SiteUse& use : baseline.sites) {
      std::string place = site_name(use.site);
      const auto same_name = [&](const SiteUse& other) { return site_name(other.site) == place; };
      if (std::count_if(baseline.sites.begin(), baseline.sites.end(), same_name) > 1)
        place += " as " + use.site.group + use.site.transactional_id;
      if (baselines.size() > 1) place += " in cluster " + std::to_string(cluster + 1);
      for (const FaultKind kind : kinds_at(use.site.api)) {
        if (!is_possible(kind, use, baseline)) continue;
        PlannedFault fault{kind,
                           use.site,
                           1,
                           use.restartable,
                           !baseline.frozen_clock,
                           use.main_pid,
                           use.generations,
                           use.is_pulsar_cpp};
        if (baseline.groups.contains(use.site.topic)) fault.group = baseline.groups.at(use.site.topic);
        fault.wait_ns =
            baseline.reaction_ns > 0 ? std::min(baseline.reaction_ns / 2, kSecond_ns) : 50 * kMillisecond_ns;
        candidates.push_back(
            {cluster, fault, occurrences(kind, use, baseline), kind_name(kind) + " " + place});
      }
    }
  }
  return candidates;
}

void sort_by_promise(std::vector<Trial>& trials) {
  const auto rank = [](const Trial& trial) {
    const PlannedFault& fault = trial.faults[0];
    const bool rarely_finds = fault.kind > zombie && !is_replication_fault(fault.kind);
    return std::tuple(!changes_state(fault.site.api) && !follows_delivery(fault.kind), rarely_finds,
                      fault.nth > 1, fault.kind);
  };
  std::stable_sort(trials.begin(), trials.end(),
                   [&](const Trial& a, const Trial& b) { return rank(a) < rank(b); });
}

// The second fault meets the recovery from the first.
void add_pairs(const std::vector<Candidate>& candidates, std::vector<Trial>& trials) {
  for (const Candidate& first : candidates) {
    const FaultKind kind = first.fault.kind;
    if (!changes_state(first.fault.site.api)) continue;
    if (kind != lost_response && kind != lost_request && kind != refused && kind != evict) continue;
    for (const Candidate& second : candidates) {
      if (second.cluster != first.cluster ||
          (second.fault.kind != kill_after && second.fault.kind != refused))
        continue;
      // The rule of the second fault does not count a request that the first rule has taken.
      const bool same_site = second.fault.site == first.fault.site;
      if (same_site || second.count > 1)
        trials.push_back(combined(first.at(1), second.at(same_site ? 1 : 2)));
    }
  }
}

}  // namespace

bool Trial::has(FaultKind kind) const {
  return std::any_of(faults.begin(), faults.end(),
                     [kind](const PlannedFault& fault) { return fault.kind == kind; });
}

bool Trial::kills() const {
  return has(kill_before) || has(kill_after) || has(stall_and_kill) || has(kill_during);
}

bool Trial::is_essential() const {
  return faults.size() == 1 && (kills() || has(refused) || absl::StrContains(faults[0].point, ": crash "));
}

bool Trial::fails_broker() const {
  return std::any_of(faults.begin(), faults.end(), [](const PlannedFault& fault) {
    return fault.kind == crash || is_replication_fault(fault.kind);
  });
}

bool has_faults(const std::string& api) {
  return catalogue::find_request(api) != nullptr;
}

bool changes_state(const std::string& api) {
  return signals(kinds_at(api).front());
}

std::string site_name(const Site& site) {
  std::string name = site.api;
  const std::string& other = site.group.empty() ? site.transactional_id : site.group;
  const std::string& subject = site.topic.empty() ? other : site.topic;
  if (!subject.empty()) name += " " + subject;
  return site.client_id.empty() ? name : name + " by " + site.client_id;
}

std::vector<Trial> plan_trials(const std::vector<Baseline>& baselines, bool pairs) {
  const std::vector<Candidate> candidates = candidates_of(baselines);
  std::vector<Trial> trials;
  for (const Candidate& candidate : candidates) {
    if (candidate.count == 0) continue;
    trials.push_back(candidate.at(1));
    // Some bugs need earlier requests to have succeeded and later ones to be in flight.
    if (changes_state(candidate.fault.site.api) && candidate.count > 1)
      trials.push_back(candidate.at(std::max<std::uint64_t>(2, (candidate.count + 1) / 2)));
  }
  sort_by_promise(trials);
  if (pairs) add_pairs(candidates, trials);
  return trials;
}

std::vector<Trial> every_single_trial(const Baseline& baseline) {
  std::vector<Trial> trials;
  for (const Candidate& candidate : candidates_of({baseline})) {
    for (std::uint64_t nth = 1; nth <= candidate.count; ++nth) trials.push_back(candidate.at(nth));
  }
  sort_by_promise(trials);
  return trials;
}

Trial combined(Trial first, const Trial& second) {
  first.name += (first.faults.empty() ? "" : " + ") + second.name;
  first.faults.insert(first.faults.end(), second.faults.begin(), second.faults.end());
  return first;
}

Status leave_out(const std::vector<std::string>& patterns, std::vector<Trial>& trials) {
  const std::vector<Trial> all = trials;
  for (const std::string& pattern : patterns) {
    const auto is_meant = [glob = "*[+:] " + pattern + " *"](const Trial& trial) {
      return ::fnmatch(glob.c_str(), ("+ " + trial.name + " ").c_str(), 0) == 0;
    };
    if (std::ranges::none_of(all, is_meant))
      return make_status(StatusCode::kNotFound,
                         "--without: no fault begins with '" + pattern + "'; --list shows the faults.");
    std::erase_if(trials, is_meant);
    if (trials.empty()) return make_status(StatusCode::kNotFound, "--without leaves no fault to try.");
  }
  return ok_status();
}

StatusOr<Trial> find_trial(const std::vector<Baseline>& baselines, const std::string& name) {
  const std::vector<Candidate> candidates = candidates_of(baselines);
  std::optional<Trial> trial;
  for (std::string part : std::vector<std::string>(absl::StrSplit(name, " + "))) {
    if (part.starts_with(catalogue::kFormerRebalanceName))
      part.replace(0, catalogue::kFormerRebalanceName.size(), kind_name(rebalance));
    const std::size_t mark = part.rfind(" #");
    std::uint64_t nth = 1;
    const bool valid =
        mark == std::string::npos || (absl::SimpleAtoi(part.substr(mark + 2), &nth) && nth > 0);
    const auto found = std::find_if(candidates.begin(), candidates.end(), [&](const Candidate& candidate) {
      return candidate.stem == part.substr(0, mark) && (!trial || trial->cluster == candidate.cluster);
    });
    if (!valid || found == candidates.end())
      return make_status(StatusCode::kNotFound,
                         "This test has no fault '" + part + "'; --list shows its faults.");
    trial = trial ? combined(*trial, found->at(nth)) : found->at(nth);
  }
  return trial.value_or(Trial{});
}

std::optional<Trial> harmless_kill(const Baseline& baseline, const Trial& trial) {
  // The sites are in the order of their first requests.
  const auto first = std::find_if(baseline.sites.begin(), baseline.sites.end(), [&trial](const SiteUse& use) {
    return use.restartable && use.main_pid == trial.faults.back().main_pid;
  });
  if (first == baseline.sites.end() || changes_state(first->site.api)) return std::nullopt;
  const PlannedFault kill{kill_before, first->site, 1, true, true, first->main_pid, first->generations};
  return Trial{trial.cluster, {kill}, kind_name(kill_before) + " " + site_name(first->site) + " #1"};
}

std::uint64_t shard_of(const Trial& trial, std::uint64_t shards) {
  // Client ids may contain the host name, and the number of the middle request may vary.
  std::string key = std::to_string(trial.cluster);
  for (const PlannedFault& fault : trial.faults)
    key +=
        kind_name(fault.kind) + fault.point + fault.site.api + fault.site.topic + (fault.nth > 1 ? "+" : "");
  return (fold64(hash_text(key), key.size()) >> 8) % shards;
}

json::object rule_of(const PlannedFault& fault) {
  const Site& site = fault.site;
  // For these two a Kafka broker has handled the request, and a Pulsar broker has not.
  const bool after = fault.kind == slow || fault.kind == crash;
  json::object rule;
  if (site.pulsar) {
    rule["point"] = "pulsar.command.received";
    rule["command"] = fault.kind == kill_during ? "FLOW" : site.api;
  } else if (follows_delivery(fault.kind)) {
    rule["point"] = "kafka.fetch.read";
  } else {
    rule["point"] = after ? "kafka.request.answered" : "kafka.request.received";
    rule["api"] = site.api;
  }
  for (const auto& [name, filter] :
       {std::pair("topic", &site.topic), std::pair("group", &site.group),
        std::pair("transactional_id", &site.transactional_id), std::pair("client_id", &site.client_id)}) {
    if (!filter->empty()) rule[name] = *filter;
  }
  rule["nth"] = static_cast<std::int64_t>(fault.nth);
  if (signals(fault.kind)) rule["restart"] = true;
  rule["action"] = std::string(catalogue::row_of(fault.kind).action);
  if (fault.kind == slow) rule["delay_ms"] = kSlowResponse_ms;
  if (fault.kind == stall_and_kill) rule["delay_ms"] = catalogue::kPastAutomaticCommit_ms;
  if (fault.kind == retriable && fault.delays) rule["delay_ms"] = catalogue::kRetriableDelay_ms;
  if (fault.kind == retriable)
    rule["error"] = std::string(catalogue::find_request(site.api)->retriable_error);
  if (fault.kind == refused)
    rule["error"] = site.pulsar ? catalogue::kPulsarRefusal : catalogue::kKafkaRefusal;
  if (fault.kind == refused && fault.is_pulsar_cpp) rule["error"] = catalogue::kPulsarCppRefusal;
  return rule;
}

std::string steps_after_rule(const PlannedFault& fault) {
  const std::string& topic = fault.site.topic;
  if (fault.kind == rebalance)
    return "When it holds the records, call expire_member for the service, and release them.";
  if (fault.kind == kill_during)
    return "Release the request, and kill the service " + std::to_string(fault.wait_ns / kMillisecond_ns) +
           " ms later.";
  if (fault.kind == lagging_followers) {
    return "When it holds the request, add a rule that holds replica.fetch for " + topic +
           ". Release the request, call crash_broker for the leader, and remove the second rule.";
  }
  if (fault.kind == power_failure)
    return "Release the request. When it is written, call power_off and restart_broker for the leader.";
  if (fault.kind != unclean_election) return "";
  return "When it holds the request, call stop_broker for a follower of " + topic +
         ". Release the request, crash the other replicas, restart the follower, and call elect_leader with "
         "unclean.";
}

}  // namespace wt::harness::explore
