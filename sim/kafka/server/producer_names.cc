#include "sim/kafka/server/producer_names.h"

namespace wt::kafka {

ProducerNames* producer_names_of(Controls* controls) {
  if (controls == nullptr) return nullptr;
  if (controls->producer_names == nullptr) controls->producer_names = std::make_shared<ProducerNames>();
  return controls->producer_names.get();
}

bool ProducerNames::admit(const broker::Found& found, const formats::BatchHeader& batch,
                          std::string_view spelling) {
  constexpr std::size_t kMostFirstBatches = 10'000;
  if (!batch.has_producer_id() || (batch.base_sequence != 0 && !has_aliases_)) return true;
  const std::tuple key(batch.producer_id, found.topic_id, found.partition->identity().index);
  // The oldest producers have the lowest ids.
  if (first_batches_.size() > kMostFirstBatches) first_batches_.erase(first_batches_.begin());
  FirstBatch& first = first_batches_[key];
  if (batch.base_sequence != 0)
    return !first.is_contested || first.epoch != batch.producer_epoch || first.spelling == spelling;
  if (has_aliases_ && first.epoch == batch.producer_epoch) {
    // Without names, only the content tells a retry from another batch.
    const broker::ProducerEntry* const stored = found.partition->producers().find(batch.producer_id);
    const bool has_written = stored != nullptr && stored->epoch == first.epoch && !stored->batches.empty();
    const bool has_names = !spelling.empty() && !first.spelling.empty();
    if (has_names ? spelling != first.spelling : has_written && batch.crc != first.crc) {
      first.is_contested = true;
      return false;
    }
  }
  if (batch.producer_epoch >= first.epoch)
    first = {batch.producer_epoch, std::string(spelling), batch.crc,
             first.is_contested && first.epoch == batch.producer_epoch};
  return true;
}

}  // namespace wt::kafka
