#include "harness/replay/convert/transcript.h"

#include "harness/core/secrets/logins.h"
#include "harness/core/secrets/names.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_join.h>

#include <algorithm>

#include "harness/core/diagnosis/mismatches.h"
#include "harness/core/simulation/replay_session.h"
#include "harness/host/config/named_options.h"
#include "harness/replay/convert/draft.h"
#include "harness/replay/convert/http_clients.h"
#include "harness/replay/convert/run_troubles.h"
#include "harness/replay/convert/wire_tap.h"
#include "harness/replay/scenario/scenario.h"
#include "harness/replay/scenario/schema.h"
#include "sim/cluster/option_table.h"
#include "sim/cluster/subscriptions.h"
#include "sim/config/catalog.h"
#include "sim/controller/names.h"
#include "sim/network/events.h"

namespace wt::harness::convert {
namespace {

class DraftObserver final : public Observer {
 public:
  explicit DraftObserver(Draft& draft) : draft_(draft) {}

  void on_operation_end(const events::OperationEnd& end) override { draft_.on_operation_end(end.operation); }
  void on_connection_end(const events::ConnectionEnd& end) override {
    draft_.on_connection_end(end.connection);
  }
  void on_log_restored(const events::LogRestored& event) override {
    draft_.on_restored({event.leader.identity().topic, event.leader.identity().index},
                       event.leader.log_end_offset());
  }
  void on_fault_hit(const events::FaultHit& hit) override {
    draft_.on_hit(hit.fault.rule, hit.site.point->hash, hit.fault.action);
  }

