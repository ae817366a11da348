#include "harness/core/control/state_waits.h"

#include <algorithm>
#include <array>
#include <span>

#include "absl/strings/match.h"
#include "harness/core/control/routes.h"
#include "harness/core/control/session_commands.h"
#include "sim/config/values.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::harness {
namespace {

namespace json = cluster::json;
using cluster::json_view;

constexpr std::int64_t kMaxWait_ms = 600'000;

bool is_among(std::span<const std::string_view> names, std::string_view name) {
  return std::ranges::find(names, name) != names.end();
}

// Something that a test can wait for.
struct WaitTarget {
  std::string_view name;    // This field of the request names it.
  std::string_view query;   // This query returns its state.
  std::string_view second;  // This field belongs to the name too.
  std::span<const std::string_view> conditions;
};

constexpr std::array<std::string_view, 5> kOfGroups = {"state", "kind", "members", "lag", "coordinator"};
constexpr std::array<std::string_view, 7> kOfPartitions = {"leader", "leader_epoch", "log_start", "leo",
                                                           "hw",     "lso",          "writable"};
constexpr std::array<std::string_view, 5> kOfTransactions = {"state", "coordinator", "producer_id", "epoch",
                                                             "partitions"};
constexpr std::array<std::string_view, 5> kOfSubscriptions = {"type", "backlog", "unacked", "delayed",
                                                              "consumers"};
constexpr std::array<std::string_view, 4> kOfShareGroups = {"members", "lag", "acquired", "available"};
constexpr std::array<std::string_view, 2> kOfBrokers = {"status", "serving"};
constexpr WaitTarget kWaitTargets[] = {
    {"share_group", "share_group", "", kOfShareGroups},
    {"group", "group", "", kOfGroups},
    {"subscription", "subscription", "topic", kOfSubscriptions},
    {"topic", "partition", "partition", kOfPartitions},
    {"transaction", "transaction", "", kOfTransactions},
    {"broker", "broker", "", kOfBrokers},
};

// Returns null when the request names no target, or more than one.
const WaitTarget* target_of(const json::object& request) {
  const WaitTarget* found = nullptr;
  for (const WaitTarget& one : kWaitTargets) {
    if (!request.contains(json_view(one.name))) continue;
    const bool is_topic_of_subscription = found != nullptr && found->second == one.name;
    if (is_topic_of_subscription) continue;
    if (found != nullptr) return nullptr;
    found = &one;
  }
  const bool lacks_topic = found != nullptr && found->second == "topic" && !request.contains("topic");
  return lacks_topic ? nullptr : found;
}

void move_field(json::object& from, json::object& to, std::string_view name) {
  const json::value* const value = from.if_contains(json_view(name));
  if (value == nullptr) return;
  to[json_view(name)] = *value;
  from.erase(json_view(name));
}

bool fulfils_condition(std::string_view name, const json::value& found, const json::value& wanted) {
  constexpr std::array<std::string_view, 4> kLowerBounds = {"log_start", "leo", "hw", "lso"};
  constexpr std::array<std::string_view, 2> kUpperBounds = {"lag", "backlog"};
  if (found.is_array() && wanted.is_object()) {
    return std::ranges::any_of(found.get_array(), [&wanted](const json::value& item) {
      return looks_like(item.as_object(), wanted.get_object());
    });
  }
  if (found.is_array()) return wanted == found.get_array().size();
  // Java's admin client writes the state `PreparingRebalance` as PREPARING_REBALANCE.
  if (found.is_string() && wanted.is_string()) {
    const auto letters = [](const json::value& text) {
      std::string out = text.get_string().c_str();
      std::erase(out, '_');
      return out;
    };
    return absl::EqualsIgnoreCase(letters(found), letters(wanted));
  }
  if (found.is_int64() && wanted.is_int64()) {
    if (is_among(kUpperBounds, name)) return found.get_int64() <= wanted.get_int64();
    if (is_among(kLowerBounds, name)) return found.get_int64() >= wanted.get_int64();
  }
  return found == wanted;
}

// A wait for a misspelt state could only run out its time. Returns an empty text for a state that exists.
std::string unknown_state(const WaitTarget& target, const json::object& query, const json::object& expected) {
  const json::value* const state = expected.if_contains("state");
  if (state == nullptr || !state->is_string()) return "";
  std::string states =
      target.name == "group"
          ? "Empty, PreparingRebalance, CompletingRebalance, NotReady, Assigning, Reconciling, Stable, Dead"
          : "Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit, CompleteAbort, PrepareEpochFence, "
            "Dead";
  // Kafka's states remain, because a transactional id may look like the id of a Pulsar transaction.
  const json::value* const id = query.if_contains("transaction");
  if (id != nullptr && id->is_string() && pulsar::TxnId::parse(id->get_string().c_str()))
    states = "OPEN, COMMITTING, ABORTING, COMMITTED, ABORTED, " + states;
  for (const std::string& known : config::split_list(states)) {
    if (fulfils_condition("state", known.c_str(), *state)) return "";
  }
  return "A " + std::string(target.name) + " has no state '" + state->get_string().c_str() +
         "'. Its states are " + states + ".";
}

}  // namespace

