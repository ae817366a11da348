#include "harness/control/routes.h"

#include "harness/control/route_calls.h"
#include "harness/control/route_plans.h"

namespace wt::harness {
namespace {

using namespace control;  // the plans, in the table below
using cluster::json::object;
using cluster::json::serialize;

ControlCall get_finding(const RouteInput&) {
  return query("finding");
}
ControlCall get_status(const RouteInput&) {
  return query("status");
}
ControlCall get_refusals(const RouteInput&) {
  return query("refusals");
}

ControlCall flush_recording(const RouteInput& input) {
  if (!input.body.empty()) return body_not_wanted(input);
  ControlCall call;
  call.kind = ControlCall::Kind::flush;
  return call;
}

ControlCall list_routes(const RouteInput&) {
  cluster::json::array list;
  for (const Route& route : routes()) {
    object item;
    item["method"] = std::string(route.method);
    item["path"] = std::string(route.path);
    item["help"] = std::string(route.help);
    if (!route.example.empty())
      item["example"] = cluster::json::parse({route.example.data(), route.example.size()});
    list.emplace_back(std::move(item));
  }
  object out;
  out["routes"] = std::move(list);
  ControlCall call;
  call.response.body = serialize(out);
  return call;
}

constexpr Route kRoutes[] = {
    {"GET", "/", "a page to look at, for browsers", "", get_page},
    {"GET", "/v1", "this list", "", list_routes},
    {"GET", "/v1/overview",
     "how all stands, and the events of the story that are new since the change 'after'; requests are "
     "among them from the first time on",
     "", get_overview, true},
    {"GET", "/v1/status", "cluster id, virtual time, whether all is settled, number of connections", "",
     get_status},
    {"GET", "/v1/topics", "all topics", "", list_topics},
    {"POST", "/v1/topics", "create a topic; partitions, replication_factor and configs may be left out",
     R"({"name":"orders","partitions":3,"replication_factor":3,"configs":{"retention.ms":"60000"}})",
     create_topic},
    {"GET", "/v1/topics/{name}", "a topic with its partitions and configs", "", get_topic},
    {"GET", "/v1/topics/{name}/subscriptions", "Pulsar's subscriptions, as the leaders have them", "",
     list_subscriptions},
    {"POST", "/v1/topics/{name}/unload", "other leaders, or the same ones anew: Pulsar's clients come back",
     "", unload_topic},
    {"DELETE", "/v1/topics/{name}", "delete a topic", "", delete_topic},
    {"PATCH", "/v1/topics/{name}/configs", "set configs of a topic; null removes one",
     R"({"retention.ms":"60000"})", set_topic_configs},
    {"PATCH", "/v1/brokers/configs", "set dynamic configs of all brokers; null removes one",
     R"({"log.retention.ms":"60000"})", set_broker_configs},
    {"GET", "/v1/groups", "all groups: kind, state, coordinator", "", list_groups},
    {"GET", "/v1/groups/{id}", "a group with its members and committed offsets", "", get_group},
    {"POST", "/v1/groups/{id}/members/{member}/expire",
     "end the session of one member, named by its member id, client id or instance id", "", expire_member},
    {"GET", "/v1/transactions", "all transactional ids with their transactions", "", list_transactions},
    {"GET", "/v1/transactions/{id}", "state, producer, partitions, and the time that an open one has left",
     "", get_transaction},
    {"POST", "/v1/transactions/{id}/abort",
     "abort the open transaction as if its time were over; its producer is fenced", "", abort_transaction},
    {"GET", "/v1/topics/{name}/partitions/{n}", "leader, epoch, log start, LEO, HW, LSO, ISR, replicas", "",
     get_partition},
    {"POST", "/v1/topics/{name}/partitions/{n}/move",
     "make a broker the leader, or any other one without 'to'", R"({"to":2})", move_leader},
    {"GET", "/v1/topics/{name}/records",
     "records as a committed reader gets them; parameters partition, from, limit, uncommitted", "",
     read_records, true},
    {"POST", "/v1/topics/{name}/records", "write records; the partition is chosen by key, else in turn",
     R"({"records":[{"key":"a","value":"1"},{"value":{"total":3},"partition":0}]})", write_records},
    {"GET", "/v1/clients", "clients inside the simulation, and how much each has left to do", "",
     list_clients},
    {"POST", "/v1/clients",
     "start one: a producer or consumer of Kafka or Pulsar, or an admin (docs/scenarios.md)",
     R"({"name":"shop","kafka_producer":{}})", add_client},
    {"GET", "/v1/clients/{name}", "how much it has to do, and its place in a group", "", get_client},
    {"DELETE", "/v1/clients/{name}", "let it die", "", remove_client},
    {"POST", "/v1/clients/{name}/{word}",
     "send, poll, commit, seek, leave, begin_transaction, commit_transaction, abort_transaction, "
     "send_offset, acknowledge, negative_acknowledge, create_topic, delete_topic, delete_records, "
     "request, run_program, pause, resume",
     R"({"topic":"orders","value":["a","b"]})", order_client},
    {"GET", "/v1/brokers", "all brokers with status and address", "", list_brokers},
    {"POST", "/v1/brokers/{id}/crash", "kill a broker: memory gone, connections broken, port refused", "",
     crash_broker},
    {"POST", "/v1/brokers/{id}/stop", "end a broker as SIGTERM does: others take its leaders over first", "",
     stop_broker},
    {"POST", "/v1/brokers/{id}/restart", "start a broker again, on the same port", "", restart_broker},
    {"POST", "/v1/brokers/{id}/pause", "stop a broker without killing it, as SIGSTOP does", "", pause_broker},
    {"POST", "/v1/brokers/{id}/resume", "let a paused broker go on", "", resume_broker},
    {"POST", "/v1/brokers/{id}/close_port",
     "clients lose their connections to a broker and get no new ones; it stays a leader", "", close_port},
    {"POST", "/v1/brokers/{id}/open_port", "let clients connect again", "", open_port},
    {"POST", "/v1/round_trip", "answers of a broker come so much later; without 'broker' those of all",
     R"({"broker":1,"ms":20})", round_trip},
    {"POST", "/v1/leaders/move", "another leader for every partition, of a topic or without 'topic' of all",
     R"({"topic":"orders"})", move_leaders},
    {"GET", "/v1/coordinators/{type}/{key}", "the coordinator of a group or transaction", "",
     get_coordinator},
    {"POST", "/v1/coordinators/{type}/{key}/move",
     "make a broker the coordinator, or any other one without 'to'", R"({"to":2})", move_coordinator},
    {"POST", "/v1/controller/crash", "kill the controller", "", crash_controller},
    {"POST", "/v1/controller/restart", "start the controller again from its log", "", restart_controller},
    {"POST", "/v1/advance", "jump in virtual time; clients' silence during the jump counts only when asked",
     R"({"ms":900000,"silence_counts":false})", advance},
    {"DELETE", "/v1/advance", "end the jump that another call has begun; time stays where it is", "",
     end_advance},
    {"GET", "/v1/points", "all fault points that a rule may name", "", list_points},
    {"GET", "/v1/rules", "all rules with their hits", "", list_rules},
    {"POST", "/v1/rules", "arm a fault rule (docs/faults.md)",
     R"({"point":"kafka.produce.appended","topic":"orders","action":"crash_leader","once":true})", add_rule},
    {"DELETE", "/v1/rules", "remove all rules", "", remove_rules},
    {"GET", "/v1/rules/{id}", "a rule: passes, hits, what it holds", "", get_rule},
    {"DELETE", "/v1/rules/{id}", "remove a rule and release what it holds", "", remove_rule},
    {"POST", "/v1/rules/{id}/release", "let go what the rule holds now, or the first 'count' of it",
     R"({"count":1})", release_rule},
    {"POST", "/v1/rules/{id}/wait",
     "wait until the rule was hit so often, or holds so many; answers whether it was",
     R"({"hits":1,"timeout_ms":5000})", wait_rule},
    {"GET", "/v1/rules/{id}/wait", "the same with hits, holding and timeout_ms as parameters", "", wait_rule,
     true},
    {"GET", "/v1/wait",
     "wait until a group, partition, subscription or transaction is as wanted: "
     "group=ID&state=Stable&members=1&lag=0, topic=NAME&leo=3, topic=NAME&subscription=NAME&backlog=0, or "
     "transaction=ID&state=CompleteCommit",
     R"({"group":"totals","state":"Stable","members":1,"lag":0,"timeout_ms":5000})", wait_state, true},
    {"GET", "/v1/story", "what happened, as text: requests, rules, how things stand", "", get_story},
    {"GET", "/v1/requests",
     "requests that were seen; parameters api, broker, client_id, group, connection, after, limit", "",
     list_requests, true},
    {"POST", "/v1/requests", "list requests from now on, the last 'limit', or no more",
     R"({"on":true,"limit":10000})", track_requests},
    {"DELETE", "/v1/requests", "forget the requests that were seen", "", clear_requests},
    {"GET", "/v1/api_versions", "the caps on versions of APIs", "", list_api_versions},
    {"POST", "/v1/api_versions", "cap the versions of an API; -1 and -1 take it away",
     R"({"api":"Fetch","min":4,"max":11})", set_api_versions},
    {"DELETE", "/v1/api_versions", "remove a cap, or without 'api' all of them", R"({"api":"Fetch"})",
     reset_api_versions},
    {"POST", "/v1/network", "block, unblock, clog, unclog, heal or latency on the link between two nodes",
     R"({"action":"block","from":"broker-1","to":"controller","both_ways":true})", network},
    {"GET", "/v1/connections", "all connections of clients", "", list_connections},
    {"DELETE", "/v1/connections/{id}", "break a connection", "", reset_connection},
    {"GET", "/v1/refusals", "requests that were answered by closing their connection, and why", "",
     get_refusals},
    {"GET", "/v1/finding", "the invariant that was violated, or null", "", get_finding},
    {"POST", "/v1/recording/flush", "write what was recorded so far", "", flush_recording},
};

}  // namespace

std::span<const Route> routes() {
  return kRoutes;
}

}  // namespace wt::harness
