// Compares verdicts and texts with those recorded from Confluent Schema Registry 8.3.1.
//
// The two files beside this one are samples. WT_PROTOBUF_PAIRS and WT_PROTOBUF_FORMS name other files of the
// same formats to check instead.
#include <cstdlib>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "sim/formats/json/json_reader.h"
#include "tests/catch.h"
#include "tests/unit/registry_protobuf/oracle.h"

namespace wt::registry::protobuf_test {
namespace {

// Returns each row with the members of its `registry` object merged into it.
std::vector<json_text::Object> read_rows(const char* variable, const std::string& sample) {
  const char* chosen = std::getenv(variable);
  std::ifstream in(chosen != nullptr ? chosen : WT_SOURCE_DIR "/tests/unit/registry_protobuf/" + sample);
  std::vector<json_text::Object> rows;
  for (std::string line; std::getline(in, line);) {
    json_text::Object row = json_text::read_object(line).value();
    row.merge(json_text::read_object(row.at("registry")).value());
    if (!row.contains("oddity")) rows.push_back(std::move(row));
  }
  REQUIRE(!rows.empty());
  return rows;
}

void check_direction(const json_text::Object& row, const std::string& direction, const Schema& reader,
                     const Schema& writer) {
  INFO(direction);
  const StatusOr<std::vector<Incompatibility>> found = reader.check_reads(writer);
  REQUIRE(found.ok());
  CHECK(found->empty() == (row.at(direction) == "true"));
  std::set<std::string> rules;
  for (const Incompatibility& incompatibility : *found) rules.insert(incompatibility.rule);
  const auto reasons = row.find(direction + "_reasons");
  const std::vector<std::string> recorded =
      json_text::read_list(reasons == row.end() ? "[]" : reasons->second).value();
  CHECK(rules == std::set<std::string>(recorded.begin(), recorded.end()));
}

TEST_CASE("pairs of Protobuf schemas get the real registry's verdicts") {
  for (const json_text::Object& row : read_rows("WT_PROTOBUF_PAIRS", "pairs.jsonl")) {
    INFO(row.at("id"));
    const StatusOr<SchemaPtr> older = parse_protobuf(row.at("old"), {});
    const StatusOr<SchemaPtr> newer = parse_protobuf(row.at("new"), {});
    CHECK(older.ok() == (row.at("old_valid") == "true"));
    CHECK(newer.ok() == (row.at("new_valid") == "true"));
    if (!older.ok() || !newer.ok()) continue;
    check_direction(row, "backward", **newer, **older);
    check_direction(row, "forward", **older, **newer);
    CHECK(((*older)->text() == (*newer)->text()) == (row.at("same") == "true"));
    CHECK(((*older)->normalized_text() == (*newer)->normalized_text()) ==
          (row.at("same_normalized") == "true"));
    if (!row.contains("new_stored")) continue;
    CHECK((*newer)->text() == row.at("new_stored"));
    CHECK((*newer)->normalized_text() == row.at("new_normalized"));
  }
}

TEST_CASE("Protobuf text and descriptors are stored and serialized as by the real registry") {
  for (const json_text::Object& row : read_rows("WT_PROTOBUF_FORMS", "forms.jsonl")) {
    INFO(row.at("id"));
    for (const std::string form : {"text", "descriptor"}) {
      INFO(form);
      const SchemaPtr schema = parsed(row.at(form));
      CHECK(schema->text() == row.at(form + "_stored"));
      CHECK(schema->normalized_text() == row.at(form + "_normalized"));
      CHECK(parsed(schema->normalized_text())->text() == schema->normalized_text());
      pb::DescriptorPool pool;
      load(pool, serialized(schema));
    }
    CHECK(meaning_of(serialized(parsed(row.at("text")))) ==
          meaning_of(from_base64(row.at("text_serialized"))));
  }
}

}  // namespace
}  // namespace wt::registry::protobuf_test
