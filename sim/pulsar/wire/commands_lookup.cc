#include "sim/pulsar/wire/commands_lookup.h"

namespace wt::pulsar {

// clang-format off
WT_STRUCT(CommandPartitionedTopicMetadata,
    WT_FIELD(topic).required(1),
    WT_FIELD(request_id).required(2),
    WT_FIELD(original_principal).maybe(3),
    WT_FIELD(original_auth_data).maybe(4).holds(schema::Secret::credential),
    WT_FIELD(original_auth_method).maybe(5),
    WT_FIELD(metadata_auto_creation_enabled).maybe(6));
WT_STRUCT(CommandPartitionedTopicMetadataResponse,
    WT_FIELD(partitions).maybe(1),
    WT_FIELD(request_id).required(2),
    WT_FIELD(response).maybe(3),
    WT_FIELD(error).maybe(4),
    WT_FIELD(message).maybe(5));
WT_STRUCT(CommandLookupTopic,
    WT_FIELD(topic).required(1),
    WT_FIELD(request_id).required(2),
    WT_FIELD(authoritative).maybe(3),
    WT_FIELD(original_principal).maybe(4),
    WT_FIELD(original_auth_data).maybe(5).holds(schema::Secret::credential),
    WT_FIELD(original_auth_method).maybe(6),
    WT_FIELD(advertised_listener_name).maybe(7));
WT_STRUCT(CommandLookupTopicResponse,
    WT_FIELD(broker_service_url).maybe(1),
    WT_FIELD(broker_service_url_tls).maybe(2),
    WT_FIELD(response).maybe(3),
    WT_FIELD(request_id).required(4),
    WT_FIELD(authoritative).maybe(5),
    WT_FIELD(error).maybe(6),
    WT_FIELD(message).maybe(7),
    WT_FIELD(proxy_through_service_url).maybe(8));
WT_STRUCT(CommandGetTopicsOfNamespace,
    WT_FIELD(request_id).required(1),
    WT_FIELD(namespace_name).required(2),
    WT_FIELD(mode).maybe(3),
    WT_FIELD(topics_pattern).maybe(4),
    WT_FIELD(topics_hash).maybe(5));
WT_STRUCT(CommandGetTopicsOfNamespaceResponse,
    WT_FIELD(request_id).required(1),
    WT_FIELD(topics).maybe(2),
    WT_FIELD(filtered).always(3),
    WT_FIELD(topics_hash).maybe(4),
    WT_FIELD(changed).always(5));
WT_STRUCT(CommandWatchTopicList,
    WT_FIELD(request_id).required(1),
    WT_FIELD(watcher_id).required(2),
    WT_FIELD(namespace_name).required(3),
    WT_FIELD(topics_pattern).required(4),
    WT_FIELD(topics_hash).maybe(5));
WT_STRUCT(CommandWatchTopicListSuccess,
    WT_FIELD(request_id).required(1),
    WT_FIELD(watcher_id).required(2),
    WT_FIELD(topics).maybe(3),
    WT_FIELD(topics_hash).required(4));
WT_STRUCT(CommandWatchTopicUpdate,
    WT_FIELD(watcher_id).required(1),
    WT_FIELD(new_topics).maybe(2),
    WT_FIELD(deleted_topics).maybe(3),
    WT_FIELD(topics_hash).required(4));
WT_STRUCT(CommandWatchTopicListClose,
    WT_FIELD(request_id).required(1),
    WT_FIELD(watcher_id).required(2));
// clang-format on

}  // namespace wt::pulsar
