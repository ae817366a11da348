// What must hold of a property that looks for a planted mistake.
#pragma once

#include <wavetank/rapidcheck.h>

#include <optional>
#include <string>
#include <vector>

#include "tests/catch.h"

namespace wt::test {

namespace sim = wavetank::sim;

using Orders = std::vector<std::string>;
using Program = std::function<void(sim::Run&, const Orders&)>;

struct Counterexample {
  Orders orders;
  sim::Failure failure;
};

inline Orders sorted_values(const std::vector<sim::Record>& records) {
  Orders values;
  values.reserve(records.size());
  for (const sim::Record& record : records) values.push_back(record.value);
  std::ranges::sort(values);
  return values;
}

// Returns the shrunk failure. RC_PARAMS has the number of cases.
inline std::optional<Counterexample> find_failure(const Program& program) {
  const sim::Campaign campaign;
  const auto faults = sim::fault_lists(campaign.faults(program, {"a", "b", "c"}));
  std::optional<Counterexample> last;
  const bool holds = rc::check([&] {
    Orders orders = {"a", "b", "c", "d"};
    orders.resize(*rc::gen::resize(100, rc::gen::inRange<std::size_t>(1, 5)));
    const sim::Result result = campaign.run_with(program, *faults, orders);
    if (result.ok()) return;
    last = {orders, result.failures.front()};
    RC_FAIL(result.report());
  });
  REQUIRE(holds == !last);
  return last;
}

// The names of the shrunk faults make a regression test, which only the repaired class passes.
inline void check_is_found(const Program& mistaken, const Program& repaired, const std::string& check) {
  const std::optional<Counterexample> found = find_failure(mistaken);
  REQUIRE(found);
  CHECK(found->failure.check == check);
  CHECK(found->failure.injected.size() <= 2);
  std::vector<sim::Fault> named;
  for (const sim::Fault& fault : found->failure.injected) named.push_back({fault.name()});
  const sim::Campaign campaign;
  CHECK(campaign.run_with(mistaken, named, found->orders).failures.at(0).check == check);
  const sim::Result result = campaign.run_with(repaired, named, found->orders);
  INFO(result.report());
  CHECK(result.ok());
}

}  // namespace wt::test
