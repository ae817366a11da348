// Notes what deposed transaction coordinators confirm (harness/check/history/history_deposed.h). No client
// can tell that from a defect of the rightful coordinator.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/check/history/history_deposed.h"
#include "sim/cluster/cluster.h"
#include "sim/kafka/events.h"

namespace wt::harness::check {

// A transaction is open in a partition that a deposed coordinator has confirmed, and that the rightful one
// does not list.
struct HangingTransaction {
  clients::StaleConfirmation cause;
  clients::History::Place place;
  std::int16_t epoch = -1;  // The partition knows the producer with these two epochs.
  std::int32_t coordinator_epoch = -1;
};

class DeposedWatch final : public Observer {
 public:
  DeposedWatch(cluster::Cluster& cluster, const clients::History& history);

  const std::vector<clients::StaleConfirmation>& confirmations() const noexcept { return confirmations_; }
  std::vector<HangingTransaction> find_hanging() const;

  void on_transaction_write(const events::TransactionWrite& event) override;
  void on_transaction_confirmed(const events::TransactionConfirmed& event) override;

 private:
  // Returns the highest leader epoch in which a coordinator has written for the id.
  std::int32_t& writers_epoch(const kafka::TransactionShard& shard, std::string_view transactional_id);

  cluster::Cluster& cluster_;
  const clients::History& history_;
  std::map<std::pair<Uuid, std::string>, std::int32_t> writers_epochs_;  // By the log's topic and the id.
  std::vector<clients::StaleConfirmation> confirmations_;
  wt::Observation observation_{cluster_.kernel().observers(), *this};
};

}  // namespace wt::harness::check
