// The timeline that a finding shows.
#include "harness/search/run_timeline.h"

#include "tests/catch.h"

namespace wt::harness::search {
namespace {

TEST_CASE("a SEND that was overtaken shows its own message") {
  History history;
  history.requests.resize(2);
  for (ClientRequest& request : history.requests) {
    request.api = "SEND";
    request.topics = {"shipments"};
    request.handled = true;
  }
  history.records = {{.at = {"shipments", 0, 0}, .value = "coffee", .pulsar_send = 1},
                     {.at = {"shipments", 0, 1}, .value = "tea", .pulsar_send = 0}};
  const RunTimeline timeline = timeline_of_run(history, {});
  REQUIRE(timeline.size() == 2);
  CHECK(timeline[0].text == "SEND shipments 'tea'");
  CHECK(timeline[1].text == "SEND shipments 'coffee'");
}

}  // namespace
}  // namespace wt::harness::search
