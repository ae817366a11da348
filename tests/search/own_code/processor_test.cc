#include "tests/search/own_code/processor.h"

#include "tests/search/own_code/planted.h"

namespace wt::test {
namespace {

using namespace std::chrono_literals;
using enum Processor::Mistake;

Program bills_once(Processor::Mistake mistake) {
  return [mistake](sim::Run& run, const Orders& orders) {
    wavetank::Cluster& tank = run.cluster();
    tank.create_topic("orders");
    tank.create_topic("invoices");
    tank.write("orders", orders);
    const Processor processor(tank.client_config(), mistake);
    (void)tank.wait_drained("billing", {"orders"}, 3min);
    run.heal();
    run.expect(tank.wait_drained("billing", {"orders"}, 2min), "stalls");
    const Orders invoices = sorted_values(run.records("invoices"));
    run.expect(std::ranges::includes(invoices, orders), "lost");
    run.expect(invoices == orders, "doubled");
  };
}

TEST_CASE("A processor that does not rewind after an abort loses an order", "[planted]") {
  check_is_found(bills_once(skips_after_abort), bills_once(none), "lost");
}

TEST_CASE("A processor that resends after a failed commit doubles an order", "[planted]") {
  check_is_found(bills_once(resends_after_failed_commit), bills_once(none), "doubled");
}

TEST_CASE("A processor that commits its offsets apart doubles an order", "[planted]") {
  check_is_found(bills_once(commits_offsets_apart), bills_once(none), "doubled");
}

TEST_CASE("The correct processor bills each order once", "[correct]") {
  CHECK(!find_failure(bills_once(none)));
}

}  // namespace
}  // namespace wt::test
