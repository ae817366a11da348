#include "tests/search/own_code/bridge.h"

#include "tests/search/own_code/planted.h"

namespace wt::test {
namespace {

using namespace std::chrono_literals;
using enum Bridge::Mistake;

Program forwards_all(Bridge::Mistake mistake) {
  return [mistake](sim::Run& run, const Orders& orders) {
    wavetank::Cluster& tank = run.cluster();
    tank.create_topic("orders");
    tank.create_topic("invoices");
    for (const std::string& order : orders) tank.write("orders", order);
    const Bridge bridge(tank.pulsar_url(), tank.client_config(), mistake);
    const auto is_done = [](const wavetank::View& view) { return view.backlog("orders", "billing") == 0; };
    (void)tank.wait_until(is_done, 3min);
    run.heal();
    run.expect(tank.wait_until(is_done, 2min), "stalls");
    tank.advance(5s);  // The last write may follow its acknowledgement.
    run.expect(std::ranges::includes(sorted_values(run.records("invoices")), orders), "lost");
  };
}

TEST_CASE("A bridge that acknowledges first loses an order", "[planted]") {
  check_is_found(forwards_all(acknowledges_first), forwards_all(none), "lost");
}

TEST_CASE("A bridge that takes a flush for a delivery loses an order", "[planted]") {
  check_is_found(forwards_all(trusts_flush), forwards_all(none), "lost");
}

TEST_CASE("A bridge that acknowledges past a failure loses an order", "[planted]") {
  check_is_found(forwards_all(acknowledges_past_a_failure), forwards_all(none), "lost");
}

TEST_CASE("The correct bridge forwards each order", "[correct]") {
  CHECK(!find_failure(forwards_all(none)));
}

}  // namespace
}  // namespace wt::test
