#include "sim/cluster/dump/record_lines.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/lines.h"
#include "sim/formats/text/calendar.h"
#include "sim/formats/text/utf8.h"
#include "sim/registry/json/value.h"

namespace wt::cluster::dump {
namespace {

using Bytes = std::optional<std::string_view>;
using formats::TimestampType;

constexpr std::int64_t kLowestTime = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t kHighestTime = std::numeric_limits<std::int64_t>::max();

// Finds the text of a value inside a line. `written` is the same tree as `parsed`, with exact numbers.
const registry::JsonValue* as_written(const json::value& wanted, const json::value& parsed,
                                      const registry::JsonValue* written) {
  if (&parsed == &wanted || written == nullptr) return written;
  if (const json::object* const members = parsed.if_object()) {
    for (const json::key_value_pair& member : *members) {
      if (const auto* const found = as_written(wanted, member.value(), written->find(key_of(member))))
        return found;
    }
  } else if (const json::array* const items = parsed.if_array()) {
    for (std::size_t i = 0; i < std::min(items->size(), written->items().size()); ++i) {
      if (const auto* const found = as_written(wanted, (*items)[i], &written->items()[i])) return found;
    }
  }
  return nullptr;
}

// Reads the fields of one record. The first problem sticks.
class RecordFields {
 public:
  RecordFields(const json::object& fields, std::string_view text, RecordLine& out)
      : fields_(fields), text_(text), is_foreign_(!fields.contains("type")), out_(out) {}

  Status read() {
    out_.clear();
    for (const json::key_value_pair& field : fields_) {
      name_ = key_of(field);
      value_ = &field.value();
      if ((is_foreign_ && take_foreign(*value_)) || take_own(*value_)) continue;
      if (is_foreign_) {
        out_.ignored_fields.push_back(name_);
      } else {
        fail(name_,
             "is unknown. A record has topic, partition, offset, timestamp_ms, timestamp_type, key, "
             "key_base64, "
             "key_json, key_schema, value, value_base64, value_json, schema, headers and header_list.");
      }
    }
    if (out_.topic.empty()) fail("topic", "must name a topic.");
    return status_;
  }

 private:
  void fail(std::string_view name, const std::string& problem) {
    if (status_.ok())
      status_ = make_status(StatusCode::kInvalidArgument, "The field '" + std::string(name) + "' " + problem);
  }

  // These return false for a field that they do not know.

  bool take_own(const json::value& value) {
    if (name_ == "topic") {
      if (value.is_string()) out_.topic = view(value.get_string());
    } else if (name_ == "partition") {
      out_.partition = static_cast<std::int32_t>(number(name_, value, 0, kMaxPartitions - 1));
    } else if (name_ == "offset") {
      out_.offset = number(name_, value, 0, kMaxOffset - 1);
    } else if (name_ == "timestamp_ms") {
      set_timestamp(number(name_, value, kLowestTime, kHighestTime));
    } else if (name_ == "timestamp_type") {
      const Bytes type = text(value);
      if (type == "LogAppendTime") out_.timestamp_type = TimestampType::kLogAppendTime;
      if (type != "LogAppendTime" && type != "CreateTime")
        fail(name_, "must be CreateTime or LogAppendTime.");
    } else if (name_ == "headers" || name_ == "header_list") {
      take_headers(value);
    } else {
      return name_ == "type" || take_bytes(name_, value, "key", out_.record.key) ||
             take_bytes(name_, value, "value", out_.record.value) ||
             take_encoded("key_json", "key_schema", out_.record.key, out_.key_schema) ||
             take_encoded("value_json", "schema", out_.record.value, out_.value_schema);
    }
    return true;
  }

  bool take_foreign(const json::value& value) {
    const bool is_content = name_ == "key" || name_ == "payload";
    if (name_.ends_with("_schema_id") || name_.ends_with("_error") ||
        (is_content && !value.is_string() && !value.is_null() && fields_.contains("tstype"))) {
      fail(name_, "shows that kcat has decoded the record, so its bytes are lost. Run kcat without -s.");
    } else if (name_ == "payload") {
      set_bytes(name_, text(value), out_.record.value);
    } else if (name_ == "ts" || (name_ == "timestamp" && value.is_int64())) {
      set_timestamp(number(name_, value, kLowestTime, kHighestTime));
    } else if (name_ == "timestamp") {
      const std::optional<Moment> moment = parse_moment(text(value).value_or(""), TimeForm::instant);
      // Go's tools print the year 1 for a record without a timestamp.
      if (moment)
        set_timestamp(std::max<std::int64_t>(-1, moment->seconds * 1000 + moment->nanos / 1'000'000));
      return moment.has_value();
    } else if (name_ == "tstype") {
      if (text(value) == "logappend") out_.timestamp_type = TimestampType::kLogAppendTime;
    } else {
      return name_ == "broker";  // It is where kcat has read the record, and no part of it.
    }
    return true;
  }

  // Takes the field `plain`, or its twin in base64.
  bool take_bytes(std::string_view name, const json::value& value, std::string_view plain, Bytes& bytes) {
    if (!name.starts_with(plain)) return false;
    const bool is_encoded = name.substr(plain.size()) == "_base64";
    if (!is_encoded && name != plain) return false;
    set_bytes(name, is_encoded ? from_base64(name, value) : text(value), bytes);
    return true;
  }

