#include "sim/pulsar/wire/commands_publish.h"

namespace wt::pulsar {

// clang-format off
WT_STRUCT(CommandProducer,
    WT_FIELD(topic).required(1),
    WT_FIELD(producer_id).required(2),
    WT_FIELD(request_id).required(3),
    WT_FIELD(producer_name).maybe(4),
    WT_FIELD(encrypted).maybe(5),
    WT_FIELD(metadata).maybe(6),
    WT_FIELD(schema).maybe(7),
    WT_FIELD(epoch).maybe(8),
    WT_FIELD(user_provided_producer_name).maybe(9),
    WT_FIELD(producer_access_mode).maybe(10),
    WT_FIELD(topic_epoch).maybe(11),
    WT_FIELD(txn_enabled).maybe(12),
    WT_FIELD(initial_subscription_name).maybe(13));
WT_STRUCT(CommandProducerSuccess,
    WT_FIELD(request_id).required(1),
    WT_FIELD(producer_name).required(2),
    WT_FIELD(last_sequence_id).always(3),
    WT_FIELD(schema_version).maybe(4),
    WT_FIELD(topic_epoch).maybe(5),
    WT_FIELD(producer_ready).always(6));
WT_STRUCT(CommandSend,
    WT_FIELD(producer_id).required(1),
    WT_FIELD(sequence_id).required(2),
    WT_FIELD(num_messages).maybe(3),
    WT_FIELD(txnid_least_bits).maybe(4),
    WT_FIELD(txnid_most_bits).maybe(5),
    WT_FIELD(highest_sequence_id).maybe(6),
    WT_FIELD(is_chunk).maybe(7),
    WT_FIELD(marker).maybe(8),
    WT_FIELD(message_id).maybe(9));
WT_STRUCT(CommandSendReceipt,
    WT_FIELD(producer_id).required(1),
    WT_FIELD(sequence_id).required(2),
    WT_FIELD(message_id).maybe(3),
    WT_FIELD(highest_sequence_id).always(4));
WT_STRUCT(CommandSendError,
    WT_FIELD(producer_id).required(1),
    WT_FIELD(sequence_id).required(2),
    WT_FIELD(error).required(3),
    WT_FIELD(message).required(4));
WT_STRUCT(CommandCloseProducer,
    WT_FIELD(producer_id).required(1),
    WT_FIELD(request_id).required(2),
    WT_FIELD(assigned_broker_service_url).maybe(3),
    WT_FIELD(assigned_broker_service_url_tls).maybe(4));
// clang-format on

}  // namespace wt::pulsar
