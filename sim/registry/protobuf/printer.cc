#include "sim/registry/protobuf/printer.h"

#include <string_view>
#include <utility>
#include <vector>

#include "sim/registry/protobuf/limits.h"
#include "sim/registry/protobuf/literals.h"

namespace wt::registry::proto {
namespace {

std::string string_literal_of(std::string_view bytes) {
  return '"' + escape(bytes, NonAscii::keep_utf8) + '"';
}

class FilePrinter {
 public:
  StatusOr<std::string> run(const File& file) {
    if (!file.syntax.empty()) line("syntax = " + string_literal_of(file.syntax) + ";");
    if (!file.package.empty()) line("package " + file.package + ";");
    if (!file.imports.empty() || !file.public_imports.empty() || !file.weak_imports.empty()) line("");
    for (const std::string& name : file.imports) line("import " + string_literal_of(name) + ";");
    for (const std::string& name : file.public_imports)
      line("import public " + string_literal_of(name) + ";");
    for (const std::string& name : file.weak_imports) line("import weak " + string_literal_of(name) + ";");
    section(file.options, 0);
    print_declarations(file.declarations, 0);
    section(file.services, 0);
    if (out_.size() <= kMaxText_bytes) return std::move(out_);
    return make_status(
        StatusCode::kResourceExhausted,
        "The schema is longer than " + std::to_string(kMaxText_bytes) + " bytes in the registry's layout.");
  }

 private:
  // Indents the text if it begins a line. Beyond the limit nothing is added, since run() will fail.
  void write(std::string_view text) {
    if (out_.size() > kMaxText_bytes) return;
    if (out_.empty() || out_.back() == '\n') out_.append(2 * depth_, ' ');
    out_ += text;
  }
  void line(std::string_view text) {
    write(text);
    write("\n");
  }

  // Each kind of element forms a section that begins with a line break. In a block, the first line break ends
  // the line with the opening brace, and the later ones make blank lines.
  template <class Element>
  void section(const std::vector<Element>& elements, std::size_t indent = 1) {
    if (!elements.empty()) line("");
    print_all(elements, indent);
  }
  template <class Element>
  void print_all(const std::vector<Element>& elements, std::size_t indent = 1) {
    depth_ += indent;
    for (const Element& element : elements) print(element);
    depth_ -= indent;
  }

  void print_declarations(const Declarations& declarations, std::size_t indent) {
    if (!declarations.messages.empty() || !declarations.enums.empty()) line("");
    print_all(declarations.messages, indent);
    print_all(declarations.enums, indent);
    section(declarations.extends, indent);
  }

  void print(const Message& message) {
    write("message " + message.name + " {");
    if (!message.reserved.empty()) line("");
    print_ranges("reserved ", message.reserved, kMaxFieldNumber);
    section(message.options);
    section(message.fields);
    section(message.oneofs);
    section(message.groups);
    if (!message.extension_ranges.empty()) line("");
    print_ranges("extensions ", message.extension_ranges, kMaxFieldNumber);
    print_declarations(message.nested, 1);
    line("}");
  }

  void print(const Oneof& oneof) {
    write("oneof " + oneof.name + " {");
    section(oneof.options);
    section(oneof.fields);
    section(oneof.groups);
    line("}");
  }

  void print(const Field& field) {
    print_field_head(field);
    line(";");
  }

  void print(const Group& group) {
    print_field_head(group.head);
    write(" {");
    section(group.fields);
    line("}");
  }

  void print_field_head(const Field& field) {
    if (field.label != Label::none) write(std::string(label_name(field.label)) + " ");
    write(field.map_key.empty() ? field.type.written
                                : "map<" + field.map_key + ", " + field.type.written + ">");
    write(" " + field.name + " = " + std::to_string(field.number));
    print_bracketed(field.options);
  }

  void print_ranges(std::string_view keyword, const std::vector<RangeStatement>& statements,
                    std::int32_t max) {
    ++depth_;
    for (const RangeStatement& statement : statements) {
      std::string_view before = keyword;
      for (const Range& range : statement.ranges) {
        write(std::exchange(before, ", "));
        write(std::to_string(range.first));
        if (range.last != range.first)
          write(range.last == max ? " to max" : " to " + std::to_string(range.last));
      }
      for (const std::string& name : statement.names) {
        write(std::exchange(before, ", "));
        write(string_literal_of(name));
      }
      print_bracketed(statement.options);
      line(";");
    }
    --depth_;
  }

  void print(const Enum& enumeration) {
    write("enum " + enumeration.name + " {");
    if (!enumeration.reserved.empty() || !enumeration.options.empty() || !enumeration.values.empty())
      line("");
    print_ranges("reserved ", enumeration.reserved, kMaxEnumNumber);
    print_all(enumeration.options);
    print_all(enumeration.values);
    line("}");
  }

  void print(const EnumValue& value) {
    write(value.name + " = " + std::to_string(value.number));
    print_bracketed(value.options);
    line(";");
  }

  void print(const Extend& extend) {
    write("extend " + extend.extendee.written + " {");
    section(extend.fields);
    line("}");
  }

  void print(const Service& service) {
    write("service " + service.name + " {");
    section(service.options);
    section(service.methods);
    line("}");
  }

  void print(const Method& method) {
    write("rpc " + method.name + (method.streams_input ? " (stream " : " (") + method.input.written + ")");
    write((method.streams_output ? " returns (stream " : " returns (") + method.output.written + ")");
    if (!method.options.empty()) {
      write(" {");
      section(method.options);
      write("}");
    }
    line(";");
  }

  void print(const Option& option) {
    write("option ");
    print_named_value(option, " = ");
    line(";");
  }

  void print_bracketed(const Options& options) {
    if (options.empty()) return;
    write(" [");
    if (options.size() == 1) {
      print_named_value(options.front(), " = ");
    } else {
      print_one_per_line(options, " = ");
    }
    write("]");
  }

  void print_one_per_line(const Options& options, std::string_view assignment) {
    line("");
    ++depth_;
    for (std::size_t index = 0; index < options.size(); ++index) {
      print_named_value(options[index], assignment);
      line(index + 1 < options.size() ? "," : "");
    }
    --depth_;
  }

  void print_named_value(const Option& option, std::string_view assignment) {
    write(option.name);
    write(assignment);
    switch (option.kind) {
      case Option::Kind::literal:
        return write(option.text);
      case Option::Kind::string:
        return write(string_literal_of(option.text));
      case Option::Kind::aggregate:
        write("{");
        print_one_per_line(option.parts, ": ");
        return write("}");
      case Option::Kind::list:
        write("[");
        print_one_per_line(option.parts, "");
        return write("]");
    }
  }

  std::string out_;
  std::size_t depth_ = 0;
};

}  // namespace

StatusOr<std::string> print_file(const File& file) {
  return FilePrinter().run(file);
}

}  // namespace wt::registry::proto
