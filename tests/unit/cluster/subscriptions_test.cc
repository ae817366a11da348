// How subscriptions of Pulsar clients are told.
#include "sim/cluster/subscriptions.h"

#include "tests/catch.h"

namespace wt::cluster {

TEST_CASE("the partitions of a subscription are taken together, and a client counts once") {
  SubscriptionView first;
  first.name = "billing";
  first.type = "None";
  first.backlog = 2;
  SubscriptionView second = first;
  second.partition = 1;
  second.type = "Shared";
  second.unacked = 1;
  second.consumers = {{"app", 10, 1}, {"other", 10, 0}};
  SubscriptionView third = second;
  third.partition = 2;
  third.consumers = {{"app", 10, 1}};
  SubscriptionView other;
  other.name = "audit";

  const std::vector<SubscriptionView> views = taken_together({first, other, second, third});
  REQUIRE(views.size() == 2);
  CHECK(views[0].name == "audit");
  CHECK(views[0].backlog == 0);
  CHECK(views[1].type == "Shared");
  CHECK(views[1].backlog == 6);
  CHECK(views[1].unacked == 2);
  REQUIRE(views[1].consumers.size() == 2);
  CHECK(views[1].consumers[0].name == "app");
  CHECK(views[1].consumers[0].unacked == 2);
}

}  // namespace wt::cluster
