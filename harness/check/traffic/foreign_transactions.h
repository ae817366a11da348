// With interop=kop, a consumer gets the aborted records of the other protocol's transactions. Neither tap can
// tell those, because each knows only its own protocol's positions and transactions.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "harness/check/traffic/history.h"
#include "sim/broker/events.h"
#include "sim/broker/partition.h"

namespace wt::harness::traffic {

// It sets Delivery::aborted_record and History::visible_aborts.
class ForeignTransactions final : public Observer {
 public:
  ForeignTransactions(Kernel& kernel, History& history)
      : history_(history), observation_(kernel.observers(), *this) {}

  // The run must be over.
  void finish();

  void on_append(const events::Append& event) override;

 private:
  struct Written {
    formats::Entry entry;
    bool is_aborted = false;
  };
  using WrittenPtr = std::shared_ptr<Written>;
  // It has only the entries of transactions.
  struct Log {
    Uuid topic_id;
    std::int32_t leader_epoch = -1;
    std::map<std::int64_t, WrittenPtr> by_offset;
    std::map<std::int64_t, WrittenPtr> by_ordinal;
    std::map<broker::TransactionOwner, std::vector<WrittenPtr>> open;
  };

  // A position means the entry that lies there at the time of the delivery.
  void match_new_deliveries();

  History& history_;
  std::map<std::pair<std::string, std::int32_t>, Log> logs_;
  std::size_t matched_ = 0;
  std::vector<std::pair<std::size_t, WrittenPtr>> delivered_;  // by the index of the delivery
  Observation observation_;
};

}  // namespace wt::harness::traffic
