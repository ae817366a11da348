// The stream storage of one broker process: creates, opens and deletes streams.
//
// The broker holds nothing durable: everything is in the metadata store and the object store, under keys that
// begin with the cluster id, so that several clusters can share the services.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "sim/ledgers/client.h"
#include "sim/network/calls.h"
#include "sim/stream/types.h"

namespace wt::metadata {
class MetadataClient;
}
namespace wt::objects {
class ObjectClient;
}

namespace wt::stream {

class CommitRows;  // rows.h
class Stream;      // stream.h
using StreamPtr = std::shared_ptr<Stream>;

struct StorageOptions {
  std::string cluster_id;
  std::int32_t broker_id = -1;
  NodeId node = 0;                                          // of this broker
  NodeId metadata = 0;                                      // of the metadata store
  NodeId objects = 0;                                       // of the object store
  Profile default_profile = Profile::kObjectWalSyncObject;  // of new streams
  ledgers::LedgerOptions ledgers;
  std::string activation;  // This is the digest of the broker's capabilities, which new bindings record.
  DurationNs call_timeout_ns = 5 * kSecond_ns;
  StreamLimits limits;
  // Of both stores; null: every append takes all steps one by one. Changes how fast things are, nothing else.
  CommitRows* rows = nullptr;
};

struct OpenRequest {
  PartitionKey key;
  std::string topic;               // its name, for fault rules
  std::int64_t authority = 0;      // KRaft leader epoch
  std::optional<Profile> profile;  // The stream must have it. Without one, a new stream gets the default.
};

class StreamStorage : public ProcessPart {
 public:
  // InvalidArgument says in a sentence which option is wrong; makes no call.
  static Status validate(const StorageOptions& options);

  // The options must be valid.
  StreamStorage(Process& process, Calls& calls, FaultRules& rules, const StorageOptions& options);

  // Requests must stay valid until the call ends (name them before `co_await`).

  // Opens for appending: binding, created with its stream when absent → session under the authority → head →
  // attempts that an earlier session left behind are settled. Of brokers that race the first open, all find
  // the same stream. Pre-empts a session of an older authority at once.
  // FailedPrecondition: the head knows a newer authority, or the same one held by another broker. DataLoss:
  // the binding is damaged or lost. A lost answer may leave a session behind; opening again pre-empts it.
  Task<StatusOr<StreamPtr>> open(const OpenRequest& request);

  // Deletes a partition's stream for good: fences appenders, then removes all that there is of it. May be
  // called again after an error; OK when there is nothing.
  Task<Status> remove(const OpenRequest& request);

  // Passes a fault point on behalf of the request's partition.
  FaultRules::PointAwaiter at(const FaultPoint& point, const OpenRequest& request) const;

 private:
  struct Found {
    Binding binding;
    std::int64_t version = 0;
  };
  metadata::MetadataClient metadata_for(const OpenRequest& request) const;
  objects::ObjectClient objects_for(const OpenRequest& request) const;
  std::shared_ptr<ledgers::LedgerClient> ledgers_for(const OpenRequest& request, StreamId stream) const;
  StreamPtr make_stream(const OpenRequest& request, const Found& found) const;
  Task<StatusOr<Found>> find_binding(const OpenRequest& request);
  Task<StatusOr<Found>> find_or_create(const OpenRequest& request);

  Process& process_;
  Calls& calls_;
  FaultRules& rules_;
  StorageOptions options_;
};

}  // namespace wt::stream
