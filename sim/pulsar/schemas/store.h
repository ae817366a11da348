// The schemas of all topics, as one broker reads and changes them in the metadata store.
//
// The leaders of a topic's partitions share its schemas, so no broker owns them. Every operation reads them
// anew in one call, decides, and writes with a compare-and-set of the head. If that fails or its response is
// lost, it starts again. Only parsed versions are cached. A topic without schema clients causes no call.
//
// Operations fail with Unavailable if the store has not responded for 30 seconds.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "sim/broker/broker.h"
#include "sim/metadata/client.h"
#include "sim/pulsar/schemas/admission.h"
#include "sim/pulsar/topics/topic.h"

namespace wt::pulsar {

// Returns the name under which the schemas of a topic or a partition are kept: Kafka's name of the topic. A
// non-persistent topic shares them with the persistent one of its name. Returns nothing for an invalid name.
std::optional<std::string> schema_owner(const controller::MetadataImage& image, std::string_view name);

struct SchemaRequest {
  enum class Source : std::uint8_t { producer, consumer, upload };

  Source source = Source::upload;
  std::string owner;  // See `schema_owner`.
  Schema schema;
  std::shared_ptr<const Topic> topic;  // A client has opened it. It is null for an upload.
  std::string client_name;             // Fault rules can filter by it.
};

class SchemaStore final : public ProcessPart, public controller::MetadataListener {
 public:
  SchemaStore(Process& process, Calls& calls, const CallOptions& metadata, broker::Broker& broker,
              const SchemaPolicy& of_brokers);

  const SchemaPolicy& broker_policy() const { return of_brokers_; }
  SchemaPolicy policy(std::string_view owner) const;

  // The schemas of a topic at one moment. Without a head, `head` is what the first change starts from.
  struct Snapshot {
    std::string prefix;
    SchemaHead head;
    metadata::Version head_version = metadata::kAbsent;
    SchemaVersions versions;
  };
  Task<StatusOr<Snapshot>> current(std::string owner);
  Task<StatusOr<SchemaVersions>> versions(std::string owner);
  // Checks the schema and stores it if it is new. Returns its version, or nothing for a consumer that
  // registers none. An invalid schema has the status InvalidArgument; for the others, see admission.h.
  Task<StatusOr<std::optional<std::int64_t>>> admit(const SchemaRequest& request);
  // Rejects a client without a schema if the topic has one. Call it only if validation is enforced on it.
  Task<Status> admit_without_schema(std::string owner, SchemaRequest::Source source);

  // An ordinary deletion takes a version number and returns it. After a forced one, which returns -1, the
  // numbers begin at 0 again.
  enum class Deletion : std::uint8_t { ordinary, forced };
  Task<StatusOr<std::int64_t>> remove(std::string owner, Deletion deletion);

  void on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) override;

 private:
  Task<StatusOr<Snapshot>> load(std::string owner, TimeNs deadline_ns);
  Snapshot read(const std::string& owner, const metadata::ListResponse& keys);
  Task<void> reconcile(std::string owner);
  Task<StatusOr<std::optional<std::int64_t>>> try_until_decided(const SchemaRequest& request,
                                                                const ParsedSchema& parsed);
  StatusOr<std::optional<std::int64_t>> decide(const SchemaRequest& request, const ParsedSchema& parsed,
                                               const SchemaVersions& known) const;
  Task<void> pass(const FaultPoint& point, const SchemaRequest& request);
  Task<Status> write(metadata::Operations operations, TimeNs deadline_ns);
  void trace_rejection(std::string_view owner, SchemaRequest::Source source, const Status& status);

  Process& process_;
  broker::Broker& broker_;
  metadata::MetadataClient client_;
  SchemaPolicy of_brokers_;
  std::map<std::string, SchemaVersions, std::less<>>
      cache_;  // It has the topics whose head this broker has seen.
};

}  // namespace wt::pulsar
