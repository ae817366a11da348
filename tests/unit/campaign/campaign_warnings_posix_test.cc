// Each run of a campaign has a new cluster, which raises the same warnings again.
#include <unistd.h>

#include <array>
#include <cstdio>
#include <functional>
#include <string>

#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace campaign_warnings_posix_test {
namespace {

namespace sim = wavetank::sim;

// The text must fit into a pipe.
std::string standard_error_of(const std::function<void()>& action) {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  const int saved = ::dup(STDERR_FILENO);
  ::dup2(ends[1], STDERR_FILENO);
  ::close(ends[1]);
  action();
  ::dup2(saved, STDERR_FILENO);
  ::close(saved);
  std::string text;
  for (char one = 0; ::read(ends[0], &one, 1) == 1;) text += one;
  ::close(ends[0]);
  return text;
}

void reads_across_protocols(sim::Run& run) {
  run.cluster().create_topic("orders");
  sim::Producer shop(run, "shop");
  run.expect(shop.begin() && shop.send("orders", "tea") && shop.abort(), "aborted");
  sim::PulsarConsumer(run, "orders", "audit").poll();
}

}  // namespace

TEST_CASE("A campaign prints a warning of its clusters once") {
  const sim::Campaign campaign{.print_progress = false};
  const auto play = [&campaign] { (void)campaign.run_with(reads_across_protocols, {}); };
  CHECK_THAT(standard_error_of(play), Catch::Contains("wavetank: warning: A Pulsar subscription"));
  CHECK(standard_error_of(play).empty());
}

}  // namespace campaign_warnings_posix_test
