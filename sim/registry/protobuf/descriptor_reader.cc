#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/registry/protobuf/descriptor.h"
#include "sim/registry/protobuf/descriptor_fields.h"
#include "sim/registry/protobuf/descriptor_options.h"
#include "sim/registry/protobuf/limits.h"
#include "sim/registry/protobuf/literals.h"
#include "sim/registry/protobuf/wire.h"

namespace wt::registry::proto {
namespace {

constexpr std::string_view kMalformed = "is not a well-formed Protobuf message";

std::int32_t int32_of(const WireMessage& proto, std::uint32_t number) {
  return static_cast<std::int32_t>(proto.varint(number).value_or(0));
}

std::string excerpt_of(std::string_view text) {
  return "'" + escape(text.substr(0, 100), NonAscii::keep_utf8) + "'";
}

bool is_plain_literal(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
    return is_identifier_character(c) || c == '.' || c == '+' || c == '-';
  });
}

// The first error is kept, and reading goes on with empty values.
class DescriptorReader {
 public:
  StatusOr<File> run(std::string_view bytes) {
    const WireMessage proto = open(bytes);
    file_.syntax = proto.text(FileProto::kSyntax).value_or("");
    file_.package = proto.text(FileProto::kPackage).value_or("");
    if (!file_.package.empty() && !is_dotted_name(file_.package)) {
      fail("has the invalid package " + excerpt_of(file_.package));
    }
    read_imports(proto);
    file_.options = options_of(proto, FileProto::kOptions, OptionScope::file);
    file_.declarations = read_declarations(proto, kFileDeclarations, 0);
    for (const std::string_view service : proto.texts(FileProto::kService)) {
      if (status_.ok()) file_.services.push_back(read_service(open(service)));
    }
    if (!status_.ok()) return status_;
    return std::move(file_);
  }

 private:
  void fail(std::string_view problem) {
    if (!status_.ok()) return;
    status_ = make_status(StatusCode::kInvalidArgument, "The descriptor " + std::string(problem) + ".");
  }

  WireMessage open(std::string_view bytes) {
    std::optional<WireMessage> proto = WireMessage::read(bytes);
    if (proto) return std::move(*proto);
    fail(kMalformed);
    return {};
  }

  std::string name_of(const WireMessage& proto) {
    const std::string_view name = proto.text(kNameField).value_or("");
    if (!is_identifier(name)) fail("has the invalid name " + excerpt_of(name));
    return std::string(name);
  }

  std::string type_name_of(const WireMessage& proto, std::uint32_t number) {
    const std::string_view name = proto.text(number).value_or("");
    if (!is_dotted_name(name.substr(name.starts_with('.') ? 1 : 0))) {
      fail("has the invalid type name " + excerpt_of(name) + " in " + name_of(proto));
    }
    return std::string(name);
  }

  Options options_of(const WireMessage& proto, std::uint32_t number, OptionScope scope) {
    Options options;
    for (const std::string_view bytes : proto.texts(number)) {
      if (!read_options(bytes, scope, options)) fail(kMalformed);
    }
    return options;
  }

  void read_imports(const WireMessage& proto) {
    const std::vector<std::string_view> names = proto.texts(FileProto::kDependency);
    std::vector<std::vector<std::string>*> lists(names.size(), &file_.imports);
    for (const std::uint32_t number : {FileProto::kWeakDependency, FileProto::kPublicDependency}) {
      for (const std::uint64_t index : proto.varints(number)) {
        if (index >= names.size()) return fail("marks an import that it does not have as public or weak");
        lists[index] = number == FileProto::kWeakDependency ? &file_.weak_imports : &file_.public_imports;
      }
    }
    for (std::size_t index = 0; index < names.size(); ++index) lists[index]->emplace_back(names[index]);
  }

  Declarations read_declarations(const WireMessage& proto, const DeclarationFields& numbers, int depth) {
    Declarations declarations;
    for (const std::string_view bytes : proto.texts(numbers.messages)) {
      if (status_.ok() && depth == kMaxDepth) status_ = nested_too_deeply();
      if (status_.ok()) declarations.messages.push_back(read_message(open(bytes), depth + 1));
    }
    for (const std::string_view bytes : proto.texts(numbers.enums)) {
      if (status_.ok()) declarations.enums.push_back(read_enum(open(bytes)));
    }
    std::map<std::string, std::size_t> index_by_extendee;
    for (const std::string_view bytes : proto.texts(numbers.extensions)) {
      if (!status_.ok()) break;
      const WireMessage field = open(bytes);
      const auto [entry, is_new] = index_by_extendee.try_emplace(type_name_of(field, FieldProto::kExtendee),
                                                                 declarations.extends.size());
      if (is_new) declarations.extends.emplace_back().extendee.written = entry->first;
      declarations.extends[entry->second].fields.push_back(read_field(field));
    }
    return declarations;
  }

  Message read_message(const WireMessage& proto, int depth) {
    Message message;
    message.name = name_of(proto);
    message.options = options_of(proto, MessageProto::kOptions, OptionScope::message);
    read_fields(proto, message);
    message.reserved = read_ranges(proto, MessageProto::kReservedRange, 1);
    read_reserved_names(proto, MessageProto::kReservedName, message.reserved);
    message.extension_ranges = read_ranges(proto, MessageProto::kExtensionRange, 1);
    message.nested = read_declarations(proto, kMessageDeclarations, depth);
    return message;
  }

