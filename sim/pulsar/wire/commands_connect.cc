#include "sim/pulsar/wire/commands_connect.h"

namespace wt::pulsar {

// clang-format off
WT_STRUCT(FeatureFlags,
    WT_FIELD(supports_auth_refresh).maybe(1),
    WT_FIELD(supports_broker_entry_metadata).maybe(2),
    WT_FIELD(supports_partial_producer).maybe(3),
    WT_FIELD(supports_topic_watchers).maybe(4),
    WT_FIELD(supports_metadata_without_creation).maybe(5));
WT_STRUCT(CommandConnect,
    WT_FIELD(client_version).required(1),
    WT_FIELD(auth_method).maybe(2),
    WT_FIELD(auth_data).maybe(3).holds(schema::Secret::credential),
    WT_FIELD(protocol_version).maybe(4),
    WT_FIELD(auth_method_name).maybe(5),
    WT_FIELD(proxy_to_broker_url).maybe(6),
    WT_FIELD(original_principal).maybe(7),
    WT_FIELD(original_auth_data).maybe(8).holds(schema::Secret::credential),
    WT_FIELD(original_auth_method).maybe(9),
    WT_FIELD(feature_flags).maybe(10));
WT_STRUCT(CommandConnected,
    WT_FIELD(server_version).required(1),
    WT_FIELD(protocol_version).always(2),
    WT_FIELD(max_message_size).maybe(3),
    WT_FIELD(feature_flags).maybe(4));
WT_EMPTY_STRUCT(CommandPing);
WT_EMPTY_STRUCT(CommandPong);
WT_STRUCT(CommandSuccess,
    WT_FIELD(request_id).required(1),
    WT_FIELD(schema).maybe(2));
WT_STRUCT(CommandError,
    WT_FIELD(request_id).required(1),
    WT_FIELD(error).required(2),
    WT_FIELD(message).required(3));
// clang-format on

}  // namespace wt::pulsar
