#include "sim/cluster/dump/record_lines.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/lines.h"
#include "sim/formats/text/utf8.h"

namespace wt::cluster::dump {
namespace {

using Bytes = std::optional<std::string_view>;
using formats::TimestampType;

constexpr std::int64_t kLowestTime = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t kHighestTime = std::numeric_limits<std::int64_t>::max();

// Reads the fields of one record. The first problem sticks.
class RecordFields {
 public:
  explicit RecordFields(RecordLine& out) : out_(out) {
    out.topic = {};
    out.partition = 0;
    out.offset.reset();
    out.has_timestamp = false;
    out.timestamp_type = TimestampType::kCreateTime;
    out.record.key.reset();
    out.record.value.reset();
    out.record.headers.clear();
    out.decoded.clear();
  }

  void fail(std::string_view name, const std::string& problem) {
    if (status_.ok())
      status_ = make_status(StatusCode::kInvalidArgument, "The field '" + std::string(name) + "' " + problem);
  }

  Status finish() {
    if (out_.topic.empty()) fail("topic", "must name a topic.");
    return status_;
  }

  // Returns false unless the field is one that both kinds of lines have.
  bool take_place(std::string_view name, const json::value& value) {
    if (name == "topic") {
      out_.topic = text(name, value).value_or("");
    } else if (name == "partition") {
      out_.partition = static_cast<std::int32_t>(number(name, value, 0, kMaxPartitions - 1));
    } else if (name == "offset") {
      out_.offset = number(name, value, 0, kMaxOffset - 1);
    } else {
      return false;
    }
    return true;
  }

  void take_timestamp(std::string_view name, const json::value& value) {
    out_.record.timestamp_ms = number(name, value, kLowestTime, kHighestTime);
    out_.has_timestamp = true;
  }

  // Takes the field `plain`, or its twin in base64. Returns false for any other.
  bool take_bytes(std::string_view name, const json::value& value, std::string_view plain, Bytes& bytes) {
    if (!name.starts_with(plain)) return false;
    const bool is_encoded = name.substr(plain.size()) == "_base64";
    if (!is_encoded && name != plain) return false;
    Bytes given = text(name, value);
    if (!given) return true;
    if (bytes) fail(plain, "and its form in base64 exclude each other.");
    if (is_encoded) {
      std::string& decoded = out_.decoded.emplace_back();
      if (!absl::Base64Unescape({given->data(), given->size()}, &decoded)) fail(name, "must be in base64.");
      given = decoded;
    }
    bytes = given;
    return true;
  }

  void take_headers(const json::value& value) {
    const char* const form = R"(must be a list like [{"name":"a","value":"1"}].)";
    if (!value.is_array()) return fail("headers", form);
    for (const json::value& header : value.get_array()) {
      if (!header.is_object()) return fail("headers", form);
      Bytes name;
      Bytes bytes;
      for (const json::key_value_pair& field : header.get_object()) {
        if (!take_bytes(key_of(field), field.value(), "name", name) &&
            !take_bytes(key_of(field), field.value(), "value", bytes))
          return fail("headers", form);
      }
      if (!name) return fail("headers", form);
      out_.record.headers.emplace_back(*name, bytes);
    }
  }

  // kcat writes names and values in turns into one list.
  void take_kcat_headers(const json::value& value) {
    const char* const form = "must be a list of names and values in turns.";
    const json::array* const items = value.if_array();
    if (items == nullptr || items->size() % 2 != 0) return fail("headers", form);
    for (std::size_t i = 0; i < items->size(); i += 2) {
      const Bytes name = text("headers", (*items)[i]);
      if (!name) return fail("headers", form);
      out_.record.headers.emplace_back(*name, text("headers", (*items)[i + 1]));
    }
  }

  Bytes text(std::string_view name, const json::value& value) {
    if (value.is_string()) return view(value.get_string());
    if (!value.is_null()) fail(name, "must be a string or null.");
    return std::nullopt;
  }

 private:
  std::int64_t number(std::string_view name, const json::value& value, std::int64_t low, std::int64_t high) {
    if (value.is_int64() && value.get_int64() >= low && value.get_int64() <= high) return value.get_int64();
    fail(name, low == kLowestTime ? "must be a whole number."
                                  : absl::StrCat("must be a whole number from ", low, " to ", high, "."));
    return 0;
  }

