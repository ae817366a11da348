// sample: process
// billing_test.cc
#include <wavetank/catch2.h>
#include <wavetank/process.h>

#include <set>

namespace sim = wavetank::sim;

static void bills_every_order(sim::Run& run) {
  run.cluster().create_topic("orders");
  run.cluster().create_topic("invoices");
  run.cluster().write("orders", {{"order 1"}, {"order 2"}, {"order 3"}});
  const sim::Process billing(run, "billing", {"./process_billing", "pool", "correct"});
  sim::Process::settle(run);  // Work under the faults, heal the cluster, and wait until all is quiet.
  std::set<std::string> billed;
  for (const sim::Record& invoice : run.records("invoices")) billed.insert(invoice.value);
  run.expect(billed.size() == 3, "order.lost");
}

TEST_CASE("Every order is billed", "[billing]") {
  const sim::Result result = sim::Campaign().run(bills_every_order);
  INFO(result.report());
  REQUIRE(result.ok());
}
// end of sample
