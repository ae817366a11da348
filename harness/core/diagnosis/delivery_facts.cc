#include "harness/core/diagnosis/delivery_facts.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/text/text.h"
#include "sim/pulsar/subscriptions/subscription.h"

namespace wt::harness::diagnosis {
namespace {

bool has_one_reader(const pulsar::Subscription& subscription) {
  return subscription.type() == pulsar::SubscriptionType::exclusive ||
         subscription.type() == pulsar::SubscriptionType::failover;
}

const char* single_reader_type(const pulsar::Subscription& subscription) {
  return subscription.type() == pulsar::SubscriptionType::failover ? "Failover" : "Exclusive";
}

std::vector<formats::Entry> latest_deliveries(const broker::Partition& log,
                                              const pulsar::Consumer& consumer) {
  constexpr std::int64_t kMostEntries = 16;
  std::vector<formats::Entry> entries;
  for (std::int64_t back = 0; back < std::min({kMostEntries, consumer.entries, consumer.last_ordinal + 1});
       ++back) {
    auto entry = cached_entry(log, consumer.last_ordinal - back, true);
    if (entry && !entry->header.control) entries.push_back(*std::move(entry));
  }
  return entries;
}

}  // namespace

std::string wrong_delivery(const broker::Partition& log, const pulsar::Subscription& subscription,
                           const pulsar::Consumer& consumer) {
  // Only Java's client takes a payload processor, and without one it discards the entry.
  const bool lacks_processor = !consumer.client_version.starts_with("Pulsar-Java") || consumer.discarded > 0;
  for (const formats::Entry& entry : latest_deliveries(log, consumer)) {
    if (entry.header.kind == formats::PayloadKind::kKafkaBatch) {
      if (entry.header.format != formats::EntryFormat::kKafka || !lacks_processor) continue;
      return absl::StrCat(
          "cannot decode the records of ", log.identity().name(),
          ": they have the entry format kafka, which needs the Java client with Kafka's payload processor");
    }
    // A reader is meant to ignore delays.
    if (has_one_reader(subscription) && subscription.shared_cursor()->is_durable() &&
        pulsar::deliver_at_ms(entry.payload) > to_ms(consumer.last.sent_ns))
      return absl::StrCat("has got a delayed message of ", log.identity().name(),
                          " before its time: the subscription is ", single_reader_type(subscription),
                          ", and only Shared and Key_Shared ones delay messages");
  }
  return "";
}

std::string uncounted_redelivery(const broker::Partition& log, const pulsar::Subscription& subscription,
                                 const pulsar::Consumer& consumer) {
  if (consumer.rewinds == 0 || !has_one_reader(subscription) ||
      consumer.rewound_to != subscription.shared_cursor()->acks().mark())
    return "";
  return absl::StrCat(
      "has asked for ",
      consumer.rewinds == 1 ? "a redelivery" : absl::StrCat(consumer.rewinds, " redeliveries"), " in ",
      log.identity().name(), ", but the redelivery count stays 0: the subscription is ",
      single_reader_type(subscription),
      ", and only Shared and Key_Shared ones count, as a dead letter policy needs");
}

std::string whole_batches(const broker::Partition& log, const pulsar::Consumer& consumer) {
  for (const formats::Entry& entry : latest_deliveries(log, consumer)) {
    if (entry.header.kind != formats::PayloadKind::kKafkaBatch ||
        entry.header.record_count <= entry.header.pulsar_ordinal_count)
      continue;
    return absl::StrCat(". In the entry format ",
                        entry.header.format == formats::EntryFormat::kKafka ? "kafka" : "pulsar",
                        ", a whole Kafka batch goes to one consumer, whereas pulsar_non_batched routes each "
                        "record by its key");
  }
  return "";
}

}  // namespace wt::harness::diagnosis
