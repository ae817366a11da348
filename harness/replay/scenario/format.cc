// The usual form of a scenario file: a step stands on one line when it fits, comments stay where they are.
#include <algorithm>
#include <vector>

#include "harness/replay/scenario/scenario.h"
#include "harness/replay/scenario/schema.h"

namespace wt::harness::scenario {
namespace {

constexpr std::size_t kWidth = 110;

constexpr std::string_view kBlanks = " \t\r\n\f\v";
constexpr std::string_view kSeparators = ",;";
constexpr std::string_view kSigns = ":{}<>[]#\"'";

bool is_one_of(std::string_view letters, char letter) {
  return letters.find(letter) != std::string_view::npos;
}

// A field, or an item of a list, which has no name.
struct Field {
  enum class Kind : std::uint8_t { comments, scalar, message, list };
  Kind kind = Kind::comments;         // only those, at the end of what holds them
  std::vector<std::string> comments;  // on lines of their own, before it; "" for an empty line
  std::string name;
  std::vector<std::string> values;  // of a scalar; several: strings that follow one another
  std::vector<Field> fields;        // of a message, or the items of a list
  std::string comment;              // behind it, on its line
};

// Reads text that has been parsed before, so that nothing can be wrong with it.
class Reader {
 public:
  explicit Reader(std::string_view text) : text_(text) {}

  // Up to the end of the message, of the list or of the text.
  std::vector<Field> fields(Field::Kind of = Field::Kind::message) {
    std::vector<Field> out;
    for (;;) {
      Field field;
      read_comments(field, out.empty() ? nullptr : &out.back());
      if (at_end() || is_one_of("}>]", text_[at_])) {
        while (!field.comments.empty() && field.comments.back().empty()) field.comments.pop_back();
        if (!field.comments.empty()) out.push_back(std::move(field));
        if (!at_end()) ++at_;
        return out;
      }
      if (of == Field::Kind::message) field.name = word();
      read_value(field);
      out.push_back(std::move(field));
    }
  }

 private:
  bool at_end() const { return at_ >= text_.size(); }

  std::string comment() {
    const std::size_t end = std::min(text_.find('\n', at_), text_.size());
    std::string out(text_.substr(at_, end - at_));
    while (!out.empty() && is_one_of(kBlanks, out.back())) out.pop_back();
    at_ = end;
    return out;
  }

  // A comment on the line where the field before ended belongs to that one.
  void read_comments(Field& next, Field* before) {
    int lines = 0;
    while (!at_end()) {
      const char letter = text_[at_];
      if (letter == '#') {
        std::string one = comment();
        if (lines == 0 && before != nullptr) {
          before->comment = std::move(one);
        } else {
          next.comments.push_back(std::move(one));
        }
        lines = 0;
        continue;
      }
      if (letter == '\n' && ++lines == 2) next.comments.emplace_back();
      if (!is_one_of(kBlanks, letter) && !is_one_of(kSeparators, letter)) return;
      ++at_;
    }
  }
  // Inside a field there is no place for comments: they go before it.
  void skip(Field& inside) {
    while (!at_end() && (text_[at_] == '#' || is_one_of(kBlanks, text_[at_]))) {
      if (text_[at_] == '#') {
        inside.comments.push_back(comment());
      } else {
        ++at_;
      }
    }
  }

  std::string word() {
    const std::size_t begin = at_;
    if (is_one_of("\"'", text_[at_])) {
      const char quote = text_[at_++];
      while (text_[at_] != quote) at_ += text_[at_] == '\\' ? 2 : 1;
      ++at_;
    } else {
      while (!at_end() && !is_one_of(kBlanks, text_[at_]) && !is_one_of(kSeparators, text_[at_]) &&
             !is_one_of(kSigns, text_[at_]))
        ++at_;
      if (at_ == begin) ++at_;  // a sign by itself
    }
    return std::string(text_.substr(begin, at_ - begin));
  }

