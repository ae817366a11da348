#include "harness/replay/scenario/schema.h"

#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/util/message_differencer.h>

#include <algorithm>
#include <cstdlib>
#include <map>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "harness/core/journal/build_info.h"

namespace wt::harness::scenario {
namespace {

namespace pb = google::protobuf;
using cluster::json::array;
using cluster::json::object;
using cluster::json::value;

constexpr int kScenarioFormat = 1;
constexpr int kMaxNesting = 100;

// Keeps the first error.
class Errors final : public pb::io::ErrorCollector {
 public:
#if GOOGLE_PROTOBUF_VERSION >= 4022000
  void RecordError(int line, int column, absl::string_view message) override {
    add(line, column, message);
  }
#else
  void AddError(int line, int column, const std::string& message) override {
    add(line, column, message);
  }
#endif
  const std::string& first() const noexcept {
    return first_;
  }

 private:
  void add(int line, int column, absl::string_view message) {
    if (!first_.empty()) return;
    if (line >= 0) first_ = std::to_string(line + 1) + ":" + std::to_string(column + 1) + ": ";
    first_ += std::string(message);
  }

  std::string first_;
};

struct Schema {
  pb::DescriptorPool pool;
  const pb::FileDescriptor* file = nullptr;
  pb::DynamicMessageFactory messages;
};

// A part of the program: it is right, or nothing works.
Schema& schema() {
  static Schema* const kSchema = [] {
    auto* made = new Schema();
    const std::string_view bytes = schema_descriptors();
    pb::FileDescriptorSet files;
    if (files.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())) && files.file_size() == 1)
      made->file = made->pool.BuildFile(files.file(0));
    if (made->file == nullptr) std::abort();
    return made;
  }();
  return *kSchema;
}

// Every field has a name for JSON; one with a capital letter was made up by protoc.
std::string name_of(const pb::FieldDescriptor& field) {
  const std::string name(field.json_name());
  const bool given =
      std::none_of(name.begin(), name.end(), [](char letter) { return letter >= 'A' && letter <= 'Z'; });
  return given ? name : std::string(field.name());
}

// `index`: of a repeated field; -1: the only value.
value value_of(const pb::Message& message, const pb::FieldDescriptor& field, int index) {
  const pb::Reflection& read = *message.GetReflection();
  const bool one = index < 0;
  switch (field.cpp_type()) {
    case pb::FieldDescriptor::CPPTYPE_INT32:
      return one ? read.GetInt32(message, &field) : read.GetRepeatedInt32(message, &field, index);
    case pb::FieldDescriptor::CPPTYPE_INT64:
      return one ? read.GetInt64(message, &field) : read.GetRepeatedInt64(message, &field, index);
    case pb::FieldDescriptor::CPPTYPE_UINT64:
      return read.GetUInt64(message, &field);
    case pb::FieldDescriptor::CPPTYPE_DOUBLE:
      return read.GetDouble(message, &field);
    case pb::FieldDescriptor::CPPTYPE_BOOL:
      return read.GetBool(message, &field);
    case pb::FieldDescriptor::CPPTYPE_MESSAGE:
      return to_json(one ? read.GetMessage(message, &field)
                         : read.GetRepeatedMessage(message, &field, index));
    default: {
      const std::string text =
          one ? read.GetString(message, &field) : read.GetRepeatedString(message, &field, index);
      return cluster::json::string(text.data(), text.size());
    }
  }
}

object map_of(const pb::Message& message, const pb::FieldDescriptor& field) {
  const pb::Reflection& read = *message.GetReflection();
  const pb::FieldDescriptor& key = *field.message_type()->map_key();
  const pb::FieldDescriptor& mapped = *field.message_type()->map_value();
  std::map<std::string, value> sorted;
  for (int i = 0; i < read.FieldSize(message, &field); ++i) {
    const pb::Message& entry = read.GetRepeatedMessage(message, &field, i);
    sorted[entry.GetReflection()->GetString(entry, &key)] = value_of(entry, mapped, -1);
  }
  object out;
  for (auto& [name, item] : sorted) out[name] = std::move(item);
  return out;
}

std::string scalar_text(const value& from) {
  return from.is_string() ? in_quotes(cluster::view(from.get_string())) : cluster::json::serialize(from);
}

std::string field_text(const pb::FieldDescriptor& field, const value& from) {
  // JSON text is easier to read without a backslash before each of its quotes.
  if (from.is_string() && (field.name() == "body" || field.name() == "response")) {
    const std::string escaped = absl::Utf8SafeCEscape(std::string(cluster::view(from.get_string())));
    return std::string(field.name()) + ": '" + absl::StrReplaceAll(escaped, {{"\\\"", "\""}}) + "'";
  }
  if (field.cpp_type() != pb::FieldDescriptor::CPPTYPE_MESSAGE)
    return std::string(field.name()) + ": " + scalar_text(from);
  const std::string inside = to_text(from.as_object(), *field.message_type());
  return std::string(field.name()) + (inside.empty() ? " {}" : " { " + inside + " }");
}

// A command has two steps if its released one takes no fields. The second step is for calls that have some.
const pb::FieldDescriptor* step_for(const object& call, const pb::OneofDescriptor& choice) {
  const pb::FieldDescriptor* step = nullptr;
  for (int i = 0; i < choice.field_count(); ++i) {
    const pb::FieldDescriptor& field = *choice.field(i);
    if (call.at(choice.name()).as_string() == name_of(field) && (step == nullptr || call.size() > 1))
      step = &field;
  }
  return step;
}

