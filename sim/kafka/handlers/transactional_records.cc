#include "sim/kafka/handlers/transactional_records.h"

#include "sim/broker/broker.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/kafka/handlers/transaction_call.h"
#include "sim/kafka/transactions/admission.h"
#include "sim/kafka/wire/messages/produce.h"

namespace wt::kafka {
namespace {

constexpr Version kFirstVersionWithAbortable = 11;
constexpr Version kFirstVersionThatAdds = 12;
constexpr std::int16_t kProduceRaisingVersion = 2;

// Off, a late batch can open a transaction that never ends: the way to get one on purpose.
bool verification_enabled(const broker::Broker& broker) {
  const config::Resolver configs = controller::broker_configs(broker.image(), broker.id());
  return configs.get(config::broker::kTransactionPartitionVerificationEnable);
}

// What the coordinator says in words of Produce. Older clients do not ask again after some of them.
ErrorCode as_known(ErrorCode code, Version version) {
  switch (code) {
    case ErrorCode::kProducerFenced:
      return ErrorCode::kInvalidProducerEpoch;
    case ErrorCode::kTransactionAbortable:
      return version < kFirstVersionWithAbortable ? ErrorCode::kInvalidTxnState : code;
    case ErrorCode::kConcurrentTransactions:
      return version < kFirstVersionThatAdds ? ErrorCode::kNotEnoughReplicas : code;
    case ErrorCode::kNetworkException:
    case ErrorCode::kCoordinatorLoadInProgress:
    case ErrorCode::kCoordinatorNotAvailable:
    case ErrorCode::kNotCoordinator:
      return ErrorCode::kNotEnoughReplicas;
    default:
      return code;
  }
}

// `said` by the coordinator, and told as another code.
std::string verification_message(ErrorCode said, ErrorCode told) {
  if (told == ErrorCode::kInvalidTxnState) return "Partition was not added to the transaction";
  if (told != ErrorCode::kNotEnoughReplicas) return "";
  return "Unable to verify the partition has been added to the transaction. Underlying error: " +
         std::string(error_name(said));
}

bool have_one_producer(const std::vector<TransactionalRecords>& all) {
  for (const TransactionalRecords& records : all) {
    const formats::BatchHeader& first = all.front().header;
    if (records.header.producer_id != first.producer_id ||
        records.header.producer_epoch != first.producer_epoch)
      return false;
  }
  return true;
}

}  // namespace

Task<void> admit_records(RequestContext& context, std::vector<TransactionalRecords>& all) {
  const bool adds = context.version() >= kFirstVersionThatAdds;
  if (all.empty() || (!adds && !verification_enabled(context.broker))) co_return;
  if (!have_one_producer(all)) {
    for (TransactionalRecords& records : all) {
      records.code = ErrorCode::kInvalidProducerIdMapping;
      records.message = "Transactional records contained more than one producer ID";
    }
    co_return;
  }
  AdmissionRequest request;
  request.call = transaction_call(context, *context.body<ProduceRequest>().transactional_id);
  request.producer = {all.front().header.producer_id, all.front().header.producer_epoch};
  if (adds) request.client_version = kProduceRaisingVersion;
  for (const TransactionalRecords& records : all) {
    AdmittedPartition& asked = request.partitions.emplace_back();
    asked.partition = records.partition;
    asked.first_sequence = records.header.base_sequence;
  }
  co_await admit(context.process, context.broker, context.service.transactions(), request);
  for (std::size_t i = 0; i < all.size(); ++i) {
    const ErrorCode said = request.partitions[i].code;
    all[i].code = as_known(said, context.version());
    all[i].message = verification_message(said, all[i].code);
    all[i].guard = request.partitions[i].guard;
  }
}

}  // namespace wt::kafka