  bool take_encoded(const char* json_name, const char* schema_name, Bytes& bytes,
                    std::optional<json::object>& schema) {
    if (name_ == json_name) {
      set_bytes(name_, text(*value_), bytes);
      if (!schema && !value_->is_null()) schema.emplace();
    } else if (name_ != schema_name) {
      return false;
    } else if (value_->is_object() && fields_.contains(json_name)) {
      schema.emplace(value_->get_object(), json::storage_ptr());
    } else if (is_foreign_) {
      return false;
    } else {
      fail(name_, absl::StrCat(R"(must be like {"subject":"orders-value"}, and needs the field ')", json_name,
                               "'."));
    }
    return true;
  }

  void set_timestamp(std::int64_t time_ms) {
    out_.record.timestamp_ms = time_ms;
    out_.has_timestamp = true;
  }

  void set_bytes(std::string_view name, const Bytes& given, Bytes& bytes) {
    if (given && bytes) fail(name, "and its other forms exclude each other.");
    if (given) bytes = given;
  }

  void take_headers(const json::value& value) {
    auto& headers = out_.record.headers;
    if (value.is_null()) return;
    if (!headers.empty()) return fail("headers", "and 'header_list' exclude each other.");
    if (value.is_object()) {
      for (const json::key_value_pair& header : value.get_object())
        headers.emplace_back(key_of(header), text(header.value()));
      return;
    }
    const json::array* const items = value.if_array();
    bool is_valid = items != nullptr;
    for (std::size_t i = 0; is_valid && i < items->size(); ++i) {
      const json::value& item = (*items)[i];
      // kcat writes names and values in turns into one list.
      if (is_foreign_ && item.is_string() && i + 1 < items->size()) {
        headers.emplace_back(view(item.get_string()), text((*items)[++i]));
      } else {
        is_valid = item.is_object() && take_header(item.get_object());
      }
    }
    if (!is_valid) fail(name_, R"(must be like {"a":"1"} or [{"name":"a","value":"1"}].)");
  }

  // rpk calls the name `key`. kaf prints Go's struct, whose fields have capitals and are in base64.
  bool take_header(const json::object& header) {
    Bytes name;
    Bytes bytes;
    for (const json::key_value_pair& field : header) {
      const std::string_view part = key_of(field);
      if (is_foreign_ && (part == "Key" || part == "Value")) {
        (part == "Key" ? name : bytes) = from_base64(part, field.value());
      } else if (!take_bytes(part, field.value(), "name", name) &&
                 !take_bytes(part, field.value(), "key", name) &&
                 !take_bytes(part, field.value(), "value", bytes)) {
        return false;
      }
    }
    if (name) out_.record.headers.emplace_back(*name, bytes);
    return name.has_value();
  }

  Bytes from_base64(std::string_view name, const json::value& value) {
    if (value.is_null()) return std::nullopt;
    const json::string* const given = value.if_string();
    std::string& decoded = out_.decoded.emplace_back();
    if (given == nullptr || !absl::Base64Unescape({given->data(), given->size()}, &decoded))
      fail(name, "must be in base64.");
    return decoded;
  }

  // As in write_records, a JSON value that is not a string stands for its text. It lies in the present field.
  Bytes text(const json::value& value) {
    if (value.is_string()) return view(value.get_string());
    if (value.is_null()) return std::nullopt;
    if (!written_) written_ = registry::parse_json(text_, {.max_size_bytes = text_.size()});
    if (!written_->ok()) {
      fail(name_, "cannot be read. " + std::string(message_of(written_->status())));
      return std::nullopt;
    }
    const registry::JsonValue* const exact = as_written(value, *value_, (*written_)->find(name_));
    return out_.decoded.emplace_back(exact == nullptr ? json::serialize(value)
                                                      : registry::print_json(*exact));
  }

  std::int64_t number(std::string_view name, const json::value& value, std::int64_t low, std::int64_t high) {
    if (value.is_int64() && value.get_int64() >= low && value.get_int64() <= high) return value.get_int64();
    fail(name, low == kLowestTime ? "must be a whole number."
                                  : absl::StrCat("must be a whole number from ", low, " to ", high, "."));
    return 0;
  }

  const json::object& fields_;
  std::string_view text_;
  bool is_foreign_;
  RecordLine& out_;
  std::string_view name_;  // These two are the present field.
  const json::value* value_ = nullptr;
  std::optional<StatusOr<registry::JsonValue>> written_;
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

void RecordLine::clear() {
  static_cast<RecordFacts&>(*this) = RecordFacts();
  topic = {};
  record.key.reset();
  record.value.reset();
  record.headers.clear();
  decoded.clear();
  ignored_fields.clear();
}

WaitingRecord::WaitingRecord(const RecordLine& line)
    : RecordFacts(line),  // NOLINT(cppcoreguidelines-slicing): the bytes are copied next.
      timestamp_ms(line.record.timestamp_ms),
      key(line.record.key),
      value(line.record.value),
      headers(line.record.headers.begin(), line.record.headers.end()) {}

void WaitingRecord::show(RecordLine& line) const {
  static_cast<RecordFacts&>(line) = *this;  // NOLINT(cppcoreguidelines-slicing): the views are set next.
  line.record.timestamp_ms = timestamp_ms;
  line.record.key = key;
  line.record.value = value;
  line.record.headers.assign(headers.begin(), headers.end());
}

Status read_record_line(const json::object& fields, std::string_view text, RecordLine& out) {
  return RecordFields(fields, text, out).read();
}

std::string without_spaces(std::string_view json_text) {
  std::string compact;
  bool is_in_string = false;
  bool is_escaped = false;
  for (const char letter : json_text) {
    if (is_in_string || (letter != ' ' && letter != '\t')) compact += letter;
    if (letter == '"' && !is_escaped) is_in_string = !is_in_string;
    is_escaped = letter == '\\' && !is_escaped;
  }
  return compact;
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