  void read_value(Field& field) {
    skip(field);
    if (text_[at_] == ':') ++at_;
    skip(field);
    if (is_one_of("{<[", text_[at_])) {
      field.kind = text_[at_++] == '[' ? Field::Kind::list : Field::Kind::message;
      field.fields = fields(field.kind);
      return;
    }
    field.kind = Field::Kind::scalar;
    field.values.push_back(word());
    if (field.values.back() == "-") {  // "- 5"
      skip(field);
      field.values.back() += word();
    }
    if (is_one_of("\"'", field.values.back().front())) read_more_strings(field);
  }
  void read_more_strings(Field& field) {
    for (;;) {
      const std::size_t end = at_;
      Field between;
      skip(between);
      if (at_end() || !is_one_of("\"'", text_[at_])) {
        at_ = end;  // what is there belongs to no string
        return;
      }
      field.comments.insert(field.comments.end(), between.comments.begin(), between.comments.end());
      field.values.push_back(word());
    }
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

bool has_comments(const Field& field) {
  const auto is_said = [](const std::string& comment) { return !comment.empty(); };
  return is_said(field.comment) || std::any_of(field.comments.begin(), field.comments.end(), is_said) ||
         std::any_of(field.fields.begin(), field.fields.end(), has_comments);
}

// "name: ", before what it is.
std::string begin_of(const Field& field) {
  if (field.name.empty()) return "";
  return field.name + (field.kind == Field::Kind::message ? " " : ": ");
}

std::string on_one_line(const Field& field) {
  std::string out = begin_of(field);
  if (field.kind == Field::Kind::scalar) {
    for (const std::string& value : field.values) out += (&value == &field.values.front() ? "" : " ") + value;
    return out;
  }
  const bool is_list = field.kind == Field::Kind::list;
  std::string inside;
  for (const Field& inner : field.fields)
    inside += (inside.empty() ? "" : is_list ? ", " : " ") + on_one_line(inner);
  if (is_list) return out + "[" + inside + "]";
  return out + (inside.empty() ? "{}" : "{ " + inside + " }");
}

// Whether it may only stand on one line when that is short.
bool is_long(const Field& field) {
  return field.kind == Field::Kind::message || std::any_of(field.fields.begin(), field.fields.end(), is_long);
}

void write(const std::vector<Field>& fields, Field::Kind of, std::size_t depth, std::string& out) {
  const std::string indent(depth * 2, ' ');
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const Field& field = fields[i];
    for (const std::string& comment : field.comments) {
      if (!comment.empty()) {
        out += indent + comment + "\n";
      } else if (!out.empty()) {
        out += "\n";
      }
    }
    if (field.kind == Field::Kind::comments) continue;
    const bool whole = (field.values.size() < 2 || field.name.empty()) &&
                       std::none_of(field.fields.begin(), field.fields.end(), has_comments);
    const std::string line = indent + on_one_line(field);
    if (whole && (line.size() <= kWidth || !is_long(field))) {
      out += line;
    } else if (field.kind == Field::Kind::scalar) {
      out += indent + field.name + ":";
      for (const std::string& value : field.values) out += "\n" + indent + "  " + value;
    } else {
      const bool is_list = field.kind == Field::Kind::list;
      out += indent + begin_of(field) + (is_list ? "[\n" : "{\n");
      write(field.fields, field.kind, depth + 1, out);
      out += indent + (is_list ? "]" : "}");
    }
    const bool more = i + 1 < fields.size() && fields[i + 1].kind != Field::Kind::comments;
    if (of == Field::Kind::list && more) out += ",";
    out += (field.comment.empty() ? "" : "  " + field.comment) + "\n";
  }
}

std::vector<std::string> empty_lists_of(const Field& step) {
  std::vector<std::string> names;
  for (const Field& part : step.fields) {
    if (part.name != "expect") continue;
    for (const Field& expected : part.fields) {
      const auto is_item = [](const Field& item) { return item.kind != Field::Kind::comments; };
      if (expected.kind == Field::Kind::list && std::ranges::none_of(expected.fields, is_item))
        names.push_back(expected.name);
    }
  }
  return names;
}

}  // namespace

std::vector<std::vector<std::string>> expected_empty_lists(std::string_view text) {
  std::vector<std::vector<std::string>> of_steps;
  for (const Field& field : Reader(text).fields()) {
    if (field.name != "step") continue;
    if (field.kind == Field::Kind::message) {
      of_steps.push_back(empty_lists_of(field));
      continue;
    }
    for (const Field& item : field.fields) {
      if (item.kind == Field::Kind::message) of_steps.push_back(empty_lists_of(item));
    }
  }
  return of_steps;
}

StatusOr<std::string> format_scenario(std::string_view text) {
  const StatusOr<Scenario> valid = parse_scenario(text);
  if (!valid.ok()) return valid.status();
  std::string out;
  write(Reader(text).fields(), Field::Kind::message, 0, out);
  if (!says_the_same(text, out)) {
    return make_status(StatusCode::kInvalidArgument,
                       "1:1: In the usual form this would say something else; it stays as it is.");
  }
  return out;
}

}  // namespace wt::harness::scenario
