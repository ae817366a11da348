#include "harness/explore/baseline.h"

#include <absl/strings/ascii.h>

#include <algorithm>

#include "harness/explore/checks.h"
#include "harness/explore/effects.h"
#include "harness/explore/plan.h"
#include "harness/timeline/text.h"
#include "sim/faults/rules.h"

namespace wt::harness::explore {
namespace {

// The topics that clients read or write, in the order of their first use.
std::vector<std::string> topics_in(const History& history) {
  std::vector<std::string> topics;
  std::set<std::string> seen;
  for (const ClientRequest& request : history.requests) {
    for (const std::string& topic : request.topics) {
      if ((request.writes() || request.reads()) && seen.insert(topic).second) topics.push_back(topic);
    }
  }
  return topics;
}

// Random parts may begin or end alike by chance, so the pattern keeps only whole words.
std::string pattern_of(const std::string& one, const std::string& other) {
  const auto in_word = [](char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)); };
  std::string prefix(one.begin(), std::mismatch(one.begin(), one.end(), other.begin(), other.end()).first);
  while (!prefix.empty() && in_word(prefix.back())) prefix.pop_back();
  std::string suffix(std::mismatch(one.rbegin(), one.rend(), other.rbegin(), other.rend()).first.base(),
                     one.end());
  while (!suffix.empty() && in_word(suffix.front())) suffix.erase(0, 1);
  return prefix + "*" + suffix;
}

void learn_topic_names(const History& first, const History& second, Baseline& baseline) {
  const std::vector<std::string> ones = topics_in(first);
  const std::vector<std::string> others = topics_in(second);
  for (const std::string& topic : ones) {
    if (std::count(others.begin(), others.end(), topic) > 0) baseline.fixed_topics.insert(topic);
  }
  for (const std::string& topic : ones) {
    if (baseline.fixed_topics.contains(topic)) continue;
    std::string best;
    for (const std::string& other : others) {
      const std::string pattern = pattern_of(topic, other);
      if (!baseline.fixed_topics.contains(other) && pattern.size() > best.size()) best = pattern;
    }
    const auto selects = [&best](const std::string& name) { return topic_matches(best, name); };
    if (!best.empty() && std::count_if(ones.begin(), ones.end(), selects) == 1) {
      baseline.topic_patterns.push_back(best);
    } else {
      baseline.has_unmatched_topic = true;
      baseline.limits.push_back("The topic " + topic +
                                " has no recognisable counterpart in the second run, so it is "
                                "not judged. Give it a fixed prefix or suffix of its own.");
    }
  }
}

struct Run {
  History history;
  Roles roles;
  std::set<std::string> names;  // the client ids, groups, transactional ids and topics that occur

  Run(History run, const Baseline& baseline, const RoleOverrides& overrides) : history(std::move(run)) {
    generalize_topics(baseline, history);
    roles = infer_roles(history, overrides);
    for (const ClientRequest& request : history.requests) {
      names.insert({request.client_id, request.group, request.transactional_id});
      names.insert(request.topics.begin(), request.topics.end());
    }
  }

  // Returns nothing when the test sends such a request too.
  std::optional<SiteUse> use_of(const Site& site) const {
    SiteUse use{site, 0, true};
    std::set<std::size_t> fetches;
    for (const Delivery& delivery : history.deliveries) {
      if (delivery.at.topic == site.topic && site.matches(history.requests[delivery.request]))
        fetches.insert(delivery.request);
    }
    use.deliveries = fetches.size();
    for (const ClientRequest& request : history.requests) {
      if (!site.matches(request)) continue;
      if (!roles.is_service(request)) return std::nullopt;
      const auto generations = roles.restartable.find(request.pid);
      use.restartable = use.restartable && generations != roles.restartable.end();
      if (use.restartable && (use.count == 0 || generations->second < use.generations))
        use.generations = generations->second;
      for (const Activity& activity : roles.activities) {
        if (use.main_pid == 0 && activity.pid == request.pid) use.main_pid = activity.main_pid;
      }
      if (use.count == 0 || request.time_ns <= history.work_end_ns) ++use.count;
      const auto software = history.software.find(request.connection);
      use.is_pulsar_cpp = software != history.software.end() && software->second.starts_with("Pulsar-CPP");
      use.wants_receipt = use.wants_receipt || request.wants_receipt;
    }
    return use;
  }

  template <class Predicate>
  bool service_sends(const std::string& topic, const Predicate& predicate) const {
    return std::any_of(history.requests.begin(), history.requests.end(), [&](const ClientRequest& request) {
      return predicate(request) && std::count(request.topics.begin(), request.topics.end(), topic) > 0 &&
             roles.is_service(request);
    });
  }

