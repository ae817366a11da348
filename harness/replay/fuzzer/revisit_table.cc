// A reader's position changes, other events follow, and only then a new client looks at it. The drawn clients
// seldom complete that sequence, because their next round replaces the position.
#include <array>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "harness/replay/fuzzer/draft.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::array;
using cluster::json::object;

// A group or a subscription that no other part of the scenario uses.
struct Revisit {
  Draft& draft;
  std::string name;
  Draft::Place place{};
  std::string protocol{};  // These two are for the members of a group, and the consumers of a subscription.
  std::string type{};
  std::string client{};  // The latest one.

  void start_client(const char* kind, object options) {
    client = absl::StrCat(name, "-", draft.plan.steps.size());
    draft.in_background({{"do", "add_client"}, {"name", client}, {kind, std::move(options)}});
  }
  void let_client(object call) const {
    call["client"] = client;
    draft.in_background(std::move(call));
  }
  void let_client_at(const char* word, const Draft::Place& where, object call) const {
    call["do"] = word;
    call["topic"] = where.first;
    call["partition"] = where.second;
    let_client(std::move(call));
  }
  void let_client_take() const {
    let_client({{"do", "poll"}, {"wait_ms", 1'000}, {"count", draft.between(0, 3)}});
  }
  void end_client() const {
    draft.pass(300, 1'500);
    draft.try_to({{"do", "remove_client"}, {"client", client}});
  }
  void ask(const char* api, std::int64_t version, const char* body) const {
    operate(draft, {{"do", "request"},
                    {"api", api},
                    {"version", version},
                    {"group", name},
                    {"body", absl::StrReplaceAll(body, {{"$G", name},
                                                        {"$T", place.first},
                                                        {"$P", absl::StrCat(place.second)},
                                                        {"$N", absl::StrCat(draft.between(0, 3))}})},
                    {"wait_ms", 1'000}});
    draft.pass(100, 400);
  }
  array topics() const { return array(1, cluster::json::value(place.first)); }
};

void write_for_revisit(Revisit& revisit) {
  Draft& draft = revisit.draft;
  for (std::int64_t left = draft.between(1, 3); left > 0; --left) {
    object record{{"partition", revisit.place.second}, {"key", draft.word_of("apple pear plum")}};
    record["value"] = absl::StrCat(revisit.name, "-", draft.plan.steps.size());
    object call{{"do", "write_records"}, {"topic", revisit.place.first}};
    call["records"] = array(1, record);
    draft.in_background(std::move(call));
    draft.pass(20, 100);
  }
}

// --- groups ---

void set_revisited_offsets(Revisit& revisit) {
  Draft& draft = revisit.draft;
  revisit.start_client("kafka_consumer", {{"group", revisit.name}});
  for (std::int64_t left = draft.between(1, 3); left > 0; --left) {
    const Draft::Place place = draft.one_in(3) ? draft.place() : revisit.place;
    revisit.let_client_at("seek", place, {{"offset", draft.between(0, 6)}});
    revisit.let_client({{"do", "commit"}});
  }
  revisit.end_client();
}

void join_revisited_group(Revisit& revisit) {
  revisit.start_client(
      "kafka_consumer",
      {{"group", revisit.name}, {"topics", revisit.topics()}, {"protocol", revisit.protocol}});
  revisit.let_client_take();
  revisit.let_client({{"do", "commit"}});
}

void change_revisited_group(Revisit& revisit) {
  Draft& draft = revisit.draft;
  if (draft.one_in(2)) {
    join_revisited_group(revisit);
    revisit.let_client({{"do", "leave"}});
    revisit.end_client();
    if (draft.one_in(2)) return;
  }
  set_revisited_offsets(revisit);
  if (!draft.one_in(3)) return;
  draft.one_in(2)
      ? revisit.ask("DeleteGroups", 2, R"({"groupsNames":["$G"]})")
      : revisit.ask("OffsetDelete", 0,
                    R"({"groupId":"$G","topics":[{"name":"$T","partitions":[{"partitionIndex":$P}]}]})");
}

void look_at_revisited_group(Revisit& revisit) {
  Draft& draft = revisit.draft;
  draft.one_in(2)
      ? revisit.ask("OffsetFetch", draft.between(2, 7), R"({"groupId":"$G","topics":null})")
      : revisit.ask("OffsetFetch", draft.between(8, 9),
                    R"({"groups":[{"groupId":"$G","topics":[{"name":"$T","partitionIndexes":[$P]}]}]})");
  if (draft.one_in(2)) return join_revisited_group(revisit);
  revisit.start_client("kafka_consumer", {{"group", revisit.name}});
  revisit.let_client_at("poll", revisit.place, {});
}

// --- share groups ---

void join_revisited_share_group(Revisit& revisit) {
  revisit.start_client("kafka_share_consumer", {{"group", revisit.name},
                                                {"topics", revisit.topics()},
                                                {"max_poll_records", revisit.draft.between(1, 4)}});
  revisit.let_client_take();
  revisit.let_client({{"do", "acknowledge"}});
}

void change_revisited_share_group(Revisit& revisit) {
  Draft& draft = revisit.draft;
  const bool has_member = !draft.one_in(3);
  if (has_member) {
    join_revisited_share_group(revisit);
    revisit.let_client({{"do", "leave"}});
    revisit.end_client();
  }
  for (std::int64_t left = draft.between(0, 1) + (has_member ? 0 : 1); left > 0; --left)
    revisit.ask(
        "AlterShareGroupOffsets", 0,
        R"({"groupId":"$G","topics":[{"topicName":"$T","partitions":[{"partitionIndex":$P,"startOffset":$N}]}]})");
  if (draft.one_in(6))
    revisit.ask("DeleteShareGroupOffsets", 0, R"({"groupId":"$G","topics":[{"topicName":"$T"}]})");
}

void look_at_revisited_share_group(Revisit& revisit) {
  revisit.ask("DescribeShareGroupOffsets", revisit.draft.between(0, 1),
              R"({"groups":[{"groupId":"$G","topics":[{"topicName":"$T","partitions":[$P]}]}]})");
  if (revisit.draft.one_in(2)) join_revisited_share_group(revisit);
}

// --- subscriptions ---

// A consumer that would begin at the end shows whether its subscription has survived.
void use_revisited_subscription(Revisit& revisit) {
  Draft& draft = revisit.draft;
  revisit.start_client("pulsar_consumer", {{"topic", revisit.place.first},
                                           {"subscription", revisit.name},
                                           {"type", revisit.type},
                                           {"initial_position", draft.word_of("earliest latest")}});
  draft.pass(100, 400);
  if (draft.one_in(2)) write_for_revisit(revisit);
  revisit.let_client_take();
  object acknowledge{{"do", "acknowledge"}};
  if (!revisit.type.ends_with("Shared") && draft.one_in(2)) acknowledge["cumulative"] = true;
  revisit.let_client(std::move(acknowledge));
}

void change_revisited_subscription(Revisit& revisit) {
  Draft& draft = revisit.draft;
  use_revisited_subscription(revisit);
  if (draft.one_in(2)) {
    object call{{"do", "pulsar_command"}, {"partition", revisit.place.second}};
    call["command"] = draft.word_of("SEEK SEEK SEEK UNSUBSCRIBE");
    if (call.at("command") == "SEEK") call["entry"] = draft.between(0, 8);
    revisit.let_client(std::move(call));
  }
  revisit.end_client();
}

struct ReaderRow {
  std::uint64_t weight;
  Needs needs;
  void (*change)(Revisit&);
  void (*look)(Revisit&);
};

constexpr auto kReaderRows = std::to_array<ReaderRow>({
    {3, Needs::nothing, change_revisited_group, look_at_revisited_group},
    {2, Needs::nothing, change_revisited_share_group, look_at_revisited_share_group},
    {10, Needs::pulsar, change_revisited_subscription, use_revisited_subscription},
});

// --- the events in between ---

void move_leaders_before_revisit(Revisit& revisit) {
  revisit.draft.in_background({{"do", "move_leaders"}, {"reopen", revisit.draft.one_in(3)}});
}

void restart_broker_before_revisit(Revisit& revisit) {
  Draft& draft = revisit.draft;
  const std::int64_t broker = draft.broker();
  draft.try_to({{"do", draft.word_of("crash_broker stop_broker")}, {"broker", broker}});
  draft.pass(1, 200);
  draft.try_to({{"do", "restart_broker"}, {"broker", broker}});
}

void trim_before_revisit(Revisit& revisit) {
  operate(revisit.draft, {{"do", "delete_records"},
                          {"topic", revisit.place.first},
                          {"partition", revisit.place.second},
                          {"offset", revisit.draft.between(1, 4)}});
}

void compact_before_revisit(Revisit& revisit) {
  revisit.draft.in_background({{"do", "compact_topic"}, {"topic", revisit.place.first}});
}

// Its name begins with that of the first reader.
void change_neighbour_before_revisit(Revisit& revisit) {
  Revisit neighbour = revisit;
  absl::StrAppend(&neighbour.name, "-", revisit.draft.plan.steps.size());
  revisit.draft.row_of(kReaderRows).change(neighbour);
}

struct InterludeRow {
  std::uint64_t weight;
  Needs needs;
  void (*happen)(Revisit&);
};

constexpr auto kInterludeRows = std::to_array<InterludeRow>({
    {8, Needs::nothing, move_leaders_before_revisit},
    {3, Needs::nothing, restart_broker_before_revisit},
    {3, Needs::nothing, write_for_revisit},
    {2, Needs::nothing, trim_before_revisit},
    {2, Needs::nothing, change_neighbour_before_revisit},
    {1, Needs::pulsar, compact_before_revisit},
});

}  // namespace

void add_revisit(Draft& draft) {
  // The change should be confirmed, which the earlier faults might prevent.
  draft.try_to({{"do", "remove_rules"}});
  Revisit revisit{.draft = draft, .name = absl::StrCat("revisited-", draft.plan.steps.size())};
  revisit.place = draft.has_pulsar ? draft.first_place() : draft.place();
  // A classic member can wait for a lost JoinGroup for longer than the judge of Pulsar's clients does.
  revisit.protocol = draft.word_of(draft.has_pulsar ? "consumer" : "classic consumer");
  revisit.type = draft.word_of("Exclusive Shared Failover Key_Shared");
  const ReaderRow& reader = draft.row_of(kReaderRows);
  write_for_revisit(revisit);
  reader.change(revisit);
  for (std::int64_t left = draft.between(1, 3); left > 0; --left) {
    draft.row_of(kInterludeRows).happen(revisit);
    draft.pass(100, 600);
  }
  reader.look(revisit);
  draft.pass(500, 1'500);
}

}  // namespace wt::harness::fuzzer
