#include "sim/registry/protobuf/compatibility.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "sim/registry/protobuf/limits.h"

namespace wt::registry::proto {
namespace {

using FieldsByNumber = std::map<std::int32_t, const Field*>;

// If a number or a name is used twice, the last use counts.
FieldsByNumber by_number(const std::vector<Field>& fields) {
  FieldsByNumber index;
  for (const Field& field : fields) index[field.number] = &field;
  return index;
}

template <class Element>
std::map<std::string_view, const Element*> by_name(const std::vector<Element>& elements) {
  std::map<std::string_view, const Element*> index;
  for (const Element& element : elements) index[element.name] = &element;
  return index;
}

std::size_t steps_for(const Message& message) {
  std::size_t steps = 1 + message.fields.size() + message.oneofs.size() + message.nested.messages.size();
  for (const Oneof& oneof : message.oneofs) steps += oneof.fields.size();
  return steps;
}

// Returns nothing for a message.
std::optional<ScalarClass> class_of(const TypeName& type) {
  if (type.kind == TypeName::Kind::message) return std::nullopt;
  return type.kind == TypeName::Kind::enumeration ? ScalarClass::varint
                                                  : scalar_named(type.written)->scalar_class;
}

bool is_numeric(const Field& field) {
  const std::optional<ScalarClass> scalar_class = class_of(field.type);
  return field.map_key.empty() && scalar_class && *scalar_class != ScalarClass::delimited;
}

std::string type_text(const Field& field) {
  const FieldTypes types = types_of(field);
  const std::string& value = types.value->full_name.empty() ? types.value->written : types.value->full_name;
  return types.key.empty() ? value : "map<" + std::string(types.key) + ", " + value + ">";
}

std::string package_text(const File& file) {
  return file.package.empty() ? "no package" : "the package " + file.package;
}

// A message, and optionally a oneof and a field in it.
struct Location {
  const Message* message;
  const Oneof* oneof = nullptr;
  const Field* field = nullptr;

  std::string path() const {
    std::string text = "#/" + message->local_name;
    std::replace(text.begin(), text.end(), '.', '/');
    if (oneof != nullptr) text += "/" + oneof->name;
    if (field != nullptr) text += "/" + std::to_string(field->number);
    return text;
  }

  std::string subject() const {
    if (field != nullptr) {
      return "The field " + message->full_name + "." + field->name + " (number " +
             std::to_string(field->number) + ")";
    }
    return oneof != nullptr ? "The oneof " + message->full_name + "." + oneof->name
                            : "The message " + message->full_name;
  }
};

class FileComparison {
 public:
  StatusOr<std::vector<Incompatibility>> run(const File& reader, const File& writer) {
    if (reader.package != writer.package) {
      found_.push_back({"PACKAGE_CHANGED", "#/",
                        "The reader's schema has " + package_text(reader) + ", but the writer's has " +
                            package_text(writer) + "."});
    }
    pair_messages(reader.declarations, writer.declarations);
    // References can form long chains, so a queue takes the place of recursion.
    for (; !pending_.empty() && found_.size() <= kMaxReportedDifferences; pending_.pop_front()) {
      const MessagePair next = pending_.front();
      steps_ += steps_for(*next.reader) + steps_for(*next.writer);
      if (steps_ > kMaxComparisonSteps) {
        return make_status(
            StatusCode::kResourceExhausted,
            "Comparing the schemas takes more than " + std::to_string(kMaxComparisonSteps) + " steps.");
      }
      compare_messages(*next.reader, *next.writer);
    }
    if (found_.size() > kMaxReportedDifferences) {
      found_.pop_back();
      found_.back().message += " Further differences are not listed.";
    }
    return std::move(found_);
  }

 private:
  struct MessagePair {
    const Message* reader;
    const Message* writer;
  };

  void report(std::string_view rule, const Location& location, const std::string& problem) {
    if (found_.size() > kMaxReportedDifferences) return;
    found_.push_back({std::string(rule), location.path(), location.subject() + " " + problem + "."});
  }

  void enqueue(const Message& reader, const Message& writer) {
    // Both schemas may hold the same reference, which cannot differ from itself.
    if (&reader == &writer || !seen_.emplace(reader.full_name, writer.full_name).second) return;
    pending_.push_back({&reader, &writer});
  }

  void pair_messages(const Declarations& reader, const Declarations& writer) {
    const auto read = by_name(reader.messages);
    for (const auto& [name, written] : by_name(writer.messages)) {
      // A map's entries are compared through its field, since their name follows the field's.
      if (written->is_map_entry) continue;
      if (const auto match = read.find(name); match != read.end()) {
        enqueue(*match->second, *written);
      } else {
        report("MESSAGE_REMOVED", {written}, "is in the writer's schema, but not in the reader's");
      }
    }
  }