  void measure(Baseline& baseline) const {
    std::set<int> started;
    std::set<TimeNs> deliveries;
    for (const Delivery& delivery : history.deliveries) {
      if (roles.is_service(history.requests[delivery.request])) deliveries.insert(delivery.time_ns);
    }
    std::optional<TimeNs> last_ns;
    for (const ClientRequest& request : history.requests) {
      if (!roles.is_service(request)) continue;
      if (started.insert(request.pid).second)
        baseline.start_ns = std::max(baseline.start_ns, request.time_ns);
      const auto later = deliveries.upper_bound(request.time_ns);
      if (later == deliveries.begin() || !(request.writes() || (request.commits() && !baseline.commits_late)))
        continue;
      const DurationNs step_ns = request.time_ns - std::max(*std::prev(later), last_ns.value_or(0));
      if (!last_ns) baseline.reaction_ns = request.time_ns - *deliveries.begin();
      baseline.longest_step_ns = std::max(baseline.longest_step_ns, step_ns);
      last_ns = request.time_ns;
    }
  }

  // No write shows when a sink works, but one commit for everything, long after the last record, is late.
  bool has_one_late_commit() const {
    std::map<std::pair<std::string, std::int32_t>, std::int64_t> offsets;
    return !history.commits.empty() && !history.deliveries.empty() &&
           std::ranges::all_of(history.commits, [&](const OffsetCommit& commit) {
             const RecordPosition& at = commit.at;
             return offsets.try_emplace({at.topic, at.partition}, at.offset).first->second == at.offset &&
                    history.requests[commit.request].time_ns > history.deliveries.back().time_ns + kSecond_ns;
           });
  }

  bool commits_while_working() const {
    const auto by_service = [this](bool (ClientRequest::*kind)() const) {
      return [this, kind](const ClientRequest& request) {
        return (request.*kind)() && roles.is_service(request);
      };
    };
    const std::vector<ClientRequest>& requests = history.requests;
    const auto last_write =
        std::find_if(requests.rbegin(), requests.rend(), by_service(&ClientRequest::writes));
    const bool is_sink = last_write == requests.rend();
    if (is_sink && has_one_late_commit()) return false;
    return std::any_of(requests.begin(), is_sink ? requests.end() : last_write.base(),
                       by_service(&ClientRequest::commits));
  }
};

void learn_sites(const Run& first, const Run& second, Baseline& baseline) {
  const auto stable = [&second](const std::string& name) { return second.names.contains(name) ? name : ""; };
  std::vector<Site> sites;
  for (const ClientRequest& request : first.history.requests) {
    if (!has_faults(request.api) || !first.roles.is_service(request)) continue;
    // The requests of a share session name a topic only when they add it or acknowledge its records.
    const bool by_topic =
        (request.writes() || request.reads() || request.api == "ListOffsets") && !request.shares();
    for (const std::string& topic : by_topic ? request.topics : std::vector<std::string>{""}) {
      const Site site{request.pulsar, request.api,           stable(request.client_id),
                      stable(topic),  stable(request.group), stable(request.transactional_id)};
      if (std::find(sites.begin(), sites.end(), site) == sites.end()) sites.push_back(site);
    }
  }
  for (const Site& site : sites) {
    const std::optional<SiteUse> one = first.use_of(site);
    const std::optional<SiteUse> other = second.use_of(site);
    if (one && other && other->count > 0) {
      SiteUse& use = baseline.sites.emplace_back(*one);
      // In virtual time, every run repeats the first one up to its fault.
      if (first.history.work_end_ns == kNever_ns) {
        use.count = std::min(one->count, other->count);
        use.deliveries = std::min(one->deliveries, other->deliveries);
      }
      use.restartable = one->restartable && other->restartable;
    } else if ((!one || !other) && changes_state(site.api)) {
      baseline.limits.push_back(
          "No fault is aimed at " + site_name(site) +
          ", because the test sends the same request. Give the test its own client id.");
    }
  }
}

