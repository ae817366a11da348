// Pairs of JSON Schemas with the verdicts of Confluent Schema Registry 8.3.1.
//
// vectors.jsonl is a sample of randomly edited schemas, with a pair for each rule that occurred. To check
// another file of the same form, name it in the environment variable WT_JSON_SCHEMA_VECTORS.
#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <set>
#include <string>

#include "sim/registry/json/value.h"
#include "sim/registry/json_schema/json_schema.h"
#include "tests/catch.h"

namespace wt::registry {
namespace {

void check_direction(const Schema& writer, const Schema& reader, const JsonValue& recorded,
                     const std::string& direction, bool needs_all_rules) {
  INFO(direction);
  const StatusOr<std::vector<Incompatibility>> differences = reader.check_reads(writer);
  REQUIRE(differences.ok());
  CHECK(differences->empty() == recorded.find(direction)->is_true());
  std::set<std::string> rules;
  for (const Incompatibility& difference : *differences) rules.insert(difference.rule);
  std::set<std::string> expected;
  if (const JsonValue* reasons = recorded.find(direction + "_reasons")) {
    for (const JsonValue& reason : reasons->items()) expected.insert(reason.text());
  }
  // In a recursive schema, the real registry can report a difference again under another rule.
  if (!needs_all_rules)
    std::erase_if(expected, [&rules](const std::string& rule) { return !rules.contains(rule); });
  CHECK(rules == expected);
}

void check_vector(const JsonValue& row, bool needs_all_rules) {
  INFO(row.find("id")->text() << "\nold: " << row.find("old")->text()
                              << "\nnew: " << row.find("new")->text());
  const JsonValue& recorded = *row.find("registry");
  const StatusOr<SchemaPtr> before = parse_json_schema(row.find("old")->text(), {});
  const StatusOr<SchemaPtr> after = parse_json_schema(row.find("new")->text(), {});
  CHECK(before.ok() == recorded.find("old_valid")->is_true());
  CHECK(after.ok() == recorded.find("new_valid")->is_true());
  if (!before.ok() || !after.ok()) return;
  const Schema& old_schema = **before;
  const Schema& new_schema = **after;
  CHECK((old_schema.text() == new_schema.text()) == recorded.find("same")->is_true());
  CHECK((old_schema.normalized_text() == new_schema.normalized_text()) ==
        recorded.find("same_normalized")->is_true());
  if (const JsonValue* stored = recorded.find("new_stored")) {
    CHECK(new_schema.text() == stored->text());
    CHECK(new_schema.normalized_text() == recorded.find("new_normalized")->text());
  }
  check_direction(old_schema, new_schema, recorded, "backward", needs_all_rules);
  check_direction(new_schema, old_schema, recorded, "forward", needs_all_rules);
}

TEST_CASE("JSON Schemas get the real registry's verdicts and texts") {
  const char* other_file = std::getenv("WT_JSON_SCHEMA_VECTORS");
  std::ifstream file(other_file != nullptr ? other_file
                                           : WT_SOURCE_DIR "/tests/unit/registry_json_schema/vectors.jsonl");
  int checked = 0;
  for (std::string line; std::getline(file, line);) {
    const JsonValue row = parse_json(line).value();
    if (row.find("oddity") != nullptr) continue;
    check_vector(row, other_file == nullptr);
    ++checked;
  }
  CHECK(checked > 0);
}

}  // namespace
}  // namespace wt::registry
