// A simulated cluster with helpers for clients that bring a schema.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/formats/json/json_writer.h"
#include "sim/pulsar/schemas/records.h"
#include "sim/pulsar/schemas/types.h"
#include "sim/pulsar/wire/commands_schema.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace wt::test {

inline pulsar::Schema schema_of(const std::string& type, const std::string& definition = "") {
  return pulsar::make_schema(type, definition).value();
}

// The record has an int field for each letter. A capital letter stands for a field with a default.
inline pulsar::Schema record_with(const std::string& fields, const std::string& type = "AVRO") {
  std::string text;
  for (const char letter : fields) {
    const bool has_default = letter <= 'Z';
    text += text.empty() ? R"({"name":")" : R"(,{"name":")";
    text += has_default ? static_cast<char>(letter - 'A' + 'a') : letter;
    text += has_default ? R"(","type":"int","default":0})" : R"(","type":"int"})";
  }
  return schema_of(type, R"({"type":"record","name":"R","fields":[)" + text + "]}");
}

// These outcomes of a request stand beside version numbers.
inline constexpr std::int64_t kAdmitted = -1;  // The client has no version.
inline constexpr std::int64_t kRejected = -2;  // The error is IncompatibleSchema.
inline constexpr std::int64_t kTryAgain = -3;  // The error is another one.
inline constexpr std::int64_t kNoResponse = -4;

class SchemaSim : public AdminSim {
 public:
  using AdminSim::AdminSim;

  Connection begin_producer(std::int32_t broker, const std::string& topic,
                            const std::optional<pulsar::Schema>& schema) {
    Connection connection = client(broker);
    pulsar::CommandProducer command;
    command.topic = topic;
    command.schema = schema;
    say(connection, command);
    return connection;
  }

  // Waits for the response to PRODUCER or SUBSCRIBE. The sentence of an error is kept in `reason`.
  std::int64_t outcome(Connection& from, DurationNs timeout_ns = kSecond_ns) {
    const std::optional<Slice> bytes = receive(from, timeout_ns);
    if (!bytes) return kNoResponse;
    const pulsar::Frame frame = pulsar::parse_frame(*bytes).value();
    switch (static_cast<pulsar::CommandType>(frame.type)) {
      case pulsar::CommandType::ping:
        say(from, pulsar::CommandPong{});
        return outcome(from, timeout_ns);
      case pulsar::CommandType::success:
        return kAdmitted;
      case pulsar::CommandType::producer_success: {
        const auto success = protobuf::decode<pulsar::CommandProducerSuccess>(frame.command).value();
        return pulsar::decode_schema_version(success.schema_version.value()).value_or(kAdmitted);
      }
      default: {
        const auto error = protobuf::decode<pulsar::CommandError>(frame.command).value();
        reason = error.message;
        return error.error == pulsar::ServerError::incompatible_schema ? kRejected : kTryAgain;
      }
    }
  }

  // These clients go to the leader of a topic without partitions, and stay connected.
  std::int64_t producer(const std::optional<pulsar::Schema>& schema, const std::string& topic = "t") {
    Connection connection = begin_producer(broker_for(topic), topic, schema);
    return outcome(connection);
  }
  std::int64_t consumer(const std::optional<pulsar::Schema>& schema, const std::string& topic = "t") {
    Connection connection = client(broker_for(topic));
    pulsar::CommandSubscribe command = subscription(topic, "s" + std::to_string(request_));
    command.schema = schema;
    say(connection, command);
    return outcome(connection);
  }

  Answer upload(const pulsar::Schema& schema, const std::string& topic = "t", std::int32_t broker = 1) {
    JsonWriter body;
    body.begin_object().member("type", pulsar::schema_type_name(schema.type));
    body.member("schema", schema.schema_data.text()).end_object();
    return ask(broker, "POST schemas/public/default/" + topic + "/schema", body.take());
  }
  int set_strategy(const std::string& strategy, const std::string& where = "namespaces/public/default") {
    const int status = ask("PUT " + where + "/schemaCompatibilityStrategy", "\"" + strategy + "\"").status;
    run(kSecond_ns);
    return status;
  }

  // Returns what the metadata store has of the topic's schemas: the head, then the versions.
  std::vector<metadata::KeyValue> stored_keys(const std::string& topic = "t") {
    return cluster.metadata_store().items(pulsar::schema_prefix(cluster.options().cluster_id, topic));
  }

  RuleId add_rule(const std::string& point, FaultAction action, std::int64_t count = 1) {
    FaultRule rule;
    rule.point = point;
    rule.action = action;
    rule.count = count;
    if (action == FaultAction::delay) rule.delay_ns = 200 * kMillisecond_ns;
    return cluster.rules().add(rule).value();
  }

  std::string reason;

 private:
  std::int32_t broker_for(const std::string& topic) {
    return cluster.broker(2)->image().topic(topic) == nullptr ? 1 : leader(topic);
  }
};

}  // namespace wt::test
