// A random scenario in the making. Its parts are rows of tables, of which each seed uses only a few, so that
// they meet each other. To test something new, add a row.
#pragma once

#include <cstdint>
#include <deque>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/replay/scenario/scenario.h"
#include "sim/kernel/random.h"

namespace wt::harness::fuzzer {

struct Draft;
struct DrawnClient;

// What a row needs of its scenario.
enum class Needs : std::uint8_t {
  nothing,
  shared_log,
  replicated_log,
  losses,
  pulsar,
  pulsar_schemas,
  bookies,
  quorum,
  registry,
  members_on_shared_log,
  share_group,
  transactions,
  pulsar_compaction
};

struct ClientRow {
  std::uint64_t weight;
  Needs needs;
  // Fills in the client's options. It is null for commands that need no client.
  void (*configure)(Draft&, DrawnClient&);
  // Returns the operations of one round of its work.
  cluster::json::array (*round)(Draft&, DrawnClient&);
  // Rules aim at the fault points with these prefixes, and at these Kafka APIs. Spaces separate them.
  std::string_view points;
  std::string_view apis = {};
  // At these points a broker has checked a request of the client, but has not yet stored its effect.
  std::string_view windows = "metadata.cas metadata.list append. open.";
};

struct DrawnClient {
  std::string name;
  const ClientRow* row = nullptr;
  cluster::json::object options{};  // The fields of `add_client`.
  std::string group{};
  std::string transactional_id{};
  bool may_repeat = true;  // Whether a program, which retries until it succeeds, can run its rounds.
  std::deque<cluster::json::object> unfinished{};  // The rest of its round.
};

struct FaultRow {
  std::uint64_t weight;
  Needs needs;
  void (*strike)(Draft&);
};

struct Draft {
  using Place = std::pair<std::string, std::int64_t>;
  static constexpr std::int64_t kBrokers = 3;

  bool one_in(std::uint64_t times) { return random.below(times) == 0; }
  std::int64_t between(std::int64_t low, std::int64_t high) { return random.between(low, high); }
  template <class Items>
  auto& any(Items& items) {
    return items[random.below(std::size(items))];
  }
  // Returns one of the words, which spaces separate.
  std::string word_of(std::string_view words);
  bool has(Needs needs) const;
  // Some row must be possible.
  template <class Rows>
  const auto& row_of(const Rows& rows) {
    std::uint64_t total = 0;
    for (const auto& row : rows) total += has(row.needs) ? row.weight : 0;
    std::uint64_t left = random.below(total);
    auto row = rows.begin();
    for (; !has(row->needs) || left >= row->weight; ++row) left -= has(row->needs) ? row->weight : 0;
    return *row;
  }
  std::int64_t broker() { return between(1, kBrokers); }
  // Half of the draws give a partition of the first topic, which is that of Pulsar's clients.
  Place place() { return one_in(2) ? first_place() : any(places); }
  Place first_place();
  // Returns a time near those of the records so far.
  std::int64_t timestamp_ms();

  scenario::Step& add(cluster::json::object call);
  void try_to(cluster::json::object call) { add(std::move(call)).may_fail = true; }
  void in_background(cluster::json::object call);
  void pass(std::int64_t least_ms, std::int64_t most_ms);
  cluster::json::object& cluster_map(const char* name);

  RandomStream random;
  bool is_replicated = false;
  bool has_pulsar = false;
  bool has_pulsar_schemas = false;
  bool has_registry = false;
  bool has_pulsar_compaction = false;
  bool has_transactions = false;
  bool has_members = false;
  bool has_share_group = false;
  bool permits_losses = false;      // Otherwise the faults stay within what Kafka promises to survive.
  std::int64_t fragile_broker = 1;  // Then only its disk loses data.
  bool has_pipelines = false;
  bool has_own_timestamps = false;
  bool has_tombstones = false;
  bool repeats_values = false;
  bool has_coincidences = false;
  std::string usual_protocol{};
  std::string usual_subscription{};
  scenario::Scenario plan{};
  std::int64_t elapsed_ms = 0;
  std::vector<Place> places{};
  std::set<std::string> compacted{};
  std::vector<const ClientRow*> client_rows{};
  std::vector<const FaultRow*> fault_rows{};
  std::deque<DrawnClient> clients{};
  std::set<std::string> side_topics{};  // Faults create and delete these.
  bool has_wiped_bookie = false;
  int open_faults = 0;
};

// cluster_table.cc: the options, limits and topics. It needs the rows of the clients.
void draw_cluster(Draft& draft);

// client_table.cc
void choose_client_rows(Draft& draft);
void add_drawn_client(Draft& draft, const ClientRow& row);
// The client does a whole round at once. If it is a Kafka producer, it gives up each request after
// `patience_ms`.
void add_hasty_client(Draft& draft, const ClientRow& row, std::int64_t patience_ms);
// The client does some rounds, or a part of one.
void take_turn(Draft& draft, DrawnClient& client);
// The client does the next operation of its round, and no more.
void take_step(Draft& draft, DrawnClient& client);
// The new client has the group, the transactional id or the subscription of the other.
void add_successor(Draft& draft, const DrawnClient& other, void (*begin)(Draft&, DrawnClient&) = take_turn);
// The client does the rest of its round, or a whole one.
void finish_round(Draft& draft, DrawnClient& client);
void finish_clients(Draft& draft);

// request_table.cc: these return one call.
cluster::json::object draw_kafka_request(Draft& draft);
cluster::json::object draw_registry_request(Draft& draft);
std::string draw_avro_schema(Draft& draft);

// fault_table.cc
void choose_fault_rows(Draft& draft);
void add_drawn_rule(Draft& draft, std::string action = "");
// Draws a point with one of these prefixes, and an action unless the point has the given one.
cluster::json::object draw_rule(Draft& draft, std::string_view prefixes, std::string action = "");
// A new admin client makes the call.
void operate(Draft& draft, cluster::json::object call);
// A new producer sends a few batches, and soon gives up.
void write_early(Draft& draft, const std::string& topic, std::int64_t partition);
// Time passes, at times for longer than any timeout, while clients work.
void let_clients_work(Draft& draft);

// coincidence_table.cc
void add_coincidence(Draft& draft);

// takeover_table.cc: a command, and then another client or leader that must keep its effect.
void add_takeover(Draft& draft);

// revisit_table.cc: a reader's position changes, other events follow, and a new client looks at it.
void add_revisit(Draft& draft);

// timer_table.cc: shortens some of the timers that delete state, and waits for them.
void let_timers_fire(Draft& draft);

}  // namespace wt::harness::fuzzer
