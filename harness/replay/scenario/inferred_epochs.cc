#include "harness/replay/scenario/inferred_epochs.h"

#include <iterator>
#include <limits>

namespace wt::harness::scenario {
namespace {

// An exhausted epoch stays, so that no zombie is recognised from then on.
std::int16_t bumped_epoch(std::int16_t epoch) {
  return epoch == std::numeric_limits<std::int16_t>::max() ? epoch : static_cast<std::int16_t>(epoch + 1);
}

}  // namespace

void InferredEpochs::initialize(std::uint32_t client, const std::string& transactional_id,
                                bool is_version_2) {
  if (producers_.contains(client)) return;
  const std::int64_t id =
      producer_ids_.try_emplace(transactional_id, std::ssize(producer_ids_)).first->second;
  CoordinatorState& state = states_[id];
  // The coordinator spends an epoch on aborting the predecessor's transaction.
  if (state.is_ongoing) state.epoch = bumped_epoch(state.epoch);
  state = {bumped_epoch(state.epoch), false};
  producers_[client] = {client, id, state.epoch, is_version_2};
}

void InferredEpochs::begin(std::uint32_t client, std::uint32_t transaction) {
  const auto producer = producers_.find(client);
  if (producer != producers_.end()) history_.epochs[transaction] = producer->second;
}

void InferredEpochs::acknowledge_write(std::uint32_t transaction) {
  const auto found = history_.epochs.find(transaction);
  if (found != history_.epochs.end() && found->second.ended == 0)
    states_[found->second.producer_id].is_ongoing = true;
}

void InferredEpochs::end(std::uint32_t transaction, clients::Fate fate) {
  const auto found = history_.epochs.find(transaction);
  if (found == history_.epochs.end() || found->second.ended != 0 || fate == clients::Fate::unknown) return;
  clients::History::ProducerEpoch& ended = found->second;
  ended.ended = history_.last;
  if (fate == clients::Fate::refused) ended.abort_asked = history_.last;
  CoordinatorState& state = states_[ended.producer_id];
  // Only the previous epoch can pass for a retry, so an older producer stays where it is.
  const bool moves_on = ended.is_version_2 && ended.epoch + 1 >= state.epoch;
  ended.next_epoch = moves_on ? bumped_epoch(ended.epoch) : ended.epoch;
  producers_[ended.client].epoch = ended.next_epoch;
  if (ended.epoch == state.epoch) state = {ended.next_epoch, false};
}

}  // namespace wt::harness::scenario
