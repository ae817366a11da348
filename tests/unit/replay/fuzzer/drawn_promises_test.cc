// Each operation that a seed draws states what its success promises and forbids, and which anomalies report
// that.
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "harness/check/history/anomaly.h"
#include "harness/core/journal/json_access.h"
#include "harness/replay/fuzzer/campaign.h"
#include "tests/catch.h"

namespace wt::harness::fuzzer::drawn_promises_test {
namespace {

using json_access::text_at;
using Kind = clients::AnomalyKind;

struct Claim {
  std::string sentence;
  std::vector<Kind> checks;
};

struct Row {
  std::string operations;
  Claim promises;
  Claim forbids;
};

std::vector<Row> rows() {
  return {
      {"send, write_records",
       {"The record stays at its position, in order and unchanged.",
        {Kind::lost, Kind::misplaced, Kind::order, Kind::altered}},
       {"A second copy, a refused record, or a write after an exclusive successor.",
        {Kind::duplicate, Kind::refused_read, Kind::unfenced}}},
      {"begin_transaction, commit_transaction",
       {"All of its records, offsets and acknowledgements take effect.",
        {Kind::lost, Kind::torn, Kind::offset, Kind::undone}},
       {"A committed reader gets a record before the commit.", {Kind::early_read}}},
      {"abort_transaction",
       {"Other records stay readable.", {Kind::skipped, Kind::withheld}},
       {"Any of its records, offsets or acknowledgements takes effect.",
        {Kind::aborted_read, Kind::offset, Kind::aborted_ack}}},
      {"poll, seek",
       {"A reader gets every record from its position on.",
        {Kind::skipped, Kind::unseen, Kind::undelivered, Kind::abandoned, Kind::stale}},
       {"A record that nobody sent, or one out of order.",
        {Kind::unsent, Kind::misread, Kind::backwards, Kind::overtaken, Kind::inconsistent}}},
      {"commit, send_offset",
       {"The group keeps the offset.", {Kind::offset}},
       {"A former member sets the group back.", {Kind::rewound}}},
      {"OffsetFetch",
       {"A rightful coordinator returns the last confirmed offset.", {Kind::offset}},
       {"An offset that nobody has committed.", {Kind::offset}}},
      {"transform",
       {"Each input has a committed output.", {Kind::unprocessed}},
       {"An input has two.", {Kind::reprocessed}}},
      {"acknowledge, negative_acknowledge",
       {"What is not acknowledged is still delivered.", {Kind::undelivered, Kind::abandoned}},
       {"What is acknowledged comes again, or counts in two transactions.",
        {Kind::undone, Kind::redelivered, Kind::reprocessed}}},
      {"add_client, leave, CLOSE",
       {"The remaining clients get the remaining records.",
        {Kind::unseen, Kind::undelivered, Kind::abandoned}},
       {"A replaced client writes or commits.", {Kind::unfenced, Kind::rewound, Kind::aborted_read}}},
      {"SEEK, UNSUBSCRIBE, GET_LAST_MESSAGE_ID",
       {"The position is not before its target or a delivered message.", {Kind::position}},
       {"A wanted message is passed over, or an id names none.", {Kind::position, Kind::undelivered}}},
      {"compact_topic",
       {"The last message of each key stays.", {Kind::undelivered, Kind::stale}},
       {"A compacted read has a replaced message.", {Kind::uncompacted}}},
      {"delete_records, clear_topic",
       {"The log starts at the offset, also under the next leader of a shared log.", {Kind::unapplied}},
       {"A later record goes.", {Kind::lost}}},
      {"reset",
       {"Later records stay.", {Kind::lost}},
       {"An earlier record is read afterwards.", {Kind::uncleared}}},
      {"create_topic, CreatePartitions",
       {"The metadata log has the partitions.", {Kind::unapplied}},
       {"The topic shrinks, or goes without a request.", {Kind::unapplied, Kind::lost}}},
      {"delete_topic",
       {"The metadata log lacks the topic.", {Kind::unapplied}},
       {"Another topic or a successor loses records.", {Kind::lost}}},
      {"set_configs",
       {"The metadata log has the value.", {Kind::unapplied}},
       {"A record goes that no value lets go.", {Kind::lost}}},
      {"AlterPartitionReassignments, UnregisterBroker",
       {"The metadata log has the change.", {Kind::unapplied}},
       {"Committed records go or differ.", {Kind::lost, Kind::diverged}}},
      {"UpdateFeatures",
       {"The metadata log has the level.", {Kind::unapplied}},
       {"The level changes without a request.", {Kind::unapplied}}},
      {"OffsetDelete, DeleteGroups",
       {"The offsets stay deleted.", {Kind::offset}},
       {"Another group or partition loses its offset.", {Kind::offset}}},
      {"AlterShareGroupOffsets, DeleteShareGroupOffsets, DescribeShareGroupOffsets",
       {"The change lasts, and other groups keep their state.",
        {Kind::unapplied, Kind::redelivered, Kind::abandoned}},
       {"A start offset that no request and no member explains.", {Kind::response}}},
      {"ListOffsets, OffsetForLeaderEpoch, Fetch",
       {"An offset covers what clients knew before.", {Kind::response}},
       {"An offset beyond the appends, the trims or an open transaction.", {Kind::response}}},
      {"DescribeProducers, DescribeTransactions, ListTransactions",
       {"A leader lists each open transaction.", {Kind::response}},
       {"A commit for which nobody has asked.", {Kind::response}}},
      {"DescribeTopicPartitions, DescribeLogDirs",
       {"A leader is in its ISR.", {Kind::response}},
       {"Two leaders in one epoch, or a log that is listed twice.", {Kind::response}}},
      {"ListGroups, DescribeGroups, ConsumerGroupDescribe, StreamsGroupDescribe, ShareGroupDescribe",
       {"A list obeys its filters.", {Kind::response}},
       {"A group, an instance or an owner appears twice.", {Kind::response}}},
      {"GET_OR_CREATE_SCHEMA, POST subjects, GET subjects, GET schemas",
       {"A schema keeps its id and its version.", {Kind::schema}},
       {"Two schemas share one, or an incompatible one is taken.", {Kind::schema}}},
      {"POST compatibility, PUT config",
       {"Later requests follow the level.", {Kind::schema}},
       {"A compatible schema is refused.", {Kind::schema}}},
      {"DELETE subjects, DELETE admin",
       {"The versions are gone.", {Kind::schema}},
       {"Their numbers are used again.", {Kind::schema}}},
  };
}

// These promise nothing themselves. Every promise above must hold in spite of them.
constexpr const char* kFaultsAndSteps =
    "advance judge run_program add_rule remove_rule remove_rules block unblock clog unclog close_port "
    "open_port crash_broker stop_broker restart_broker pause_broker resume_broker power_off wipe_disk "
    "crash_bookie restart_bookie crash_controller restart_controller pause_controller resume_controller "
    "restart_registry pause_registry resume_registry pause_client resume_client remove_client expire_member "
    "move_leader move_leaders move_coordinator elect_leader";

std::string operation_of(const cluster::json::object& call) {
  const std::string word = text_at(call, "do");
  const std::string path = text_at(call, "path");
  if (!path.empty()) return text_at(call, "method") + " " + path.substr(1, path.find('/', 1) - 1);
  if (word == "request") return text_at(call, "api");
  return word == "pulsar_command" ? text_at(call, "command") : word;
}

TEST_CASE("every drawn operation has a promise and a prohibition, and a check for each") {
  std::set<std::string> drawn;
  for (std::uint64_t seed = 1; seed <= 800; ++seed) {
    const Trial trial = seed % 4 == 0 ? replicated_trial(seed) : random_trial(seed);
    for (const scenario::Step& step : trial.scenario.steps) {
      if (!step.looks()) drawn.insert(operation_of(step.call));
      for (const auto& one : json_access::items(json_access::member(step.call, "operations")))
        drawn.insert(operation_of(one.as_object()));
    }
  }
  for (const auto name : absl::StrSplit(kFaultsAndSteps, ' ')) drawn.erase(std::string(name));
  for (const Row& row : rows()) {
    CAPTURE(row.operations);
    for (const Claim& claim : {row.promises, row.forbids})
      CHECK_FALSE((claim.sentence.empty() || claim.checks.empty()));
    for (const auto name : absl::StrSplit(row.operations, ", ")) CHECK(drawn.erase(std::string(name)) == 1);
  }
  for (const std::string& name : drawn) FAIL_CHECK("No row says what " << name << " promises");
}

}  // namespace

}  // namespace wt::harness::fuzzer::drawn_promises_test
