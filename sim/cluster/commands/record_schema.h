// Finds the schemas that a record names, and converts between its bytes and JSON with them.
//
// It reads the metadata store directly, so it leaves no trace in the run and works while the registry is
// down.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "sim/cluster/commands/command.h"
#include "sim/formats/records/entry.h"
#include "sim/formats/records/external_ids.h"
#include "sim/formats/records/record_batch.h"
#include "sim/pulsar/schemas/values.h"
#include "sim/registry/subjects.h"
#include "sim/registry/values/codec.h"

namespace wt::cluster::commands {

struct RecordSchema {
  std::string registry;
  std::string type;
  std::int64_t version = 0;
  std::optional<std::int32_t> id;
  std::optional<std::string> subject;
  std::optional<std::string> message;
  void describe(Table& table);
};

struct SchemaChoice {
  std::optional<std::string> subject;
  std::optional<std::int32_t> version;
  std::optional<std::string> message;
  void describe(Table& table);
};

// A key or a value. It has JSON or an error, or neither if it is null or has nothing to do with schemas.
struct DecodedPart {
  std::optional<RecordSchema> schema;
  std::optional<std::string> json;
  std::optional<std::string> error;
};

struct DecodedRecord {
  DecodedPart key;
  DecodedPart value;
};

// The Pulsar schema of all records of an entry.
struct EntrySchema {
  RecordSchema schema;
  pulsar::MessageDecoders decoders;
  formats::ExternalIds ids{};
};

// Returns "id 7" or "guid …" if the bytes begin with the name of a schema that the registry lacks.
std::optional<std::string> missing_schema(const registry::Subjects& subjects, std::string_view bytes);

class RecordCodecs {
 public:
  // `planned` takes the place of the cluster's registry, and must outlive this object.
  explicit RecordCodecs(Cluster& cluster, const registry::Subjects* planned = nullptr)
      : cluster_(cluster), planned_(planned) {}

  // From now on, records get only their schemas.
  void stop_decoding() { is_decoding_ = false; }

  // Returns null unless the entry names a version that its Pulsar topic has.
  std::shared_ptr<const EntrySchema> schema_of_entry(const std::string& topic, const formats::Entry& entry);
  DecodedRecord decode(const std::string& topic, const formats::RecordView& record,
                       const EntrySchema* of_pulsar = nullptr);
  // Returns the data with Confluent's framing. `part` is "key" or "value". The status is NotFound if the
  // registry has no such subject or version.
  StatusOr<std::string> encode(const std::string& topic, const std::string& part, const SchemaChoice& choice,
                               std::string_view json);

 private:
  using Bytes = std::optional<std::span<const std::uint8_t>>;

  DecodedPart decode_framed(const std::string& topic, const std::string& part, const Bytes& data,
                            const formats::RecordView& record, std::string_view in_metadata);
  DecodedPart decode_with(const RecordSchema& schema, const pulsar::DecodeValue& decoder,
                          const Bytes& data) const;
  // The result is valid until the next call.
  const StatusOr<registry::CodecPtr>& codec_of(const std::string& context,
                                               const registry::StoredSchema& stored);
  const registry::Subjects& known_subjects() const {
    return planned_ != nullptr ? *planned_ : cluster_.registry_subjects();
  }
  void make_room(std::size_t schema_bytes);

  Cluster& cluster_;
  const registry::Subjects* planned_;
  bool is_decoding_ = true;
  // The keys are a context with a guid, and a topic with a version.
  std::map<std::pair<std::string, std::string>, StatusOr<registry::CodecPtr>> codecs_;
  std::map<std::pair<std::string, std::int64_t>, std::shared_ptr<const EntrySchema>> entry_schemas_;
  std::size_t kept_bytes_ = 0;
};

}  // namespace wt::cluster::commands