void WaitTimeout::describe(cluster::commands::Table& table) {
  table
      .field("timeout_ms", timeout_ms,
             "How long to wait, in virtual time, or in wall time while the clock is frozen.")
      .between(0, kMaxWait_ms);
}

void StateWaitRequest::describe(cluster::commands::Table& table) {
  table.name("StateWait");
  table.field("group", group, "Waits for this group, which need not exist yet.");
  table.field("topic", topic, "Waits for a partition or a subscription of this topic.");
  table.field("partition", partition, "The index of the partition. Without it, partition 0 is meant.")
      .between(0, cluster::commands::kMaxId);
  table.field("subscription", subscription, "Waits for this subscription, summed over all partitions.");
  table.field("transaction", transaction, "Waits for the transaction of this transactional id.");
  table.field("state", state, "The state of the group or the transaction, in any letter case.");
  table.field("coordinator", coordinator, "The coordinator of the group or the transaction.");
  table.field("kind", kind, "The rebalance protocol of the group.");
  table.field("members", members, "The number of members of the group.");
  table.field("lag", lag, "An upper bound for the total lag of the group.");
  table.field("leader", leader, "The leader of the partition.");
  table.field("leader_epoch", leader_epoch, "The leader epoch of the partition.");
  table.field("log_start", log_start, "A lower bound for the log start offset of the partition.");
  table.field("leo", leo, "A lower bound for the log end offset of the partition.");
  table.field("hw", hw, "A lower bound for the high watermark of the partition.");
  table.field("lso", lso, "A lower bound for the last stable offset of the partition.");
  table.field("writable", writable, "Whether the leader of the partition has opened the log.");
  table.field("type", type, "The type of the subscription.");
  table.field("backlog", backlog, "An upper bound for the backlog of the subscription.");
  table.field("unacked", unacked, "The number of delivered and unacknowledged messages of the subscription.");
  table.field("delayed", delayed, "The number of delayed messages of the subscription.");
  table.field("consumers", consumers, "The number of consumers of the subscription.");
  table.field("producer_id", producer_id, "The producer id of the transaction.");
  table.field("epoch", epoch, "The producer epoch of the transaction.");
  table.field("partitions", partitions, "The number of partitions in the transaction.");
  timeout.describe(table);
  table.field("share_group", share_group,
              "Waits for the records of this share group, which need not exist yet.");
  table.field("acquired", acquired, "The number of locked records of the share group.");
  table.field("available", available,
              "The number of records of the share group that await another delivery.");
  table.field("broker", broker, "Waits for the broker with this id.").between(0, cluster::commands::kMaxId);
  table.field("status", status, "The status of the broker's process.").one_of({"running", "paused", "down"});
  table.field("serving", serving, "Whether the broker runs and accepts connections.");
}

void StateWaitOutcome::describe(cluster::commands::Table& table) {
  table.name("StateWaitOutcome");
  table.field("reached", reached,
              "Whether the state was reached before the timeout. The response also has the fields of the "
              "last state.");
  table.field("report", report, "After a timeout, the last state and what each process is waiting for.");
}

ControlCall plan_state_wait(const json::object& request) {
  const WaitTarget* const target = target_of(request);
  if (target == nullptr) {
    return unprocessable(
        "Name one thing to wait for: group=ID, topic=NAME, topic=NAME and subscription=NAME, or "
        "transaction=ID. The records of a share group are share_group=ID, and a broker is broker=ID.");
  }
  json::object expected = request;
  json::object query;
  query["get"] = json_view(target->query);
  move_field(expected, query, target->name);
  move_field(expected, query, target->second);
  expected.erase("timeout_ms");
  for (const auto& field : expected) {
    if (is_among(target->conditions, cluster::key_of(field))) continue;
    std::string known;
    for (const std::string_view name : target->conditions)
      known += (known.empty() ? "" : ", ") + std::string(name);
    return unprocessable("A " + std::string(target->query) + " has no condition '" +
                         std::string(cluster::key_of(field)) + "'. Its conditions are " + known + ".");
  }
  if (const std::string problem = unknown_state(*target, query, expected); !problem.empty())
    return unprocessable(problem);
  // A broker has no query of its own, so the conditions apply to its entry in the list of all.
  if (target->name == "broker") {
    expected["id"] = query.at("broker");
    expected = json::object{{"brokers", expected}};
    query = json::object{{"get", "brokers"}};
  }
  ControlCall call;
  call.kind = ControlCall::Kind::wait_state;
  call.state.query = json::serialize(query);
  call.state.expected = json::serialize(expected);
  call.state.timeout_ns = from_ms(cluster::commands::read<StateWaitRequest>(request)->timeout.timeout_ms);
  return call;
}

bool looks_like(const json::object& state, const json::object& expected) {
  return std::ranges::all_of(expected, [&state](const json::key_value_pair& field) {
    const json::value* const found = state.if_contains(field.key());
    return found != nullptr && fulfils_condition(cluster::key_of(field), *found, field.value());
  });
}

}  // namespace wt::harness