void learn_output(const Activity& writer, const Run& first, const Run& second, Baseline& baseline) {
  const Records ones = committed_records(first.history, writer.topic);
  const Records others = committed_records(second.history, writer.topic);
  if (!second.names.contains(writer.topic) || ones.empty()) return;
  if (ones.size() != others.size()) {
    baseline.limits.push_back(writer.topic + " is not judged, because the runs without faults wrote " +
                              std::to_string(ones.size()) + " and " + std::to_string(others.size()) +
                              " records.");
    return;
  }
  std::set<std::string> inputs;
  for (const Activity& reader : first.roles.activities) {
    if (writer.reacts && reader.service && !reader.writes && reader.main_pid == writer.main_pid &&
        reader.topic != writer.topic)
      inputs.insert(reader.topic);
  }
  std::size_t received = 0;
  for (const std::string& input : inputs) received += baseline.inputs.at(input);
  ExpectedOutput& output = baseline.outputs[writer.topic] =
      expect_output(first.history, second.history, writer.topic, std::move(inputs),
                    Lineage(first.history, baseline.first_inputs, baseline.internal_inputs));
  output.one_per_input = received == ones.size();
  std::size_t given = 0;
  for (const std::string& input : baseline.first_inputs) given += baseline.inputs.at(input);
  output.is_aggregate =
      ones.size() < std::min(received, given) && !output.is_traced && output.identity.has_stable_key();
  if (output.identity.counts_only())
    baseline.limits.push_back("Only the number of records in " + writer.topic +
                              " is judged, because all their fields vary.");
}

void learn_input(const Activity& reader, const Run& first, const Run& second, Baseline& baseline) {
  const std::string& topic = reader.topic;
  baseline.inputs[topic] = std::min(input_progress(first.history, first.roles, topic).received,
                                    input_progress(second.history, second.roles, topic).received);
  const auto commits = [](const ClientRequest& request) { return request.commits(); };
  if (first.service_sends(topic, commits) && second.service_sends(topic, commits))
    baseline.committed_inputs.insert(topic);
  if (first.service_sends(topic, [](const ClientRequest& request) { return request.api == "OffsetFetch"; }))
    baseline.group_inputs.insert(topic);
  if (second.names.contains(reader.group)) baseline.groups.try_emplace(topic, reader.group);
  const auto has_writer = [&](bool service) {
    return std::ranges::any_of(first.roles.activities, [&](const Activity& one) {
      return one.writes && one.topic == topic && one.service == service;
    });
  };
  const bool is_internal = !has_writer(false) && (has_writer(true) || baseline.inputs[topic] == 0);
  (is_internal ? baseline.internal_inputs : baseline.first_inputs).insert(topic);
}

// A stage that every input passes on its way to another service is an effect by itself.
bool is_detour(const std::string& topic, const Baseline& baseline) {
  if (!baseline.internal_inputs.contains(topic) || names_dead_letters(topic)) return false;
  std::set<int> readers;
  std::set<int> writers;
  for (const Activity& activity : baseline.roles.activities) {
    if (activity.topic != topic) continue;
    if (!activity.service) return false;
    (activity.writes ? writers : readers).insert(activity.main_pid);
  }
  if (baseline.outputs.at(topic).one_per_input && readers != writers) return false;
  return baseline.check || std::ranges::any_of(baseline.outputs, [&](const auto& output) {
           return !baseline.inputs.contains(output.first) && output.second.upstream.contains(topic);
         });
}

void learn_paths(Baseline& baseline) {
  for (auto& [topic, output] : baseline.outputs) {
    std::vector<std::string> open(output.inputs.begin(), output.inputs.end());
    while (!open.empty()) {
      const auto earlier = baseline.outputs.find(open.back());
      const bool is_new = output.upstream.insert(open.back()).second;
      open.pop_back();
      if (is_new && earlier != baseline.outputs.end())
        open.insert(open.end(), earlier->second.inputs.begin(), earlier->second.inputs.end());
    }
  }
  for (auto& [topic, output] : baseline.outputs) output.is_detour = is_detour(topic, baseline);
}

void learn_limits(Baseline& baseline, bool in_virtual_time) {
  for (const auto& [process, obstacle] : baseline.roles.unkillable) {
    baseline.limits.push_back("Kills and pauses are left out for " +
                              (process.empty() ? "a process that the command did not start" : process) +
                              ", because " + obstacle + ". See --service.");
  }
  if (!baseline.inputs.empty() && baseline.outputs.empty() && !baseline.check) {
    baseline.limits.emplace(
        baseline.limits.begin(),
        "The service writes no topic that can be compared, so only the test can notice a loss. See --check.");
  }
  if (baseline.check && baseline.check->text.empty())
    baseline.limits.emplace_back("The check prints nothing without faults.");
  for (const std::string& topic : baseline.group_inputs) {
    if (baseline.committed_inputs.contains(topic)) continue;
    baseline.limits.push_back("The service did not commit " + topic +
                              " before the test ended, so no fault is aimed at its commits. If it commits "
                              "automatically, lower auto.commit.interval.ms in the test.");
  }
  if (!in_virtual_time && baseline.commits_late && baseline.outputs.empty() &&
      !baseline.committed_inputs.empty()) {
    baseline.limits.emplace_back(
        "The service commits only after all its work, so no kill shows a commit that overtakes it. Lower "
        "auto.commit.interval.ms in the test, or see --virtual-time.");
  }
  if (!baseline.roles.guess.empty()) {
    baseline.limits.push_back("The roles are a guess: " + baseline.roles.guess +
                              ". See --service, --spare and --target.");
  }
  for (const auto& [topic, replication] : baseline.replication) {
    if (replication.replicas == 1 && baseline.outputs.contains(topic))
      baseline.limits.push_back("Lagging followers and unclean elections are left out for " + topic +
                                ", which has only one replica.");
    if (replication.replicas > 1 && !replication.allows_unclean_election && baseline.outputs.contains(topic))
      baseline.limits.push_back("Unclean elections are left out for " + topic +
                                ", which does not permit them.");
  }
  if (baseline.frozen_clock) {
    baseline.limits.push_back(std::string("Slow responses") +
                              (baseline.replication.empty() ? "" : " and the faults of replication") +
                              " are left out, because the clock is frozen.");
  }
  for (const std::string& command : baseline.roles.guessed_commands) {
    constexpr std::size_t kMaxCommand_bytes = 120;
    baseline.limits.push_back(std::string(kGuessedCommand) + shortened(command, kMaxCommand_bytes) +
                              ". See --service.");
  }
}

}  // namespace

