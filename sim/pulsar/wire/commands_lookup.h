// Who has a topic, how many partitions it has, which topics there are.
#pragma once

#include "sim/pulsar/wire/common.h"

namespace wt::pulsar {

struct CommandPartitionedTopicMetadata {
  std::string topic;
  std::uint64_t request_id = 0;
  std::string original_principal;
  std::string original_auth_data;
  std::string original_auth_method;
  bool metadata_auto_creation_enabled = true;
  WT_HAS_TABLE;
};

enum class MetadataOutcome : std::int32_t { success = 0, failed = 1 };

struct CommandPartitionedTopicMetadataResponse {
  std::optional<std::uint32_t> partitions;
  std::uint64_t request_id = 0;
  std::optional<MetadataOutcome> response;
  std::optional<ServerError> error;
  std::optional<std::string> message;
  WT_HAS_TABLE;
};

struct CommandLookupTopic {
  std::string topic;
  std::uint64_t request_id = 0;
  bool authoritative = false;
  std::string original_principal;
  std::string original_auth_data;
  std::string original_auth_method;
  std::string advertised_listener_name;
  WT_HAS_TABLE;
};

enum class LookupOutcome : std::int32_t { redirect = 0, connect = 1, failed = 2 };

struct CommandLookupTopicResponse {
  std::optional<std::string> broker_service_url;
  std::optional<std::string> broker_service_url_tls;
  std::optional<LookupOutcome> response;
  std::uint64_t request_id = 0;
  std::optional<bool> authoritative;
  std::optional<ServerError> error;
  std::optional<std::string> message;
  std::optional<bool> proxy_through_service_url;
  WT_HAS_TABLE;
};

enum class TopicsMode : std::int32_t { persistent = 0, non_persistent = 1, all = 2 };

struct CommandGetTopicsOfNamespace {
  std::uint64_t request_id = 0;
  std::string namespace_name;
  TopicsMode mode = TopicsMode::persistent;
  std::optional<std::string> topics_pattern;
  std::optional<std::string> topics_hash;
  WT_HAS_TABLE;
};

struct CommandGetTopicsOfNamespaceResponse {
  std::uint64_t request_id = 0;
  std::vector<std::string> topics;
  bool filtered = false;
  std::optional<std::string> topics_hash;
  bool changed = true;
  WT_HAS_TABLE;
};

// The same list, kept up to date.
struct CommandWatchTopicList {
  std::uint64_t request_id = 0;
  std::uint64_t watcher_id = 0;
  std::string namespace_name;
  std::string topics_pattern;
  std::optional<std::string> topics_hash;  // of what a client that comes back knows
  WT_HAS_TABLE;
};

struct CommandWatchTopicListSuccess {
  std::uint64_t request_id = 0;
  std::uint64_t watcher_id = 0;
  std::vector<std::string> topics;  // none when the client knows them
  std::string topics_hash;
  WT_HAS_TABLE;
};

struct CommandWatchTopicUpdate {
  std::uint64_t watcher_id = 0;
  std::vector<std::string> new_topics;
  std::vector<std::string> deleted_topics;
  std::string topics_hash;
  WT_HAS_TABLE;
};

struct CommandWatchTopicListClose {
  std::uint64_t request_id = 0;
  std::uint64_t watcher_id = 0;
  WT_HAS_TABLE;
};

}  // namespace wt::pulsar
