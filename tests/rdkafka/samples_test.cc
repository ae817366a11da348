// The samples of docs/reference/rdkafka.md and of RapidCheck in docs/campaigns/campaigns.md.
#include <rapidcheck.h>

#include <set>
#include <string>

#include "tests/catch.h"
#include "tests/rdkafka/services.h"
#include "tests/rdkafka/twins.h"
#include "wavetank/rapidcheck.h"
#include "wavetank/rdkafka.h"

namespace {

int billing_main(const char* servers) {
  const service_config config{servers, false, nullptr};
  return commits_before_processing(&config);
}

// sample: service
void bills_every_order(wavetank::sim::Run& run) {
  run.cluster().create_topic("orders");
  run.cluster().create_topic("invoices");
  run.cluster().write("orders", {{"order 1"}, {"order 2"}});
  wavetank::rdkafka::Service billing(run, "billing", [] { return billing_main("any:9092"); });
  wavetank::rdkafka::settle(run);
  std::set<std::string> billed;
  for (const auto& record : run.records("invoices")) billed.insert(record.value);
  run.expect(billed.size() == 2, "order.lost");
}
// end of sample

}  // namespace

TEST_CASE("The manual's service loses no order", "[twins]") {
  const wavetank::sim::Campaign campaign = twins::campaign();
  const auto lists = wavetank::sim::fault_lists(campaign.faults(bills_every_order));
  REQUIRE(rc::check("no order is lost", [&] {
    const wavetank::sim::Result result = campaign.run_with(bills_every_order, *lists);
    if (!result.ok()) RC_FAIL(result.report());
  }));
}
