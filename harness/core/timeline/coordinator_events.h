// The timeline's events about Kafka's groups and transactions.
#pragma once

#include <map>
#include <string>

#include "harness/core/timeline/event.h"
#include "sim/cluster/cluster.h"
#include "sim/kafka/events.h"

namespace wt::harness::timeline {

class CoordinatorEvents final : public Observer {
 public:
  CoordinatorEvents(cluster::Cluster& cluster, EventList& events) : cluster_(cluster), events_(events) {}

  // From now on another writer lists all requests, including the rejected ones.
  void leave_out_requests() noexcept { lists_requests_ = false; }

  void on_group_change(const events::GroupChange& change) override;
  void on_offset_expiry(const events::OffsetExpiry& expiry) override;
  void on_dead_letters(const events::DeadLetters& letters) override;
  void on_transaction_change(const events::TransactionChange& change) override;
  void on_producer_fence(const events::ProducerFence& fence) override;
  void on_stale_producer(const events::StaleProducer& stale) override;

 private:
  cluster::Cluster& cluster_;
  EventList& events_;
  bool lists_requests_ = true;
  std::map<std::string, std::string> client_names_;  // by member id
  std::map<std::string, std::string> transaction_states_;
  // The expiries of one group in one instant share an event.
  std::uint64_t expiry_event_ = 0;
  std::int64_t expired_offsets_ = 0;
};

}  // namespace wt::harness::timeline
