#include <rapidcheck.h>
#include <map>
#include <tuple>

#include "sim/controller/cow_map.h"
#include "tests/catch.h"

namespace cow_map_property_test {

using namespace wt::controller;

namespace {

template <class Map>
std::vector<std::pair<int, int>> entries(const Map& map) {
  std::vector<std::pair<int, int>> out;
  map.for_each([&out](int key, int value) { out.emplace_back(key, value); });
  return out;
}

// Key, value before, value now; -1: none. No value of the test is negative.
using Difference = std::tuple<int, int, int>;

std::vector<Difference> differences(const CowMap<int, int>& before, const CowMap<int, int>& now) {
  std::vector<Difference> out;
  CowMap<int, int>::for_each_difference(before, now, [&out](int key, const int* old, const int* value) {
    out.emplace_back(key, old == nullptr ? -1 : *old, value == nullptr ? -1 : *value);
  });
  return out;
}

std::vector<Difference> differences(const std::map<int, int>& before, const std::map<int, int>& now) {
  std::map<int, std::pair<int, int>> all;
  for (const auto& [key, value] : before) all[key] = {value, -1};
  for (const auto& [key, value] : now) all.emplace(key, std::pair(-1, -1)).first->second.second = value;
  std::vector<Difference> out;
  for (const auto& [key, values] : all) {
    if (values.first != values.second) out.emplace_back(key, values.first, values.second);
  }
  return out;
}

}  // namespace

TEST_CASE("CowMap behaves as std::map, its copies do not change, and it tells what is different",
          "[controller][property]") {
  const bool ok = rc::check("cow map", [] {
    const auto ops = *rc::gen::container<std::vector<std::tuple<int, int, int>>>(
        rc::gen::tuple(rc::gen::inRange(0, 10), rc::gen::inRange(0, 400), rc::gen::inRange(0, 3)));
    CowMap<int, int> map;
    std::map<int, int> model;
    for (int key = 0; key < 300; key += 2) {
      map.set(key, key);
      model[key] = key;
    }
    std::vector<std::pair<CowMap<int, int>, std::vector<std::pair<int, int>>>> snapshots;
    for (const auto& [op, key, value] : ops) {
      if (op == 0) {
        snapshots.emplace_back(map, entries(map));
      } else if (op < 5) {
        map.set(key, value);
        model[key] = value;
      } else if (op < 7) {
        int* found = map.change(key);
        RC_ASSERT((found != nullptr) == model.contains(key));
        if (found != nullptr) *found = model[key] = value;
      } else {
        // A run of keys, so that whole chunks go.
        for (int k = key; k < key + 70; ++k) RC_ASSERT(map.erase(k) == (model.erase(k) > 0));
      }
      RC_ASSERT(map.size() == model.size());
      const int* found = map.find(key);
      RC_ASSERT((found != nullptr) == model.contains(key));
    }
    const std::vector<std::pair<int, int>> expected_now(model.begin(), model.end());
    RC_ASSERT(entries(map) == expected_now);
    for (const auto& [snapshot, expected] : snapshots) {
      RC_ASSERT(entries(snapshot) == expected);
      const std::map<int, int> then(expected.begin(), expected.end());
      RC_ASSERT(differences(snapshot, map) == differences(then, model));
      RC_ASSERT(differences(map, snapshot) == differences(model, then));
    }
  });
  CHECK(ok);
}

}  // namespace cow_map_property_test
