#include "sim/kafka/transactions/admission.h"

#include <algorithm>

#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/faults/points.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

constexpr int kMostGuardRetries = 5;

broker::VerificationRequest question_of(const AdmissionRequest& request, const AdmittedPartition& admitted,
                                        const Switches& switches) {
  broker::VerificationRequest batch;
  batch.producer_id = request.producer.id;
  batch.epoch = request.producer.epoch;
  batch.first_sequence = admitted.first_sequence;
  batch.starts_at_zero =
      end_raises_epoch(request.client_version) && switches.unknown_producer_needs_sequence_zero;
  return batch;
}

// Those that need an answer, each with its guard.
std::vector<AdmittedPartition*> take_guards(AdmissionRequest& request, const Switches& switches) {
  std::vector<AdmittedPartition*> asked;
  for (AdmittedPartition& admitted : request.partitions) {
    admitted.code = ErrorCode::kNone;
    admitted.guard = broker::kNoGuard;
    // A marker may have raised the epoch here before the coordinator says so.
    const broker::ProducerEntry* known = admitted.partition->producers().find(request.producer.id);
    if (known != nullptr && known->epoch > request.producer.epoch) {
      admitted.code = ErrorCode::kInvalidProducerEpoch;
      continue;
    }
    const std::optional<broker::GuardNumber> guard =
        admitted.partition->begin_verification(question_of(request, admitted, switches));
    if (!guard) continue;
    admitted.guard = *guard;
    asked.push_back(&admitted);
  }
  return asked;
}

Task<void> ask(TransactionCoordinator& coordinator, const AdmissionRequest& request,
               const std::vector<AdmittedPartition*>& asked) {
  JoinTransaction join;
  join.transactional_id = request.call.transactional_id;
  join.producer = request.producer;
  join.verify_only = !end_raises_epoch(request.client_version);
  join.client_version = request.client_version;
  for (const AdmittedPartition* admitted : asked) {
    const broker::PartitionIdentity& identity = admitted->partition->identity();
    join.partitions.push_back({identity.topic, identity.index});
  }
  const JoinTransaction::Response answer = co_await coordinator.ask(join);
  for (std::size_t i = 0; i < asked.size(); ++i) asked[i]->code = answer.codes[i];
}

// The marker of the producer's last transaction takes guards away, also while their question is on its way.
bool lost_a_guard(const AdmissionRequest& request, const std::vector<AdmittedPartition*>& asked,
                  const Switches& switches) {
  return std::any_of(asked.begin(), asked.end(), [&](const AdmittedPartition* admitted) {
    if (admitted->code != ErrorCode::kNone) return false;
    const auto guard = admitted->partition->begin_verification(question_of(request, *admitted, switches));
    return guard && *guard != admitted->guard;
  });
}

}  // namespace

Task<void> admit(Process& process, broker::Broker& broker, TransactionCoordinator& coordinator,
                 AdmissionRequest& request) {
  const Switches& switches = coordinator.settings().switches;
  std::vector<AdmittedPartition*> asked = take_guards(request, switches);
  if (asked.empty()) co_return;
  for (std::int64_t retries = 0; !asked.empty(); ++retries) {
    co_await ask(coordinator, request, asked);
    if (!end_raises_epoch(request.client_version)) break;
    if (asked.front()->code == ErrorCode::kConcurrentTransactions) {
      // The end of the producer's last transaction may still be under way: its client would only ask again.
      const config::Resolver configs = controller::broker_configs(broker.image(), broker.id());
      const std::int64_t backoff_ms = configs.get(config::broker::kAddPartitionsToTxnRetryBackoffMs);
      if (retries * backoff_ms >= configs.get(config::broker::kAddPartitionsToTxnRetryBackoffMaxMs)) break;
      // Without the connection's tag a reset ends this pause, so that the records cannot reach the next test.
      co_await process.sleep(from_ms(backoff_ms), TimerKind::park);
    } else if (retries >= kMostGuardRetries || !lost_a_guard(request, asked, switches)) {
      break;
    }
    asked = take_guards(request, switches);
  }
  FaultNames names;
  names.transactional_ids.emplace_back(request.call.transactional_id);
  FaultSite verified("txn.verified"_point);
  verified.broker = broker.id();
  verified.client_id = request.call.client_id;
  verified.api_key = request.call.api_key;
  verified.api_version = request.call.api_version;
  verified.connection = request.call.connection;
  verified.names = &names;
  co_await broker.rules().at(process, verified);
}

}  // namespace wt::kafka
