// Finds when the transactions of both protocols and Kafka's committed offsets take effect, and reports
// `TransactionDecided` and `Committed`.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/kernel/observer.h"
#include "sim/traffic/events.h"

namespace wt::traffic {

class Commits final : public Observer {
 public:
  // It follows the offsets of so many open transactions.
  explicit Commits(Kernel& kernel, std::size_t most_open = 10'000)
      : kernel_(kernel), most_open_(most_open), observation_(kernel.observers(), *this) {}

  void on_kafka_handled(const events::KafkaHandled& handled) override;
  void on_transaction_write(const events::TransactionWrite& write) override;
  void on_transaction_change(const events::TransactionChange& change) override;
  void on_pulsar_transaction_change(const events::PulsarTransactionChange& change) override;

 private:
  // The records of a transaction log before `offset` are no news, whichever coordinator replays them.
  struct LogPosition {
    std::int32_t coordinator_epoch = -1;
    std::int64_t offset = 0;
  };
  // The offsets that wait for the end of a transaction.
  struct Pending {
    std::int16_t epoch = -1;
    std::map<std::pair<std::string, Place>, std::int64_t> offsets{};  // with the group
  };

  void end(const Pending& pending, events::Committed::Outcome outcome, std::string_view transactional_id);

  Kernel& kernel_;
  const std::size_t most_open_;
  std::map<std::int32_t, LogPosition> logs_;                            // by partition
  std::map<std::int64_t, Pending> pending_;                             // by producer id
  std::map<std::uint64_t, std::set<std::uint64_t>> decided_in_pulsar_;  // the latest of each coordinator
  Observation observation_;
};

}  // namespace wt::traffic
