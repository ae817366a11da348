#include "harness/explore/plan.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <array>
#include <tuple>

#include "sim/kernel/hash.h"

namespace wt::harness::explore {
namespace {

using enum FaultKind;

// The delay of a retriable error lets other requests queue up behind the one that fails.
constexpr int kRetriableDelay_ms = 200;
constexpr int kSlowResponse_ms = 2500;
// Clients commit automatically every 5 s by default.
constexpr int kStall_ms = 6000;

struct ApiFaults {
  std::string api;
  std::string retriable_error;  // A real broker can give this error to that request.
  std::vector<FaultKind> kinds;
};

const ApiFaults* faults_of(const std::string& api) {
  static const std::vector<FaultKind> kBasic = {retriable, lost_response};
  static const std::vector<ApiFaults> kTable = {
      {"Produce",
       "NOT_ENOUGH_REPLICAS",
       {kill_before, kill_after, stall_and_kill, refused, slow, retriable, lost_response, crash,
        lagging_followers, power_failure, unclean_election}},
      {"OffsetCommit",
       "NOT_COORDINATOR",
       {kill_before, kill_after, evict, zombie, retriable, lost_response, crash}},
      {"TxnOffsetCommit", "NOT_COORDINATOR", {kill_after, evict, zombie, retriable, lost_response}},
      {"EndTxn", "NOT_COORDINATOR", {kill_before, kill_after, fence, retriable, lost_response, crash}},
      {"SEND",
       "PersistenceError",
       {kill_before, kill_after, refused, slow, retriable, lost_response, lost_request, crash}},
      {"ACK", "", {kill_before, kill_after, evict, zombie, lost_request, crash}},
      {"END_TXN",
       "TransactionCoordinatorNotFound",
       {kill_before, kill_after, fence, zombie, retriable, lost_response, lost_request, crash}},
      {"ShareAcknowledge",
       "SHARE_SESSION_NOT_FOUND",
       {kill_before, kill_after, retriable, lost_response, crash}},
      {"ShareFetch", "SHARE_SESSION_NOT_FOUND", {kill_before, kill_after, retriable, lost_response}},
      {"ShareGroupHeartbeat", "NOT_COORDINATOR", kBasic},
      {"Fetch", "NOT_LEADER_OR_FOLLOWER", {deliver_twice, retriable, lost_response}},
      {"ListOffsets", "NOT_LEADER_OR_FOLLOWER", kBasic},
      {"Metadata", "", {lost_response}},
      {"FindCoordinator", "COORDINATOR_NOT_AVAILABLE", kBasic},
      {"InitProducerId", "COORDINATOR_LOAD_IN_PROGRESS", kBasic},
      {"JoinGroup", "NOT_COORDINATOR", {retriable}},
      {"SyncGroup", "NOT_COORDINATOR", kBasic},
      {"Heartbeat", "NOT_COORDINATOR", kBasic},
      {"ConsumerGroupHeartbeat", "NOT_COORDINATOR", kBasic},
      {"OffsetFetch", "NOT_COORDINATOR", kBasic},
      {"AddPartitionsToTxn", "NOT_COORDINATOR", kBasic},
      {"AddOffsetsToTxn", "NOT_COORDINATOR", kBasic},
      {"NEW_TXN", "TransactionCoordinatorNotFound", kBasic},
      {"ADD_PARTITION_TO_TXN", "TransactionCoordinatorNotFound", kBasic},
      {"ADD_SUBSCRIPTION_TO_TXN", "TransactionCoordinatorNotFound", kBasic},
      {"PRODUCER", "ServiceNotReady", {retriable, lost_response, lost_request}},
      // After a retriable error to its first SUBSCRIBE, Pulsar's C++ client hangs whatever the service does.
      {"SUBSCRIBE", "", {lost_response, lost_request}},
  };
  const auto found =
      std::find_if(kTable.begin(), kTable.end(), [&](const ApiFaults& row) { return row.api == api; });
  return found == kTable.end() ? nullptr : &*found;
}

bool signals(FaultKind kind) {
  return kind == kill_before || kind == kill_after || kind == stall_and_kill || kind == zombie;
}

std::string kind_name(FaultKind kind) {
  constexpr std::array kNames = {"kill before",
                                 "kill after",
                                 "stall and kill at",
                                 "deliver twice at",
                                 "refuse",
                                 "evict before",
                                 "fence before",
                                 "zombie at",
                                 "slow",
                                 "retriable error to",
                                 "lose response to",
                                 "disconnect before",
                                 "crash broker at",
                                 "lagging followers at",
                                 "power failure at",
                                 "unclean election at"};
  return kNames.at(static_cast<std::size_t>(kind));
}

bool is_possible(FaultKind kind, const SiteUse& use, const Baseline& baseline) {
  if (kind == stall_and_kill && (!baseline.commits_late || baseline.frozen_clock)) return false;
  if (signals(kind)) return use.restartable;
  if (kind == deliver_twice) return use.can_rewind;
  // A Pulsar broker ignores the ACK of a closed consumer, whose client would wait longer than most tests do.
  if (kind == evict && use.wants_receipt) return false;
  if (!is_replication_fault(kind)) return kind != slow || !baseline.frozen_clock;
  const auto topic = baseline.replication.find(use.site.topic);
  return topic != baseline.replication.end() && !baseline.frozen_clock &&
         (kind == power_failure || topic->second.replicas > 1);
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
      for (const FaultKind kind : faults_of(use.site.api)->kinds) {
        if (!is_possible(kind, use, baseline)) continue;
        candidates.push_back(
            {cluster,
             {kind, use.site, 1, use.restartable, !baseline.frozen_clock, use.main_pid, use.generations},
             use.count,
             kind_name(kind) + " " + place});
      }
    }
  }
  return candidates;
}

