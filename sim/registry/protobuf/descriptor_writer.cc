#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "sim/registry/protobuf/descriptor.h"
#include "sim/registry/protobuf/descriptor_fields.h"
#include "sim/registry/protobuf/descriptor_options.h"
#include "sim/registry/protobuf/literals.h"
#include "sim/registry/protobuf/wire.h"

namespace wt::registry::proto {
namespace {

// Returns protoc's name for the entries of a map: `price_by_id` has entries of the type PriceByIdEntry.
std::string map_entry_name(std::string_view field_name) {
  std::string name;
  bool begins_word = true;
  for (const char c : field_name) {
    if (c != '_') name += begins_word && c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    begins_word = c == '_';
  }
  return name + "Entry";
}

Message map_entry_of(const Field& map) {
  Message entry;
  entry.name = map_entry_name(map.name);
  entry.options.push_back({"map_entry", Option::Kind::literal, "true", {}});
  entry.fields.resize(2);
  entry.fields[0].name = "key";
  entry.fields[0].number = 1;
  entry.fields[0].type.written = map.map_key;
  entry.fields[1].name = "value";
  entry.fields[1].number = 2;
  entry.fields[1].type = map.type;
  return entry;
}

// A descriptor holds bytes escaped and integers in decimal.
std::string default_value_of(const Field& field, const Option& option) {
  if (field.type.written == "bytes") return escape(option.text, NonAscii::escape_all);
  if (option.kind != Option::Kind::literal) return option.text;
  const std::string sign = option.text.starts_with('-') ? "-" : "";
  const std::string_view digits = std::string_view(option.text).substr(sign.size());
  std::optional<std::uint64_t> value;
  if (digits.starts_with("0x") || digits.starts_with("0X")) {
    value = parse_digits(digits.substr(2), 16);
  } else if (digits.starts_with('0')) {
    value = parse_digits(digits, 8);
  }
  return value ? sign + std::to_string(*value) : option.text;
}

class DescriptorWriter {
 public:
  explicit DescriptorWriter(const File& file) : file_(file) {}

  std::vector<std::uint8_t> run() {
    out_.text(kNameField, "default");
    if (!file_.package.empty()) out_.text(FileProto::kPackage, file_.package);
    write_imports();
    write_declarations(file_.declarations, kFileDeclarations);
    for (const Service& service : file_.services) {
      out_.message(FileProto::kService, [&] { write_service(service); });
    }
    write_options(out_, FileProto::kOptions, OptionScope::file, file_.options);
    if (!file_.syntax.empty()) out_.text(FileProto::kSyntax, file_.syntax);
    return {out_.bytes().begin(), out_.bytes().end()};
  }

 private:
  void write_imports() {
    for (const std::string& name : file_.imports) out_.text(FileProto::kDependency, name);
    auto index = static_cast<std::int64_t>(file_.imports.size());
    for (const std::string& name : file_.public_imports) {
      out_.text(FileProto::kDependency, name);
      out_.varint(FileProto::kPublicDependency, index++);
    }
    for (const std::string& name : file_.weak_imports) {
      out_.text(FileProto::kDependency, name);
      out_.varint(FileProto::kWeakDependency, index++);
    }
  }

  void write_declarations(const Declarations& declarations, const DeclarationFields& numbers) {
    for (const Message& message : declarations.messages) {
      out_.message(numbers.messages, [&] { write_message(message); });
    }
    for (const Enum& enumeration : declarations.enums) {
      out_.message(numbers.enums, [&] { write_enum(enumeration); });
    }
    for (const Extend& extend : declarations.extends) {
      for (const Field& field : extend.fields) {
        out_.message(numbers.extensions, [&] {
          write_field(field, "");
          out_.text(FieldProto::kExtendee, "." + extend.extendee.full_name);
        });
      }
    }
  }

  void write_message(const Message& message) {
    out_.text(kNameField, message.name);
    write_fields(message);
    write_declarations(message.nested, kMessageDeclarations);
    // The entries come last, so that a declared message has the position that it has in the text.
    for (const Field& field : message.fields) {
      if (field.map_key.empty()) continue;
      out_.message(MessageProto::kNestedType, [&] { write_message(map_entry_of(field)); });
    }
    write_ranges(message.extension_ranges, MessageProto::kExtensionRange, 1);
    write_options(out_, MessageProto::kOptions, OptionScope::message, message.options);
    write_ranges(message.reserved, MessageProto::kReservedRange, 1);
    write_reserved_names(message.reserved, MessageProto::kReservedName);
  }

