// The faults and the pauses of a random scenario, and what an operator does meanwhile.
#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "harness/core/journal/json_access.h"
#include "harness/replay/fuzzer/draft.h"
#include "sim/controller/requests.h"
#include "sim/faults/points.h"
#include "sim/faults/rules.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::array;
using cluster::json::object;

struct PauseRow {
  std::uint64_t weight;
  std::int64_t least_ms;
  std::int64_t most_ms;
  Needs needs = Needs::nothing;
};

constexpr auto kPauseRows = std::to_array<PauseRow>({
    {12, 1, 500},
    {6, 1'000, 2'500},    // It outlasts requests, short transactions and a follower's lag.
    {2, 6'500, 8'000},    // It outlasts a member's session, a lock and a call to a store.
    {1, 10'000, 17'000},  // It outlasts a broker's session and long transactions.
});

// The fault mostly ends after a pause, in which another one may strike. Otherwise the judge ends it.
void for_a_while(Draft& draft, object begin, object end) {
  draft.try_to(std::move(begin));
  if (draft.open_faults++ == 0 && draft.one_in(3)) draft.any(draft.fault_rows)->strike(draft);
  --draft.open_faults;
  let_clients_work(draft);
  if (!draft.one_in(6)) draft.try_to(std::move(end));
}

void interrupt(Draft& draft, const std::string& begin, const std::string& end, const object& fields = {}) {
  object first = fields;
  object second = fields;
  first["do"] = begin;
  second["do"] = end;
  for_a_while(draft, std::move(first), std::move(second));
}

void interrupt_broker(Draft& draft, const std::string& begin, const char* end) {
  const bool is_limited = !draft.permits_losses && (begin == "power_off" || begin == "wipe_disk");
  interrupt(draft, begin, end, {{"broker", is_limited ? draft.fragile_broker : draft.broker()}});
}

// --- rules ---

bool can_be_passed(const Draft& draft, const FaultPoint& point) {
  const auto lacks = [&point](FaultNeed need, bool has_it) { return point.needs.has(need) && !has_it; };
  return point.exists_with(draft.is_replicated) && point.exists_with_controllers(draft.has(Needs::quorum)) &&
         !lacks(FaultNeed::bookies, draft.has(Needs::bookies)) &&
         !lacks(FaultNeed::share_groups, draft.has_share_group) &&
         !lacks(FaultNeed::registry, draft.has_registry) && !lacks(FaultNeed::pulsar, draft.has_pulsar);
}

void add_counted_rule(Draft& draft, object call) {
  if (draft.one_in(2)) {
    call["nth"] = draft.between(1, draft.one_in(4) ? 20 : 2);
  } else {
    call["every"] = draft.between(1, 4);
    call["times"] = draft.between(1, 5);
  }
  draft.try_to(std::move(call));
}

object draw_storage_rule(Draft& draft) {
  const char* const points = draft.has(Needs::bookies) ? "metadata.cas objects.put ledgers.add"
                                                       : "metadata.cas metadata.cas objects.put objects.get";
  return draw_rule(
      draft, draft.is_replicated ? "disk.write replica.fetch replica.fetch" : points,
      draft.word_of(draft.is_replicated ? "refuse hold" : "refuse refuse lose_request lose_answer hold"));
}

void delay_follower(Draft& draft) {
  object rule = draw_rule(draft, "replica.fetch replica.fetch isr.alter", "delay");
  if (draft.one_in(2)) rule["broker"] = draft.broker();
  rule["times"] = draft.between(1, 6);
  draft.try_to(std::move(rule));
  take_turn(draft, draft.clients.front());
}

// --- servers and links ---

void move_some_leaders(Draft& draft) {
  if (!draft.one_in(3)) return draft.in_background({{"do", "move_leaders"}, {"reopen", draft.one_in(3)}});
  // The target may be the present leader, whose unfinished work then meets its next epoch.
  const auto [topic, partition] = draft.place();
  draft.in_background({{"do", "move_leader"},
                       {"topic", topic},
                       {"partition", partition},
                       {"to", draft.broker()},
                       {"reopen", true}});
}

void move_some_coordinator(Draft& draft) {
  const DrawnClient& client = draft.any(draft.clients);
  const bool is_group = client.transactional_id.empty() || (!client.group.empty() && draft.one_in(2));
  if (is_group && client.group.empty()) return move_some_leaders(draft);
  draft.in_background({{"do", "move_coordinator"},
                       {"type", is_group ? "group" : "transaction"},
                       {"key", is_group ? client.group : client.transactional_id}});
}

