// All single faults, one after the other.
#include <map>

#include "harness/replay/fuzzer/campaign.h"
#include "sim/faults/points.h"
#include "sim/faults/rules.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::object;
using faults::Fault;
using scenario::Scenario;
using scenario::Step;

// Producers, a transaction that takes an offset along, readers, two kinds of groups, a log that is compacted,
// Pulsar's clients among Kafka's; meanwhile leaders move, and a broker and the controller go and come back.
// Two schemas are each registered before and after a restart of the registry. One fault spoils at most one of
// the two attempts, so both schemas must be there in the end, each exactly once.
// At the end there is time enough for a broker that stands still to lose its place.
constexpr const char* kWorkload = R"(
cluster {
  seed: 1
  real_delays: true
  bookies: 3
  group_configs { key: "offsets.topic.num.partitions" value: 2 }
  group_configs { key: "transaction.state.log.num.partitions" value: 2 }
  group_configs { key: "group.initial.rebalance.delay.ms" value: 0 }
  group_configs { key: "group.consumer.assignment.interval.ms" value: 0 }
  broker_configs { key: "share.coordinator.state.topic.num.partitions" value: "2" }
  first_retention_check_ns: 200000000
  retention_check_ns: 200000000
}
step { set_configs { type: "broker" configs { key: "log.cleaner.backoff.ms" value: "200" } } }
step { create_topic { name: "orders" partitions: 2 } }
step { create_topic { name: "bills" partitions: 1 deduplication: true configs { key: "nereus.storage.profile" value: "BOOKKEEPER_WAL_ASYNC_OBJECT" } } }
step {
  create_topic {
    name: "prices" partitions: 1
    configs { key: "cleanup.policy" value: "compact" }
    configs { key: "segment.ms" value: "100" }
    configs { key: "min.cleanable.dirty.ratio" value: "0.01" }
  }
}
step { add_client { name: "shop" kafka_producer { request_timeout_ms: 2000 } } }
step { name: "billing comes" background: true add_client { name: "billing" kafka_producer { transactional_id: "billing" request_timeout_ms: 2000 transaction_timeout_ms: 20000 } } }
step { add_client { name: "watch" kafka_consumer { isolation: "read_committed" request_timeout_ms: 2000 } } }
step { add_client { name: "totals" kafka_consumer { group: "totals" topics: "orders" session_timeout_ms: 6000 request_timeout_ms: 2000 } } }
step { add_client { name: "mail 1" kafka_consumer { group: "mail" topics: "bills" topics: "orders" protocol: "consumer" isolation: "read_committed" request_timeout_ms: 2000 } } }
step { add_client { name: "mail 2" kafka_consumer { group: "mail" topics: "bills" topics: "orders" protocol: "consumer" isolation: "read_committed" request_timeout_ms: 2000 } } }
step {
  name: "shop" background: true
  run_program {
    client: "shop" rounds: 10 every_ms: 40
    operation { send { topic: "orders" partition: 0 value: "shop-%" value: "shop-%" } }
    operation { send { topic: "orders" partition: 1 value: "shop-%" } }
    operation { send { topic: "prices" key: "apple" value: "shop-%" } }
  }
}
step {
  name: "billing" background: true
  run_program {
    client: "billing" rounds: 8 every_ms: 30
    operation { begin_transaction {} }
    operation { send { topic: "bills" value: "billing-%" } }
    operation { send { topic: "orders" partition: 1 value: "billing-%" } }
    operation { send_offset { group: "billing" topic: "orders" partition: 0 offset: 1 } }
    operation { commit_transaction {} }
  }
}
step {
  name: "watch" background: true
  run_program {
    client: "watch" rounds: 20 every_ms: 30
    operation { poll { topic: "orders" partition: 0 } }
    operation { poll { topic: "orders" partition: 1 } }
    operation { poll { topic: "bills" } }
  }
}
step { name: "totals" background: true run_program { client: "totals" rounds: 10 every_ms: 50 operation { poll {} } operation { commit {} } } }
step { name: "mail 1" background: true run_program { client: "mail 1" rounds: 10 every_ms: 50 operation { poll {} } operation { commit {} } } }
step { name: "mail 2" background: true run_program { client: "mail 2" rounds: 10 every_ms: 50 operation { poll {} } operation { commit {} } } }
step { name: "picker comes" background: true may_fail: true add_client { name: "picker" kafka_share_consumer { group: "packing" topics: "orders" auto_offset_reset: "latest" request_timeout_ms: 2000 } } }
step { name: "packer comes" background: true may_fail: true add_client { name: "packer" kafka_share_consumer { group: "packing" topics: "orders" auto_offset_reset: "latest" max_poll_records: 2 request_timeout_ms: 2000 } } }
step { name: "picker" background: true run_program { client: "picker" rounds: 6 every_ms: 50 operation { poll {} } operation { acknowledge {} } } }
step { name: "packer" background: true run_program { client: "packer" rounds: 3 every_ms: 100 operation { poll {} } operation { negative_acknowledge {} } operation { poll {} } operation { acknowledge {} } } }
step { name: "till comes" background: true may_fail: true add_client { name: "till" pulsar_producer { topic: "bills" schema { type: "STRING" } send_timeout_ms: 2000 operation_timeout_ms: 2000 } } }
step { name: "print comes" background: true may_fail: true add_client { name: "print" pulsar_consumer { topic: "bills" subscription: "print" type: "Key_Shared" operation_timeout_ms: 2000 } } }
step { name: "till" background: true run_program { client: "till" rounds: 5 every_ms: 100 operation { send { key: "apple" value: "till-%" value: "till-%" } } } }
step { name: "print" background: true run_program { client: "print" rounds: 5 every_ms: 20 operation { poll {} } operation { acknowledge {} } } }
step { name: "refunds come" background: true may_fail: true add_client { name: "refunds" pulsar_producer { topic: "bills" transaction_timeout_ms: 5000 send_timeout_ms: 2000 operation_timeout_ms: 2000 } } }
step { name: "offers come" background: true may_fail: true add_client { name: "offers" pulsar_producer { topic: "prices" transaction_timeout_ms: 5000 send_timeout_ms: 2000 operation_timeout_ms: 2000 } } }
step { name: "refunds" background: true run_program { client: "refunds" rounds: 3 every_ms: 50 operation { begin_transaction {} } operation { send { key: "pear" value: "refund-%" } } operation { commit_transaction {} } } }
step { name: "offers" background: true run_program { client: "offers" rounds: 2 every_ms: 50 operation { begin_transaction {} } operation { send { key: "pear" value: "offer-%" } } operation { abort_transaction {} } } }
step { name: "books come" background: true may_fail: true add_client { name: "books" pulsar_consumer { topic: "bills" subscription: "books" type: "Shared" transaction_timeout_ms: 5000 operation_timeout_ms: 2000 } } }
step { name: "books" background: true run_program { client: "books" rounds: 3 every_ms: 20 operation { poll {} } operation { begin_transaction {} } operation { acknowledge {} } operation { abort_transaction {} } operation { poll {} } operation { begin_transaction {} } operation { acknowledge {} } operation { commit_transaction {} } } }
step { advance { ms: 200 } }
step { name: "first compaction" background: true may_fail: true compact_topic { topic: "bills" } }
step { name: "move" background: true move_leaders {} }
step { advance { ms: 200 } }
step { crash_broker { broker: 2 } }
step { advance { ms: 200 } }
step { restart_broker { broker: 2 } }
step { crash_controller {} }
step { advance { ms: 200 } }
step { restart_controller {} }
step { may_fail: true registry_request { method: "POST" path: "/subjects/orders-value/versions" body: '{"schemaType":"PROTOBUF","schema":"message Order { optional int32 id = 1; }"}' } }
step { restart_registry {} }
step { may_fail: true registry_request { method: "POST" path: "/subjects/orders-value/versions" body: '{"schemaType":"PROTOBUF","schema":"message Order { optional int32 id = 1; }"}' } }
step { may_fail: true registry_request { method: "POST" path: "/subjects/orders-value/versions" body: '{"schemaType":"PROTOBUF","schema":"message Order { optional int32 id = 1; optional string note = 2; }"}' } }
step { restart_registry {} }
step { may_fail: true registry_request { method: "POST" path: "/subjects/orders-value/versions" body: '{"schemaType":"PROTOBUF","schema":"message Order { optional int32 id = 1; optional string note = 2; }"}' } }
step { name: "second compaction" background: true may_fail: true compact_topic { topic: "bills" } }
step { advance { ms: 12000 } }
step { name: "table comes" background: true may_fail: true add_client { name: "table" pulsar_consumer { topic: "bills" subscription: "table" read_compacted: true operation_timeout_ms: 2000 } } }
step { judge {} }
step { registry_request { path: "/schemas" } expect { status: 200 response: '[{"id":1,"version":1},{"id":2,"version":2}]' } }
)";

