// Random Avro schemas and random changes whose effect is known by construction.
#include <rapidcheck.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/registry/avro/avro.h"
#include "sim/registry/avro/parser.h"
#include "sim/registry/avro/resolution.h"
#include "tests/catch.h"

namespace wt::registry {
namespace {

int pick(int count) {
  return *rc::gen::resize(100, rc::gen::inRange(0, count));
}

// The text of one type before and after a change.
struct Versions {
  std::string before;
  std::string after;
};

// Makes both versions of a schema at once, and notes which changes keep one from reading the other.
class Evolution {
 public:
  Versions record(int depth) {
    const std::string name = fresh("R");
    Versions fields{R"({"name":"next","type":["null",")" + name + R"("]})", ""};
    fields.after = fields.before;
    for (int count = pick(4); count > 0; --count) add_field(depth, fields);
    return around(R"({"type":"record","name":")" + name + R"(","fields":[)", fields, "]}");
  }

  std::vector<std::string> unreadable_backward;  // The new version cannot read these fields of the old one.
  std::vector<std::string> unreadable_forward;

 private:
  static Versions around(const std::string& left, const Versions& inner, const std::string& right) {
    return {left + inner.before + right, left + inner.after + right};
  }

  std::string fresh(const std::string& prefix) { return prefix + std::to_string(++names_) + "_"; }

  void add_field(int depth, Versions& fields) {
    const std::string name = fresh("f");
    const std::string start = R"(,{"name":")" + name + R"(","type":)";
    const int change = pick(16);
    if (change < 4) {
      const bool is_added = change % 2 == 0;
      const bool has_default = change < 2;
      (is_added ? fields.after : fields.before) +=
          start + (has_default ? R"("int","default":1})" : R"("int"})");
      if (!has_default) (is_added ? unreadable_backward : unreadable_forward).push_back(name);
      return;
    }
    const Versions whole = around(start, type(depth, name), "}");
    fields.before += whole.before;
    fields.after += whole.after;
  }

  Versions type(int depth, const std::string& field) {
    switch (pick(depth == 0 ? 4 : 8)) {
      case 0:
        return {R"("string")", R"({"type":"bytes"})"};
      case 1:
        unreadable_forward.push_back(field);
        return {R"("int")", R"(["null","double"])"};
      case 2:
      case 3: {
        const std::string text = R"({"type":"enum","name":")" + fresh("E") + R"(","symbols":["A","B"])";
        return {text + "}", text + R"(,"doc":"A doc changes nothing."})"};
      }
      case 4:
        return around(R"({"type":"array","items":)", type(depth - 1, field), "}");
      case 5:
        return around(R"({"type":"map","values":)", type(depth - 1, field), "}");
      case 6:
        return around(R"(["null",)", record(depth - 1), "]");
      default:
        return record(depth - 1);
    }
  }

  int names_ = 0;
};

void check_verdict(const std::vector<Incompatibility>& found, const std::vector<std::string>& unreadable) {
  RC_ASSERT(found.empty() == unreadable.empty());
  if (found.size() >= 50) return;  // The list is cut short.
  for (const std::string& field : unreadable) {
    const bool is_named = std::ranges::any_of(
        found, [&field](const Incompatibility& one) { return one.message.find(field) != std::string::npos; });
    RC_ASSERT(is_named);
  }
}

TEST_CASE("both Avro resolutions name exactly the changes that break a reader") {
  CHECK(rc::check([] {
    Evolution evolution;
    const Versions texts = evolution.record(3);
    const SchemaPtr before = parse_avro(texts.before, {}).value();
    const SchemaPtr after = parse_avro(texts.after, {}).value();
    check_verdict(after->check_reads(*before).value(), evolution.unreadable_backward);
    check_verdict(before->check_reads(*after).value(), evolution.unreadable_forward);
    const avro::Definition old_types = avro::parse_definition(texts.before, avro::Dialect::pulsar).value();
    const avro::Definition new_types = avro::parse_definition(texts.after, avro::Dialect::pulsar).value();
    check_verdict(avro::resolve_for_pulsar(new_types, old_types).value(), evolution.unreadable_backward);
    check_verdict(avro::resolve_for_pulsar(old_types, new_types).value(), evolution.unreadable_forward);
  }));
}

TEST_CASE("printing an Avro schema keeps its meaning and is idempotent") {
  CHECK(rc::check([] {
    const std::string text = Evolution().record(3).after;
    const SchemaPtr schema = parse_avro(text, {}).value();
    RC_ASSERT(schema->check_as_new().ok());
    const avro::Definition original = avro::parse_definition(text, avro::Dialect::registry).value();
    for (const std::string& printed : {schema->text(), schema->normalized_text()}) {
      RC_ASSERT(avro::is_equal(original, avro::parse_definition(printed, avro::Dialect::registry).value()));
      RC_ASSERT(parse_avro(printed, {}).value()->text() == printed);
    }
  }));
}

}  // namespace
}  // namespace wt::registry
