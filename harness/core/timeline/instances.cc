#include "harness/core/timeline/instances.h"

#include <iterator>

#include "harness/core/diagnosis/trouble_history.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/producers.h"

namespace wt::harness::timeline {

void Instances::claim(std::uint64_t connection, const Identity& identity) {
  Connection& claimant = diagnosis::remembered(connections_, connection);
  // A client that claims its identity again over the same connection is still the same one.
  if (!claimant.has_claimed) claimant.instance = diagnosis::remembered(successions_, identity).count + 1;
  claimant.has_claimed = claimant.is_waiting = true;
  claimant.identity = identity;
}

int Instances::of_request(const kafka::SeenRequest& seen, const schema::AnyMessage& body) {
  const auto* const join = body.get<kafka::JoinGroupRequest>();
  if (join != nullptr && join->group_instance_id && join->member_id.empty())
    claim(seen.connection, {seen.client_id, seen.group, *join->group_instance_id});
  if (!seen.transactional_id.empty()) {
    const Identity identity{seen.client_id, "", seen.transactional_id};
    const std::int16_t epoch = kafka::producer_epoch_in(body);
    if (epoch < 0 && body.get<kafka::InitProducerIdRequest>() != nullptr) claim(seen.connection, identity);
    const auto& epochs = diagnosis::remembered(successions_, identity).by_first_epoch;
    if (const auto later = epochs.upper_bound(epoch); later != epochs.begin())
      diagnosis::remembered(connections_, seen.connection).instance = std::prev(later)->second;
  }
  const auto known = connections_.find(seen.connection);
  return known == connections_.end() ? 1 : known->second.instance;
}

void Instances::on_answer(const kafka::SeenRequest& seen, const schema::AnyMessage& body) {
  constexpr std::size_t kMostEpochs = 16;
  const auto found = connections_.find(seen.connection);
  if (found == connections_.end() || !found->second.is_waiting) return;
  const auto* const producer = body.get<kafka::InitProducerIdResponse>();
  if (producer == nullptr && body.get<kafka::JoinGroupResponse>() == nullptr) return;
  if (kafka::first_error(body.table(), body.object()) != ErrorCode::kNone) return;
  Connection& claimant = found->second;
  claimant.is_waiting = false;
  Succession& succession = diagnosis::remembered(successions_, claimant.identity);
  succession.count = std::max(succession.count, claimant.instance);
  if (producer == nullptr) return;
  auto& epochs = succession.by_first_epoch;
  // Epochs begin again under a new producer id.
  epochs.erase(epochs.lower_bound(producer->producer_epoch), epochs.end());
  if (epochs.size() == kMostEpochs) epochs.erase(epochs.begin());
  epochs[producer->producer_epoch] = claimant.instance;
}

}  // namespace wt::harness::timeline