 private:
  Draft& draft_;
};

// The addresses of plaintext listeners mean nothing to simulated clients.
bool has_only_plain_listeners(const json::object& security_configs) {
  return std::ranges::all_of(security_configs, [&security_configs](const auto& config) {
    const std::string key(cluster::key_of(config));
    const std::string value = absl::AsciiStrToUpper(text_at(security_configs, key));
    return (key == "listeners" || key == "advertised.listeners" || key == "listener.security.protocol.map") &&
           !absl::StrContains(value, "SSL") && !absl::StrContains(value, "SASL");
  });
}

// A scenario shortens some waits of groups, so it must name Kafka's defaults if the recording has had those.
void put_group_configs(std::map<std::string, std::int64_t> recorded, const json::object& usual,
                       json::object& configs) {
  for (const auto& field : usual) {
    const std::string key(cluster::key_of(field));
    if (const config::Def* const def = config::find_coordinator_def(key))
      recorded.try_emplace(key, def->default_number);
  }
  for (const auto& [key, value] : recorded) {
    if (member(usual, key) != value) configs[key] = std::to_string(value);
  }
}

// Only what differs from the defaults of a scenario is written.
void describe_cluster(const cluster::ClusterOptions& options, Transcript& out) {
  if (!options.link_latency.is_zero()) out.cluster["real_delays"] = true;
  const json::object usual = cluster::parse_answer(cluster::to_json(*scenario::options_of(out.cluster)));
  // Timestamps in commands and requests, and so retention, count from the date.
  if (const std::string date = date_text(options.epoch_ns);
      options.epoch_ns != kDefaultEpoch_ns && parse_date(date).ok())
    out.cluster["date"] = date;
  const std::set<std::string> implied = {"epoch_ns", "pulsar",         "registry",         "cluster_id",
                                         "warnings", "static_configs", "scram_credentials"};
  const json::object recorded = cluster::parse_answer(cluster::to_json(options));
  // The recording of an earlier release has its secrets.
  json::object configs;
  for (const auto& [name, value] : secrets::with_stand_ins(options).static_configs) {
    if (!value.empty() || !secrets::is_secret_name(name)) configs[name] = value;
  }
  std::vector<std::string> missing;
  for (const auto& option : recorded) {
    const std::string name(cluster::key_of(option));
    if (implied.contains(name) || option.value() == member(usual, name)) continue;
    const auto row = std::ranges::find(cluster::option_rows(), name, &cluster::OptionRow::name);
    if (name == "seed") {
      out.cluster[name] = options.seed;
    } else if (name == "schema_compatibility_strategy") {
      configs["schemaCompatibilityStrategy"] = option.value();
    } else if (name == "group_configs") {
      put_group_configs(options.group_configs, usual.at(name).as_object(), configs);
    } else if (scenario::message_type("Cluster")->FindFieldByName(name) != nullptr) {
      out.cluster[name] = option.value();
    } else if (row != cluster::option_rows().end()) {
      configs[cluster::json_view(row->config.empty() ? row->name : row->config)] =
          row->is_truth ? json::serialize(option.value()) : std::to_string(row->get(options) / row->unit);
    } else if (name != "security_configs" || !has_only_plain_listeners(option.value().as_object())) {
      missing.push_back(name);
    }
  }
  if (!configs.empty()) out.cluster["broker_configs"] = std::move(configs);
  if (!missing.empty())
    out.notes.insert("A scenario cannot set these options of the cluster: " + absl::StrJoin(missing, ", ") +
                     ".");
}

json::object read_page(SimulatedCluster& simulated, const json::object& call) {
  json::object response = cluster::parse_answer(simulated.execute(json::serialize(call)));
  if (!response.contains("pending")) return response;
  const auto operation = number_at<std::uint64_t>(response, "pending");
  simulated.kernel().run_until_condition([&] { return simulated.answered(operation); },
                                         simulated.kernel().now() + kMinute_ns);
  return cluster::parse_answer(
      simulated.query(json::serialize(json::object{{"get", "operation"}, {"id", operation}})));
}

// Returns the records by partition and offset, or nothing if the topic cannot be read.
std::optional<Records> read_all_pages(SimulatedCluster& simulated, const json::object& call) {
  Records records;
  for (std::vector<json::object> calls = {call}; !calls.empty();) {
    const json::object page = read_page(simulated, calls.back());
    calls.pop_back();
    if (!page.contains("records")) return std::nullopt;
    for (Record& record : records_in(page, text_at(call, "topic"))) records.push_back(std::move(record));
    for (const json::value& rest : items(member(page, "more"))) {
      json::object& next = calls.emplace_back(call);
      next["partition"] = number_at(rest, "partition");
      next["from"] = number_at(rest, "offset");
    }
  }
  std::ranges::stable_sort(records, {}, &Record::place);
  return records;
}

void read_final_topic(SimulatedCluster& simulated, const std::string& topic, Transcript& out) {
  json::object call{{"do", "read_records"}, {"topic", topic}, {"decode", false}};
  std::optional<Records> committed = read_all_pages(simulated, call);
  if (!committed) {
    out.notes.insert("The topic " + topic + " cannot be read at the end, so nothing is expected of it.");
    return;
  }
  out.logs[topic] = *std::move(committed);
  call["uncommitted"] = true;
  for (Record& record : read_all_pages(simulated, call).value_or(Records()))
    out.stored.push_back(std::move(record));
  const auto subscriptions = cluster::subscriptions_of(simulated.cluster(), topic);
  if (!subscriptions) return;
  for (const cluster::SubscriptionView& view : cluster::taken_together(*subscriptions)) {
    if (view.durable) out.backlogs[{topic, view.name}] = view.backlog;
  }
}

// Records and offsets do not show a held LSO or a missing leader.
void read_troubled_partitions(cluster::Cluster& cluster, Transcript& out) {
  for (const Trouble& trouble : out.troubles) {
    for (const auto& [topic, index] : trouble.partitions) {
      const Place place(topic, index);
      const auto view = cluster.partition(place.first, place.second);
      if (!view || controller::is_internal_topic(place.first)) continue;
      if (trouble.kind == Trouble::Kind::leader && view->leader < 0) {
        out.troubled_partitions[place] = {{"leader", view->leader}};
      } else if (trouble.kind == Trouble::Kind::lso && view->lso < view->hw) {
        out.troubled_partitions[place] = {{"hw", view->hw}, {"lso", view->lso}};
      }
    }
  }
}

void read_final_state(SimulatedCluster& simulated, Transcript& out) {
  read_troubled_partitions(simulated.cluster(), out);
  for (const std::string& group : simulated.cluster().groups()) {
    const std::optional<cluster::GroupView> view = simulated.cluster().group(group);
    if (!view) continue;
    for (const cluster::GroupView::Offset& one : view->offsets)
      out.offsets[group][{one.topic, one.partition}] = one.offset;
  }
  const controller::ImagePtr image = simulated.cluster().image();
  if (image == nullptr) {
    out.notes.insert("No controller runs at the end, so nothing is expected of the topics.");
    return;
  }
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (!controller::is_internal_topic(topic.name)) read_final_topic(simulated, topic.name, out);
  });
}

