#include "harness/replay/fuzzer/validity.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>
#include <vector>

#include "harness/replay/fuzzer/reductions.h"
#include "sim/controller/names.h"
#include "sim/controller/requests.h"

namespace wt::harness::fuzzer {
namespace {

using cluster::json::object;
using cluster::json::value;
using scenario::Scenario;
using scenario::Step;
using Flaws = std::set<std::string>;

// Visits the call of a step and the operations of its program.
template <class Call, class Visit>
void for_each_call(Call& call, const Visit& visit) {
  visit(call);
  auto* const operations = call.if_contains("operations");
  if (operations == nullptr) return;
  for (auto& operation : operations->as_array()) visit(operation.as_object());
}

// What the steps of a scenario can refer to.
class Inventory {
 public:
  struct Topic {
    std::int64_t partitions = 1;
    bool compacted = false;
    std::int64_t requested_partitions = 0;  // CreatePartitions may raise the count to this.
  };

  explicit Inventory(const Scenario& scenario) : options_(scenario.options) {
    const auto version = options_.features.find("transaction.version");
    has_old_transactions_ = version != options_.features.end() && version->second < 2;
    for (const Step& step : scenario.steps) {
      const std::string name = text_at(step.call, "name");
      if (step.word() == "add_client") clients_.insert(name);
      if (step.word() == "create_topic") note_creation(step);
      if (text_at(member(step.call, "configs"), "cleanup.policy").find("compact") != std::string::npos &&
          topics_.contains(name))
        topics_.at(name).compacted = true;
      note_client(step.call);
      note_request(step.call);
      if (step.call.contains("pulsar_producer")) publishers_.insert(name);
      for_each_call(step.call, [&](const object& call) {
        if (call.contains("batches") && publishers_.contains(text_at(step.call, "client")))
          has_pulsar_pipeline_ = true;
      });
    }
  }

  Flaws flaws_of(const Step& step) const {
    Flaws flaws;
    const std::string client = text_at(step.call, "client");
    for_each_call(step.call, [&](const object& call) { check_partition(call, flaws); });
    for_each_call(step.call, [&](const object& call) {
      // As if it had called assign(), the member would commit for a partition that another member owns.
      if (text_at(call, "do") == "poll" && call.contains("topic") && members_.contains(client))
        flaws.insert("assigned partition of the member " + client);
    });
    // Another instance can end a static member for good, and a program would retry for ever.
    if (step.word() == "run_program" && static_members_.contains(client))
      flaws.insert("program of the static member " + client);
    check_client(step.call, flaws);
    check_nodes(step.call, flaws);
    check_fault(step, flaws);
    return flaws;
  }

  void fit(object& call) const {
    for (auto& field : call) {
      if (field.key() == "topic") fit_topic(field.value());
      if (field.value().is_object()) fit(field.value().get_object());
      if (field.key() != "topics") continue;
      cluster::json::array& topics = field.value().as_array();
      for (value& name : topics) fit_topic(name);
      const value* const end = std::unique(topics.begin(), topics.end());
      topics.resize(static_cast<std::size_t>(end - topics.begin()));
    }
    const Topic topic = topic_of(call);
    if (call.contains("partition")) call["partition"] = number_at(call, "partition", 0) % topic.partitions;
    if (topic.compacted && text_at(call, "do") == "send") call.emplace("key", "apple");
  }

 private:
  static object body_of(const object& call, std::string_view api) {
    if (text_at(call, "do") != "request" || text_at(call, "api") != api) return {};
    return cluster::parse_object(text_at(call, "body")).value_or(object());
  }
  // Where the creation fails, the first client creates the topic with the default count.
  void note_creation(const Step& step) {
    const std::int64_t wanted = number_at(step.call, "partitions", options_.default_partitions);
    const std::int64_t certain =
        step.may_fail ? std::min<std::int64_t>(wanted, options_.default_partitions) : wanted;
    topics_.try_emplace(text_at(step.call, "name"), Topic{certain, false, wanted});
  }
  void note_request(const object& call) {
    const object growth = body_of(call, "CreatePartitions");
    for (const value& wanted : items(member(growth, "topics"))) {
      const auto topic = topics_.find(text_at(wanted, "name"));
      if (topic == topics_.end()) continue;
      std::int64_t& count = topic->second.requested_partitions;
      count = std::max(count, number_at(wanted, "count"));
    }
    if (lowers_transactions(call)) has_old_transactions_ = true;
  }
  static bool lowers_transactions(const object& call) {
    const object features = body_of(call, "UpdateFeatures");
    return std::ranges::any_of(items(member(features, "featureUpdates")), [](const value& update) {
      return text_at(update, "feature") == "transaction.version" && number_at(update, "maxVersionLevel") < 2;
    });
  }
  void note_client(const object& call) {
    const value& consumer = member(call, "kafka_consumer");
    if (text_at(consumer, "protocol") == "streams")
      topologies_.try_emplace(text_at(consumer, "group"), texts_at(consumer, "topics"));
    if (!texts_at(consumer, "topics").empty()) members_.insert(text_at(call, "name"));
    if (!text_at(consumer, "instance_id").empty()) static_members_.insert(text_at(call, "name"));
    if (call.contains("pulsar_consumer")) subscribed_.insert(text_at(call.at("pulsar_consumer"), "topic"));
  }
  // A streams group refuses a second topology and members of other protocols. A Pulsar consumer does not look
  // for added partitions.
  void check_client(const object& call, Flaws& flaws) const {
    const value& consumer = member(call, "kafka_consumer");
    const std::string group = text_at(consumer, "group");
    if (const auto topology = topologies_.find(group); topology != topologies_.end()) {
      if (text_at(consumer, "protocol") != "streams") flaws.insert("second protocol of " + group);
      if (topology->second != texts_at(consumer, "topics")) flaws.insert("second topology of " + group);
    }
    const object growth = body_of(call, "CreatePartitions");
    for (const value& wanted : items(member(growth, "topics"))) {
      const std::string topic = text_at(wanted, "name");
      if (subscribed_.contains(topic)) flaws.insert("partition without a subscription in " + topic);
    }
  }

