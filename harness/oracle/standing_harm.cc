#include "harness/oracle/standing_harm.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "harness/oracle/anomalies.h"
#include "harness/oracle/inputs.h"
#include "harness/timeline/text.h"

namespace wt::harness::oracle {
namespace {

// A Kafka consumer may hold its commit back for a batch or a window that more input would complete, so that
// is only a warning.
void find_unacknowledged(const History& idle, Baseline& baseline, std::vector<Anomaly>& found) {
  for (const auto& [topic, input] : read_inputs(idle, baseline.roles)) {
    if (input.open == 0 || input.received == 0 || baseline.is_written_idly(topic)) continue;
    const bool must_acknowledge =
        std::ranges::any_of(idle.requests, [&, &name = topic](const ClientRequest& one) {
          if (std::ranges::count(one.topics, name) == 0 || !baseline.roles.resembles_service(idle, one, name))
            return false;
          const auto backlog = idle.backlogs.find({name, one.group});
          return one.shares() || (one.api == "SUBSCRIBE" && !one.is_reader &&
                                  backlog != idle.backlogs.end() && backlog->second > 0);
        });
    if (must_acknowledge) {
      found.push_back(
          {topic, "Without faults, the service leaves messages of " + topic + " unacknowledged for good."});
    } else if (input.commits && !input.is_pulsar) {
      baseline.warnings.push_back("Without faults, the service leaves " +
                                  counted(static_cast<std::int64_t>(input.open), "record") + " of " + topic +
                                  " uncommitted, which each restart repeats.");
    }
  }
}

void find_refused(const History& idle, const Roles& roles, std::vector<Anomaly>& found) {
  Sides sides(roles, idle);
  std::map<std::pair<std::string, std::string>, std::string>
      errors;  // by API and topic; empty after a success
  for (const ClientRequest& request : idle.requests) {
    if (!request.handled || (!request.writes() && !request.commits())) continue;
    for (const std::string& topic : request.topics) {
      if (!sides.is_service(request, topic)) continue;
      std::string& error = errors.try_emplace({request.api, topic}, request.error).first->second;
      if (request.error.empty()) error.clear();
    }
  }
  for (const auto& [site, error] : errors) {
    if (!error.empty())
      found.push_back({site.second, absl::StrCat("Without faults, every ", site.first, " for ", site.second,
                                                 " gets ", error, ".")});
  }
  for (const auto& [api, version] : idle.unsupported_versions) {
    const ClientRequest refused{.api = api};
    if ((refused.writes() || refused.reads()) &&
        std::ranges::count(idle.requests, api, &ClientRequest::api) == 0)
      found.push_back({"", absl::StrCat("Without faults, the brokers refuse every ", api,
                                        ", because they do not support its version ", version,
                                        ". Set the Kafka version in the client, or upgrade it.")});
  }
}

}  // namespace

void add_standing_harm(Baseline& baseline) {
  if (baseline.time != TimeKind::simulated || !baseline.runs->idle) return;
  const History& idle = baseline.runs->idle->history;
  std::vector<Anomaly> found;
  find_unacknowledged(idle, baseline, found);
  find_refused(idle, baseline.roles, found);
  if (const std::optional<Anomaly> read = find_aborted_read(idle, baseline.roles, true);
      read && !baseline.promises.allows(VerdictKind::aborted_read, read->topic))
    found.push_back({read->topic, "Without faults, " + read->sentence});
  for (const auto& [topic, sentence] : found) {
    if (baseline.promises.allows(VerdictKind::unexplained, topic)) {
      baseline.warnings.push_back(sentence);
      continue;
    }
    const Promise promise{.topic = topic.empty() ? "*" : topic, .allow = {VerdictKind::unexplained}};
    baseline.doubts.push_back({.kind = Doubt::Kind::harm,
                               .topic = topic,
                               .sentence = sentence,
                               .proposal = Proposal{"If that is intended", promise}});
  }
}

}  // namespace wt::harness::oracle
