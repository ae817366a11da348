// Ends transactions in the partitions that this broker leads: for their coordinator, and for an administrator
// who ends what hangs.
#pragma once

#include "sim/broker/broker.h"
#include "sim/broker/peers.h"
#include "sim/kafka/transactions/peer_requests.h"

namespace wt::kafka {

class MarkerWriter final : public broker::PeerService<WriteMarkers> {
 public:
  // `strict`: the release knows a marker of the data's own epoch for one of another transaction.
  MarkerWriter(Process& process, broker::Broker& broker, bool strict)
      : process_(process), broker_(broker), strict_(strict) {}

  // When all of them are written, or refused.
  Task<WriteMarkers::Response> answer(const WriteMarkers& request) override;

 private:
  Task<ErrorCode> write(const WriteMarkers& request, std::size_t index);
  FaultSite site(const FaultPoint& point, const TransactionPartition& partition) const;

  Process& process_;
  broker::Broker& broker_;
  const bool strict_;
};

}  // namespace wt::kafka
