// Adds the Pulsar traffic of a cluster to a history.
#pragma once

#include <map>
#include <set>
#include <tuple>

#include "harness/check/traffic/history.h"
#include "harness/core/journal/boundary.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "sim/network/frame_buffer.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::harness::traffic {

class PulsarTap final : public OutputReceiver {
 public:
  PulsarTap(SimulatedCluster& simulated, History& history) : simulated_(simulated), history_(history) {}

  // A client sends these bytes, now or later.
  void on_input(std::uint64_t connection, Slice bytes) {
    links_[connection].sent.push_back(std::move(bytes));
  }
  // A broker begins to handle the next command of this connection.
  void on_command(std::uint64_t connection);
  // A fault rule has acted on the last command, which is a SEND.
  void on_hit();
  void on_outputs(std::vector<Output>& outputs) override;
  // Adds the messages and backlogs that the cluster holds now. The run must be over.
  void finish();

 private:
  struct Endpoint {
    std::size_t request = 0;  // the PRODUCER or SUBSCRIBE that created it
    std::int32_t partition = 0;
  };
  struct Link {
    SliceList sent;
    FrameBuffer inbound{std::numeric_limits<std::int32_t>::max()};
    FrameBuffer outbound{std::numeric_limits<std::int32_t>::max()};
    bool is_pulsar = false;
    std::map<std::uint64_t, Endpoint> producers;
    std::map<std::uint64_t, Endpoint> consumers;
  };

  Endpoint open(ClientRequest& request, const std::string& topic) const;
  void copy_names(const std::map<std::uint64_t, Endpoint>& endpoints, std::uint64_t id,
                  ClientRequest& to) const;
  void add_messages(const std::string& topic);

  SimulatedCluster& simulated_;
  History& history_;
  std::map<std::uint64_t, Link> links_;
  Slice last_message_;  // of the last SEND
  std::int32_t last_partition_ = 0;
  // The transaction, topic, partition and sequence id of each transactional SEND.
  std::set<std::tuple<pulsar::TxnId, std::string, std::int32_t, std::uint64_t>> transactional_sends_;
  std::set<std::string> transactional_topics_;
  std::map<std::size_t, Slice> sends_;  // by request
};

}  // namespace wt::harness::traffic
