// At which passes a campaign tries a point of the user's function.
#include <set>

#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace wavetank::own_points_test {

TEST_CASE("A campaign tries its own point at every pass, or says how many it has tried") {
  const std::size_t count = GENERATE(7U, 101U);
  std::set<std::size_t> struck;
  sim::Campaign campaign;
  campaign.print_progress = false;
  campaign.cluster.brokers = 1;
  const sim::Result result = campaign.run([&](sim::Run& run) {
    for (std::size_t pass = 0; pass < count; ++pass) {
      if (run.fault("dies")) struck.insert(pass);
    }
  });
  CHECK(struck.size() == (count == 7 ? 7 : 100));
  CHECK((result.report().find("at 100 of its 101 occurrences") != std::string::npos) == (count == 101));
}

}  // namespace wavetank::own_points_test
