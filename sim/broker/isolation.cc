#include "sim/broker/isolation.h"

#include <algorithm>
#include <string>

#include "sim/broker/border.h"

namespace wt::broker {
namespace {

bool is_foreign(const formats::EntryHeader& header, TransactionKind reader) {
  return header.transactional && owner_of(header).kind != reader;
}

std::int64_t end_before(const Partition& partition, std::optional<std::int64_t> unstable) {
  return std::min(partition.high_watermark(), unstable.value_or(partition.high_watermark()));
}

std::string_view foreign_rule(TransactionKind reader) {
  return reader == TransactionKind::kafka ? "pulsar_transaction" : "kafka_transaction";
}

bool wants_isolation_warning(const Partition& partition, TransactionKind reader) {
  const Border* const border = partition.settings().border;
  return border != nullptr && border->wants_warning(foreign_rule(reader), config::Reach::binds_with_kop);
}

void warn_of_isolation(const Partition& partition, TransactionKind reader, const char* action) {
  const bool is_kafka = reader == TransactionKind::kafka;
  partition.settings().border->warn(
      foreign_rule(reader), config::Reach::binds_with_kop,
      std::string(is_kafka ? "A read_committed Kafka consumer of " : "A Pulsar subscription of ") +
          partition.identity().name() + action + (is_kafka ? " Pulsar" : " Kafka") +
          " transaction. KoP would deliver its records at once, even if it is aborted.");
}

}  // namespace

std::int64_t stable_end(const Partition& partition, TransactionKind reader) {
  const TransactionIndex& index = partition.transactions();
  return end_before(partition, is_kop(partition.settings().border) ? index.first_unstable_offset(reader)
                                                                   : index.first_unstable_offset());
}

bool is_hidden(const Partition& partition, const formats::EntryHeader& header, TransactionKind reader) {
  return !(is_foreign(header, reader) && is_kop(partition.settings().border)) &&
         partition.transactions().is_aborted(header);
}

void warn_if_held(const Partition& partition, TransactionKind reader) {
  if (partition.last_stable_offset() == partition.high_watermark() ||
      !wants_isolation_warning(partition, reader))
    return;
  const std::int64_t own_end = end_before(partition, partition.transactions().first_unstable_offset(reader));
  if (partition.last_stable_offset() < own_end) warn_of_isolation(partition, reader, " waits for an open");
}

void warn_if_hidden(const Partition& partition, const formats::EntryHeader& header, TransactionKind reader) {
  if (is_foreign(header, reader) && wants_isolation_warning(partition, reader) &&
      is_hidden(partition, header, reader))
    warn_of_isolation(partition, reader, " skips the records of an aborted");
}

void project_committed(const Partition& partition, const formats::Entry& entry, SliceList& out) {
  if (entry.header.kind != formats::PayloadKind::kPulsarEntry ||
      !is_hidden(partition, entry.header, TransactionKind::kafka))
    return formats::project_kafka(entry, out);
  warn_if_hidden(partition, entry.header, TransactionKind::kafka);
  formats::project_kafka(formats::Entry{entry.header, Slice()}, out);
}

}  // namespace wt::broker
