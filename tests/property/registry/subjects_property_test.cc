// Plays random requests and restarts against the registry, and compares every response with a small model.
#include <algorithm>
#include <catch2/catch.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/kernel/random.h"
#include "tests/unit/registry/rest_driver.h"

namespace wt::registry::test {
namespace {

constexpr std::uint64_t kSeeds = 30;
constexpr int kSteps = 120;

// Avro promotes each of these types to the later ones, so a type can read itself and the earlier ones.
const std::vector<std::string> kTypes = {"int", "long", "float", "double"};
const std::vector<std::string> kLevels = {"NONE",    "BACKWARD",           "BACKWARD_TRANSITIVE",
                                          "FORWARD", "FORWARD_TRANSITIVE", "FULL"};

struct ModelVersion {
  std::size_t type = 0;
  bool deleted = false;
};

// Each operation returns the code that the registry must respond with.
class Model {
 public:
  std::map<std::string, std::map<int, ModelVersion>> subjects;
  std::map<std::string, std::string> levels;
  std::map<std::size_t, int> ids;  // By type.

  int add(const std::string& subject, std::size_t type) {
    auto& versions = subjects[subject];
    if (live_version(subject, type) != 0) return 200;
    if (!is_compatible(subject, type)) return 40901;
    if (!ids.contains(type)) ids[type] = ++max_id_;
    const int number = versions.empty() ? 1 : versions.rbegin()->first + 1;
    std::erase_if(versions, [type](const auto& entry) { return entry.second.type == type; });
    versions[number].type = type;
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

  int live_version(const std::string& subject, std::size_t type) {
    for (const auto& [number, version] : subjects[subject]) {
      if (!version.deleted && version.type == type) return number;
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
  bool is_compatible(const std::string& subject, std::size_t type) {
    const std::string level = levels.contains(subject) ? levels[subject] : "BACKWARD";
    const auto& versions = subjects[subject];
    for (auto each = versions.rbegin(); each != versions.rend() && level != "NONE"; ++each) {
      if (each->second.deleted) continue;
      if (!level.starts_with("FORWARD") && type < each->second.type) return false;
      if (!level.starts_with("BACKWARD") && type > each->second.type) return false;
      if (!level.ends_with("TRANSITIVE")) break;
    }
    return true;
  }

  void forget_unused(const std::string& subject) {
    if (subjects[subject].empty()) levels.erase(subject);
    std::map<std::size_t, int> used;
    for (const auto& [name, versions] : subjects) {
      for (const auto& [number, version] : versions) used[version.type] = ids.at(version.type);
    }
    ids = used;
  }

  int max_id_ = 0;
};

// Makes one random change in both, and returns the code of the response.
std::int64_t play_step(RandomStream& random, RestDriver& rest, Model& model, const std::string& subject) {
  const std::uint64_t kind = random.below(10);
  const bool permanent = random.below(2) == 0;
  const std::string query = permanent ? "?permanent=true" : "";
  Reply reply;
  int expected = 200;
  if (kind < 5) {
    const std::size_t type = random.below(kTypes.size());
    reply = rest.add(subject, quote_json(kTypes[type]));
    expected = model.add(subject, type);
    if (expected == 200) {
      REQUIRE(reply.id() == model.ids.at(type));
      REQUIRE(reply.version() == model.live_version(subject, type));
    }
  } else if (kind < 7) {
    const int number = 1 + static_cast<int>(random.below(4));
    reply = rest.send("DELETE /subjects/" + subject + "/versions/" + std::to_string(number) + query);
    expected = model.remove(subject, number, permanent);
  } else if (kind < 9) {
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
            (known == model.ids.end() ? "" : quote_json(kTypes[known->first])));
  }
  REQUIRE(rest.subjects().record_count() == rest.records().size());
}

TEST_CASE("the registry follows a model of ids, versions, levels and deletion through restarts") {
  std::map<std::int64_t, int> codes;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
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
  }
  for (const int code : {200, 40401, 40402, 40404, 40405, 40406, 40407, 40901}) CHECK(codes[code] > 0);
}

}  // namespace
}  // namespace wt::registry::test
