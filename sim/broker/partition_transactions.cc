// Partition: what the records of a transaction must prove.
#include "sim/broker/partition.h"
#include "sim/kernel/kernel.h"

namespace wt::broker {
namespace {

// An open transaction of an older epoch does not cover the next one.
bool is_open(const ProducerStates& known, std::int64_t producer_id, std::int16_t epoch) {
  const ProducerEntry* entry = known.find(producer_id);
  return entry != nullptr && entry->open_transaction_first_offset && entry->epoch == epoch;
}

}  // namespace

bool Partition::has_open_transaction(std::int64_t producer_id, std::int16_t epoch) const {
  return is_open(state_.producers(), producer_id, epoch);
}

std::optional<GuardNumber> Partition::begin_verification(const VerificationRequest& request) {
  if (role_ != Role::leader || has_open_transaction(request.producer_id, request.epoch)) return std::nullopt;
  return guards_.take(request, to_ms(process_.now()));
}

// The first records of a transaction show that it is open. Until they are written, nothing of their producer
// overtakes those that asked, be it part of a transaction or not.
Refusal Partition::check_transaction(const formats::EntryHeader& batch, const AdmissionOptions& options,
                                     const ProducerStates& known) const {
  if (is_open(known, batch.producer_id, batch.producer_epoch)) return Refusal::none;
  if (batch.transactional && options.guard && !guards_.fits(batch.producer_id, *options.guard))
    return Refusal::not_verified;
  const VerificationGuard* guard = guards_.find(batch.producer_id);
  if (guard == nullptr || options.origin == formats::AppendOrigin::kCoordinator) return Refusal::none;
  const bool unknown = known.find(batch.producer_id) == nullptr;
  const bool starts_late = guard->starts_at_zero && unknown && batch.base_sequence != 0;
  const bool overtakes = batch.base_sequence > guard->lowest_sequence;
  return starts_late || overtakes ? Refusal::out_of_order_sequence : Refusal::none;
}

}  // namespace wt::broker
