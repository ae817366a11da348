// Adds the traffic of real Pulsar clients to a history.
#pragma once

#include <map>
#include <set>
#include <tuple>

#include "harness/check/traffic/history.h"
#include "harness/check/traffic/stored_entries.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "sim/traffic/pulsar_commands.h"

namespace wt::harness::traffic {

class PulsarTap final : public Observer {
 public:
  PulsarTap(SimulatedCluster& simulated, History& history) : simulated_(simulated), history_(history) {}

  void on_pulsar_arrival(const events::PulsarArrival& event) override;
  void on_pulsar_response(const events::PulsarResponse& event) override;
  // A fault rule has acted on the last command, which is a SEND.
  void on_hit();
  // Adds the messages that the cluster has stored, and its backlogs. The run must be over.
  void finish(StoredEntries& entries);

 private:
  struct Endpoint {
    std::size_t request = 0;  // the PRODUCER or SUBSCRIBE that created it
    std::int32_t partition = 0;
  };
  struct Link {
    std::map<std::uint64_t, Endpoint> producers;
    std::map<std::uint64_t, Endpoint> consumers;
  };

  Endpoint open(ClientRequest& request, const std::string& topic) const;
  void take_send(const wt::traffic::PulsarSend& send, const Slice& message, std::int32_t partition,
                 ClientRequest& request);
  std::vector<WrittenRecord> records_of(std::size_t send) const;
  void add_messages(const std::string& topic, StoredEntries& entries);

  SimulatedCluster& simulated_;
  History& history_;
  std::map<std::uint64_t, Link> links_;
  // The transaction, topic, partition and sequence id of each transactional SEND.
  std::set<std::tuple<std::string, std::string, std::int32_t, std::uint64_t>> transactional_sends_;
  std::set<std::string> transactional_topics_;
  std::map<std::size_t, std::pair<std::int32_t, Slice>> sends_;  // their partitions and messages, by request
};

}  // namespace wt::harness::traffic
