#include "harness/replay/convert/incidents.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>
#include <utility>

#include "harness/replay/convert/needed_faults.h"
#include "sim/cluster/commands/command.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::convert {
namespace {

using cluster::Incident;
using cluster::IncidentKind;

bool ends_transaction(const Incident& one) {
  return one.kind == IncidentKind::transaction_commit || one.kind == IncidentKind::transaction_abort;
}

// Returns what stays equal if other clients do the same work. Those have other names, make other requests,
// and may find another broker in charge. The names in a scenario are UTF-8.
Incident essence_of(const Incident& one) {
  Incident essence{
      .kind = one.kind, .topic = one.topic, .partition = one.partition, .group = as_utf8(one.group)};
  // Only a Kafka transaction has an epoch, and an id that its client has chosen.
  if (!ends_transaction(one) || one.current_epoch >= 0) essence.transaction = as_utf8(one.transaction);
  switch (one.kind) {
    case IncidentKind::fault:
      return {.kind = one.kind, .point = one.point, .action = one.action};
    case IncidentKind::producer_fence:
      return {.kind = one.kind, .transaction = as_utf8(one.transaction)};
    case IncidentKind::leader_change:
      essence.broker = std::min(one.broker, 0);
      return essence;
    case IncidentKind::refusal:
      // The code for a fenced producer depends on the request and on its version.
      if (one.error == "PRODUCER_FENCED" || one.error == "INVALID_PRODUCER_EPOCH")
        return {.kind = one.kind, .error = "PRODUCER_FENCED"};
      essence.error = one.error;
      return essence;
    default:
      return essence;
  }
}

// Clients repeat a fenced or refused request as often as they like, so each epoch counts once.
std::map<Incident, Incidents> by_essence(const Incidents& all) {
  std::map<Incident, Incidents> groups;
  std::map<std::pair<Incident, std::int64_t>, std::size_t> places;
  for (const RunIncident& one : all) {
    const Incident essence = essence_of(one.incident);
    Incidents& group = groups[essence];
    const auto [place, is_new] = places.try_emplace({essence, one.incident.epoch}, group.size());
    if (is_new || !cluster::row_of(essence.kind).folds_repeats) {
      group.push_back(one);
    } else if (!one.is_routine && group[place->second].is_routine) {
      group[place->second] = one;
    }
  }
  return groups;
}

std::int64_t count_of(const Incidents& group) {
  std::int64_t count = 0;
  for (const RunIncident& one : group) count += one.count;
  return count;
}

// "storage_fence (broker 3, orders-0, epoch 0), 2 times"
std::string incident_text(const Incident& one, std::int64_t count) {
  std::string details;
  const auto add = [&details](const char* label, const std::string& value) {
    if (!value.empty()) absl::StrAppend(&details, details.empty() ? "" : ", ", label, value);
  };
  const auto known = [](std::int64_t number) { return number < 0 ? "" : std::to_string(number); };
  add("", one.action);
  add("at ", one.point);
  add("", one.error);
  add("for ", one.api);
  add("client ", one.client_id);
  add("broker ", known(one.broker));
  add("", one.partition < 0 || one.topic.empty() ? one.topic : absl::StrCat(one.topic, "-", one.partition));
  add("group ", one.group);
  add("transaction ", one.transaction);
  add("epoch ", known(one.epoch));
  return absl::StrCat(std::string(cluster::row_of(one.kind).name),
                      details.empty() ? "" : " (" + details + ")",
                      count > 1 ? absl::StrCat(", ", count, " times") : "");
}

// A simulated client has refusals of its own, and splits a Pulsar transaction that several clients share.
bool may_be_added(const Incident& essence) {
  return essence.kind == IncidentKind::refusal || essence.kind == IncidentKind::fault ||
         (ends_transaction(essence) && essence.transaction.empty());
}

}  // namespace

void RunIncidents::on_call_refused(const events::CallRefused& refused) {
  if (refused.refusal.persistence == Persistence::permanent) final_errors_.emplace(refused.refusal.error);
}

void RunIncidents::on_command_start(const events::CommandStart& start) {
  if (start.command.has(cluster::commands::Trait::resets)) collect();
  if (is_fault_command(start.command.name))
    first_fault_ns_ = std::min(first_fault_ns_, cluster_.kernel().now());
}

Incidents RunIncidents::finish() {
  collect();
  return std::move(incidents_);
}

void RunIncidents::collect() {
  const cluster::FoundIncidents found = cluster_.incidents().find({});
  TimeNs first_fault_ns = std::exchange(first_fault_ns_, kNever_ns);
  for (const auto& [incident, occurrences] : found.entries) {
    if (incident.kind == IncidentKind::fault || incident.kind == IncidentKind::leader_change)
      first_fault_ns = std::min(first_fault_ns, occurrences.first_ns);
  }
  for (const auto& [incident, occurrences] : found.entries) {
    const bool is_early = occurrences.last_ns < first_fault_ns;
    incidents_.push_back({.incident = incident,
                          .is_routine = incident.kind == IncidentKind::refusal && is_early &&
                                        !final_errors_.contains(incident.error)});
  }
  for (const cluster::IncidentKindRow& row : cluster::kIncidentKinds) {
    const std::int64_t dropped =
        row.folds_repeats ? 0 : cluster_.incidents().find({.kind = row.kind}).dropped;
    if (dropped > 0) incidents_.push_back({.incident = {.kind = row.kind}, .count = dropped});
  }
}

IncidentDifferences compare_incidents(const Incidents& recorded, const Incidents& own) {
  std::map<Incident, Incidents> wanted = by_essence(recorded);
  std::map<Incident, Incidents> found = by_essence(own);
  IncidentDifferences out;
  for (const auto& [essence, group] : wanted) {
    const std::int64_t lacking = count_of(group) - count_of(found[essence]);
    if (lacking <= 0) continue;
    const std::string text = incident_text(group.back().incident, lacking);
    if (group.back().is_routine) {
      out.harmless.push_back("The scenario lacks this routine refusal, which came before any fault: " + text +
                             ".");
    } else {
      // dropped_faults() judges faults, because the order of the steps expresses some.
      (essence.kind == IncidentKind::fault ? out.harmless : out.grave)
          .push_back("The scenario lacks this incident: " + text + ".");
    }
  }
  for (const auto& [essence, group] : found) {
    const std::int64_t surplus = count_of(group) - count_of(wanted[essence]);
    if (surplus > 0 && !may_be_added(essence))
      out.grave.push_back("The recording lacks this incident of the scenario: " +
                          incident_text(group.back().incident, surplus) + ".");
  }
  return out;
}

}  // namespace wt::harness::convert
