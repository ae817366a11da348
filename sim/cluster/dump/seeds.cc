#include "sim/cluster/dump/seeds.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/cluster/commands/record_bytes.h"
#include "sim/cluster/commands/record_schema.h"
#include "sim/formats/text/utf8.h"
#include "sim/kernel/warnings.h"

namespace wt::cluster::dump {
namespace {

Status encode_seed_part(commands::RecordCodecs& codecs, const std::string& topic, const std::string& part,
                        const std::optional<json::object>& schema, std::optional<std::string>& bytes) {
  if (!schema || !bytes) return ok_status();
  const StatusOr<commands::SchemaChoice> choice = commands::read<commands::SchemaChoice>(*schema);
  StatusOr<std::string> encoded = choice.ok() ? codecs.encode(topic, part, *choice, *bytes) : choice.status();
  if (!encoded.ok()) {
    return make_status(StatusCode::kInvalidArgument, "The field '" + part + "_json' cannot be encoded. " +
                                                         std::string(message_of(encoded.status())));
  }
  bytes = *std::move(encoded);
  return ok_status();
}

}  // namespace

Status place_waiting_records(Cluster& cluster, const controller::MetadataImage& image,
                             const registry::Subjects& subjects, Contents& contents) {
  commands::RecordCodecs codecs(cluster, &subjects);
  const std::int64_t now_ms = to_ms(cluster.kernel().now());
  RecordLine line;
  for (auto& [topic, records] : contents.waiting) {
    const std::int32_t partitions = image.topic(topic)->partition_count();
    for (std::size_t turn = 0; !records.empty(); records.pop_front(), ++turn) {
      auto& [number, record] = records.front();
      Status status = encode_seed_part(codecs, topic, "key", record.key_schema, record.key);
      status.Update(encode_seed_part(codecs, topic, "value", record.value_schema, record.value));
      record.show(line);
      const std::int32_t index =
          record.partition.value_or(commands::default_partition(record.key, turn, partitions));
      if (status.ok())
        status = contents.logs.try_emplace({topic, index}, number).first->second.add(line, now_ms);
      if (!status.ok()) return refuse_line(number, message_of(status));
    }
  }
  Status status;
  for (auto& [name, log] : contents.logs) {
    if (contents.waiting.contains(name.first)) status.Update(log.finish());
  }
  return status;
}

Status warn_of_contents(Cluster& cluster, const registry::Subjects& subjects, const Contents& contents) {
  Kernel& kernel = cluster.kernel();
  const char* const advice = " Load the response of their registry's GET /schemas first.";
  for (const auto& [name, log] : contents.logs) {
    if (name.first == "_schemas")
      warn(kernel, WarningKind::partial_load, "load._schemas",
           absl::StrCat("The records of the topic '_schemas' do not fill the schema registry.", advice));
    for (const std::string& framing : log.framings()) {
      const std::optional<std::string> missing = commands::missing_schema(subjects, framing);
      if (!missing) continue;
      warn(kernel, WarningKind::partial_load, "load.schema." + name.first,
           absl::StrCat("Loaded records of the topic '", name.first, "' seem to need the schema with the ",
                        *missing, ", which the registry lacks.", advice));
    }
  }
  if (contents.ignored_fields.empty()) return ok_status();
  const std::string names = as_utf8(absl::StrJoin(contents.ignored_fields, ", "));
  return warn_or_refuse(kernel, WarningKind::partial_load, "load.fields." + names,
                        "The load ignores these fields of the file: " + names + ".");
}

}  // namespace wt::cluster::dump
