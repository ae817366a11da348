#include "tests/conformance/runner/permissions.h"

#include <set>

#include "tests/catch.h"
#include "tests/conformance/runner/row.h"
#include "tests/conformance/runner/step_fields.h"

namespace permissions_test {

using namespace wt::conformance;

namespace {

// Returns the permission type, the operation and the resource of each ACL.
std::string summary_of(const Principal& principal) {
  std::string summary;
  for (const json::value& acl : principal.acls) {
    summary += acl.at("permissionType") == 3 ? " allow " : " deny ";
    summary +=
        json::serialize(acl.at("operation")) + " " + std::string(text(acl.as_object(), "resourceName"));
  }
  return summary;
}

}  // namespace

TEST_CASE("each needed permission is withheld from one principal", "[conformance]") {
  const auto principals = principals_for(*parse_json(R"(["Read Group:g", "Alter Cluster"])"), "p");
  REQUIRE(principals.ok());
  REQUIRE(principals->size() == 4);
  CHECK(summary_of((*principals)[0]).empty());
  CHECK(summary_of((*principals)[1]) == " allow 2 g deny 3 g allow 7 kafka-cluster");
  CHECK(summary_of((*principals)[2]) == " allow 3 g allow 2 kafka-cluster deny 7 kafka-cluster");
  CHECK(summary_of((*principals)[3]) == " allow 3 g allow 7 kafka-cluster");
  for (const char* wrong : {R"([])", R"(["Read Group"])", R"(["Eat Topic:t"])", R"(["Read Queue:q"])"})
    CHECK_FALSE(principals_for(*parse_json(wrong), "p").ok());
}

TEST_CASE("the table of permissions has every API that Kafka authorizes", "[conformance]") {
  const auto rows = load_rows(WT_SOURCE_DIR "/tests/conformance/kafka/rows");
  REQUIRE(rows.ok());
  std::set<std::string> missing;
  for (const wt::kafka::ApiSpec& api : wt::kafka::all_apis()) missing.emplace(api.name);
  for (const Row& row : *rows) {
    for (const json::value& step : row.steps()) {
      const json::value* needs = find(step, "needs");
      if (needs == nullptr) continue;
      missing.erase(std::string(text(step.as_object(), "api")));
      INFO(row.name);
      CHECK(step.at("withheld").as_object().size() == needs->as_array().size() + 1);
      CHECK(step.as_object().contains("expect"));
    }
  }
  // Without a secret key for delegation tokens, a broker refuses these three before it reads any ACL.
  const std::set<std::string> open_to_all = {
      "ApiVersions",   "SaslHandshake",        "SaslAuthenticate",      "GetTelemetrySubscriptions",
      "PushTelemetry", "RenewDelegationToken", "ExpireDelegationToken", "DescribeDelegationToken"};
  CHECK(missing == open_to_all);
}

}  // namespace permissions_test
