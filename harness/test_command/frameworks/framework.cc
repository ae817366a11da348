#include "harness/test_command/frameworks/framework.h"

#include <algorithm>
#include <array>

namespace wt::harness::launch {

std::span<const Framework* const> all_frameworks() {
  static const std::array kAll = {&go_framework(),          &catch2_v2_framework(), &catch2_v3_framework(),
                                  &google_test_framework(), &pytest_framework(),    &node_framework(),
                                  &junit_framework(),       &unittest_framework(),  &jest_framework(),
                                  &cargo_framework(),       &ctest_framework()};
  return kAll;
}

const Framework* framework_named(const std::string& name) {
  const std::span<const Framework* const> all = all_frameworks();
  const auto found = std::ranges::find(all, name, [](const Framework* one) { return one->traits.name; });
  return found == all.end() ? nullptr : *found;
}

}  // namespace wt::harness::launch
