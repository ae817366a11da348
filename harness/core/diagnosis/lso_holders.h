// Which transaction keeps a partition's LSO below its high watermark, and when that will end.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/cluster/cluster.h"

namespace wt::harness::diagnosis {

struct LsoHolder {
  std::string words;  // "the transaction billing"
  std::optional<TimeNs> began_ns{};
  std::string overdue{};  // A sentence with a space before it, if the transaction has outlived its timeout.
};

// It describes the moment of its construction.
class LsoHolders {
 public:
  explicit LsoHolders(cluster::Cluster& cluster);

  LsoHolder holder_of(const broker::Partition& log) const;

 private:
  LsoHolder pulsar_holder(const std::string& id) const;
  std::string overdue_text(std::int64_t timeout_ms, std::int32_t coordinator,
                           const std::string& next_step) const;

  cluster::Cluster& cluster_;
  std::map<std::int64_t, LsoHolder> of_kafka_;  // by producer id
};

}  // namespace wt::harness::diagnosis
