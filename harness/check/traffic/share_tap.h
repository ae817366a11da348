// Adds what share consumers have received and finished to a history.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/check/traffic/history.h"
#include "sim/cluster/cluster.h"
#include "sim/kafka/share/window.h"

namespace wt::harness::traffic {

// Each function takes the index of a request in the history, and ignores the bodies of other APIs.
class ShareTap {
 public:
  ShareTap(cluster::Cluster& cluster, History& history) : cluster_(cluster), history_(history) {}

  void on_request(std::size_t index, const schema::AnyMessage& body);
  void on_result(std::size_t index, const schema::AnyMessage& body);
  void on_answer(std::size_t index, const schema::AnyMessage& body, TimeNs time_ns);

 private:
  using Acknowledgements = std::map<kafka::SharePartitionId, std::vector<kafka::Acknowledgement>>;
  template <class Body>
  void take_request(const Body& body, ClientRequest& request);
  void take_outcome(ClientRequest& request, const kafka::SharePartitionId& id, kafka::ErrorCode code);
  std::string note_topic(ClientRequest& request, const Uuid& id) const;

  cluster::Cluster& cluster_;
  History& history_;
  std::map<std::uint64_t, Acknowledgements> pending_;  // by connection
};

}  // namespace wt::harness::traffic