Trial pair_of(Trial first, const Trial& second) {
  first.faults.push_back(second.faults[0]);
  first.name += " + " + second.name;
  return first;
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
      if (same_site || second.count > 1) trials.push_back(pair_of(first.at(1), second.at(same_site ? 1 : 2)));
    }
  }
}

}  // namespace

bool Trial::has(FaultKind kind) const {
  return std::any_of(faults.begin(), faults.end(),
                     [kind](const PlannedFault& fault) { return fault.kind == kind; });
}

bool Trial::kills() const {
  return has(kill_before) || has(kill_after) || has(stall_and_kill);
}

bool Trial::fails_broker() const {
  return std::any_of(faults.begin(), faults.end(), [](const PlannedFault& fault) {
    return fault.kind == crash || is_replication_fault(fault.kind);
  });
}

bool has_faults(const std::string& api) {
  return faults_of(api) != nullptr;
}

bool changes_state(const std::string& api) {
  const ApiFaults* const faults = faults_of(api);
  return faults != nullptr && signals(faults->kinds.front());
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
    // Only an operator can force such an election, so it is tried only when --only names it.
    if (candidate.fault.kind == unclean_election &&
        !baselines[candidate.cluster].replication.at(candidate.fault.site.topic).allows_unclean_election)
      continue;
    trials.push_back(candidate.at(1));
    // Some bugs need earlier requests to have succeeded and later ones to be in flight.
    if (changes_state(candidate.fault.site.api) && candidate.count > 1)
      trials.push_back(candidate.at(std::max<std::uint64_t>(2, (candidate.count + 1) / 2)));
  }
  const auto rank = [](const Trial& trial) {
    const PlannedFault& fault = trial.faults[0];
    const bool rarely_finds = fault.kind > zombie && !is_replication_fault(fault.kind);
    return std::tuple(!changes_state(fault.site.api) && fault.kind != deliver_twice, rarely_finds,
                      fault.nth > 1, fault.kind);
  };
  std::stable_sort(trials.begin(), trials.end(),
                   [&](const Trial& a, const Trial& b) { return rank(a) < rank(b); });
  if (pairs) add_pairs(candidates, trials);
  return trials;
}

StatusOr<Trial> find_trial(const std::vector<Baseline>& baselines, const std::string& name) {
  const std::vector<Candidate> candidates = candidates_of(baselines);
  std::optional<Trial> trial;
  for (const std::string& part : std::vector<std::string>(absl::StrSplit(name, " + "))) {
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
    trial = trial ? pair_of(*trial, found->at(nth)) : found->at(nth);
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
    key += kind_name(fault.kind) + fault.site.api + fault.site.topic + (fault.nth > 1 ? "+" : "");
  return (fold64(hash_text(key), key.size()) >> 8) % shards;
}

json::object rule_of(const PlannedFault& fault) {
  const Site& site = fault.site;
  // For these two a Kafka broker has handled the request, and a Pulsar broker has not.
  const bool after = fault.kind == slow || fault.kind == crash;
  json::object rule;
  if (site.pulsar) {
    rule["point"] = "pulsar.command.received";
    rule["command"] = site.api;
  } else {
    rule["point"] = after ? "kafka.request.answered" : "kafka.request.received";
    rule["api"] = site.api;
  }
  for (const auto& [name, filter] :
       {std::pair("topic", &site.topic), std::pair("group", &site.group),
        std::pair("transactional_id", &site.transactional_id), std::pair("client_id", &site.client_id)}) {
    if (!filter->empty()) rule[name] = *filter;
  }
  rule["nth"] = fault.kind == deliver_twice ? 1 : static_cast<std::int64_t>(fault.nth);
  if (signals(fault.kind)) rule["restart"] = true;
  constexpr std::array kActions = {"kill_client",
                                   "kill_client_after",
                                   "kill_client",
                                   "answer",
                                   "answer",
                                   "expire_member",
                                   "abort_transaction",
                                   "pause_client",
                                   "delay",
                                   "answer",
                                   "close_after",
                                   "close",
                                   "crash",
                                   "hold",
                                   "hold",
                                   "hold"};
  rule["action"] = kActions.at(static_cast<std::size_t>(fault.kind));
  if (fault.kind == slow) rule["delay_ms"] = kSlowResponse_ms;
  if (fault.kind == stall_and_kill) rule["delay_ms"] = kStall_ms;
  if (fault.kind == deliver_twice) rule["error"] = "OFFSET_OUT_OF_RANGE";
  if ((fault.kind == retriable || fault.kind == deliver_twice) && fault.delays)
    rule["delay_ms"] = kRetriableDelay_ms;
  if (fault.kind == retriable) rule["error"] = faults_of(site.api)->retriable_error;
  if (fault.kind == refused) rule["error"] = site.pulsar ? "NotAllowedError" : "UNKNOWN_SERVER_ERROR";
  return rule;
}

json::object first_rule_of(const PlannedFault& fault) {
  json::object rule = rule_of(fault);
  if (fault.kind != deliver_twice) return rule;
  for (const char* field : {"api", "error", "delay_ms"}) rule.erase(field);
  rule["point"] = "kafka.fetch.read";
  rule["action"] = "hold";
  rule["nth"] = static_cast<std::int64_t>(fault.nth);
  return rule;
}

std::string steps_after_rule(const PlannedFault& fault) {
  const std::string& topic = fault.site.topic;
  if (fault.kind == deliver_twice)
    return "Arm the rule only after the service has received records of " + topic + ".";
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
