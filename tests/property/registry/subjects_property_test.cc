// Plays random requests and restarts against the registry, and compares every response with a small model.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/kernel/random.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "tests/unit/registry/rest_driver.h"

namespace wt::registry::test {
namespace {

constexpr std::uint64_t kSeeds = 30;
constexpr int kSteps = 120;

// Reading is not transitive among these: the first schema reads all others and can be read by two that cannot
// read each other.
const std::vector<std::string> kSchemas = {
    avro_record(""), avro_record(R"({"name":"a","type":"int","default":0})"),
    avro_record(R"({"name":"a","type":"string","default":""})"), avro_record(R"({"name":"a","type":"int"})")};
// A row is a reader, and a column is a writer.
constexpr bool kReads[4][4] = {{true, true, true, true},
                               {true, true, false, true},
                               {true, false, true, false},
                               {false, true, false, true}};
const std::vector<std::string> kLevels = {
    "NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"};

struct ModelVersion {
  std::size_t schema = 0;
  bool deleted = false;
};

// Each operation returns the code that the registry must respond with.
class Model {
 public:
  std::map<std::string, std::map<int, ModelVersion>> subjects;
  std::map<std::string, std::string> levels;
  std::map<std::size_t, int> ids;  // By schema.
  std::map<std::string, int>
      rejections_by_older;  // By level, where the latest version alone would have passed.

  int add(const std::string& subject, std::size_t schema) {
    auto& versions = subjects[subject];
    if (live_version(subject, schema) != 0) return 200;
    if (!is_compatible(subject, schema)) return 40901;
    if (!ids.contains(schema)) ids[schema] = ++max_id_;
    const int number = versions.empty() ? 1 : versions.rbegin()->first + 1;
    std::erase_if(versions, [schema](const auto& entry) { return entry.second.schema == schema; });
    versions[number].schema = schema;
    return 200;
  }

  int remove(const std::string& subject, int number, bool permanent) {
    auto& versions = subjects[subject];
    if (versions.empty()) return 40401;
    const auto found = versions.find(number);
    if (found == versions.end()) return 40402;
    if (found->second.deleted != permanent) return permanent ? 40407 : 40406;
    found->second.deleted = true;
    if (permanent) versions.erase(found);
    forget_unused(subject);
    return 200;
  }

  int remove_all(const std::string& subject, bool permanent) {
    auto& versions = subjects[subject];
    if (versions.empty()) return 40401;
    if ((listed(subject, false) == "[]") != permanent) return permanent ? 40405 : 40404;
    for (auto& [number, version] : versions) version.deleted = true;
    if (permanent) versions.clear();
    forget_unused(subject);
    return 200;
  }

  int live_version(const std::string& subject, std::size_t schema) {
    for (const auto& [number, version] : subjects[subject]) {
      if (!version.deleted && version.schema == schema) return number;
    }
    return 0;
  }

  std::string listed(const std::string& subject, bool include_deleted) {
    std::string text;
    for (const auto& [number, version] : subjects[subject]) {
      if (include_deleted || !version.deleted) text += (text.empty() ? "" : ",") + std::to_string(number);
    }
    return "[" + text + "]";
  }

  int max_id() const { return max_id_; }

 private:
  bool is_compatible(const std::string& subject, std::size_t schema) {
    const std::string level = levels.contains(subject) ? levels[subject] : "BACKWARD";
    const auto& versions = subjects[subject];
    bool is_latest = true;
    for (auto each = versions.rbegin(); each != versions.rend() && level != "NONE"; ++each) {
      if (each->second.deleted) continue;
      const bool backward = level.starts_with("FORWARD") || kReads[schema][each->second.schema];
      const bool forward = level.starts_with("BACKWARD") || kReads[each->second.schema][schema];
      if (!backward || !forward) {
        if (!is_latest) ++rejections_by_older[level];
        return false;
      }
      if (!level.ends_with("TRANSITIVE")) break;
      is_latest = false;
    }
    return true;
  }

  void forget_unused(const std::string& subject) {
    if (subjects[subject].empty()) levels.erase(subject);
    std::map<std::size_t, int> used;
    for (const auto& [name, versions] : subjects) {
      for (const auto& [number, version] : versions) used[version.schema] = ids.at(version.schema);
    }
    ids = used;
  }

  int max_id_ = 0;
};

// Makes one random change in both, and returns the code of the response.
std::int64_t play_step(RandomStream& random, RestDriver& rest, Model& model, const std::string& subject) {
  const std::uint64_t kind = random.below(12);
  const bool permanent = random.below(2) == 0;
  const std::string query = permanent ? "?permanent=true" : "";
  Reply reply;
  int expected = 200;
  if (kind < 6) {
    const std::size_t schema = random.below(kSchemas.size());
    reply = rest.add(subject, kSchemas[schema]);
    expected = model.add(subject, schema);
    if (expected == 200) {
      REQUIRE(reply.id() == model.ids.at(schema));
      REQUIRE(reply.version() == model.live_version(subject, schema));
    }
  } else if (kind < 9) {
    const int number = 1 + static_cast<int>(random.below(4));
    reply = rest.send("DELETE /subjects/" + subject + "/versions/" + std::to_string(number) + query);
    expected = model.remove(subject, number, permanent);
  } else if (kind < 10) {
    reply = rest.send("DELETE /subjects/" + subject + query);
    expected = model.remove_all(subject, permanent);
  } else {
    model.levels[subject] = kLevels[random.below(kLevels.size())];
    reply = rest.send("PUT /config/" + subject, R"({"compatibility":")" + model.levels[subject] + "\"}");
  }
  REQUIRE(reply.code() == expected);
  return expected;
}

void compare_contents(RestDriver& rest, Model& model, const std::string& subject) {
  for (const bool include_deleted : {false, true}) {
    const Reply reply =
        rest.send("GET /subjects/" + subject + "/versions" + (include_deleted ? "?deleted=true" : ""));
    REQUIRE((reply.code() == 40401 ? "[]" : reply.body()) == model.listed(subject, include_deleted));
  }
  for (int id = 1; id <= model.max_id(); ++id) {
    const auto has_id = [id](const auto& entry) { return entry.second == id; };
    const auto known = std::find_if(model.ids.begin(), model.ids.end(), has_id);
    const StoredSchema* stored = rest.subjects().schema(id);
    REQUIRE((stored == nullptr ? "" : stored->definition.text) ==
            (known == model.ids.end() ? "" : kSchemas[known->first]));
  }
  REQUIRE(rest.subjects().record_count() == rest.records().size());
}

TEST_CASE("the registry follows a model of ids, versions, levels and deletion through restarts") {
  std::map<std::int64_t, int> codes;
  std::map<std::string, int> rejections_by_older;
  for (const std::uint64_t seed : wt::test::drawn_seeds(kSeeds)) {
    RandomStream random(seed);
    RestDriver rest;
    Model model;
    for (int step = 0; step < kSteps; ++step) {
      INFO("seed " << seed << ", step " << step);
      const std::string subject = random.below(2) == 0 ? "left" : "right";
      ++codes[play_step(random, rest, model, subject)];
      if (random.below(8) == 0) REQUIRE(rest.restart());
      compare_contents(rest, model, subject);
    }
    for (const auto& [level, count] : model.rejections_by_older) rejections_by_older[level] += count;
  }
  for (const int code : {200, 40401, 40402, 40404, 40405, 40406, 40407, 40901}) CHECK(codes[code] > 0);
  // Each of the three transitive levels has made a difference.
  CHECK(rejections_by_older.size() == 3);
}

}  // namespace
}  // namespace wt::registry::test