// A cluster is activated once, before the clients of the workload above come. This one starts from nothing.
constexpr const char* kStartupWorkload = R"workload(
cluster { start_stopped: true real_delays: true bookies: 3 }
step { add_client { name: "ops" kafka_admin {} } }
step { restart_controller {} }
step { restart_broker { broker: 1 } }
step { restart_broker { broker: 2 } }
step { restart_broker { broker: 3 } }
step { advance { ms: 7000 } }
step { judge {} }
step { storage {} expect { activation: "ACTIVE" not_ready: [] } }
step {
  create_topic {
    name: "t"
    partitions: 1
    configs { key: "nereus.storage.profile" value: "BOOKKEEPER_WAL_SYNC_OBJECT" }
  }
}
step { partition { topic: "t" } within_ms: 60000 expect { writable: true } }
step {
  request {
    client: "ops"
    api: "Produce"
    version: 9
    topic: "t"
    body: '{"acks":-1,"timeoutMs":20000,"topicData":[{"name":"t","partitionData":[{"records":{"values":["a"]}}]}]}'
  }
  expect { response: '{"responses":[{"partitionResponses":[{"errorCode":"NONE","baseOffset":0}]}]}' }
}
)workload";

constexpr const char* kQuorumWorkload = R"(
cluster {
  controllers: 3
  real_delays: true
  group_configs { key: "offsets.topic.num.partitions" value: 1 }
  group_configs { key: "group.initial.rebalance.delay.ms" value: 0 }
}
step { create_topic { name: "orders" partitions: 2 } }
step { add_client { name: "shop" kafka_producer { request_timeout_ms: 2000 } } }
step { add_client { name: "totals" kafka_consumer { group: "totals" topics: "orders" request_timeout_ms: 2000 } } }
step {
  name: "shop" background: true
  run_program {
    client: "shop" rounds: 8 every_ms: 700
    operation { send { topic: "orders" partition: 0 value: "shop-%" } }
    operation { send { topic: "orders" partition: 1 value: "shop-%" } }
  }
}
step { name: "totals" background: true run_program { client: "totals" rounds: 4 every_ms: 1000 operation { poll {} } operation { commit {} } } }
step { advance { ms: 200 } }
step { may_fail: true crash_controller {} }
step { crash_broker { broker: 2 } }
step { advance { ms: 200 } }
step { restart_controller {} }
step { restart_broker { broker: 2 } }
step { advance { ms: 200 } }
step { block { from: "controller" to: "controllers" } }
step { block { from: "controllers" to: "controller" } }
step { name: "move" background: true may_fail: true move_leaders { topic: "orders" } }
step { advance { ms: 4000 } }
step { heal {} }
step { advance { ms: 4000 } }
step { judge {} }
step { create_topic { name: "later" partitions: 1 } }
)";

