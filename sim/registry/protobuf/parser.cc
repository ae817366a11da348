#include "sim/registry/protobuf/parser.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/registry/protobuf/limits.h"
#include "sim/registry/protobuf/tokenizer.h"

namespace wt::registry::proto {
namespace {

class FileParser {
 public:
  explicit FileParser(std::string_view text) : in_(text) {}

  StatusOr<File> run() {
    if (in_.accept("syntax")) parse_syntax();
    while (in_.kind() != Tokenizer::Kind::end) parse_top_level_statement();
    if (!in_.status().ok()) return in_.status();
    return std::move(file_);
  }

 private:
  enum class Place : std::uint8_t { message, oneof, extend, group };

  void parse_syntax() {
    in_.expect("=");
    file_.syntax = in_.string_literal("the name of a syntax in quotes");
    if (file_.syntax != "proto2" && file_.syntax != "proto3") in_.fail("the syntax must be proto2 or proto3");
    in_.expect(";");
  }

  void parse_top_level_statement() {
    if (in_.accept(";") || accept_option(file_.options) || accept_declaration(file_.declarations, 0)) return;
    if (in_.accept("package")) {
      if (!file_.package.empty()) in_.fail("a file can have only one package");
      file_.package = in_.dotted_name("the name of a package");
      in_.expect(";");
    } else if (in_.accept("import")) {
      std::vector<std::string>& imports = in_.accept("public") ? file_.public_imports
                                          : in_.accept("weak") ? file_.weak_imports
                                                               : file_.imports;
      imports.push_back(in_.string_literal("the name of a file in quotes"));
      in_.expect(";");
    } else if (in_.accept("service")) {
      file_.services.push_back(parse_service());
    } else if (in_.at("edition")) {
      in_.fail("editions are not supported; use the syntax proto2 or proto3");
    } else if (in_.at("syntax")) {
      in_.fail("the syntax must be the first statement");
    } else {
      in_.fail_expecting("message, enum, service, extend, import, package or option");
    }
  }

  bool accept_declaration(Declarations& declarations, int depth) {
    if (in_.accept("message")) {
      declarations.messages.push_back(parse_message(depth + 1));
    } else if (in_.accept("enum")) {
      declarations.enums.push_back(parse_enum());
    } else if (in_.accept("extend")) {
      declarations.extends.push_back(parse_extend());
    } else {
      return false;
    }
    return true;
  }

  Message parse_message(int depth) {
    if (depth > kMaxDepth) in_.fail_with(nested_too_deeply());
    Message message;
    message.name = in_.identifier("the name of a message");
    in_.expect("{");
    while (in_.continues_until("}")) {
      if (in_.accept(";") || accept_option(message.options) || accept_declaration(message.nested, depth))
        continue;
      if (in_.accept("oneof")) {
        message.oneofs.push_back(parse_oneof());
      } else if (in_.accept("reserved")) {
        message.reserved.push_back(parse_reserved(kMaxFieldNumber));
      } else if (in_.accept("extensions")) {
        message.extension_ranges.push_back(parse_extension_ranges());
      } else {
        parse_field_or_group(Place::message, message.fields, message.groups);
      }
    }
    return message;
  }

  Oneof parse_oneof() {
    Oneof oneof;
    oneof.name = in_.identifier("the name of a oneof");
    in_.expect("{");
    while (in_.continues_until("}")) {
      if (in_.accept(";") || accept_option(oneof.options)) continue;
      parse_field_or_group(Place::oneof, oneof.fields, oneof.groups);
    }
    return oneof;
  }

  Extend parse_extend() {
    Extend extend;
    extend.extendee.written = in_.type_name("the name of a message");
    extend.fields = parse_field_block(Place::extend);
    return extend;
  }

  std::vector<Field> parse_field_block(Place place) {
    std::vector<Field> fields;
    in_.expect("{");
    while (in_.continues_until("}")) {
      if (in_.accept(";")) continue;
      Field field = parse_field(place);
      if (place == Place::extend && begins_group(field)) {
        // Confluent's registry accepts a group in an extension, and leaves it out of the stored text.
        parse_field_block(Place::group);
        continue;
      }
      in_.expect(";");
      fields.push_back(std::move(field));
    }
    return fields;
  }

  bool begins_group(const Field& head) const {
    return head.type.written == "group" && head.map_key.empty() && in_.at("{");
  }

  void parse_field_or_group(Place place, std::vector<Field>& fields, std::vector<Group>& groups) {
    Field field = parse_field(place);
    if (begins_group(field)) {
      groups.push_back({std::move(field), parse_field_block(Place::group)});
      return;
    }
    in_.expect(";");
    fields.push_back(std::move(field));
  }

  Field parse_field(Place place) {
    Field field;
    for (const Label label : {Label::optional, Label::required, Label::repeated}) {
      if (field.label == Label::none && in_.accept(label_name(label))) field.label = label;
    }
    field.type.written = in_.type_name("the type of a field");
    if (field.type.written == "map" && in_.accept("<")) {
      field.map_key = in_.type_name("the type of a map's keys");
      in_.expect(",");
      field.type.written = in_.type_name("the type of a map's values");
      in_.expect(">");
    }
    field.name = in_.identifier("the name of a field");
    if (const std::string_view problem = problem_of(field, place); !problem.empty()) {
      in_.fail("the field " + field.name + " " + std::string(problem));
    }
    in_.expect("=");
    field.number = in_.integer("a field number");
    field.options = parse_bracketed_options();
    for (const std::string_view last : {"default", "json_name"}) {
      std::stable_partition(field.options.begin(), field.options.end(),
                            [last](const Option& option) { return option.name != last; });
    }
    return field;
  }

