// Requests for every route of the admin interface, with names, parameters and bodies of any kind, and with
// damaged bytes: each gets an answer or a closed connection, and nobody else notices.

#include "sim/kernel/random.h"
#include "sim/pulsar/admin/route.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace wt::pulsar::any_request_test {
namespace {

constexpr const char* kNumbers[] = {
    "0", "1", "3", "-1", "2147483647", "9223372036854775807", "-9223372036854775808", "1e99"};
constexpr const char* kOddNames[] = {
    "", "%00", "%ff", "%2F", "..", "a%20b", "%", "-partition-", "t-partition-99999999999"};
constexpr const char* kTopics[] = {"used", "used", "used", "parted", "parted-partition-1", "new"};
constexpr const char* kPolicies[] = {"retention",       "messageTTL",           "backlogQuota",
                                     "delayedDelivery", "deduplicationEnabled", "maxProducers",
                                     "maxMessageSize",  "inactiveTopicPolicies"};
constexpr const char* kParameters[] = {"force=true&x", "messageTTL", "messagePosition", "key", "applied"};
constexpr const char* kMembers[] = {"ledgerId",         "entryId",   "batchIndex", "partitions",
                                    "properties",       "limitSize", "limitTime",  "policy",
                                    "tickTime",         "bundles",   "numBundles", "retentionTimeInMinutes",
                                    "retentionSizeInMB"};
constexpr const char* kValues[] = {"true", "null", "\"\"", "\"\\ud800\"", "[]", "[\"produce\"]", "{", ""};
constexpr const char* kHeaders[] = {"Transfer-Encoding: chunked\r\n", "Content-Length: -1\r\n",
                                    "Content-Length: 99999999999999999999\r\n", "Expect: 100-continue\r\n",
                                    ":\r\n"};

class Asker {
 public:
  explicit Asker(std::uint64_t seed) : random_(seed) {}

  // "GET /path?query"
  std::string line(const Route& route) {
    std::string out = std::string(route.method) + " ";
    for (std::string_view rest = route.path; !rest.empty();) {
      const std::size_t end = std::min(rest.find('/'), rest.size());
      out += "/" + segment(rest.substr(0, end));
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    out += "?" + any(kParameters);
    return out + "=" + any(kNumbers);
  }
  std::string body(int depth = 0) {
    if (depth > 1 || random_.below(3) == 0) return random_.below(3) == 0 ? any(kValues) : any(kNumbers);
    std::string out = "{";
    for (std::uint64_t left = random_.below(6); left > 0; --left) {
      out += "\"" + any(kMembers) + "\":";
      out += body(depth + 1) + (left > 1 ? "," : "");
    }
    return out + "}";
  }
  std::string damaged(const Route& route) {
    std::string out = line(route) + " HTTP/1.1\r\nConnection: close\r\n";
    out += any(kHeaders) + "\r\n2\r\n{}\r\n0\r\n\r\n";
    for (std::uint64_t left = random_.below(4); left > 0; --left) {
      const std::size_t at = random_.below(out.size());
      out[at] = static_cast<char>(random_.next());
    }
    return out;
  }

 private:
  std::string any(std::span<const char* const> texts) { return texts[random_.below(texts.size())]; }
  std::string segment(std::string_view pattern) {
    if (pattern == "persistent" && random_.below(8) == 0) return "non-persistent";
    if (!pattern.starts_with('*')) return std::string(pattern);
    if (random_.below(16) == 0) return any(kOddNames);
    if (pattern == "*t") return "public";
    if (pattern == "*n") return "default";
    if (pattern == "*s") return "s";
    if (pattern == "*x") return any(kTopics);
    return random_.below(2) == 0 ? any(kPolicies) : any(kNumbers);
  }

  RandomStream random_;
};

TEST_CASE("whatever administrators ask, the others are served") {
  std::vector<Route> routes;
  for (const std::span<const Route> some : all_routes())
    routes.insert(routes.end(), some.begin(), some.end());
  std::map<int, int> statuses;
  for (const std::uint64_t seed : wt::test::drawn_seeds(40)) {
    test::AdminSim sim;
    sim.create_topic("parted", 2);
    REQUIRE(sim.ask("PUT namespaces/public/apart").status == 204);
    auto used = sim.client(1);
    REQUIRE(sim.produce_to(used, "used"));
    REQUIRE(sim.publish(used, "a", 0));
    REQUIRE(sim.subscribe(used, sim.subscription("used", "s")));
    Asker asker(seed);
    RandomStream order(~seed);
    for (int i = 0; i < 200; ++i) {
      const Route& route = routes[order.below(routes.size())];
      const std::string line = asker.line(route);
      const std::string body = asker.body();
      INFO("seed " << seed << ": " << line << " " << body);
      const int status = sim.ask(line, body).status;
      ++statuses[status];
      if (i % 8 == 7) sim.send_text(1, asker.damaged(route));
      REQUIRE(sim.finding() == "");
      REQUIRE(status != 0);
    }
    auto quiet = sim.client(1);
    CommandProducer apart;
    apart.topic = "persistent://public/apart/quiet";
    apart.producer_id = 1;
    sim.say(quiet, apart);
    REQUIRE(sim.hear<CommandProducerSuccess>(quiet));
    REQUIRE(sim.publish(quiet, "heard", 0));
  }
  for (const int status : {200, 204, 400, 404, 405, 409, 412}) {
    INFO(status);
    CHECK(statuses[status] > 10);
  }
}

}  // namespace
}  // namespace wt::pulsar::any_request_test