// Before the first client comes.
std::size_t place_of_faults(const Scenario& workload) {
  for (std::size_t i = 0; i < workload.steps.size(); ++i) {
    if (workload.steps[i].word() == "add_client") return i;
  }
  return 0;
}

Step rule_step(const std::string& name, const object& rule) {
  Step step;
  step.name = name;
  step.call["do"] = "add_rule";
  for (const auto& field : rule) step.call[field.key()] = field.value();
  return step;
}

Scenario with_rules(Scenario workload, const std::vector<Step>& rules) {
  const auto at = static_cast<std::ptrdiff_t>(place_of_faults(workload));
  workload.steps.insert(workload.steps.begin() + at, rules.begin(), rules.end());
  return workload;
}

// Counts the passes at which the rule could act.
void add_dormant_rule(const std::string& name, object rule, std::vector<Step>& steps) {
  constexpr std::int64_t kNever = 1'000'000'000;
  rule["nth"] = kNever;
  steps.push_back(rule_step(name, rule));
  // A rule that a step looks at need not be hit.
  steps.emplace_back().call = {{"get", "rule"}, {"rule", name}};
}

// Adds the rules that count the passes of a point without acting.
void add_counters(const FaultPoint& point, std::vector<Step>& steps) {
  const std::string name(point.name);
  steps.push_back(rule_step(name, rule_of(faults::rule_fault(name, "observe").at(0))));
  // A rule skips the Pulsar commands for which its action is impossible, such as those without a response.
  if (point.protocol != FaultProtocol::pulsar || point.request != FaultRequest::any) return;
  for (const std::string_view action : fault_actions_at(point)) {
    if (action == "observe" || action == "crash_broker") continue;
    add_dormant_rule(name + " " + std::string(action), rule_of(faults::rule_fault(name, std::string(action))),
                     steps);
  }
}

struct Calm {
  std::map<std::string, std::uint64_t> passes;  // how often the workload passes each point
  std::string problem;                          // empty: it ends well
};

std::string play_calm(const Scenario& workload) {
  const scenario::Played played = scenario::play(workload);
  object passes;
  for (const auto& [point, count] : played.passes) passes[point] = count;
  return as_utf8(
      cluster::json::serialize(object{{"passes", std::move(passes)}, {"problem", played.problem}}));
}

std::vector<Step> point_counters(const Scenario& workload) {
  std::vector<Step> counters;
  const cluster::ClusterOptions options = scenario::simulated_options(workload);
  for (const FaultPoint& point : kFaultPoints) {
    // Such a rule would add a registry that the runs with a fault do not have.
    if (point.needs.has(FaultNeed::registry) && !options.registry) continue;
    if (faults::can_act(options, faults::rule_fault(std::string(point.name), "observe").at(0)))
      add_counters(point, counters);
  }
  return counters;
}