// A leader does not hear of its successor.
void depose_unawares(Draft& draft) {
  const std::string broker = absl::StrCat("broker-", draft.broker());
  draft.try_to({{"do", "clog"}, {"from", "controller"}, {"to", broker}});
  move_some_leaders(draft);
  let_clients_work(draft);
  if (!draft.one_in(4)) draft.try_to({{"do", "unclog"}, {"from", "controller"}, {"to", broker}});
}

// Several brokers lose what they have not flushed, or everything.
void black_out(Draft& draft) {
  const std::int64_t spared = draft.one_in(4) ? draft.broker() : 0;
  for (std::int64_t broker = 1; broker <= Draft::kBrokers; ++broker) {
    if (broker != spared)
      draft.try_to({{"do", draft.word_of("power_off power_off wipe_disk")}, {"broker", broker}});
  }
  draft.pass(1, 300);
  for (std::int64_t broker = 1; broker <= Draft::kBrokers; ++broker) {
    if (broker != spared) draft.try_to({{"do", "restart_broker"}, {"broker", broker}});
  }
  let_clients_work(draft);
}

std::int64_t draw_controller(Draft& draft) {
  return controller::kFirstControllerId + draft.between(0, draft.plan.options.controllers - 1);
}

void cut_link(Draft& draft, std::string one, std::string other) {
  if (draft.one_in(2)) std::swap(one, other);
  const std::string how = draft.word_of("block clog");
  const bool is_mutual = draft.one_in(3);
  if (is_mutual) draft.try_to({{"do", how}, {"from", other}, {"to", one}});
  interrupt(draft, how, "un" + how, {{"from", one}, {"to", other}});
  if (is_mutual) draft.try_to({{"do", "un" + how}, {"from", other}, {"to", one}});
}

void cut_broker_link(Draft& draft) {
  std::string other =
      draft.word_of(draft.is_replicated ? "controller broker-1 broker-2 broker-3"
                                        : "controller metadata-store object-store broker-1 broker-2");
  if (draft.one_in(5)) other = "client-" + draft.any(draft.clients).name;
  if (draft.has(Needs::bookies) && draft.one_in(3))
    other = absl::StrCat("bookie-", draft.between(1, draft.plan.options.bookies));
  cut_link(draft, absl::StrCat("broker-", draft.broker()), std::move(other));
}

void cut_controller_link(Draft& draft) {
  if (!draft.has(Needs::quorum)) return cut_link(draft, "controller", "metadata-log");
  cut_link(draft, draft.one_in(2) ? "controller" : absl::StrCat("controller-", draw_controller(draft)),
           "controllers");
}

void interrupt_controller(Draft& draft) {
  const bool pauses = draft.one_in(3);
  const char* const begin = pauses ? "pause_controller" : "crash_controller";
  if (draft.one_in(2)) add_counted_rule(draft, draw_rule(draft, "controller."));
  if (draft.has(Needs::quorum) && draft.one_in(3))
    draft.try_to({{"do", begin}, {"controller", draw_controller(draft)}});
  if (draft.one_in(2)) move_some_leaders(draft);
  interrupt(draft, begin, pauses ? "resume_controller" : "restart_controller");
}

// Nothing replicates entries again, so only one bookie ever loses them, and only if another has a copy.
void interrupt_bookie(Draft& draft) {
  const std::int64_t bookie = draft.between(1, draft.plan.options.bookies);
  const bool wipes = bookie == 1 && draft.plan.options.ack_quorum > 1;
  if (wipes) draft.has_wiped_bookie = true;
  for_a_while(draft, {{"do", "crash_bookie"}, {"bookie", bookie}, {"lose_data", wipes}},
              {{"do", "restart_bookie"}, {"bookie", bookie}});
}

// --- clients ---

// Mostly returns a client that has a group or a transactional id, whichever is asked for.
DrawnClient& client_with(Draft& draft, std::string DrawnClient::*key) {
  const auto found =
      std::ranges::find_if(draft.clients, [key](const DrawnClient& one) { return !(one.*key).empty(); });
  return found == draft.clients.end() || draft.one_in(4) ? draft.any(draft.clients) : *found;
}