bool Site::matches(const ClientRequest& request) const {
  const auto fits = [](const std::string& filter, const std::string& name) {
    return filter.empty() || filter == name;
  };
  return request.api == api && fits(client_id, request.client_id) && fits(group, request.group) &&
         fits(transactional_id, request.transactional_id) &&
         (topic.empty() || std::count(request.topics.begin(), request.topics.end(), topic) > 0);
}

void generalize_topics(const Baseline& baseline, History& history) {
  if (baseline.topic_patterns.empty()) return;
  const auto generalize = [&baseline](std::string& topic) {
    if (baseline.fixed_topics.contains(topic) || topic.starts_with("__")) return;
    const auto found =
        std::find_if(baseline.topic_patterns.begin(), baseline.topic_patterns.end(),
                     [&topic](const std::string& pattern) { return topic_matches(pattern, topic); });
    if (found != baseline.topic_patterns.end()) topic = *found;
  };
  for (ClientRequest& request : history.requests)
    std::for_each(request.topics.begin(), request.topics.end(), generalize);
  for (WrittenRecord& record : history.records) generalize(record.at.topic);
  for (WrittenRecord& record : history.loaded) generalize(record.at.topic);
  for (Delivery& delivery : history.deliveries) generalize(delivery.at.topic);
  for (OffsetCommit& commit : history.commits) generalize(commit.at.topic);
  for (std::string topic : std::exchange(history.blocked_topics, {})) {
    generalize(topic);
    history.blocked_topics.insert(std::move(topic));
  }
  for (LogLoss& loss : history.losses) generalize(loss.topic);
  for (const auto& [topic, replication] : std::exchange(history.replication, {})) {
    std::string renamed = topic;
    generalize(renamed);
    history.replication[renamed] = replication;
  }
  for (const auto& [subscription, backlog] : std::exchange(history.backlogs, {})) {
    auto renamed = subscription;
    generalize(renamed.first);
    history.backlogs[renamed] = backlog;
  }
}

Baseline learn(History first, History second, const RoleOverrides& overrides,
               std::optional<CheckOutput> check) {
  Baseline baseline;
  baseline.check = std::move(check);
  baseline.frozen_clock = first.frozen_clock;
  learn_topic_names(first, second, baseline);
  const Run one(std::move(first), baseline, overrides);
  const Run other(std::move(second), baseline, overrides);
  baseline.roles = one.roles;
  baseline.replication = one.history.replication;
  learn_sites(one, other, baseline);
  for (const Activity& activity : one.roles.activities) {
    if (activity.service && !activity.writes) learn_input(activity, one, other, baseline);
  }
  baseline.commits_late = !baseline.group_inputs.empty() && !one.commits_while_working();
  std::set<std::string> written;
  for (const Activity& activity : one.roles.activities) {
    if (activity.service && activity.writes && written.insert(activity.topic).second)
      learn_output(activity, one, other, baseline);
    baseline.record_counts[activity.topic] =
        std::max(committed_records(one.history, activity.topic).size(),
                 committed_records(other.history, activity.topic).size());
  }
  learn_paths(baseline);
  for (const Run* run : {&other, &one}) {
    run->measure(baseline);
    baseline.has_aborted_read |= find_aborted_read(run->history, run->roles, true).has_value();
    baseline.has_foreign_commit |= find_foreign_commit(run->history, run->roles).has_value();
  }
  baseline.warnings = find_warnings(one.history, one.roles);
  learn_limits(baseline, one.history.work_end_ns != kNever_ns);
  return baseline;
}

}  // namespace wt::harness::explore