// Without a fault. A child plays it, which can be ended.
StatusOr<Calm> watch(const Scenario& workload, const Wanted& wanted) {
  std::optional<Calm> calm;
  const auto take = [&calm](std::uint64_t, const std::optional<std::string>& told) {
    calm.emplace();
    if (!told) calm->problem = "The process died.";
    if (!told) return true;
    const object answer = cluster::parse_answer(*told);
    calm->problem = answer.at("problem").as_string().c_str();
    for (const auto& point : answer.at("passes").as_object())
      calm->passes[std::string(cluster::view(point.key()))] = point.value().to_number<std::uint64_t>();
    return true;
  };
  const Status played = share_out(
      1, 1, [&workload](std::uint64_t) { return play_calm(workload); }, take, wanted);
  if (!played.ok()) return played;
  if (!calm)
    return make_status(StatusCode::kCancelled,
                       "The workload without a fault has not come to its end in this time.");
  return *std::move(calm);
}

StatusOr<Calm> count_requests(const Scenario& workload, const std::vector<Step>& counters,
                              const Wanted& wanted) {
  StatusOr<Calm> calm = watch(with_rules(workload, counters), wanted);
  if (!calm.ok() || calm->problem.empty()) return calm;
  return make_status(StatusCode::kFailedPrecondition,
                     "The requests of the workload cannot be counted: " + calm->problem);
}

}  // namespace

Scenario default_workload() {
  return *scenario::parse_scenario(kWorkload);
}

Scenario startup_workload() {
  return *scenario::parse_scenario(kStartupWorkload);
}

Scenario quorum_workload(bool replicated) {
  Scenario workload = *scenario::parse_scenario(kQuorumWorkload);
  if (replicated) workload.cluster["log_kind"] = "replicated";
  workload.options = *scenario::options_of(workload.cluster);
  return workload;
}

StatusOr<Sweep> sweep_of(const Scenario& workload, std::uint64_t passes, const Wanted& wanted) {
  const StatusOr<Calm> calm = watch(with_rules(workload, point_counters(workload)), wanted);
  if (!calm.ok()) return calm.status();
  Sweep sweep;
  sweep.problem = calm->problem;
  // What it would show with a fault as well proves nothing.
  if (!sweep.problem.empty()) return sweep;
  for (const FaultPoint& point : kFaultPoints) {
    const auto found = calm->passes.find(std::string(point.name));
    if (found == calm->passes.end() || found->second == 0) sweep.unreached.emplace_back(point.name);
  }
  sweep.faults = faults::point_faults(calm->passes, passes);
  const cluster::ClusterOptions options = scenario::simulated_options(workload);
  std::erase_if(sweep.faults, [&options](const Fault& fault) { return !faults::can_act(options, fault); });
  return sweep;
}

Trial with_fault(const Scenario& workload, const Fault& fault) {
  return {fault.name(), with_rules(workload, {rule_step("fault", rule_of(fault))})};
}

Trial with_disruption(const Scenario& workload, const Fault& fault) {
  Trial trial = with_fault(workload, fault);
  trial.scenario.steps[place_of_faults(workload)].may_disrupt = true;
  return trial;
}

StatusOr<std::vector<RequestFault>> request_faults_of(const Scenario& workload, std::uint64_t passes,
                                                      const Wanted& wanted) {
  std::vector<Step> counters;
  for (const Fault& counter : faults::counters_of(scenario::simulated_options(workload))) {
    if (!counter.site.api.empty())
      counters.push_back(rule_step(faults::counter_name(counter), faults::rule_of(counter)));
  }
  const StatusOr<Calm> requests = count_requests(workload, counters, wanted);
  if (!requests.ok()) return requests.status();
  // A rule that never acts fails its run, and not every request has a response, so each kind is counted too.
  const std::vector<Fault> kinds = faults::request_faults(requests->passes, 1);
  counters.clear();
  for (const Fault& kind : kinds) add_dormant_rule(kind.stem, faults::rule_of(kind), counters);
  StatusOr<Calm> possible = count_requests(workload, counters, wanted);
  if (!possible.ok()) return possible.status();
  std::vector<RequestFault> all;
  for (Fault fault : kinds) {
    for (const std::uint64_t nth : faults::spread(possible->passes[fault.stem], passes)) {
      fault.nth = nth;
      all.push_back({fault.name(), faults::rule_of(fault)});
    }
  }
  return all;
}

Trial with_request_fault(const Scenario& workload, const RequestFault& fault, bool may_disrupt) {
  Step rule = rule_step("fault", fault.rule);
  rule.may_disrupt = may_disrupt;
  return {fault.name, with_rules(workload, {rule})};
}

}  // namespace wt::harness::fuzzer
