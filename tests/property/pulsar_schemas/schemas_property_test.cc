// Random producers race to register schemas under faults. A model that knows nothing of Avro says which
// histories each strategy allows.
#include <rapidcheck.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "tests/catch.h"
#include "tests/unit/pulsar_schemas/schema_sim.h"

namespace wt::test::schemas_property_test {
namespace {

constexpr int kPartitions = 3;

int below(int count) {
  return *rc::gen::resize(100, rc::gen::inRange(0, count));
}

// The notation is that of `record_with`.
std::string random_fields() {
  std::string fields;
  for (const std::string_view choices : {"aA", "bB", "cC"})
    fields += choices.substr(static_cast<std::size_t>(below(3)), 1);
  return fields;
}

bool reads(const std::string& reader, const std::string& writer) {
  return std::ranges::all_of(reader, [&writer](char field) {
    return field <= 'Z' || writer.find(field) != std::string::npos ||
           writer.find(static_cast<char>(field - 'a' + 'A')) != std::string::npos;
  });
}

bool may_follow(const std::string& strategy, const std::vector<std::string>& history, std::size_t length,
                const std::string& next) {
  if (length == 0 || strategy == "ALWAYS_COMPATIBLE") return true;
  if (strategy == "ALWAYS_INCOMPATIBLE") return false;
  for (std::size_t i = strategy.ends_with("TRANSITIVE") ? 0 : length - 1; i < length; ++i) {
    if (!strategy.starts_with("FORWARD") && !reads(next, history[i])) return false;
    if (!strategy.starts_with("BACKWARD") && !reads(history[i], next)) return false;
  }
  return true;
}

class Race {
 public:
  explicit Race(const std::string& strategy) : strategy_(strategy) {
    sim_.create_topic("t", kPartitions);
    sim_.set_strategy(strategy);
  }

  void add_fault() {
    switch (below(8)) {
      case 0:
        sim_.add_rule("metadata.cas", FaultAction::lose_answer);
        break;
      case 1:
        sim_.add_rule("metadata.cas", FaultAction::lose_request);
        break;
      case 2:
        sim_.add_rule("metadata.list", FaultAction::refuse, 2);
        break;
      case 3:
        if (!std::exchange(has_crashed_, true))
          sim_.add_rule(below(2) == 0 ? "pulsar.schema.checked" : "pulsar.schema.stored", FaultAction::crash);
        break;
      default:
        sim_.add_rule("pulsar.schema.checked", FaultAction::delay, 2);
    }
  }

  // One producer comes to each partition at the same time.
  void play_round() {
    const std::size_t length_before = history_.size();
    std::vector<std::pair<std::string, SchemaSim::Connection>> producers;
    for (int partition = 0; partition < kPartitions; ++partition) {
      const std::string fields = random_fields();
      fields_of_[std::string(record_with(fields).schema_data.text())] = fields;
      const std::string topic = "t-partition-" + std::to_string(partition);
      producers.emplace_back(fields,
                             sim_.begin_producer(sim_.leader("t", partition), topic, record_with(fields)));
    }
    sim_.run(5 * kSecond_ns);
    read_history();
    for (auto& [fields, connection] : producers)
      check_outcome(fields, sim_.outcome(connection), length_before);
    RC_ASSERT(sim_.finding().empty());
  }

 private:
  // The stored history only grows, has no schema twice, and obeys the strategy.
  void read_history() {
    const std::vector<metadata::KeyValue> keys = sim_.stored_keys();
    RC_ASSERT(keys.size() > history_.size() || history_.empty());
    for (std::size_t number = 0; number + 1 < keys.size(); ++number) {
      const auto record = protobuf::decode<pulsar::SchemaRecord>(keys[number + 1].value).value();
      const std::string& fields = fields_of_.at(std::string(record.schema.schema_data.text()));
      if (number == history_.size()) {
        RC_ASSERT(std::ranges::count(history_, fields) == 0);
        RC_ASSERT(may_follow(strategy_, history_, number, fields));
        history_.push_back(fields);
      }
      RC_ASSERT(history_[number] == fields);
    }
  }

  void check_outcome(const std::string& fields, std::int64_t outcome, std::size_t length_before) const {
    if (outcome >= 0) {
      RC_ASSERT(history_.at(static_cast<std::size_t>(outcome)) == fields);
    } else if (outcome == kRejected) {
      // At some moment of the round, the schema was new and not allowed.
      const auto position = static_cast<std::size_t>(std::ranges::find(history_, fields) - history_.begin());
      bool is_justified = false;
      for (std::size_t length = length_before; length <= position; ++length)
        is_justified = is_justified || !may_follow(strategy_, history_, length, fields);
      RC_ASSERT(is_justified);
    } else {
      RC_ASSERT(has_crashed_);
    }
  }

  std::string strategy_;
  SchemaSim sim_;
  std::map<std::string, std::string> fields_of_;  // The keys are definitions.
  std::vector<std::string> history_;
  bool has_crashed_ = false;
};

TEST_CASE("racing producers get a history of schemas that their strategy allows") {
  CHECK(rc::check([] {
    const std::vector<std::string> strategies = {
        "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD",           "FORWARD_TRANSITIVE",
        "FULL",     "FULL_TRANSITIVE",     "ALWAYS_COMPATIBLE", "ALWAYS_INCOMPATIBLE"};
    Race race(*rc::gen::elementOf(strategies));
    for (int round = 0; round < 4; ++round) {
      race.add_fault();
      race.play_round();
    }
  }));
}

}  // namespace
}  // namespace wt::test::schemas_property_test
