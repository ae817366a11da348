#include "harness/process/faults/fault.h"

#include <absl/strings/str_cat.h>

#include <utility>

#include "harness/core/journal/json_access.h"
#include "harness/process/faults/retries.h"
#include "sim/faults/points.h"

namespace wt::harness::faults {
namespace {

namespace json = cluster::json;

std::string kind_name(Kind kind) {
  return std::string(row_of(kind).name);
}

bool is_of_pulsar(const Fault& fault) {
  return point_speaks(fault.point, FaultProtocol::pulsar);
}

const char* point_of(Kind kind, bool is_pulsar) {
  if (kind == Kind::late_markers) return is_pulsar ? "pulsar.txn.markers.call" : "txn.markers.call";
  if (is_pulsar) return "pulsar.command.received";
  if (kAtDeliveries.has(kind)) return "kafka.fetch.read";
  return row_of(kind).has(after_handling) ? "kafka.request.answered" : "kafka.request.received";
}

// Every client takes this error for a passing one.
const char* retriable_error_at(const Fault& fault) {
  if (point_speaks(fault.point, FaultProtocol::registry)) return "503";
  return is_of_pulsar(fault) ? "ServiceNotReady" : "COORDINATOR_NOT_AVAILABLE";
}

}  // namespace

std::string Moment::text() const {
  const std::string& name = steps.empty() ? what : steps.front();
  if (side == Side::during) return name;
  return (side == Side::before ? "before " : "after ") + name;
}

std::string Fault::name() const {
  if (!work_number.empty()) return stem + work_number;
  return stem + std::string(moment.steps.empty() ? "" : kAtPass) + " #" + std::to_string(nth);
}

DurationNs Fault::outage_ns() const {
  const bool fails_writes = (kind == Kind::error_outage || kind == Kind::response_outage) &&
                            find_request(site.api)->role == Role::write;
  return (fails_writes ? kWriteOutage_ms : row_of(kind).outage_ms) * kMillisecond_ns;
}

Fault Fault::at(std::uint64_t occurrence) const {
  Fault other = *this;
  other.nth = occurrence;
  other.work_number.clear();
  other.other_names.clear();
  return other;
}

std::string site_name(const Site& site) {
  std::string name = site.api;
  const std::string& other = site.group.empty() ? site.transactional_id : site.group;
  const std::string& subject = site.topic.empty() ? other : site.topic;
  if (!subject.empty()) name += " " + subject;
  return site.client_id.empty() ? name : name + " by " + site.client_id;
}

Fault request_fault(Kind kind, const Site& site) {
  const RequestRow& request = *find_request(site.api);
  Fault fault{.kind = kind,
              .stem = kind_name(kind) + " " + site_name(site),
              .point = point_of(kind, request.is_pulsar),
              .action = std::string(row_of(kind).action),
              .delay_ms = row_of(kind).delay_ms,
              .site = site};
  if (kind == Kind::retriable || kind == Kind::error_outage) fault.error = request.retriable_error;
  if (kind == Kind::unappended_timeout || kind == Kind::appended_timeout) fault.error = "REQUEST_TIMED_OUT";
  if (kind == Kind::refused) fault.error = request.is_pulsar ? kPulsarRefusal : kKafkaRefusal;
  return fault;
}

Fault process_fault(Kind kind, Moment moment) {
  std::string stem = absl::StrCat(moment.service, ": ", kind_name(kind), " ", moment.text());
  return {.kind = kind, .stem = std::move(stem), .moment = std::move(moment)};
}

std::vector<Fault> process_faults(Kind kind, const Moment& moment) {
  std::vector<Fault> all;
  Moment named = moment;
  for (const std::string& step : moment.steps) {
    named.steps = {step};
    all.push_back(process_fault(kind, named));
  }
  named.steps.clear();
  all.push_back(process_fault(kind, named));
  return all;
}

Fault input_fault(Kind kind, const std::string& topic) {
  return {.kind = kind, .stem = kind_name(kind) + " " + topic, .site = {.topic = topic}};
}

Fault own_fault(std::string name) {
  return {.kind = Kind::own, .stem = std::move(name)};
}

json::object rule_of(const Fault& fault) {
  const Site& site = fault.site;
  json::object rule{{"point", fault.point}};
  const bool names_request = !site.api.empty() && fault.kind != Kind::late_markers;
  if (is_of_pulsar(fault) && names_request) {
    rule["command"] = fault.kind == Kind::kill_during ? "FLOW" : site.api;
  } else if (names_request && !kAtDeliveries.has(fault.kind)) {
    rule["api"] = site.api;
  }
  for (const auto& [name, filter] :
       {std::pair("topic", &site.topic), std::pair("group", &site.group),
        std::pair("transactional_id", &site.transactional_id), std::pair("client_id", &site.client_id)}) {
    if (!filter->empty()) rule[name] = *filter;
  }
  const auto nth = static_cast<std::int64_t>(fault.nth);
  if (nth > 1 && row_of(fault.kind).has(repeats)) rule["skip"] = nth - 1;
  if (nth > 0 && !row_of(fault.kind).has(repeats)) rule["nth"] = nth;
  if (kSignals.has(fault.kind) && fault.target.restartable) rule["restart"] = true;
  rule["action"] = fault.action;
  if (fault.delay_ms != 0 || fault.action == "delay")
    rule["delay_ms"] = fault.delay_ms != 0 ? fault.delay_ms : row_of(Kind::point).delay_ms;
  if (!fault.error.empty() || fault.action.starts_with("answer"))
    rule["error"] = fault.error.empty() ? retriable_error_at(fault) : fault.error;
  return rule;
}

std::string steps_after_rule(const Fault& fault) {
  const std::string& topic = fault.site.topic;
  if (fault.kind == Kind::rebalance)
    return "When it holds the records, call expire_member for the service, and release them.";
  if (fault.kind == Kind::kill_during)
    return absl::StrCat("Release the request, and kill the service ", fault.target.wait_ns / kMillisecond_ns,
                        " ms later.");
  if (fault.kind == Kind::lagging_followers) {
    return "When it holds the request, add a rule that holds replica.fetch for " + topic +
           ". Release the request, call crash_broker for the leader, and remove the second rule.";
  }
  if (fault.kind == Kind::power_failure)
    return "Release the request. When it is written, call power_off and restart_broker for the leader.";
  const std::int64_t outage_s = fault.outage_ns() / kSecond_ns;
  if (row_of(fault.kind).has(repeats) && outage_s > 0)
    return absl::StrCat("Remove the rule when the service gives up, or after ",
                        Retries::kLongest_ns / kSecond_ns, " s.");
  if (fault.kind == Kind::broker_outage) return "Do not restart the broker.";
  if (fault.kind == Kind::host_failure) return "Let the session of the killed instance expire by itself.";
  if (fault.kind == Kind::cluster_outage) {
    return absl::StrCat(
        "When it holds the request, call close_port for every broker. Release the request, and "
        "call open_port ",
        outage_s, " s later.");
  }
  if (fault.kind == Kind::rolling_restart)
    return "Release the request, and call stop_broker and restart_broker for one broker after another.";
  if (fault.kind != Kind::unclean_election) return "";
  return "When it holds the request, call stop_broker for a follower of " + topic +
         ". Release the request, crash the other replicas, restart the follower, and call elect_leader with "
         "unclean.";
}

json::array to_json(const std::vector<Fault>& faults) {
  json::array all;
  for (const Fault& fault : faults) {
    all.emplace_back(json::object{{"kind", static_cast<int>(fault.kind)},
                                  {"stem", fault.stem},
                                  {"nth", static_cast<std::int64_t>(fault.nth)},
                                  {"point", fault.point},
                                  {"action", fault.action},
                                  {"error", fault.error},
                                  {"delay_ms", fault.delay_ms},
                                  {"api", fault.site.api},
                                  {"client_id", fault.site.client_id},
                                  {"topic", fault.site.topic},
                                  {"group", fault.site.group},
                                  {"transactional_id", fault.site.transactional_id},
                                  {"is_service", fault.target.is_service},
                                  {"restartable", fault.target.restartable},
                                  {"main_pid", fault.target.main_pid},
                                  {"target_group", fault.target.group},
                                  {"wait_ns", fault.target.wait_ns},
                                  {"service", fault.moment.service},
                                  {"side", static_cast<int>(fault.moment.side)},
                                  {"effect", static_cast<int>(fault.moment.effect)},
                                  {"step", fault.moment.steps.empty() ? "" : fault.moment.steps[0]},
                                  {"work_number", fault.work_number},
                                  {"what", fault.moment.what},
                                  {"section", fault.place.section},
                                  {"pause_site", static_cast<int>(fault.place.site)},
                                  {"subject", fault.place.subject}});
  }
  return all;
}

std::vector<Fault> faults_from_json(const json::value& value) {
  std::vector<Fault> faults;
  for (const json::value& one : json_access::items(value)) {
    const auto text = [&one](const char* name) { return json_access::text_at(one, name); };
    const auto number = [&one](const char* name) { return json_access::number_at(one, name); };
    faults.push_back(
        {static_cast<Kind>(number("kind")),
         text("stem"),
         static_cast<std::uint64_t>(number("nth")),
         text("point"),
         text("action"),
         text("error"),
         number("delay_ms"),
         {text("api"), text("client_id"), text("topic"), text("group"), text("transactional_id")},
         {json_access::flag_at(one, "is_service"), json_access::flag_at(one, "restartable"),
          static_cast<int>(number("main_pid")), text("target_group"), number("wait_ns")},
         {text("service"), static_cast<Side>(number("side")), static_cast<Effect>(number("effect")),
          text("what")}});
    if (!text("step").empty()) faults.back().moment.steps = {text("step")};
    faults.back().work_number = text("work_number");
    faults.back().place = {text("section"), static_cast<PauseSite>(number("pause_site")), text("subject")};
  }
  return faults;
}

}  // namespace wt::harness::faults
