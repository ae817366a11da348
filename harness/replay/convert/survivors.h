// Kafka clients that have stayed up during a restart of `serve --data`. No simulated client can take over
// their member ids or their open transactions.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/replay/convert/draft.h"

namespace wt::harness::convert {

// Returns the step with which a simulated admin client sends the same request to the same broker.
json::object raw_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body);

class Survivors {
 public:
  explicit Survivors(Draft& draft) : draft_(draft) {}

  // Returns whether the request continues a restored transaction. If it succeeds, the scenario repeats it.
  bool take_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body);
  void on_result(const events::KafkaResult& event);
  // Once a restored member shows that it lives, those of its group make room for simulated ones.
  void see_member(const std::string& group, const std::string& member_id);

 private:
  void look_at_cluster();

  Draft& draft_;
  bool has_looked_ = false;
  std::set<std::string> open_transactions_;
  std::map<std::string, std::set<std::string>> members_;                   // By group.
  std::map<ConnectionId, std::pair<std::string, json::object>> requests_;  // With their transactional ids.
  std::optional<std::size_t> sender_;
};

}  // namespace wt::harness::convert
