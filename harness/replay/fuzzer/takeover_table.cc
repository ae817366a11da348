// A command is followed at once by a takeover, so that its effect must already be durable and complete.
// Faults at random times seldom come before the next command has repeated or replaced that effect.
#include <array>

#include "absl/strings/str_cat.h"
#include "harness/replay/fuzzer/draft.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::array;
using cluster::json::object;

void tell(Draft& draft, const DrawnClient& client, object call) {
  call["client"] = client.name;
  draft.in_background(std::move(call));
}

void ask_coordinator(Draft& draft, const char* api, const std::string& group, const std::string& body) {
  operate(draft, {{"do", "request"},
                  {"api", api},
                  {"version", 0},
                  {"group", group},
                  {"body", body},
                  {"wait_ms", 1'000}});
}

// --- commands ---

void move_subscription(Draft& draft, DrawnClient& client) {
  if (!client.options.contains("pulsar_consumer")) return finish_round(draft, client);
  tell(draft, client, {{"do", "poll"}, {"wait_ms", 300}, {"count", draft.between(0, 3)}});
  if (draft.one_in(2)) tell(draft, client, {{"do", "acknowledge"}});
  object call{{"do", "pulsar_command"},
              {"command", draft.word_of("SEEK SEEK SEEK UNSUBSCRIBE")},
              {"partition", draft.first_place().second}};
  if (call.at("command") == "SEEK") call["entry"] = draft.between(0, 6);
  tell(draft, client, std::move(call));
}

void trim_partition(Draft& draft, DrawnClient& /*client*/) {
  const auto [topic, partition] = draft.place();
  operate(draft, {{"do", "delete_records"},
                  {"topic", topic},
                  {"partition", partition},
                  {"offset", draft.between(1, 6)}});
}

void clear_first_topic(Draft& draft, DrawnClient& /*client*/) {
  draft.in_background({{"do", "clear_topic"}, {"topic", draft.places.front().first}});
}

void compact_first_topic(Draft& draft, DrawnClient& /*client*/) {
  draft.in_background({{"do", "compact_topic"}, {"topic", draft.places.front().first}});
}

// The coordinator refuses this for a group with members.
void delete_offsets(Draft& draft, DrawnClient& client) {
  const std::string group =
      client.options.contains("kafka_consumer") && !client.group.empty() ? client.group : "ledger";
  const auto [topic, partition] = draft.place();
  finish_round(draft, client);
  draft.pass(50, 300);
  if (draft.one_in(2))
    return ask_coordinator(draft, "DeleteGroups", group,
                           absl::StrCat(R"({"groupsNames":[")", group, R"("]})"));
  ask_coordinator(draft, "OffsetDelete", group,
                  absl::StrCat(R"({"groupId":")", group, R"(","topics":[{"name":")", topic,
                               R"(","partitions":[{"partitionIndex":)", partition, "}]}]}"));
}

// The group gets its first member afterwards.
void move_share_group(Draft& draft, DrawnClient& /*client*/) {
  const std::string group = absl::StrCat("moved-", draft.plan.steps.size());
  const auto [topic, partition] = draft.place();
  ask_coordinator(
      draft, "AlterShareGroupOffsets", group,
      absl::StrCat(R"({"groupId":")", group, R"(","topics":[{"topicName":")", topic,
                   R"(","partitions":[{"partitionIndex":)", partition, R"(,"startOffset":1}]}]})"));
  draft.pass(300, 1'200);
  if (draft.one_in(2)) draft.in_background({{"do", "move_leaders"}});
  const object options{{"group", group}, {"topics", array(1, cluster::json::value(topic))}};
  draft.in_background({{"do", "add_client"}, {"name", group}, {"kafka_share_consumer", options}});
}

struct CommandRow {
  std::uint64_t weight;
  Needs needs;
  void (*give)(Draft&, DrawnClient&);
};

constexpr auto kCommandRows = std::to_array<CommandRow>({
    {8, Needs::nothing, finish_round},
    {14, Needs::pulsar, move_subscription},
    {3, Needs::pulsar, compact_first_topic},
    {2, Needs::nothing, trim_partition},
    {1, Needs::nothing, clear_first_topic},
    {3, Needs::nothing, delete_offsets},
    {3, Needs::share_group, move_share_group},
});

// --- takeovers ---

void replace_client(Draft& draft, DrawnClient& client) {
  if (!client.options.empty()) draft.try_to({{"do", "remove_client"}, {"client", client.name}});
  add_successor(draft, client);
}

// Both run for a while, as in a rolling upgrade.
void join_client(Draft& draft, DrawnClient& client) {
  add_successor(draft, client);
  take_turn(draft, draft.clients.front());
  draft.pass(100, 600);
  take_turn(draft, draft.clients.back());
  if (!client.options.empty() && draft.one_in(2))
    draft.try_to({{"do", "remove_client"}, {"client", client.name}});
}

void replace_leaders(Draft& draft, DrawnClient& client) {
  draft.in_background({{"do", "move_leaders"}, {"reopen", draft.one_in(3)}});
  draft.pass(20, 300);
  draft.one_in(2) ? replace_client(draft, client) : take_turn(draft, client);
}

void replace_broker(Draft& draft, DrawnClient& client) {
  const std::int64_t broker = draft.broker();
  draft.try_to({{"do", draft.word_of("crash_broker stop_broker")}, {"broker", broker}});
  draft.pass(1, 200);
  draft.try_to({{"do", "restart_broker"}, {"broker", broker}});
  take_turn(draft, client);
}

struct TakeoverRow {
  std::uint64_t weight;
  Needs needs;
  void (*take_over)(Draft&, DrawnClient&);
};

constexpr auto kTakeoverRows = std::to_array<TakeoverRow>({
    {4, Needs::nothing, replace_client},
    {3, Needs::nothing, join_client},
    {5, Needs::nothing, replace_leaders},
    {2, Needs::nothing, replace_broker},
});

}  // namespace

void add_takeover(Draft& draft) {
  // The command should be confirmed, which the earlier faults might prevent.
  if (draft.one_in(2)) draft.try_to({{"do", "remove_rules"}});
  if (draft.one_in(2)) add_drawn_client(draft, *draft.client_rows.back());
  DrawnClient& client = draft.one_in(2) ? draft.clients.back() : draft.any(draft.clients);
  draft.row_of(kCommandRows).give(draft, client);
  draft.pass(50, draft.one_in(2) ? 400 : 1'500);
  draft.row_of(kTakeoverRows).take_over(draft, client);
  draft.pass(50, 500);
}

}  // namespace wt::harness::fuzzer
