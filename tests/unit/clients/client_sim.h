// A cluster in the simulation with clients inside it, driven by commands as a story drives them.
#pragma once

#include <string>

#include "sim/clients/history.h"
#include "sim/cluster/json_fields.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::test {

struct WithHistory {
  clients::History history;  // clients write into it until the cluster is gone
};

class ClientSim : public WithHistory, public KafkaSim {
 public:
  explicit ClientSim(const cluster::ClusterOptions& options = {}) : KafkaSim(options, &history) {}

  // Lets time pass until the answer is there.
  std::string ask(const std::string& text) {
    const std::string answer = try_command(text);
    const std::uint64_t operation = pending(answer);
    if (operation == 0) return answer;
    cluster.kernel().run_until_condition([&] { return commands.answered(operation); },
                                         cluster.kernel().now() + 10 * kMinute_ns);
    return commands.query(R"({"get":"operation","id":)" + std::to_string(operation) + "}");
  }
  // The number that an answer promises, or 0.
  static std::uint64_t pending(const std::string& answer) {
    const cluster::json::object told = *cluster::parse_object(answer);
    return told.contains("pending") ? told.at("pending").to_number<std::uint64_t>() : 0;
  }
};

}  // namespace wt::test
