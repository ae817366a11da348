// An operation stays unfinished while a fault or an operator strikes its partition. Faults at random times
// seldom meet such a window.
#include <array>

#include "absl/strings/str_cat.h"
#include "harness/replay/fuzzer/draft.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::object;

struct Site {
  std::string topic;
  std::int64_t partition = 0;
  std::int64_t leader = 0;

  object call(const char* word) const { return {{"do", word}, {"topic", topic}, {"partition", partition}}; }
};

void lead_from(Draft& draft, const Site& site, std::int64_t broker) {
  object call = site.call("move_leader");
  call["to"] = broker;
  call["reopen"] = true;
  draft.in_background(std::move(call));
}

void reopen_site(Draft& draft, const Site& site) {
  lead_from(draft, site, site.leader);
}

void move_site(Draft& draft, const Site& site) {
  lead_from(draft, site, (site.leader + draft.between(0, 1)) % Draft::kBrokers + 1);
}

void move_site_and_back(Draft& draft, const Site& site) {
  move_site(draft, site);
  write_early(draft, site.topic, site.partition);
  reopen_site(draft, site);
}

void write_to_site(Draft& draft, const Site& site) {
  take_turn(draft, draft.clients.front());
  if (draft.one_in(2)) write_early(draft, site.topic, site.partition);
}

void let_all_work(Draft& draft, const Site& /*site*/) {
  for (DrawnClient& client : draft.clients) take_turn(draft, client);
}

void add_newcomer(Draft& draft, const Site& /*site*/) {
  add_drawn_client(draft, *draft.client_rows.back());
}

void trim_site(Draft& draft, const Site& site) {
  object call = site.call("delete_records");
  call["offset"] = draft.between(1, 6);
  operate(draft, std::move(call));
}

void clear_site(Draft& draft, const Site& site) {
  draft.in_background({{"do", "clear_topic"}, {"topic", site.topic}});
}

void compact_site(Draft& draft, const Site& site) {
  draft.in_background({{"do", "compact_topic"}, {"topic", site.topic}});
}

void restart_leader(Draft& draft, const Site& site) {
  const bool may_lose = draft.is_replicated && (draft.permits_losses || site.leader == draft.fragile_broker);
  draft.try_to({{"do", draft.word_of(may_lose ? "crash_broker stop_broker power_off wipe_disk"
                                              : "crash_broker stop_broker")},
                {"broker", site.leader}});
  draft.pass(1, 200);
  draft.try_to({{"do", "restart_broker"}, {"broker", site.leader}});
}

void reassign_site(Draft& draft, const Site& site) {
  for (const char* const choices : {"[1,2] [2,3] [3,1]", "[1,2,3] [2,3,1] [3,1,2]"}) {
    object call = site.call("request");
    call["api"] = "AlterPartitionReassignments";
    call["version"] = 0;
    call["wait_ms"] = 5'000;
    call["body"] =
        absl::StrCat(R"({"topics":[{"name":")", site.topic, R"(","partitions":[{"partitionIndex":)",
                     site.partition, R"(,"replicas":)", draft.word_of(choices), "}]}]}");
    operate(draft, std::move(call));
    draft.pass(1, 200);
  }
}

struct WindowRow {
  std::uint64_t weight;
  Needs needs;
  std::string_view points;  // The operation waits at a point with one of these prefixes.
  void (*begin)(Draft&, const Site&);
};

constexpr auto kWindowRows = std::to_array<WindowRow>({
    {6, Needs::shared_log, "append. append. broker.derived. metadata.cas objects.put", write_to_site},
    {8, Needs::replicated_log, "disk.write replica. replica. broker.derived.", write_to_site},
    {2, Needs::nothing, "kafka.produce.", write_to_site},
    {4, Needs::nothing, "open.", reopen_site},
    {3, Needs::shared_log, "metadata.", reopen_site},
    {2, Needs::shared_log, "metadata.cas objects.", trim_site},
    {3, Needs::nothing, "txn.marker. txn.marker. clean. kafka.fetch.", let_all_work},
    {6, Needs::bookies, "ledgers. offload.", write_to_site},
    {8, Needs::share_group, "share.acquired share.acknowledged share.state.call", let_all_work},
    {8, Needs::pulsar, "pulsar.publish. pulsar.ack. pulsar.txn.marker. pulsar.txn.acks metadata.cas",
     let_all_work},
    {8, Needs::pulsar, "metadata.cas", add_newcomer},
    {3, Needs::pulsar, "pulsar.compaction.", compact_site},
});

struct InterruptionRow {
  std::uint64_t weight;
  Needs needs;
  void (*strike)(Draft&, const Site&);
};

constexpr auto kInterruptionRows = std::to_array<InterruptionRow>({
    {8, Needs::nothing, move_site},
    {3, Needs::nothing, reopen_site},
    {3, Needs::nothing, move_site_and_back},
    {5, Needs::nothing, restart_leader},
    {3, Needs::nothing, trim_site},
    {1, Needs::nothing, clear_site},
    {2, Needs::nothing, reassign_site},
    {1, Needs::pulsar, compact_site},
});

}  // namespace

void add_coincidence(Draft& draft) {
  const auto [topic, partition] = draft.has_pulsar ? draft.first_place() : draft.place();
  const Site site{topic, partition, draft.broker()};
  reopen_site(draft, site);
  draft.pass(20, 150);

  const WindowRow& window = draft.row_of(kWindowRows);
  object rule = draw_rule(draft, window.points, "hold");
  rule["topic"] = topic;
  rule["partition"] = partition;
  rule["nth"] = draft.one_in(4) ? 2 : 1;
  draft.try_to(std::move(rule));
  const std::string name = draft.plan.steps.back().name = absl::StrCat("window ", draft.plan.steps.size());
  window.begin(draft, site);
  draft.pass(20, 250);

  // The leader may not hear of what happens to its partition.
  object link{{"do", "clog"}, {"from", "controller"}, {"to", absl::StrCat("broker-", site.leader)}};
  const bool is_deaf = draft.one_in(4);
  if (is_deaf) draft.try_to(link);
  draft.row_of(kInterruptionRows).strike(draft, site);
  if (draft.one_in(2)) let_all_work(draft, site);
  draft.pass(1, 300);
  draft.try_to({{"do", "remove_rule"}, {"rule", name}});
  if (!is_deaf) return;
  draft.pass(1, 300);
  link["do"] = "unclog";
  draft.try_to(std::move(link));
}

}  // namespace wt::harness::fuzzer