  RecordLine& out_;
  Status status_;
};

std::string_view text_in(std::span<const std::uint8_t> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

void append_string(std::string& text, std::string_view plain) {
  text += '"';
  std::size_t copied = 0;
  for (std::size_t i = 0; i < plain.size(); ++i) {
    const char letter = plain[i];
    if (letter != '"' && letter != '\\' && static_cast<std::uint8_t>(letter) >= ' ') continue;
    text.append(plain.substr(copied, i - copied)).push_back('\\');
    text += letter == '\n' ? 'n' : letter == '\r' ? 'r' : letter == '\t' ? 't' : letter;
    copied = i + 1;
  }
  text.append(plain.substr(copied)).push_back('"');
}

void append_bytes(std::string& text, const char* name, const Bytes& bytes) {
  absl::StrAppend(&text, "\"", name);
  if (!bytes) {
    text += "\":null";
  } else if (is_plain_text(*bytes)) {
    text += "\":";
    append_string(text, *bytes);
  } else {
    absl::StrAppend(&text, "_base64\":\"", absl::Base64Escape({bytes->data(), bytes->size()}), "\"");
  }
}

void append_bytes(std::string& text, const char* name,
                  const std::optional<std::span<const std::uint8_t>>& bytes) {
  append_bytes(text, name, bytes ? Bytes(text_in(*bytes)) : Bytes());
}

}  // namespace

Status read_record_line(const json::object& fields, RecordLine& out) {
  RecordFields reader(out);
  for (const json::key_value_pair& field : fields) {
    const std::string_view name = key_of(field);
    const json::value& value = field.value();
    if (name == "type" || reader.take_place(name, value) ||
        reader.take_bytes(name, value, "key", out.record.key) ||
        reader.take_bytes(name, value, "value", out.record.value))
      continue;
    if (name == "timestamp_ms") {
      reader.take_timestamp(name, value);
    } else if (name == "timestamp_type") {
      const Bytes type = reader.text(name, value);
      if (type == "LogAppendTime") out.timestamp_type = TimestampType::kLogAppendTime;
      if (type != "LogAppendTime" && type != "CreateTime")
        reader.fail(name, "must be CreateTime or LogAppendTime.");
    } else if (name == "headers") {
      reader.take_headers(value);
    } else {
      reader.fail(name,
                  "is unknown. A record has topic, partition, offset, timestamp_ms, timestamp_type, key, "
                  "key_base64, value, value_base64 and headers.");
    }
  }
  return reader.finish();
}

// Other fields are ignored, because kcat may get new ones.
Status read_kcat_line(const json::object& fields, RecordLine& out) {
  RecordFields reader(out);
  for (const json::key_value_pair& field : fields) {
    const std::string_view name = key_of(field);
    const json::value& value = field.value();
    if (reader.take_place(name, value)) continue;
    if (name == "key" || name == "payload") {
      if (!value.is_string() && !value.is_null())
        reader.fail(name, "is a decoded value and not the record's bytes. Run kcat without -s.");
      (name == "key" ? out.record.key : out.record.value) = reader.text(name, value);
    } else if (name == "ts") {
      reader.take_timestamp(name, value);
    } else if (name == "tstype") {
      if (reader.text(name, value) == "logappend") out.timestamp_type = TimestampType::kLogAppendTime;
    } else if (name == "headers") {
      reader.take_kcat_headers(value);
    } else if (name.ends_with("_schema_id") || name.ends_with("_error")) {
      reader.fail(name,
                  "shows that kcat has decoded the record, so its bytes are lost. Run kcat without -s.");
    }
  }
  return reader.finish();
}

bool is_plain_text(std::string_view bytes) {
  const auto is_control = [](char letter) {
    return static_cast<std::uint8_t>(letter) < ' ' && letter != '\n' && letter != '\r' && letter != '\t';
  };
  return std::ranges::none_of(bytes, is_control) && is_utf8(bytes);
}

std::string record_line_start(const std::string& topic, std::int32_t partition) {
  return absl::StrCat(R"({"type":"record","topic":)", json::serialize(json_view(as_utf8(topic))),
                      R"(,"partition":)", partition, R"(,"offset":)");
}

void append_record_line(std::string& text, std::string_view start, std::int64_t offset,
                        TimestampType timestamp_type, const formats::RecordView& record) {
  text += start;
  absl::StrAppend(&text, offset, R"(,"timestamp_ms":)", record.timestamp, ",");
  if (timestamp_type == TimestampType::kLogAppendTime) text += R"("timestamp_type":"LogAppendTime",)";
  append_bytes(text, "key", record.key);
  text += ',';
  append_bytes(text, "value", record.value);
  if (record.header_count > 0) {
    const char* separator = R"(,"headers":[{)";
    for (const formats::HeaderView& header : record.headers()) {
      text += std::exchange(separator, ",{");
      append_bytes(text, "name", Bytes(header.key));
      text += ',';
      append_bytes(text, "value", header.value);
      text += '}';
    }
    text += ']';
  }
  text += "}\n";
}

}  // namespace wt::cluster::dump