  // Returns what is wrong with the field's label or map type, or an empty text.
  std::string_view problem_of(const Field& field, Place place) const {
    const bool has_label = field.label != Label::none;
    if (!field.map_key.empty()) {
      if (has_label) return "is a map and cannot have a label";
      if (place == Place::oneof || place == Place::extend)
        return "is a map and cannot be in a oneof or an extension";
      return is_map_key_type(field.map_key) ? "" : "is a map whose keys are not integers, bool or string";
    }
    if (place == Place::oneof) return has_label ? "is in a oneof and cannot have a label" : "";
    if (file_.is_proto3()) return field.label == Label::required ? "cannot be required in proto3" : "";
    return has_label ? "" : "needs the label optional, required or repeated in proto2";
  }

  Range parse_range(std::int32_t max) {
    Range range;
    range.first = range.last = in_.integer("a number");
    if (in_.accept("to")) range.last = in_.accept("max") ? max : in_.integer("a number");
    return range;
  }

  RangeStatement parse_reserved(std::int32_t max) {
    RangeStatement statement;
    do {
      if (in_.kind() == Tokenizer::Kind::string) {
        statement.names.push_back(in_.string_literal("a name"));
      } else {
        statement.ranges.push_back(parse_range(max));
      }
    } while (in_.accept(","));
    in_.expect(";");
    return statement;
  }

  RangeStatement parse_extension_ranges() {
    RangeStatement statement;
    do {
      statement.ranges.push_back(parse_range(kMaxFieldNumber));
    } while (in_.accept(","));
    statement.options = parse_bracketed_options();
    in_.expect(";");
    return statement;
  }

  Enum parse_enum() {
    Enum enumeration;
    enumeration.name = in_.identifier("the name of an enum");
    in_.expect("{");
    while (in_.continues_until("}")) {
      if (in_.accept(";") || accept_option(enumeration.options)) continue;
      if (in_.accept("reserved")) {
        enumeration.reserved.push_back(parse_reserved(kMaxEnumNumber));
        continue;
      }
      EnumValue& value = enumeration.values.emplace_back();
      value.name = in_.identifier("the name of an enum value");
      in_.expect("=");
      value.number = in_.integer("a number");
      value.options = parse_bracketed_options();
      in_.expect(";");
    }
    return enumeration;
  }

  Service parse_service() {
    Service service;
    service.name = in_.identifier("the name of a service");
    in_.expect("{");
    while (in_.continues_until("}")) {
      if (in_.accept(";") || accept_option(service.options)) continue;
      in_.expect("rpc");
      service.methods.push_back(parse_method());
    }
    return service;
  }

  Method parse_method() {
    Method method;
    method.name = in_.identifier("the name of a method");
    parse_method_type(method.input, method.streams_input);
    in_.expect("returns");
    parse_method_type(method.output, method.streams_output);
    if (in_.accept(";")) return method;
    in_.expect("{");
    while (in_.continues_until("}")) {
      if (!in_.accept(";") && !accept_option(method.options)) in_.fail_expecting("an option");
    }
    return method;
  }

  void parse_method_type(TypeName& type, bool& streams) {
    in_.expect("(");
    streams = in_.accept("stream");
    type.written = in_.type_name("the name of a message");
    in_.expect(")");
  }

  bool accept_option(Options& options) {
    if (!in_.accept("option")) return false;
    options.push_back(parse_option());
    in_.expect(";");
    return true;
  }

  Options parse_bracketed_options() {
    Options options;
    if (!in_.accept("[")) return options;
    while (in_.continues_until("]")) {
      options.push_back(parse_option());
      if (!in_.at("]")) in_.expect(",");
    }
    return options;
  }

  Option parse_option() {
    Option option;
    do {
      if (!option.name.empty()) option.name += '.';
      if (in_.accept("(")) {
        option.name += "(" + in_.type_name("the name of an extension") + ")";
        in_.expect(")");
      } else {
        option.name += in_.identifier("the name of an option");
      }
    } while (in_.accept("."));
    in_.expect("=");
    parse_value(option, 0);
    return option;
  }

  void parse_value(Option& option, int depth) {
    if (depth > kMaxDepth) return in_.fail_with(nested_too_deeply());
    if (in_.kind() == Tokenizer::Kind::string) {
      option.kind = Option::Kind::string;
      option.text = in_.string_literal("a string");
    } else if (in_.accept("{")) {
      parse_aggregate(option, "}", depth);
    } else if (in_.accept("<")) {
      parse_aggregate(option, ">", depth);
    } else if (in_.accept("[")) {
      option.kind = Option::Kind::list;
      while (in_.continues_until("]")) {
        parse_value(option.parts.emplace_back(), depth + 1);
        if (!in_.at("]")) in_.expect(",");
      }
    } else {
      if (in_.at("-") || in_.at("+")) option.text = in_.take();
      option.text += in_.kind() == Tokenizer::Kind::number ? in_.take() : in_.dotted_name("a value");
    }
  }

  void parse_aggregate(Option& option, std::string_view closing, int depth) {
    option.kind = Option::Kind::aggregate;
    while (in_.continues_until(closing)) {
      Option& member = option.parts.emplace_back();
      if (in_.accept("[")) {
        member.name = "[" + in_.type_name("the name of an extension");
        if (in_.accept("/")) member.name += "/" + in_.dotted_name("the name of a message");
        member.name += ']';
        in_.expect("]");
      } else {
        member.name = in_.identifier("the name of a field");
      }
      if (!in_.at("{") && !in_.at("<") && !in_.at("[")) in_.expect(":");
      parse_value(member, depth + 1);
      if (!in_.accept(",")) in_.accept(";");
    }
  }

  Tokenizer in_;
  File file_;
};

}  // namespace

StatusOr<File> parse_file(std::string_view text) {
  return FileParser(text).run();
}

}  // namespace wt::registry::proto