// The note is about the recording, so it is made before shrinking takes records away.
void note_silent_consumers(Transcript& out) {
  std::set<std::size_t> active;
  for (const Action& action : out.actions) {
    if (action.kind == Action::Kind::poll || action.kind == Action::Kind::commit ||
        action.kind == Action::Kind::start)
      active.insert(action.client.value_or(0));
  }
  for (std::size_t index = 0; index < out.clients.size(); ++index) {
    const Client& client = out.clients[index];
    if (!client.options.contains("topics") || active.contains(index)) continue;
    // A Fetch names no group, so this consumer's records may have been credited to a namesake.
    const std::vector<std::string> topics = json_access::texts_at(client.options, "topics");
    const bool is_in_doubt = std::ranges::any_of(out.actions, [&](const Action& action) {
      return action.kind == Action::Kind::poll && out.clients[*action.client].name == client.name &&
             out.clients[*action.client].kind == "kafka_consumer" &&
             std::ranges::count(topics, action.place.first) > 0;
    });
    out.untranslated.insert(
        "A consumer with the client id " + client.name + " in the group " + text_at(client.options, "group") +
        (is_in_doubt ? " is left out, because its fetches cannot be told apart from others with that id."
                     : " received nothing, and is left out."));
  }
}

// Pulsar routes, redelivers and counts whole entries, so its consumers notice a batch that is split.
void find_whole_batches(Transcript& out) {
  std::set<std::string> subscribed;
  for (const Client& client : out.clients) {
    if (client.kind == "pulsar_consumer") subscribed.insert(text_at(client.options, "topic"));
  }
  for (Action& send : out.actions) {
    if (send.kind != Action::Kind::send || !send.error.empty() || !send.transaction.empty()) continue;
    const json::object& options = out.clients[*send.client].options;
    send.stays_whole = subscribed.contains(send.place.first) && !options.contains("schema") &&
                       !options.contains("access_mode") &&
                       std::ranges::any_of(send.records, [&send](const Record& one) {
                         return one.key != send.records.front().key;
                       });
    if (send.stays_whole) out.whole_batches = out.details.size();
  }
  if (out.whole_batches)
    out.details.emplace_back(
        "A batch is split where its keys change, because `write_records` does not meet what its producer "
        "met.");
}

ReplayResult replay_into(Draft& draft, SimulatedCluster& simulated, const JournalReader& journal,
                         Wire* wire) {
  const auto kafka_watcher = watch_kafka_clients(draft);
  const auto pulsar_watcher = watch_pulsar_clients(draft);
  HttpClients http_clients(draft, simulated);
  Arrivals arrivals(draft);
  const auto tap = wire == nullptr ? nullptr : std::make_unique<WireTap>(draft, arrivals, *wire);
  DraftObserver observer(draft);
  const Observation observation{simulated.kernel().observers(), observer};
  simulated.on_execute([&](std::string_view request) {
    if (tap) tap->on_call(request);
    draft.on_call(request);
  });
  simulated.on_executed([&](std::string_view response) {
    if (tap) tap->on_executed(response);
    draft.on_response(response);
  });
  ReplayOptions watching;
  watching.on_input = [&](const Entry& input) {
    draft.catch_up();
    http_clients.on_input(input);
    if (tap) tap->on_input(input);
    arrivals.on_input(input);
  };
  ReplayResult result = replay_on(simulated, journal, watching);
  draft.catch_up();
  if (tap) tap->finish();
  simulated.on_execute(nullptr);
  simulated.on_executed(nullptr);
  return result;
}

}  // namespace

StatusOr<Transcript> transcribe(const JournalReader& journal, Wire* wire) {
  const StatusOr<cluster::ClusterOptions> options = recorded_options(journal.head());
  if (!options.ok()) return options.status();
  Transcript out;
  out.details = {"",
                 "Consumers commit without joining their groups, because simulated members would get other "
                 "partitions or could not make the same commits.",
                 "Only the final state is expected, because single steps have other results."};
  describe_cluster(*options, out);
  SimulatedCluster simulated(*options);
  Draft draft(simulated, out);
  RunTroubles troubles(simulated.cluster());
  RunIncidents incidents(simulated.cluster());
  const ReplayResult result = replay_into(draft, simulated, journal, wire);
  out.troubles = troubles.finish();
  out.incidents = incidents.finish();
  for (const Trouble& trouble : out.troubles) {
    if (trouble.error == diagnosis::kAdvice)
      out.notes.insert("The scenario is not checked for this advice: " + trouble.text);
  }
  if (!result.complete)
    out.problem = result.problem.empty() && result.difference ? result.difference->text : result.problem;
  if (!result.equal && !result.made_by.empty()) {
    out.notes.insert("Version " + result.made_by +
                     " made the recording. The scenario follows its replay, in which " +
                     to_text(result.responses) + ".");
  }
  out.begin_ns = simulated.kernel().epoch();
  out.end_ns = simulated.kernel().now();
  if (simulated.kernel().finding()) {
    out.violation = simulated.kernel().finding()->check;
  } else {
    read_final_state(simulated, out);
  }
  draft.finish();
  note_silent_consumers(out);
  find_whole_batches(out);
  return out;
}

}  // namespace wt::harness::convert