// A file of a newer format may have fields that are unknown here, and its version has to be found among them.
Status check_format(std::string_view text, const pb::Descriptor& type) {
  if (text.find("format_version") == std::string_view::npos) return ok_status();
  const std::unique_ptr<pb::Message> message(schema().messages.GetPrototype(&type)->New());
  Errors ignored;
  pb::TextFormat::Parser parser;
  parser.RecordErrorsTo(&ignored);
  parser.AllowUnknownField(true);
  parser.SetRecursionLimit(kMaxNesting);
  // The version counts even when the parser has stopped behind it.
  (void)parser.ParseFromString(std::string(text), message.get());
  const pb::FieldDescriptor* const field = type.FindFieldByName("format_version");
  if (!message->GetReflection()->HasField(*message, field)) return ok_status();
  const std::int64_t format = message->GetReflection()->GetInt64(*message, field);
  if (format < 1) return make_status(StatusCode::kInvalidArgument, "1:1: The first format version is 1.");
  if (format <= kScenarioFormat) return ok_status();
  return make_status(StatusCode::kInvalidArgument,
                     "1:1: " + newer_format_message("scenario file", format, kScenarioFormat));
}

// It is a template, because only later releases of Protobuf have the first function, and deprecate the
// second.
template <class ParseInfoTree>
int line_of(const ParseInfoTree& places, const pb::FieldDescriptor* field, int index) {
  if constexpr (requires { places.GetFieldLocation(field, index); }) {
    const auto place =
        field->is_repeated() ? places.GetFieldLocation(field, index) : places.GetFieldLocation(field);
    return place.ok() ? place->full.start.line + 1 : 0;
  } else {
    return places.GetLocation(field, index).line + 1;
  }
}

}  // namespace

std::string in_quotes(std::string_view text) {
  return "\"" + absl::Utf8SafeCEscape(std::string(text)) + "\"";
}

const pb::Descriptor* message_type(const std::string& name) {
  return schema().file->FindMessageTypeByName(name);
}

StatusOr<ParsedFile> parse_file(std::string_view text) {
  const pb::Descriptor* const type = message_type("Scenario");
  if (Status known = check_format(text, *type); !known.ok()) return known;
  ParsedFile out;
  out.scenario.reset(schema().messages.GetPrototype(type)->New());
  Errors errors;
  pb::TextFormat::ParseInfoTree places;
  pb::TextFormat::Parser parser;
  parser.RecordErrorsTo(&errors);
  parser.WriteLocationsTo(&places);
  if (!parser.ParseFromString(std::string(text), out.scenario.get()))
    return make_status(StatusCode::kInvalidArgument, errors.first());
  const pb::FieldDescriptor* const steps = type->FindFieldByName("step");
  const int count = out.scenario->GetReflection()->FieldSize(*out.scenario, steps);
  for (int i = 0; i < count; ++i) out.lines.push_back(line_of(places, steps, i));
  out.cluster_line = std::max(1, line_of(places, type->FindFieldByName("cluster"), -1));
  return out;
}

bool says_the_same(std::string_view one, std::string_view other) {
  const StatusOr<ParsedFile> first = parse_file(one);
  const StatusOr<ParsedFile> second = parse_file(other);
  return first.ok() && second.ok() &&
         pb::util::MessageDifferencer::Equals(*first->scenario, *second->scenario);
}

object to_json(const pb::Message& message) {
  if (message.GetDescriptor()->oneof_decl_count() == 0) return plain_fields(message);
  const pb::Reflection& read = *message.GetReflection();
  std::vector<const pb::FieldDescriptor*> fields;
  read.ListFields(message, &fields);
  object out;
  for (const pb::FieldDescriptor* field : fields) {
    const pb::OneofDescriptor* const choice = field->containing_oneof();
    if (choice == nullptr) continue;
    out[choice->name()] = name_of(*field);
    for (auto& inner : plain_fields(read.GetMessage(message, field)))
      out[inner.key()] = std::move(inner.value());
  }
  return out;
}

object plain_fields(const pb::Message& message) {
  const pb::Reflection& read = *message.GetReflection();
  std::vector<const pb::FieldDescriptor*> fields;
  read.ListFields(message, &fields);
  object out;
  for (const pb::FieldDescriptor* field : fields) {
    if (field->containing_oneof() != nullptr) continue;
    if (field->is_map()) {
      out[name_of(*field)] = map_of(message, *field);
    } else if (field->is_repeated()) {
      array items;
      for (int i = 0; i < read.FieldSize(message, field); ++i) items.push_back(value_of(message, *field, i));
      out[name_of(*field)] = std::move(items);
    } else {
      out[name_of(*field)] = value_of(message, *field, -1);
    }
  }
  return out;
}

std::string to_text(const object& from, const pb::Descriptor& type) {
  std::string out;
  const auto add = [&out](const std::string& part) { out += (out.empty() ? "" : " ") + part; };
  for (int i = 0; i < type.field_count(); ++i) {
    const pb::FieldDescriptor& field = *type.field(i);
    const pb::OneofDescriptor* const choice = field.containing_oneof();
    if (choice == nullptr && type.oneof_decl_count() > 0) continue;
    const value* const found =
        from.if_contains(choice != nullptr ? std::string(choice->name()) : name_of(field));
    if (found == nullptr) continue;
    if (choice != nullptr) {
      if (found->as_string() == name_of(field) && &field == step_for(from, *choice))
        add(field_text(field, from));
    } else if (field.is_map()) {
      for (const auto& entry : found->as_object())
        add(std::string(field.name()) + " { key: " + scalar_text(entry.key()) +
            " value: " + scalar_text(entry.value()) + " }");
    } else if (field.is_repeated()) {
      for (const value& item : found->as_array()) add(field_text(field, item));
      if (found->as_array().empty() && type.name() == "Expect") add(std::string(field.name()) + ": []");
    } else {
      add(field_text(field, *found));
    }
  }
  return out;
}

}  // namespace wt::harness::scenario