  void read_fields(const WireMessage& proto, Message& message) {
    for (const std::string_view bytes : proto.texts(MessageProto::kOneofDecl)) {
      if (status_.ok()) message.oneofs.emplace_back().name = name_of(open(bytes));
    }
    for (const std::string_view bytes : proto.texts(MessageProto::kField)) {
      if (!status_.ok()) return;
      const WireMessage field_proto = open(bytes);
      Field field = read_field(field_proto);
      const std::optional<std::uint64_t> oneof = field_proto.varint(FieldProto::kOneofIndex);
      if (!oneof || int32_of(field_proto, FieldProto::kProto3Optional) != 0) {
        message.fields.push_back(std::move(field));
      } else if (*oneof < message.oneofs.size()) {
        field.label = Label::none;
        message.oneofs[*oneof].fields.push_back(std::move(field));
      } else {
        fail("puts the field " + message.name + "." + field.name + " into a oneof that does not exist");
      }
    }
    // This removes the oneofs that protoc makes for the optional fields of proto3.
    std::erase_if(message.oneofs, [](const Oneof& oneof) { return oneof.fields.empty(); });
  }

  Field read_field(const WireMessage& proto) {
    Field field;
    field.name = name_of(proto);
    field.number = int32_of(proto, FieldProto::kNumber);
    const std::int32_t label = int32_of(proto, FieldProto::kLabel);
    if (label == static_cast<int>(Label::required) || label == static_cast<int>(Label::repeated)) {
      field.label = static_cast<Label>(label);
    } else if (!file_.is_proto3() || int32_of(proto, FieldProto::kProto3Optional) != 0) {
      field.label = Label::optional;
    }
    const Scalar* scalar = scalar_of_descriptor_type(proto.varint(FieldProto::kType).value_or(0));
    field.type.written =
        scalar != nullptr ? std::string(scalar->name) : type_name_of(proto, FieldProto::kTypeName);
    field.options = options_of(proto, FieldProto::kOptions, OptionScope::field);
    if (const std::optional<std::string_view> value = proto.text(FieldProto::kDefaultValue)) {
      read_default(*value, field);
    }
    if (const std::optional<std::string_view> name = proto.text(FieldProto::kJsonName)) {
      field.options.push_back({"json_name", Option::Kind::string, std::string(*name), {}});
    }
    return field;
  }

  void read_default(std::string_view value, Field& field) {
    const bool is_bytes = field.type.written == "bytes";
    const bool is_quoted = is_bytes || field.type.written == "string";
    std::optional<std::string> text = is_bytes ? unescape(value) : std::string(value);
    if (!text || (!is_quoted && !is_plain_literal(value))) {
      return fail("gives the field " + field.name + " the invalid default " + excerpt_of(value));
    }
    field.options.push_back(
        {"default", is_quoted ? Option::Kind::string : Option::Kind::literal, std::move(*text), {}});
  }

  // `end_offset` is the distance from the last number of a range to the end that the descriptor gives.
  std::vector<RangeStatement> read_ranges(const WireMessage& proto, std::uint32_t number,
                                          std::int64_t end_offset) {
    std::vector<RangeStatement> statements;
    for (const std::string_view bytes : proto.texts(number)) {
      const WireMessage range = open(bytes);
      const auto last = static_cast<std::int32_t>(int32_of(range, RangeProto::kEnd) - end_offset);
      statements.emplace_back().ranges.push_back({int32_of(range, RangeProto::kStart), last});
    }
    return statements;
  }

  static void read_reserved_names(const WireMessage& proto, std::uint32_t number,
                                  std::vector<RangeStatement>& reserved) {
    for (const std::string_view name : proto.texts(number)) reserved.emplace_back().names.emplace_back(name);
  }

  Enum read_enum(const WireMessage& proto) {
    Enum enumeration;
    enumeration.name = name_of(proto);
    enumeration.options = options_of(proto, EnumProto::kOptions, OptionScope::enumeration);
    enumeration.reserved = read_ranges(proto, EnumProto::kReservedRange, 0);
    read_reserved_names(proto, EnumProto::kReservedName, enumeration.reserved);
    for (const std::string_view bytes : proto.texts(EnumProto::kValue)) {
      if (!status_.ok()) break;
      const WireMessage value_proto = open(bytes);
      EnumValue& value = enumeration.values.emplace_back();
      value.name = name_of(value_proto);
      value.number = int32_of(value_proto, EnumValueProto::kNumber);
      value.options = options_of(value_proto, EnumValueProto::kOptions, OptionScope::enum_value);
    }
    return enumeration;
  }

  Service read_service(const WireMessage& proto) {
    Service service;
    service.name = name_of(proto);
    service.options = options_of(proto, ServiceProto::kOptions, OptionScope::service);
    for (const std::string_view bytes : proto.texts(ServiceProto::kMethod)) {
      if (!status_.ok()) break;
      const WireMessage method_proto = open(bytes);
      Method& method = service.methods.emplace_back();
      method.name = name_of(method_proto);
      method.input.written = type_name_of(method_proto, MethodProto::kInputType);
      method.output.written = type_name_of(method_proto, MethodProto::kOutputType);
      method.streams_input = int32_of(method_proto, MethodProto::kClientStreaming) != 0;
      method.streams_output = int32_of(method_proto, MethodProto::kServerStreaming) != 0;
      method.options = options_of(method_proto, MethodProto::kOptions, OptionScope::method);
    }
    return service;
  }

  File file_;
  Status status_;
};

}  // namespace

StatusOr<File> read_descriptor(std::string_view bytes) {
  return DescriptorReader().run(bytes);
}

}  // namespace wt::registry::proto
