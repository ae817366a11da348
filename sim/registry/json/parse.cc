// Builds the tree from the events of Boost.JSON's parser. This is the only unit that instantiates that
// parser.
#include <algorithm>
#include <boost/json/basic_parser_impl.hpp>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "sim/formats/text/utf8.h"
#include "sim/registry/json/value.h"

namespace wt::registry {
namespace {

class JsonTreeBuilder {
 public:
  using Error = boost::system::error_code;
  using Text = boost::json::string_view;

  // The size of the whole text is the limit for each of its parts.
  static constexpr std::size_t max_object_size = std::numeric_limits<std::size_t>::max();
  static constexpr std::size_t max_array_size = max_object_size;
  static constexpr std::size_t max_key_size = max_object_size;
  static constexpr std::size_t max_string_size = max_object_size;

  JsonValue take_root() { return std::move(root_); }

  // unused-ok: the parser calls it.
  bool on_document_begin(Error&) { return true; }
  // unused-ok: the parser calls it.
  bool on_document_end(Error&) { return true; }
  // unused-ok: the parser calls it.
  bool on_comment_part(Text, Error&) { return true; }
  // unused-ok: the parser calls it.
  bool on_comment(Text, Error&) { return true; }
  // unused-ok: the parser calls it.
  bool on_array_begin(Error&) { return open(JsonValue::array()); }
  // unused-ok: the parser calls it.
  bool on_array_end(std::size_t, Error&) { return close(); }
  // unused-ok: the parser calls it.
  bool on_object_begin(Error&) { return open(JsonValue::object()); }
  // unused-ok: the parser calls it.
  bool on_object_end(std::size_t, Error&) { return close(); }
  // unused-ok: the parser calls it.
  bool on_key_part(Text part, std::size_t, Error&) { return collect(part); }
  // unused-ok: the parser calls it.
  bool on_key(Text part, std::size_t, Error&) {
    open_.back().key = finish(part);
    return true;
  }
  // unused-ok: the parser calls it.
  bool on_string_part(Text part, std::size_t, Error&) { return collect(part); }
  // unused-ok: the parser calls it.
  bool on_string(Text part, std::size_t, Error&) { return add(JsonValue::string(finish(part))); }
  // unused-ok: the parser calls it.
  bool on_number_part(Text part, Error&) { return collect(part); }
  // unused-ok: the parser calls it.
  bool on_int64(std::int64_t, Text part, Error& error) { return add_number(part, error); }
  // unused-ok: the parser calls it.
  bool on_uint64(std::uint64_t, Text part, Error& error) { return add_number(part, error); }
  // unused-ok: the parser calls it.
  bool on_double(double, Text part, Error& error) {  // float-ok: only the text is used.
    return add_number(part, error);
  }
  // unused-ok: the parser calls it.
  bool on_bool(bool value, Error&) { return add(JsonValue::boolean(value)); }
  // unused-ok: the parser calls it.
  bool on_null(Error&) { return add(JsonValue()); }

 private:
  struct Container {
    JsonValue value;
    std::string key;  // In an object, this is the key of the member that is being read.
  };

  bool collect(Text part) {
    parts_.append(part.data(), part.size());
    return true;
  }

  std::string finish(Text part) {
    collect(part);
    return std::exchange(parts_, {});
  }

  bool open(JsonValue container) {
    open_.push_back({std::move(container), {}});
    return true;
  }

  bool close() {
    JsonValue container = std::move(open_.back().value);
    open_.pop_back();
    return add(std::move(container));
  }

  bool add(JsonValue value) {
    if (open_.empty()) {
      root_ = std::move(value);
    } else if (open_.back().value.is_array()) {
      open_.back().value.push_back(std::move(value));
    } else {
      open_.back().value.set(open_.back().key, std::move(value));
    }
    return true;
  }

  bool add_number(Text part, Error& error) {
    const std::string text = finish(part);
    if (text.size() > kMaxJsonNumber_bytes) {
      error = boost::json::error::string_too_large;
      return false;
    }
    if (!Decimal::parse(text)) {
      error = boost::json::error::exponent_overflow;
      return false;
    }
    return add(JsonValue::number(text));
  }

  std::vector<Container> open_;
  std::string parts_;
  JsonValue root_;
};

Status json_syntax_error(std::string_view text, std::size_t offset, const std::string& problem) {
  const std::string_view before = text.substr(0, offset);
  const std::size_t line_break = before.rfind('\n');
  const std::size_t column =
      line_break == std::string_view::npos ? before.size() + 1 : before.size() - line_break;
  const auto line = std::count(before.begin(), before.end(), '\n') + 1;
  return make_status(StatusCode::kInvalidArgument, "The text is not valid JSON: " + problem + " at line " +
                                                       std::to_string(line) + ", column " +
                                                       std::to_string(column) + ".");
}

Status json_limit_error(const std::string& subject, std::size_t limit, const std::string& unit) {
  return make_status(StatusCode::kResourceExhausted,
                     subject + " exceeds the limit of " + std::to_string(limit) + " " + unit + ".");
}

}  // namespace

StatusOr<JsonValue> parse_json(std::string_view text, const JsonParseOptions& options) {
  if (text.size() > options.max_size_bytes)
    return json_limit_error("The JSON text", options.max_size_bytes, "bytes");
  if (text.starts_with(kUtf8Mark)) return json_syntax_error(text, 0, "an invisible byte order mark (U+FEFF)");
  boost::json::parse_options settings;
  settings.allow_comments = options.allow_comments;
  settings.max_depth = options.max_depth;
  boost::json::basic_parser<JsonTreeBuilder> parser(settings);
  boost::system::error_code error;
  // The line break ends a last comment or number, so that the parser never stops in the middle of one.
  const std::string input = std::string(text) + "\n";
  const std::size_t used = parser.write_some(false, input.data(), input.size(), error);
  if (error == boost::json::error::too_deep) {
    return json_limit_error("The nesting of the JSON text", options.max_depth, "levels");
  }
  if (error == boost::json::error::string_too_large) {
    return json_limit_error("A number in the JSON text", kMaxJsonNumber_bytes, "characters");
  }
  if (error) return json_syntax_error(text, used, error.message());
  if (used < input.size()) return json_syntax_error(text, used, "more text after the value");
  return parser.handler().take_root();
}

}  // namespace wt::registry
