// What the readers of committed records get of a partition. By default they respect the transactions of both
// protocols, and with the option interop=kop only those of their own.
#pragma once

#include <cstdint>

#include "sim/broker/partition.h"

namespace wt::broker {

// Entries that begin before this offset belong to no open transaction that the reader waits for. Unlike the
// LSO, it may lie before the start of the log.
std::int64_t stable_end(const Partition& partition, TransactionKind reader);
// Whether the reader skips the entry, because its transaction was aborted.
bool is_hidden(const Partition& partition, const formats::EntryHeader& header, TransactionKind reader);

// These warn if the reader, who has everything before stable_end(), or who skips the entry, does so only
// because of the other protocol's transaction.
void warn_if_held(const Partition& partition, TransactionKind reader);
void warn_if_hidden(const Partition& partition, const formats::EntryHeader& header, TransactionKind reader);

// Appends what a read_committed Kafka consumer gets. It drops the aborted batches of Kafka producers itself,
// but cannot recognise Pulsar's, so those come without their records.
void project_committed(const Partition& partition, const formats::Entry& entry, SliceList& out);

}  // namespace wt::broker
