#include "sim/cluster/dump/bare_json.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/bare_lines.h"
#include "sim/cluster/dump/lines.h"

namespace wt::cluster::dump {
namespace {

constexpr const char* kRecordAdvice = "To load the records, leave out TOPIC=.";

bool has_all_fields(const json::object& fields, std::initializer_list<const char*> names) {
  return std::ranges::all_of(names, [&fields](const char* name) { return fields.contains(name); });
}

bool has_type_field(const json::object& fields, std::string_view type) {
  const json::value* const found = fields.if_contains("type");
  return found != nullptr && found->is_string() && view(found->get_string()) == type;
}

// The names of an object's fields, or else the kind of the value.
std::string json_shape(const json::value& value) {
  if (!value.is_object()) return value.is_number() ? "number" : json::to_string(value.kind());
  std::string shape = "{";
  for (const json::key_value_pair& field : value.get_object()) shape.append(key_of(field)).append("\n");
  return shape;
}

}  // namespace

bool looks_like_record(const json::object& fields) {
  const auto has_any = [&fields](std::initializer_list<const char*> names) {
    return std::ranges::any_of(fields, [names](const json::key_value_pair& field) {
      const absl::string_view given(field.key().data(), field.key().size());
      return std::ranges::any_of(names,
                                 [given](const char* name) { return absl::EqualsIgnoreCase(given, name); });
    });
  };
  return has_any({"offset"}) && has_any({"key", "partition", "partitionId", "partition_id"}) &&
         has_any({"value", "payload", "content", "message"});
}

Status BareJson::check(const json::value& value, std::int64_t line, bool is_item, std::int64_t arrays) {
  if (is_item) has_only_pairs_ = false;
  if (has_only_pairs_) count_in_line(value, line);
  const json::object* const fields = value.if_object();
  if (fields != nullptr && fields->contains("topic")) {
    if (has_all_fields(*fields, {"partition", "offset", "tstype", "ts", "key", "payload"})) {
      return make_status(StatusCode::kInvalidArgument,
                         absl::StrCat("The object is a whole record, as kcat -J prints it. ", kRecordAdvice));
    }
    // A dead letter or an outbox row can have the same fields as the output of rpk and kaf.
    const bool may_be_record =
        has_type_field(*fields, "record") || (has_all_fields(*fields, {"partition", "offset"}) &&
                                              (fields->contains("value") || fields->contains("payload")));
    if (may_be_record && doubt_.empty())
      doubt_ = absl::StrCat("line ", line, ": The value looks like a whole record. ", kRecordAdvice,
                            kWholeValuesAdvice);
  }
  if (fields != nullptr && doubt_.empty() && looks_like_record(*fields))
    doubt_ = absl::StrCat("line ", line, ": The value looks like a whole record.", kRecordForm,
                          kWholeValuesAdvice);
  if (fields != nullptr && has_type_field(*fields, HeaderLine::kType))
    return make_status(StatusCode::kInvalidArgument, absl::StrCat("The file is a dump. ", kRecordAdvice));
  if (arrays > 1 && doubt_.empty()) {
    doubt_ =
        absl::StrCat("line ", line, ": The value is in a second array, and arrays stand for their items. ",
                     "To load whole arrays, put one more around them all.");
  }
  return ok_status();
}

void BareJson::count_in_line(const json::value& value, std::int64_t line) {
  const bool is_second = values_++ % 2 == 1;
  has_only_pairs_ = is_second == (line == line_);
  line_ = line;
  if (values_ == 1) {
    first_line_ = line;
    key_shape_ = json_shape(value);
  } else if (has_distinct_keys_ && !value.is_null()) {
    has_distinct_keys_ = is_second != (json_shape(value) == key_shape_);
  }
}

Status BareJson::finish() {
  if (!has_only_pairs_ || values_ == 0 || values_ % 2 == 1) return ok_status();
  // One line, or values of one shape, may as well be a sequence that was printed with spaces.
  if (has_distinct_keys_ && values_ > 2) {
    return refuse_line(
        first_line_, absl::StrCat("Each line has two values, like a key and a value of the console consumer.",
                                  kKeyAdvice));
  }
  if (doubt_.empty())
    doubt_ = absl::StrCat("line ", first_line_,
                          ": Each line has two values, like a key and a value of the console consumer.",
                          kKeyAdvice, kWholeValuesAdvice);
  return ok_status();
}

}  // namespace wt::cluster::dump
