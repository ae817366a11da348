// From a request to what the transaction coordinator needs to know of it.
#pragma once

#include "sim/kafka/server/context.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/transactions/coordinator.h"

namespace wt::kafka {

// `transactional_id` must outlive the call.
inline TransactionCall transaction_call(const RequestContext& context, std::string_view transactional_id) {
  TransactionCall call;
  call.transactional_id = transactional_id;
  call.client_id = context.client_id;
  call.api_key = context.request.api->key;
  call.api_version = context.version();
  call.connection = context.connection.id;
  return call;
}

// Clients before that version know the older word for it.
inline ErrorCode fenced_as_known(ErrorCode code, Version version, Version first_with_word) {
  return code == ErrorCode::kProducerFenced && version < first_with_word ? ErrorCode::kInvalidProducerEpoch
                                                                         : code;
}

}  // namespace wt::kafka