  // A topic that no step creates is created by the first client that uses it.
  Topic topic_of(const object& call) const {
    const auto topic = topics_.find(text_at(call, "topic"));
    return topic == topics_.end() ? Topic{options_.default_partitions} : topic->second;
  }
  void fit_topic(value& name) const {
    const std::string given(cluster::view(name.as_string()));
    if (!topics_.empty() && !topics_.contains(given) && !controller::is_internal_topic(given))
      name = topics_.begin()->first;
  }

  // A program retries such an operation forever, and a consumer keeps a missing partition for all later
  // polls.
  void check_partition(const object& call, Flaws& flaws) const {
    const std::string name = text_at(call, "topic");
    if (name.empty()) return;
    const Topic topic = topic_of(call);
    const std::int64_t partition = number_at(call, "partition", 0);
    const bool is_single_send = text_at(call, "do") == "send" && call.contains("client");
    if (partition >= std::max(topic.partitions, is_single_send ? topic.requested_partitions : 0))
      flaws.insert(absl::StrCat("missing partition ", name, "-", partition));
    if (topic.compacted && (text_at(call, "do") == "send" || text_at(call, "do") == "transform") &&
        !call.contains("key"))
      flaws.insert("missing key in " + name);
  }

  void check_nodes(const object& call, Flaws& flaws) const {
    std::vector<std::string> nodes = {text_at(call, "from"), text_at(call, "to")};
    if (call.contains("client")) nodes.push_back("client-" + text_at(call, "client"));
    for (const char* const kind : {"bookie", "broker", "controller"}) {
      if (const std::int64_t id = number_at(call, kind, -1); id >= 0)
        nodes.push_back(absl::StrCat(kind, "-", id));
    }
    if (const std::int64_t id = number_at(call, "to", -1); id >= 0)
      nodes.push_back(absl::StrCat("broker-", id));
    for (const std::string& node : nodes) {
      if (!has_node(node)) flaws.insert("missing " + node);
    }
  }
  bool has_node(const std::string& node) const {
    const std::size_t dash = node.find('-');
    if (dash == std::string::npos) return true;
    const std::string kind = node.substr(0, dash);
    const std::string name = node.substr(dash + 1);
    if (kind == "client") return clients_.contains(name);
    std::int64_t id = 0;
    if (!absl::SimpleAtoi(name, &id)) return true;
    if (kind == "bookie") return id <= options_.bookies;
    // The filter `broker` of a rule may name a controller.
    const bool is_controller = kind == "controller" || id >= controller::kFirstControllerId;
    return is_controller ? id < controller::kFirstControllerId + options_.controllers
                         : id <= options_.brokers;
  }

  void check_fault(const Step& step, Flaws& flaws) const {
    const value* const loses_data = step.call.if_contains("lose_data");
    if (loses_data != nullptr && *loses_data == true && options_.ack_quorum < 2)
      flaws.insert("loss of the only copy of an entry");
    const std::string action = text_at(step.call, "action");
    // Deduplication takes a message for stored once a later one is, because TCP leaves none out.
    if (has_pulsar_pipeline_ && text_at(step.call, "point") == "pulsar.command.received" &&
        (action == "drop_request" || action == "answer"))
      flaws.insert("gap among Pulsar's messages in flight");
    // Before version 2 of transactions, a late EndTxn ends the next transaction, in Kafka too.
    if (!has_old_transactions_) return;
    const std::string api = text_at(step.call, "api");
    if (text_at(step.call, "point") == "kafka.request.received" && (action == "delay" || action == "hold") &&
        (api.empty() || api == "EndTxn"))
      flaws.insert("late EndTxn");
  }

  const cluster::ClusterOptions& options_;
  std::map<std::string, Topic> topics_;
  std::set<std::string> clients_;
  std::set<std::string> members_;                               // These Kafka consumers subscribe.
  std::set<std::string> subscribed_;                            // These topics have Pulsar consumers.
  std::map<std::string, std::vector<std::string>> topologies_;  // The first of each streams group counts.
  std::set<std::string> static_members_;
  std::set<std::string> publishers_;
  bool has_pulsar_pipeline_ = false;
  bool has_old_transactions_ = false;
};

}  // namespace

Flaws flaws_of(const Scenario& scenario) {
  const Inventory inventory(scenario);
  Flaws flaws;
  for (const Step& step : scenario.steps) flaws.merge(inventory.flaws_of(step));
  return flaws;
}

void erase_flawed_steps(Scenario& scenario, const Flaws& tolerated) {
  // An erased step may have provided what another one needs.
  for (std::size_t erased = 1; erased > 0;) {
    const Inventory inventory(scenario);
    erased = std::erase_if(scenario.steps, [&](const Step& step) {
      return !std::ranges::includes(tolerated, inventory.flaws_of(step));
    });
  }
}

Step fitted(Step step, const Scenario& scenario) {
  const Inventory inventory(scenario);
  for_each_call(step.call, [&inventory](object& call) { inventory.fit(call); });
  return step;
}

}  // namespace wt::harness::fuzzer
