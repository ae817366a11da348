#include "sim/cluster/dump/console_exports.h"

#include <algorithm>
#include <array>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "sim/registry/json/value.h"

namespace wt::cluster::dump {
namespace {

using registry::JsonValue;

bool is_of_redpanda(const json::object& fields) {
  const auto is_payload = [&fields](const char* name) {
    const json::value* const part = fields.if_contains(name);
    return part != nullptr && part->is_object() && part->get_object().contains("encoding");
  };
  return fields.contains("partitionID") && fields.contains("offset") &&
         (is_payload("key") || is_payload("value"));
}

// The page saves names with capitals, and leaves out what is null. Its REST API also names the serdes.
bool is_of_kafka_ui(const json::object& fields) {
  static constexpr auto kSaved = std::to_array<std::string_view>(
      {"Value", "Content", "Key", "Headers", "Offset", "Partition", "Timestamp"});
  if (fields.contains("keySerde") || fields.contains("valueSerde"))
    return fields.contains("partition") && fields.contains("offset");
  return fields.contains("Offset") && fields.contains("Partition") && fields.contains("Timestamp") &&
         std::ranges::all_of(fields, [](const json::key_value_pair& field) {
           return std::ranges::count(kSaved, key_of(field)) > 0;
         });
}

const JsonValue& exported_member(const JsonValue& object, std::string_view name) {
  static const JsonValue* const kAbsent = new JsonValue();
  const JsonValue* const found = object.find(name);
  return found == nullptr ? *kAbsent : *found;
}

json::value exported_bytes(const JsonValue& value) {
  if (value.is_null()) return nullptr;
  return json::string(value.is_string() ? value.text() : registry::print_json(value));
}

Status take_redpanda_payload(const JsonValue& part, const std::string& name, json::object& out) {
  const std::string& encoding = exported_member(part, "encoding").text();
  if (!part.is_object()) {
    out[name] = exported_bytes(part);
  } else if (exported_member(part, "isPayloadNull").is_true() || encoding == "null" || encoding == "none") {
    out[name] = nullptr;
  } else if (const std::string& raw = exported_member(part, "rawPayload").text(); !raw.empty()) {
    out[name + "_base64"] = raw;
  } else if ((encoding == "text" || encoding == "json") &&
             exported_member(part, "schemaId").to_int64().value_or(0) == 0) {
    const JsonValue& payload = exported_member(part, "payload");
    // The console leaves out a payload that is too large to show.
    if ((payload.is_null() || payload == JsonValue::string("")) &&
        (encoding == "json" || exported_member(part, "size").to_int64().value_or(0) > 0))
      return make_status(StatusCode::kInvalidArgument, "Redpanda Console has left out the " + name +
                                                           " of this record. Export it with kcat -J.");
    out[name] = exported_bytes(payload);
  } else {
    return make_status(
        StatusCode::kInvalidArgument,
        absl::StrCat("Redpanda Console has decoded the ", name, " of this record as '",
                     encoding.substr(0, 40),
                     "', so its bytes are lost. Include the raw data in the export, or use kcat -J."));
  }
  return ok_status();
}

// The console parses whatever is JSON, so a string may have lost its quotes, and a number its spelling.
Status take_redpanda_field(const JsonValue& record, const std::string& name, json::object& out) {
  const JsonValue& part = exported_member(record, name);
  if (Status taken = take_redpanda_payload(part, name, out); !taken.ok()) return taken;
  const JsonValue& payload = exported_member(part, "payload");
  if (!out.contains(name) || out[name].is_null() || payload.is_object() || payload.is_array())
    return ok_status();
  const std::int64_t size = exported_member(part, "size").to_int64().value_or(0);
  const std::string quoted = registry::print_json(payload);
  const bool lacks_quotes = size > 0 ? size == std::ssize(quoted)
                                     : exported_member(part, "encoding").text() == "json" &&
                                           payload.text().find_first_of("{[") != 0;
  if (lacks_quotes) out[name] = quoted;
  if (size <= 0 || size == std::ssize(out[name].get_string())) return ok_status();
  return make_status(StatusCode::kInvalidArgument,
                     absl::StrCat("Redpanda Console has changed the ", name, " of this record, which had ",
                                  size, " bytes. Include the raw data in the export, or use kcat -J."));
}

// Later versions of the console put a header's text in quotes, which its size does not count.
void unquote_redpanda_header(const JsonValue& part, json::object& header) {
  const std::string& text = exported_member(part, "payload").text();
  if (header.contains("value_base64") || header["value"].is_null() ||
      exported_member(part, "size").to_int64() == std::ssize(text))
    return;
  const StatusOr<JsonValue> inner = registry::parse_json(text, {.max_size_bytes = text.size()});
  if (inner.ok() && inner->is_string()) header["value"] = inner->text();
}

StatusOr<json::object> redpanda_record(const json::object& fields, const JsonValue& exact) {
  json::object out{{"partition", fields.at("partitionID")}, {"offset", fields.at("offset")}};
  if (fields.contains("timestamp")) out["timestamp"] = fields.at("timestamp");
  Status status = take_redpanda_field(exact, "key", out);
  status.Update(take_redpanda_field(exact, "value", out));
  json::array headers;
  for (const JsonValue& given : exported_member(exact, "headers").items()) {
    json::object header;
    header["name"] = exported_bytes(exported_member(given, "key"));
    status.Update(take_redpanda_payload(exported_member(given, "value"), "value", header));
    unquote_redpanda_header(exported_member(given, "value"), header);
    headers.emplace_back(std::move(header));
  }
  if (!status.ok()) return status;
  out["headers"] = std::move(headers);
  return out;
}

StatusOr<json::object> kafka_ui_record(const json::object& fields, const JsonValue& exact) {
  json::object out;
  for (const json::key_value_pair& field : fields) {
    const std::string name = absl::AsciiStrToLower(std::string(key_of(field)));
    const JsonValue& given = exported_member(exact, key_of(field));
    if (name == "partition" || name == "offset" || name == "timestamp" || name == "headers") {
      out[name] = field.value();
    } else if (name == "key" || name == "value" || name == "content") {
      out[name == "key" ? "key" : "value"] = exported_bytes(given);
    } else if (name == "timestamptype" && given.text() == "LOG_APPEND_TIME") {
      out["timestamp_type"] = "LogAppendTime";
    } else if (name.ends_with("serde") && given.is_string() && given.text() != "String" &&
               given.text() != "Fallback") {
      return make_status(
          StatusCode::kInvalidArgument,
          absl::StrCat("Kafka UI has decoded this record with the serde '", given.text().substr(0, 40),
                       "', so its bytes are lost. Export it with kcat -J."));
    }
  }
  return out;
}

}  // namespace

std::string_view exporter_of(const json::value& value) {
  if (!value.is_object()) return "";
  if (is_of_redpanda(value.get_object())) return "Redpanda Console";
  return is_of_kafka_ui(value.get_object()) ? "Kafka UI" : "";
}

StatusOr<json::object> exported_record(const json::object& fields, std::string_view text) {
  // This tree keeps the numbers of a payload as they were written.
  const StatusOr<JsonValue> exact = registry::parse_json(text, {.max_size_bytes = text.size()});
  if (!exact.ok()) return exact.status();
  return is_of_redpanda(fields) ? redpanda_record(fields, *exact) : kafka_ui_record(fields, *exact);
}

}  // namespace wt::cluster::dump
