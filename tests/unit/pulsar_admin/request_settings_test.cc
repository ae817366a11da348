// The broker settings that decide which requests and logins are accepted.
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/formats/token/token.h"
#include "sim/pulsar/wire/commands_auth.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace wt::pulsar {
namespace {

// The role "admin" is a superuser and makes the admin requests, and "proxy" is a superuser's proxy.
class SecuredSim : public test::AdminSim {
 public:
  explicit SecuredSim(const std::string& setting, bool is_on) : AdminSim(secured(setting, is_on)) {
    token = make_token("admin", "secret");
  }

  // Sends CONNECT and leaves the response to the caller.
  Connection greet(const std::string& role, CommandConnect hello = {}) {
    Connection connection = open_port(1);
    hello.protocol_version = 19;
    hello.auth_method_name = "token";
    hello.auth_data = Slice::copy_of(make_token(role, "secret"));
    hello.feature_flags.emplace().supports_auth_refresh = true;
    say(connection, hello);
    return connection;
  }
  bool may_produce(Connection connection, const std::string& topic) {
    REQUIRE(hear<CommandConnected>(connection));
    return produce_to(connection, topic).has_value();
  }

 private:
  static cluster::ClusterOptions secured(const std::string& setting, bool is_on) {
    cluster::ClusterOptions options;
    options.brokers = 1;
    options.static_configs = {{"authenticationEnabled", "true"},
                              {"authorizationEnabled", "true"},
                              {"tokenSecretKey", "secret"},
                              {"superUserRoles", "admin,proxy"},
                              {"proxyRoles", "proxy"},
                              {"authenticationRefreshCheckSeconds", "2"},
                              {setting, is_on ? "true" : "false"}};
    return options;
  }
};

CommandConnect forwarded(const std::string& principal, const std::string& jwt) {
  CommandConnect hello;
  hello.original_principal = principal;
  hello.original_auth_method = "token";
  hello.original_auth_data = jwt;
  return hello;
}

TEST_CASE("a broker can take the role behind a proxy from the forwarded token") {
  const bool checks = GENERATE(false, true);
  SecuredSim sim("authenticateOriginalAuthData", checks);
  CHECK(sim.may_produce(sim.greet("proxy", forwarded("admin", make_token("bob", "secret"))), "one") ==
        !checks);
  CHECK(sim.may_produce(sim.greet("proxy", forwarded("bob", make_token("admin", "secret"))), "one") ==
        checks);
  CommandConnect without_method = forwarded("admin", sim.token);
  without_method.original_auth_method.clear();
  for (const CommandConnect& hello : {forwarded("admin", make_token("admin", "wrong")), without_method}) {
    auto connection = sim.greet("proxy", hello);
    const std::optional<CommandError> refusal = sim.hear<CommandError>(connection);
    CHECK((refusal && refusal->error == ServerError::authentication) == checks);
  }
}

TEST_CASE("a proxy has to renew the forwarded token when it expires") {
  const std::string renewed_role = GENERATE("bob", "proxy");
  SecuredSim sim("authenticateOriginalAuthData", true);
  const std::string expiry = std::to_string(sim.cluster.kernel().now() / kSecond_ns + 3);
  auto connection =
      sim.greet("proxy", forwarded("bob", sign_token(R"({"sub":"bob","exp":)" + expiry + "}", "secret")));
  REQUIRE(sim.hear<CommandConnected>(connection));
  REQUIRE(parse_frame(sim.receive(connection, 10 * kSecond_ns).value()).value().type == 36);
  CommandAuth response;
  response.data = AuthData{"token", Slice::copy_of(make_token(renewed_role, "secret"))};
  SliceList frame;
  append_frame(frame, kAuthResponse, CommandAuth::kTable, &response);
  sim.send_bytes(connection, flatten(frame));
  CHECK_FALSE(sim.receive(connection, 10 * kSecond_ns));
  CHECK(connection.closed == (renewed_role != "bob"));
}

TEST_CASE("permissions can be granted on a topic that does not exist yet") {
  const std::string topic = "persistent/public/default/one";
  CHECK(SecuredSim("allowAclChangesOnNonExistentTopics", false)
            .ask("POST " + topic + "/permissions/ann", R"(["produce"])")
            .status == 404);
  SecuredSim sim("allowAclChangesOnNonExistentTopics", true);
  const std::string grants = "POST " + topic + "/permissions/";
  for (const char* const role : {"ann", "bob"})
    REQUIRE(sim.ask(grants + role, R"(["produce"])").status == 204);
  REQUIRE(sim.ask("DELETE " + topic + "/permissions/bob").status == 204);
  CHECK(sim.ask("GET " + topic + "/permissions").body == R"({"ann":["produce"]})");
  CHECK(sim.ask("GET " + topic + "x/permissions").body == "{}");
  CHECK(sim.ask("POST persistent/public/none/one/permissions/ann", "[]").status == 404);
  CHECK_FALSE(sim.may_produce(sim.greet("bob"), "one"));
  CHECK_FALSE(sim.may_produce(sim.greet("ann"), "two"));

  // The producer creates the topic, which then has the permission and takes it along when it is deleted.
  CHECK(sim.may_produce(sim.greet("ann"), "one"));
  CHECK(sim.ask("GET " + topic + "/permissions").body == R"({"ann":["produce"]})");
  REQUIRE(sim.ask("DELETE " + topic + "?force=true").status == 204);
  CHECK(sim.ask("GET " + topic + "/permissions").body == "{}");
}

TEST_CASE("a request with an unknown property can be rejected") {
  const bool rejects = GENERATE(false, true);
  SecuredSim sim("httpRequestsFailOnUnknownPropertiesEnabled", rejects);
  const std::string topic = "persistent/acme/shop/one";
  // A topic's own properties can have any names.
  REQUIRE(sim.ask("PUT persistent/public/default/one", R"({"colour":"red"})").status == 204);
  const std::vector<std::pair<std::string, std::string>> requests = {
      {"PUT tenants/acme", R"("allowedClusters":["standalone"])"},
      {"PUT clusters/west", R"("serviceUrl":"","listenerName":"")"},
      {"PUT namespaces/acme/shop", R"("message_ttl_in_seconds":5,"topicDispatchRate":{},"deleted":false)"},
      {"POST namespaces/acme/shop/retention", R"("retentionTimeInMinutes":-1,"retentionSizeInMB":-1)"},
      {"POST namespaces/acme/shop/backlogQuota", R"("limitSize":5,"policy":"producer_exception")"},
      {"PUT " + topic + "/subscription/s", R"("ledgerId":-1,"entryId":-1,"partitionIndex":-1)"},
      {"POST " + topic + "/s/dispatchRate", R"("dispatchThrottlingRateInMsg":5,"ratePeriodInSecond":1)"},
      {"POST schemas/acme/shop/one/schema", R"("type":"STRING","schema":"","properties":{})"},
  };
  for (const auto& [request, members] : requests) {
    INFO(request);
    const test::AdminSim::Answer answer = sim.ask(request, "{" + members + R"(,"colour":"red"})");
    CHECK(answer.status / 100 == (rejects ? 4 : 2));
    if (!rejects) continue;
    CHECK_THAT(answer.body,
               Catch::StartsWith("Unknown property colour, perhaps you want to use one of these: ["));
    CHECK(sim.ask(request, "{" + members + "}").status / 100 == 2);
  }
}

}  // namespace
}  // namespace wt::pulsar