  void compare_messages(const Message& reader, const Message& writer) {
    FieldsByNumber written = by_number(writer.fields);
    check_moves_into_oneofs(reader, writer, written);
    compare_oneofs(reader, writer);
    const FieldsByNumber read = by_number(reader.fields);
    for (const auto& [number, field] : written) {
      if (const auto match = read.find(number); match != read.end()) {
        compare_fields({&reader, nullptr, match->second}, *field);
      } else if (field->label == Label::required) {
        report("REQUIRED_FIELD_REMOVED", {&writer, nullptr, field},
               "is required in the writer's schema, but is not in the reader's");
      }
    }
    for (const auto& [number, field] : read) {
      if (field->label != Label::required || written.contains(number)) continue;
      report("REQUIRED_FIELD_ADDED", {&reader, nullptr, field},
             "is required in the reader's schema, but the writer may leave it out");
    }
    pair_messages(reader.nested, writer.nested);
  }

  // A writer may set all of its plain fields at once, whereas a oneof keeps only one. The moved fields are
  // taken out of `written`, because they do not count as removed.
  void check_moves_into_oneofs(const Message& reader, const Message& writer, FieldsByNumber& written) {
    std::set<std::int32_t> written_in_oneofs;
    for (const Oneof& oneof : writer.oneofs) {
      for (const Field& field : oneof.fields) written_in_oneofs.insert(field.number);
    }
    for (const Oneof& oneof : reader.oneofs) {
      std::vector<const Field*> moved;
      bool has_older_member = false;
      for (const Field& field : oneof.fields) {
        if (written.erase(field.number) > 0) {
          moved.push_back(&field);
        } else if (written_in_oneofs.contains(field.number)) {
          has_older_member = true;
        }
      }
      if (moved.size() > 1) {
        report("MULTIPLE_FIELDS_MOVED_TO_ONEOF", {&reader, &oneof},
               "of the reader's schema holds " + moved[0]->name + " and " + moved[1]->name +
                   ", which the writer can set at the same time");
      } else if (moved.size() == 1 && has_older_member) {
        report("FIELD_MOVED_TO_EXISTING_ONEOF", {&reader, &oneof},
               "of the reader's schema holds " + moved[0]->name +
                   ", which the writer can set at the same time as another of its fields");
      }
    }
  }

  void compare_oneofs(const Message& reader, const Message& writer) {
    const auto read_oneofs = by_name(reader.oneofs);
    for (const auto& [name, oneof] : by_name(writer.oneofs)) {
      const auto read_oneof = read_oneofs.find(name);
      if (read_oneof == read_oneofs.end()) continue;
      const FieldsByNumber read = by_number(read_oneof->second->fields);
      for (const auto& [number, field] : by_number(oneof->fields)) {
        if (const auto match = read.find(number); match != read.end()) {
          compare_fields({&reader, read_oneof->second, match->second}, *field);
        } else {
          report("ONEOF_FIELD_REMOVED", {&writer, oneof, field},
                 "is in a oneof of the writer's schema, but not in that oneof of the reader's");
        }
      }
    }
  }

  void compare_fields(const Location& location, const Field& written) {
    const Field& read = *location.field;
    if (const std::string_view rule = rule_broken_by_types(types_of(read), types_of(written));
        !rule.empty()) {
      report(rule, location,
             "has the type " + type_text(read) + " in the reader's schema, which cannot read the writer's " +
                 type_text(written));
    }
    // A repeated number may be packed, which a reader of a single number does not understand.
    if (is_numeric(read) && is_numeric(written) && read.label != Label::none &&
        written.label != Label::none && read.label != written.label) {
      report("FIELD_NUMERIC_LABEL_CHANGED", location,
             "is " + std::string(label_name(read.label)) + " in the reader's schema and " +
                 std::string(label_name(written.label)) +
                 " in the writer's, but a numeric field must keep its label");
    }
  }

  // Returns an empty text if the types are compatible. The fields of messages are compared later.
  std::string_view rule_broken_by_types(const FieldTypes& read, const FieldTypes& written) {
    if (read.key.empty() != written.key.empty()) return "FIELD_KIND_CHANGED";
    if (!read.key.empty() &&
        scalar_named(read.key)->scalar_class != scalar_named(written.key)->scalar_class) {
      return "FIELD_SCALAR_KIND_CHANGED";
    }
    const std::optional<ScalarClass> read_class = class_of(*read.value);
    const std::optional<ScalarClass> written_class = class_of(*written.value);
    if (read_class.has_value() != written_class.has_value()) return "FIELD_KIND_CHANGED";
    if (read_class) return read_class == written_class ? "" : "FIELD_SCALAR_KIND_CHANGED";
    const Message* reader = read.value->message;
    const Message* writer = written.value->message;
    if (reader == nullptr || writer == nullptr) {
      return read.value->full_name == written.value->full_name ? "" : "FIELD_NAMED_TYPE_CHANGED";
    }
    if (reader->local_name != writer->local_name) return "FIELD_NAMED_TYPE_CHANGED";
    enqueue(*reader, *writer);
    return "";
  }

  std::deque<MessagePair> pending_;
  std::set<std::pair<std::string_view, std::string_view>> seen_;  // The full names of all pairs so far.
  std::vector<Incompatibility> found_;
  std::size_t steps_ = 0;
};

}  // namespace

StatusOr<std::vector<Incompatibility>> find_incompatibilities(const File& reader, const File& writer) {
  return FileComparison().run(reader, writer);
}

}  // namespace wt::registry::proto
