#include "sim/kafka/transactions/settings.h"

#include <algorithm>

#include "sim/config/resolver.h"
#include "sim/config/rows.h"

namespace wt::kafka {

TransactionSettings transaction_settings(const config::Map& file, const Switches& switches,
                                         std::int16_t copies) {
  const config::Resolver configs(file);
  const config::Def& min_isr = config::broker::kTransactionStateLogMinIsr;
  TransactionSettings settings;
  settings.partitions = configs.get(config::broker::kTransactionStateLogNumPartitions);
  settings.replication_factor = static_cast<std::int16_t>(
      configs.number(config::broker::kTransactionStateLogReplicationFactor).value_or(copies));
  settings.min_in_sync = static_cast<std::int16_t>(
      configs.number(min_isr).value_or(std::min<std::int64_t>(min_isr.default_number, copies)));
  settings.segment_bytes = configs.get(config::broker::kTransactionStateLogSegmentBytes);
  settings.max_timeout_ms = configs.get(config::broker::kTransactionMaxTimeoutMs);
  settings.time_out_check_interval_ms =
      configs.get(config::broker::kTransactionAbortTimedOutTransactionCleanupIntervalMs);
  settings.id_expiration_ms = configs.get(config::broker::kTransactionalIdExpirationMs);
  settings.expiration_check_interval_ms =
      configs.get(config::broker::kTransactionRemoveExpiredTransactionCleanupIntervalMs);
  settings.first_epoch = configs.get(config::broker::kFirstProducerEpoch);
  settings.switches = switches;
  return settings;
}

}  // namespace wt::kafka
