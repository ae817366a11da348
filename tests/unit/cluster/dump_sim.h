// A cluster in the simulation with Pulsar and a schema registry, for tests of loading and dumping.
#pragma once

#include <stdexcept>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "sim/cluster/json_fields.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::test {

class DumpSim : public KafkaSim {
 public:
  using Object = cluster::json::object;

  static cluster::ClusterOptions default_options() {
    cluster::ClusterOptions options;
    options.pulsar = true;
    options.registry = true;
    options.group_configs["offsets.topic.num.partitions"] = 2;
    options.group_configs["transaction.state.log.num.partitions"] = 2;
    options.group_configs["group.initial.rebalance.delay.ms"] = 0;
    return options;
  }

  explicit DumpSim(const cluster::ClusterOptions& options = default_options()) : KafkaSim(options) {}

  // Lets time pass until the command has its response.
  Object respond(const std::string& command) {
    Object response = cluster::parse_answer(try_command(command));
    if (!response.contains("pending")) return response;
    const auto id = response.at("pending").to_number<std::uint64_t>();
    cluster.kernel().run_until_condition([&] { return commands.answered(id); },
                                         cluster.kernel().now() + kHour_ns);
    cluster.kernel().run_ready();
    return cluster::parse_answer(commands.query(R"({"get":"operation","id":)" + std::to_string(id) + "}"));
  }
  // The same for a command that must succeed. `fields` are its members without the braces.
  Object must(const std::string& name, const std::string& fields = "") {
    const std::string command = R"({"do":")" + name + (fields.empty() ? "\"" : "\",") + fields + "}";
    Object response = respond(command);
    if (!response.contains("ok") || response.contains("pending"))
      throw std::runtime_error(command.substr(0, 200) + " failed: " + cluster::json::serialize(response) +
                               finding());
    return response;
  }

  Object load(const std::string& bytes, const std::string& more_fields = "") {
    return must("load", load_fields(bytes, more_fields));
  }
  // Returns an empty text if the file is loaded.
  std::string load_error(const std::string& bytes, const std::string& more_fields = "") {
    return error_in(respond(R"({"do":"load",)" + load_fields(bytes, more_fields) + "}"));
  }
  static std::string error_in(const Object& response) {
    return response.contains("error") ? text_in(response.at("error").at("message")) : "";
  }

  std::string dump(const std::string& fields = "") {
    std::string text;
    for (Object page = must("dump", fields);;) {
      text += text_in(page.at("data"));
      notes = cluster::json::serialize(page.at("notes"));
      if (!page.contains("transfer")) return text;
      page = must("dump", R"("transfer":)" + cluster::json::serialize(page.at("transfer")));
    }
  }

  // Returns "OFFSET:VALUE" for each record that a client polls, or only the value for a Pulsar client.
  std::vector<std::string> poll(const std::string& client, const std::string& more_fields = "") {
    const Object response = must("poll", R"("client":")" + client + "\"" + more_fields);
    std::vector<std::string> polled;
    for (const cluster::json::value& record : response.at("records").as_array()) {
      const cluster::json::value* const offset = record.as_object().if_contains("offset");
      polled.push_back((offset == nullptr ? "" : cluster::json::serialize(*offset) + ":") +
                       text_in(record.at("value")));
    }
    return polled;
  }

  std::string notes;  // These belong to the latest dump, as JSON.

 private:
  static std::string text_in(const cluster::json::value& value) {
    return value.is_string() ? std::string(cluster::view(value.get_string())) : "null";
  }
  static std::string load_fields(const std::string& bytes, const std::string& more_fields) {
    return R"("data_base64":")" + absl::Base64Escape(bytes) + "\"" + (more_fields.empty() ? "" : ",") +
           more_fields;
  }
};

}  // namespace wt::test
