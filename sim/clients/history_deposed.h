// Recognises a defect that Kafka has too, before transaction version 2. A deposed coordinator has missed the
// end of a transaction, and confirms one of its partitions for the next. The producer's records then arrive
// before the marker, and so belong to the earlier transaction.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/clients/history.h"

namespace wt::clients {

struct EarlyWrite {
  std::string what;               // A sentence that names the record and both brokers.
  std::size_t write = 0;          // Its index in the history.
  std::uint32_t transaction = 0;  // The one that it has joined.
};

std::vector<EarlyWrite> find_early_writes(const History& history);

}  // namespace wt::clients
