// A transcript while the replay runs. The readers of commands and of both protocols add to it.
#pragma once

#include <memory>

#include "harness/core/simulation/simulated_cluster.h"
#include "harness/replay/convert/transcript.h"
#include "sim/faults/events.h"
#include "sim/kafka/events.h"
#include "sim/pulsar/events.h"

namespace wt::harness::convert {

using ActionRef = std::list<Action>::iterator;

inline constexpr const char* kUnsentValue = "(never sent)";

class Draft {
 public:
  Draft(SimulatedCluster& simulated, Transcript& transcript)
      : simulated_(simulated), transcript_(transcript) {}

  cluster::Cluster& cluster() { return simulated_.cluster(); }
  bool is_open(ConnectionId connection) { return simulated_.streams().exists(connection); }
  // Simulated clients are known by their commands, so their requests are ignored.
  bool is_real(ConnectionId connection);
  bool is_simulated(const std::string& client) { return simulated_.clients().all().contains(client); }
  void note(const std::string& sentence) { transcript_.notes.insert(sentence); }
  void note_untranslated(const std::string& sentence) { transcript_.untranslated.insert(sentence); }
  // A request has been refused for good, and no action stands for it.
  void see_untranslated_refusal(std::string_view api, std::string_view error);
  void see_lookup_by_time() { transcript_.has_lookup_by_time = true; }
  void see_waiting_request(std::string_view api, std::int32_t broker);
  Moment moment() { return {++sequence_, simulated_.kernel().now()}; }
  void see_http_client() { has_http_clients_ = true; }
  void see_consumer_schema();
  bool has_restarted() const { return !restored_ends_.empty(); }
  // Whether the record at that offset is from before the restart of `serve --data`.
  bool is_restored(const Place& place, std::int64_t offset);

  std::size_t add_client(Client client);
  Client& client(std::size_t index) { return transcript_.clients[index]; }
  // A client has disconnected when all connections that it was seen on are closed.
  void see(std::size_t client, ConnectionId connection);
  bool is_connected(std::size_t client) const { return connections_.contains(client); }
  void leave(std::size_t client);

  // Adds what has happened unasked since the last action: new topics, crashes and disconnections.
  void catch_up();
  ActionRef add(Action action);
  // The action has no effect until it is confirmed.
  ActionRef begin(Action action, ConnectionId connection);
  void confirm(ActionRef action);
  // `error` is empty if a client retries by itself.
  void refuse(ActionRef action, const std::string& error);

  // Adds an operation that the client has given up, because the broker has refused its preparation.
  void add_refused(Action action, const std::string& error);

  // A real client's REST request becomes this command. Topics that appear before its end are its work.
  void begin_request(json::object call, ConnectionId connection);
  // Returns nothing if the connection has no such request.
  std::optional<ActionRef> end_request(ConnectionId connection);

  void on_restored(const Place& place, std::int64_t end_offset);
  void on_connection_end(ConnectionId connection);
  void on_call(std::string_view request);
  void on_response(std::string_view response);
  void on_hit(RuleId rule, std::uint64_t point_hash, FaultAction action);
  void on_operation_end(std::uint64_t operation);
  // Decides by the stored records which of the unanswered sends had an effect.
  void finish();

 private:
  struct Open {
    ActionRef action;
    ConnectionId connection = 0;
    bool is_held = false;
    std::map<RuleId, std::uint64_t> passes{};  // Those of each rule before the action.
  };
  ActionRef append(Action action);
  void close(ActionRef action);
  Detail add_detail(const std::string& subject);
  void keep_hold(RuleId rule, const std::string& point);
  void add_topics();
  void add_crashes();
  bool changes_nothing(const json::object& call);
  void take_response(ActionRef command, const json::object& response);
  void settle_sends();
  void forget_closed_connections();

  SimulatedCluster& simulated_;
  Transcript& transcript_;
  std::uint64_t sequence_ = 0;
  std::map<ConnectionId, bool> is_real_;
  std::map<std::size_t, std::set<ConnectionId>> connections_;
  std::multimap<ConnectionId, std::size_t> clients_;  // The same the other way round.
  std::set<std::pair<std::size_t, ConnectionId>>
      closed_;  // catch_up() has yet to take these from their clients.
  std::list<Open> open_;
  std::map<std::uint64_t, std::list<Open>::iterator> open_by_sequence_;
  std::optional<ActionRef> last_closed_;
  // The latest action, if the cluster may work on after its response: on a transaction's markers, or on the
  // recovery of a failed append.
  std::optional<Open> unfinished_;
  std::optional<ActionRef> executing_;
  std::map<std::uint64_t, ActionRef> pending_;  // By operation.
  std::map<ConnectionId, ActionRef> requests_;
  std::map<RuleId, ActionRef> rules_;
  std::optional<Detail> crash_;     // The latest hit of a rule that kills a process.
  std::map<RuleId, Detail> holds_;  // The rules that have held a step of the cluster.
  std::map<std::pair<Uuid, std::int32_t>, std::int64_t> restored_ends_;
  std::set<std::string> commands_;
  controller::ImagePtr image_;
  std::set<std::string> topics_;
  std::set<std::int32_t> dead_brokers_;
  bool has_http_clients_ = false;  // They can create topics through Pulsar's admin API.
};

// A client may use an id again before it has the response, and a broker responds to those in order.
template <class Key, class Value>
auto extract_oldest(std::multimap<Key, Value>& open, const Key& id) {
  const auto [oldest, end] = open.equal_range(id);
  return oldest == end ? typename std::multimap<Key, Value>::node_type() : open.extract(oldest);
}

// These add the requests of real clients to the draft, for as long as the result exists.
std::unique_ptr<Observer> watch_kafka_clients(Draft& draft);
std::unique_ptr<Observer> watch_pulsar_clients(Draft& draft);

// Returns the command for a rule that does once what `rule` did at its hit number `hits`.
json::object rule_for_one_hit(const FaultRule& rule, std::uint64_t hits, FaultAction action);
bool is_inside_write(std::uint64_t point_hash);

// Reads the list `records` of a command or a response.
Records records_in(const json::object& from, const std::string& topic);

}  // namespace wt::harness::convert