  // The registry writes the fields of oneofs first. Protobuf wants the synthetic oneofs after the real ones.
  void write_fields(const Message& message) {
    std::vector<std::string> oneof_names;
    std::set<std::string_view> taken;
    const auto write_one = [&](const Field& field, bool is_in_last_oneof) {
      out_.message(MessageProto::kField, [&] {
        write_field(field, message.full_name);
        if (is_in_last_oneof) out_.varint(FieldProto::kOneofIndex, std::ssize(oneof_names) - 1);
      });
    };
    for (const Oneof& oneof : message.oneofs) {
      if (oneof.fields.empty()) continue;
      oneof_names.push_back(oneof.name);
      taken.insert(oneof.name);
      for (const Field& field : oneof.fields) {
        taken.insert(field.name);
        write_one(field, true);
      }
    }
    for (const Field& field : message.fields) taken.insert(field.name);
    for (const Field& field : message.fields) {
      if (is_proto3_optional(field)) {
        std::string name = "_" + field.name;
        if (taken.contains(name)) name += "_" + std::to_string(field.number);
        oneof_names.push_back(std::move(name));
      }
      write_one(field, is_proto3_optional(field));
    }
    for (const std::string& name : oneof_names) {
      out_.message(MessageProto::kOneofDecl, [&] { out_.text(kNameField, name); });
    }
  }

  bool is_proto3_optional(const Field& field) const {
    return file_.is_proto3() && field.label == Label::optional;
  }

  void write_field(const Field& field, std::string_view scope) {
    const bool is_map = !field.map_key.empty();
    const Label label = is_map ? Label::repeated : field.label == Label::none ? Label::optional : field.label;
    out_.text(kNameField, field.name);
    out_.varint(FieldProto::kNumber, field.number);
    out_.varint(FieldProto::kLabel, static_cast<std::int64_t>(label));
    if (is_map) {
      out_.varint(FieldProto::kType, FieldProto::kTypeMessage);
      out_.text(FieldProto::kTypeName, "." + qualified(scope, map_entry_name(field.name)));
    } else if (field.type.kind == TypeName::Kind::scalar) {
      out_.varint(FieldProto::kType, scalar_named(field.type.written)->descriptor_type);
    } else {
      const bool is_message = field.type.kind == TypeName::Kind::message;
      out_.varint(FieldProto::kType, is_message ? FieldProto::kTypeMessage : FieldProto::kTypeEnum);
      out_.text(FieldProto::kTypeName, "." + field.type.full_name);
    }
    if (const Option* value = find_option(field.options, "default")) {
      out_.text(FieldProto::kDefaultValue, default_value_of(field, *value));
    }
    write_options(out_, FieldProto::kOptions, OptionScope::field, field.options);
    if (const Option* name = find_option(field.options, "json_name"))
      out_.text(FieldProto::kJsonName, name->text);
    if (is_proto3_optional(field)) out_.varint(FieldProto::kProto3Optional, 1);
  }

  // `end_offset` is the distance from the last number of a range to the end that the descriptor gives.
  void write_ranges(const std::vector<RangeStatement>& statements, std::uint32_t number,
                    std::int64_t end_offset) {
    for (const RangeStatement& statement : statements) {
      for (const Range& range : statement.ranges) {
        out_.message(number, [&] {
          out_.varint(RangeProto::kStart, range.first);
          out_.varint(RangeProto::kEnd, range.last + end_offset);
        });
      }
    }
  }

  void write_reserved_names(const std::vector<RangeStatement>& statements, std::uint32_t number) {
    for (const RangeStatement& statement : statements) {
      for (const std::string& name : statement.names) out_.text(number, name);
    }
  }

  void write_enum(const Enum& enumeration) {
    out_.text(kNameField, enumeration.name);
    // Normalization sorts negative values to the front, but libraries load a proto3 enum only if zero is
    // first.
    std::vector<const EnumValue*> values;
    values.reserve(enumeration.values.size());
    for (const EnumValue& value : enumeration.values) values.push_back(&value);
    if (file_.is_proto3() && !values.empty() && values.front()->number != 0) {
      std::stable_partition(values.begin(), values.end(),
                            [](const EnumValue* value) { return value->number == 0; });
    }
    for (const EnumValue* value : values) {
      out_.message(EnumProto::kValue, [&] {
        out_.text(kNameField, value->name);
        out_.varint(EnumValueProto::kNumber, value->number);
        write_options(out_, EnumValueProto::kOptions, OptionScope::enum_value, value->options);
      });
    }
    write_options(out_, EnumProto::kOptions, OptionScope::enumeration, enumeration.options);
    write_ranges(enumeration.reserved, EnumProto::kReservedRange, 0);
    write_reserved_names(enumeration.reserved, EnumProto::kReservedName);
  }

  void write_service(const Service& service) {
    out_.text(kNameField, service.name);
    for (const Method& method : service.methods) {
      out_.message(ServiceProto::kMethod, [&] {
        out_.text(kNameField, method.name);
        out_.text(MethodProto::kInputType, "." + method.input.full_name);
        out_.text(MethodProto::kOutputType, "." + method.output.full_name);
        write_options(out_, MethodProto::kOptions, OptionScope::method, method.options);
        if (method.streams_input) out_.varint(MethodProto::kClientStreaming, 1);
        if (method.streams_output) out_.varint(MethodProto::kServerStreaming, 1);
      });
    }
    write_options(out_, ServiceProto::kOptions, OptionScope::service, service.options);
  }

  const File& file_;
  WireWriter out_;
};

}  // namespace

std::vector<std::uint8_t> write_descriptor(const File& file) {
  return DescriptorWriter(file).run();
}

}  // namespace wt::registry::proto