void expire_client(Draft& draft, const DrawnClient& client) {
  if (!client.group.empty())
    draft.try_to({{"do", "expire_member"}, {"group", client.group}, {"member", client.name}});
  if (!client.transactional_id.empty() && (client.group.empty() || draft.one_in(2)))
    draft.in_background({{"do", "abort_transaction"}, {"transaction", client.transactional_id}});
}

// What a broker has begun for a client ends after the client's timeout or expiry, or under the next leader.
void overtake_request_of(Draft& draft, const ClientRow& row) {
  object rule = draw_rule(draft, row.windows, "delay");
  const std::int64_t delay_ms = draft.between(200, 1'500);
  rule["delay_ms"] = delay_ms;
  const bool is_of_store = point_lies_in(json_access::text_at(rule, "point"), FaultComponent::metadata_store);
  const bool is_of_transaction =
      point_lies_in(json_access::text_at(rule, "point"), FaultComponent::transactions);
  // A new leader reads what its predecessor has stored.
  const bool reloads = rule.at("point") == "metadata.list";
  rule["nth"] = draft.between(1, reloads ? 4 : 2);
  draft.try_to(std::move(rule));
  if (reloads) draft.in_background({{"do", "move_leaders"}, {"topic", draft.places.front().first}});
  if (is_of_transaction && !draft.is_replicated && !draft.one_in(3)) {
    add_hasty_client(draft, row, delay_ms / 2);
    return draft.pass(delay_ms / 2, delay_ms);
  }
  add_drawn_client(draft, row);
  take_turn(draft, draft.clients.back());
  draft.pass(10, 200);
  if (is_of_store || draft.one_in(3)) {
    draft.one_in(4) ? depose_unawares(draft) : move_some_leaders(draft);
  } else if (draft.one_in(3)) {
    expire_client(draft, draft.clients.back());
  }
}

void overtake_request(Draft& draft) {
  overtake_request_of(draft, *draft.any(draft.client_rows));
}

void overtake_transaction(Draft& draft) {
  overtake_request_of(draft, *client_with(draft, &DrawnClient::transactional_id).row);
}

void make_zombie(Draft& draft) {
  DrawnClient& client = draft.any(draft.clients);
  take_turn(draft, client);
  draft.pass(1, 10);
  draft.try_to({{"do", "pause_client"}, {"client", client.name}});
  if (draft.one_in(2)) expire_client(draft, client);
  if (!draft.one_in(4)) draft.one_in(3) ? add_drawn_client(draft, *client.row) : add_successor(draft, client);
  let_clients_work(draft);
  draft.try_to({{"do", "resume_client"}, {"client", client.name}});
  take_turn(draft, client);
}

// Two clients take themselves for the same one, mostly with one transactional id.
void add_rival(Draft& draft) {
  DrawnClient& client = client_with(draft, &DrawnClient::transactional_id);
  add_successor(draft, client);
  for (std::int64_t left = draft.between(3, 8); left > 0; --left) {
    draft.pass(1, 400);
    take_turn(draft, draft.one_in(2) ? client : draft.clients.back());
  }
}

void end_client(Draft& draft) {
  const DrawnClient& client = draft.any(draft.clients);
  if (!client.group.empty() && draft.one_in(2)) {
    draft.in_background({{"do", "leave"}, {"client", client.name}});
    draft.pass(1, 300);
  }
  draft.try_to({{"do", "remove_client"}, {"client", client.name}});
  if (!draft.one_in(4)) add_successor(draft, client);
}

// Each successor dies early in its work too, as with an input that crashes its application.
void crash_in_a_loop(Draft& draft) {
  const DrawnClient* client = &client_with(draft, &DrawnClient::group);
  for (std::int64_t left = draft.between(2, 4); left > 0; --left) {
    draft.try_to({{"do", "remove_client"}, {"client", client->name}});
    add_successor(draft, *client, take_step);
    client = &draft.clients.back();
    if (draft.one_in(3)) take_step(draft, draft.clients.back());
    take_turn(draft, draft.clients.front());
    draft.pass(100, 1'200);
  }
}

// The session, the locks and the transaction of a dead client expire while nothing can be stored.
void end_client_in_outage(Draft& draft) {
  const DrawnClient& client = client_with(draft, &DrawnClient::group);
  draft.pass(100, 500);
  draft.try_to({{"do", "remove_client"}, {"client", client.name}});
  draft.try_to(
      draw_rule(draft, draft.has(Needs::bookies) ? "ledgers.add" : "objects.put metadata.cas", "refuse"));
  draft.pass(6'500, 13'000);
  draft.try_to({{"do", "remove_rules"}});
  add_successor(draft, client);
}

// --- the operator ---

void send_request(Draft& draft, const char* api, int version, const std::string& body) {
  operate(draft, {{"do", "request"}, {"api", api}, {"version", version}, {"body", body}, {"wait_ms", 5'000}});
}

// Level 0 of transactions would block the id of each producer that has learnt of level 2.
void update_feature(Draft& draft) {
  const bool is_elr = draft.permits_losses && draft.one_in(2);
  const char* const feature = is_elr ? "eligible.leader.replicas.version" : "transaction.version";
  const bool raises = draft.plan.options.features.contains(feature) != draft.one_in(4);
  send_request(
      draft, "UpdateFeatures", 1,
      absl::StrCat(R"({"featureUpdates":[{"feature":")", feature, R"(","maxVersionLevel":)",
                   (is_elr ? 0 : 1) + (raises ? 1 : 0), R"(,"upgradeType":)", raises ? 1 : 2, "}]}"));
  draft.pass(50, 100);
  add_rival(draft);
}

void unregister_broker(Draft& draft) {
  const std::int64_t broker = draft.permits_losses ? draft.broker() : draft.fragile_broker;
  if (!draft.one_in(3)) draft.try_to({{"do", draft.word_of("crash_broker stop_broker")}, {"broker", broker}});
  send_request(draft, "UnregisterBroker", 0, absl::StrCat(R"({"brokerId":)", broker, "}"));
  let_clients_work(draft);
  draft.try_to({{"do", "restart_broker"}, {"broker", broker}});
}

void add_partition(Draft& draft) {
  const auto [topic, last] = draft.places.back();
  send_request(draft, "CreatePartitions", 3,
               absl::StrCat(R"({"timeoutMs":5000,"topics":[{"name":")", topic, R"(","count":)", last + 2,
                            R"(,"assignments":null}]})"));
  write_early(draft, topic, last + 1);
}

// A partition loses a replica and gets it back, unless that is cancelled.
void reassign_partition(Draft& draft) {
  const auto [topic, partition] = draft.place();
  for (const char* const choices :
       {"[1,2] [2,3] [3,1]", "[1,2,3] [2,3,1] [3,1,2] [2,1] [3,2]", "[1,3,2] [3,2,1] null"}) {
    send_request(draft, "AlterPartitionReassignments", 0,
                 absl::StrCat(R"({"topics":[{"name":")", topic, R"(","partitions":[{"partitionIndex":)",
                              partition, R"(,"replicas":)", draft.word_of(choices), "}]}]}"));
    take_turn(draft, draft.any(draft.clients));
    draft.pass(1, 300);
  }
}

void delete_pulsar_schemas(Draft& draft) {
  draft.try_to({{"do", "pulsar_admin_request"},
                {"method", "DELETE"},
                {"path", "/admin/v2/schemas/public/default/" + draft.places.front().first + "/schema"},
                {"timeout_ms", 300}});
  add_drawn_client(draft, *draft.any(draft.client_rows));
}

// A topic is created while leaders move, after its deletion if it exists.
void create_side_topic(Draft& draft) {
  const std::string name = draft.word_of("fresh fresh again");
  const auto carry_out = [&draft](object call) {
    draft.one_in(2) ? operate(draft, std::move(call)) : draft.in_background(std::move(call));
  };
  if (!draft.side_topics.insert(name).second) {
    carry_out({{"do", "delete_topic"}, {"name", name}});
    draft.pass(1, 200);
  }
  if (draft.one_in(3)) add_counted_rule(draft, draw_rule(draft, "open. metadata."));
  carry_out({{"do", "create_topic"}, {"name", name}, {"partitions", draft.between(1, 3)}});
  for (std::int64_t left = draft.between(0, 3); left > 0; --left) {
    draft.pass(1, 4);
    draft.in_background({{"do", "move_leaders"}, {"topic", name}});
  }
  write_early(draft, name, 0);
}

void trim_log(Draft& draft) {
  const auto [topic, partition] = draft.place();
  operate(draft, {{"do", "delete_records"},
                  {"topic", topic},
                  {"partition", partition},
                  {"offset", draft.between(1, 8)}});
}

void change_capabilities(Draft& draft) {
  const std::int64_t broker = draft.broker();
  for_a_while(draft,
              {{"do", "restart_broker"}, {"broker", broker}, {"capabilities", object{{"new.feature", "on"}}}},
              {{"do", "restart_broker"}, {"broker", broker}});
}

// The next coordinators load logs that have been compacted.
void compact_internal_topics(Draft& draft) {
  for (const char* const topic : {"__consumer_offsets", "__transaction_state"}) {
    draft.in_background({{"do", "set_configs"},
                         {"type", "topic"},
                         {"name", topic},
                         {"configs", object{{"segment.ms", "100"}, {"min.cleanable.dirty.ratio", "0.01"}}}});
  }
  let_clients_work(draft);
  move_some_coordinator(draft);
}

void elect_uncleanly(Draft& draft) {
  draft.in_background({{"do", "elect_leader"}, {"topic", draft.place().first}, {"unclean", true}});
}

// A reset has something to delete only after the clients have worked.
void reset_cluster(Draft& draft) {
  for (DrawnClient& client : draft.clients) {
    take_turn(draft, client);
    draft.pass(1, 200);
  }
  draft.add({{"do", "reset"}});
}

constexpr auto kFaultRows = std::to_array<FaultRow>({
    {8, Needs::nothing, [](Draft& draft) { add_drawn_rule(draft); }},
    {5, Needs::nothing, [](Draft& draft) { add_counted_rule(draft, draw_storage_rule(draft)); }},
    {5, Needs::nothing,
     [](Draft& draft) {
       for_a_while(draft, draw_storage_rule(draft), {{"do", "remove_rules"}});
     }},
    {8, Needs::nothing, [](Draft& draft) { interrupt_broker(draft, "crash_broker", "restart_broker"); }},
    {3, Needs::nothing, [](Draft& draft) { interrupt_broker(draft, "stop_broker", "restart_broker"); }},
    {4, Needs::nothing, [](Draft& draft) { interrupt_broker(draft, "pause_broker", "resume_broker"); }},
    {3, Needs::nothing, [](Draft& draft) { interrupt_broker(draft, "close_port", "open_port"); }},
    {20, Needs::replicated_log, [](Draft& draft) { interrupt_broker(draft, "power_off", "restart_broker"); }},
    {15, Needs::replicated_log, [](Draft& draft) { interrupt_broker(draft, "wipe_disk", "restart_broker"); }},
    {30, Needs::replicated_log, delay_follower},
    {15, Needs::losses, elect_uncleanly},
    {25, Needs::losses, black_out},
    {10, Needs::nothing, move_some_leaders},
    {5, Needs::nothing, move_some_coordinator},
    {4, Needs::nothing, depose_unawares},
    {12, Needs::nothing, overtake_request},
    {15, Needs::pulsar, overtake_request},
    {12, Needs::transactions, overtake_transaction},
    {5, Needs::nothing, cut_broker_link},
    {1, Needs::nothing, cut_controller_link},
    {3, Needs::nothing, interrupt_controller},
    {15, Needs::quorum, cut_controller_link},
    {25, Needs::quorum, interrupt_controller},
    {25, Needs::bookies, interrupt_bookie},
    {30, Needs::registry,
     [](Draft& draft) {
       draft.try_to({{"do", "restart_registry"}});
     }},
    {5, Needs::registry, [](Draft& draft) { interrupt(draft, "pause_registry", "resume_registry"); }},
    {6, Needs::nothing, [](Draft& draft) { add_drawn_client(draft, *draft.any(draft.client_rows)); }},
    {4, Needs::nothing, add_rival},
    {3, Needs::nothing, [](Draft& draft) { expire_client(draft, draft.any(draft.clients)); }},
    {8, Needs::nothing, make_zombie},
    {6, Needs::nothing, end_client},
    {3, Needs::nothing, crash_in_a_loop},
    {15, Needs::share_group, crash_in_a_loop},
    {1, Needs::shared_log, end_client_in_outage},
    {15, Needs::members_on_shared_log, end_client_in_outage},
    {2, Needs::nothing, update_feature},
    {10, Needs::transactions, update_feature},
    {1, Needs::nothing, unregister_broker},
    {2, Needs::nothing, add_partition},
    {3, Needs::nothing, reassign_partition},
    {8, Needs::pulsar_schemas, delete_pulsar_schemas},
    {4, Needs::nothing, create_side_topic},
    {3, Needs::nothing, trim_log},
    {4, Needs::nothing, compact_internal_topics},
    {1, Needs::shared_log, change_capabilities},
    {2, Needs::nothing, reset_cluster},
    {12, Needs::pulsar_compaction, reset_cluster},
});

}  // namespace

object draw_rule(Draft& draft, std::string_view prefixes, std::string action) {
  const std::string prefix = draft.word_of(prefixes);
  std::vector<const FaultPoint*> points;
  for (const FaultPoint& point : kFaultPoints) {
    if (point.name.starts_with(prefix) && can_be_passed(draft, point)) points.push_back(&point);
  }
  if (points.empty())
    return draw_rule(draft, draft.is_replicated ? "disk. replica. isr." : "", std::move(action));
  const FaultPoint& point = *draft.any(points);
  std::vector<std::string_view> actions = fault_actions_at(point);
  std::erase(actions, "observe");
  if (std::ranges::count(actions, action) == 0) action = draft.any(actions);
  object call{{"do", "add_rule"}, {"point", std::string(point.name)}, {"action", action}};
  if (action.starts_with("answer") && point.protocol == FaultProtocol::pulsar)
    call["error"] = "ServiceNotReady";
  if (action.starts_with("answer") && point.protocol == FaultProtocol::registry) call["error_code"] = 500;
  if (action.starts_with("answer") && point.protocol == FaultProtocol::kafka)
    call["error"] =
        draft.word_of("COORDINATOR_NOT_AVAILABLE NOT_LEADER_OR_FOLLOWER REQUEST_TIMED_OUT NETWORK_EXCEPTION");
  if (action == "delay")
    call["delay_ms"] = draft.one_in(3) ? draft.between(1, 100) : draft.between(100, 5'000);
  if (action == "crash_broker") call["to"] = draft.broker();
  return call;
}

void operate(Draft& draft, object call) {
  const std::string name = absl::StrCat("operator-", draft.plan.steps.size());
  draft.try_to({{"do", "add_client"}, {"name", name}, {"kafka_admin", object()}});
  call["client"] = name;
  draft.in_background(std::move(call));
}

// The producer gives up early, because the partition may never come.
void write_early(Draft& draft, const std::string& topic, std::int64_t partition) {
  const std::string name = absl::StrCat("pioneer-", draft.plan.steps.size());
  draft.try_to({{"do", "add_client"},
                {"name", name},
                {"kafka_producer", object{{"request_timeout_ms", 1'000}, {"delivery_timeout_ms", 3'000}}}});
  for (std::int64_t left = draft.between(1, 3); left > 0; --left) {
    draft.in_background({{"do", "send"},
                         {"client", name},
                         {"topic", topic},
                         {"partition", partition},
                         {"key", "apple"},
                         {"value", array(2, cluster::json::value(name + "-%"))}});
    draft.pass(1, 100);
  }
}

void choose_fault_rows(Draft& draft) {
  for (std::int64_t left = draft.between(3, 5); left > 0; --left)
    draft.fault_rows.push_back(&draft.row_of(kFaultRows));
}

void add_drawn_rule(Draft& draft, std::string action) {
  const ClientRow& client = *draft.any(draft.client_rows);
  std::string_view prefixes = draft.one_in(4) ? "" : client.points;
  if (!draft.compacted.empty() && draft.one_in(4)) prefixes = "clean. clean. objects. metadata.";
  object call = draw_rule(draft, prefixes, std::move(action));
  if (point_serves(json_access::text_at(call, "point"), FaultProtocol::kafka, FaultRequest::any) &&
      !client.apis.empty() && !draft.one_in(6))
    call["api"] = draft.word_of(client.apis);
  add_counted_rule(draft, std::move(call));
}

void let_clients_work(Draft& draft) {
  const PauseRow& pause = draft.row_of(kPauseRows);
  for (std::int64_t left = draft.between(0, 2); left > 0; --left) take_turn(draft, draft.any(draft.clients));
  draft.pass(pause.least_ms, pause.most_ms);
}

}  // namespace wt::harness::fuzzer
