#include "harness/process/supervisor/calls.h"

#include "tests/catch.h"

namespace wt::harness::process::call_tap_test {
namespace {

constexpr std::int64_t kLink = 7;
const std::string kPost = "POST /v1/orders/17?at=3 HTTP/1.1\r\nContent-Length: 3\r\n\r\n";
const std::string kBusy = "HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n";
const std::string kDone = "HTTP/1.1 201 Created\r\nContent-Length: 0\r\n\r\n";

CallTap tap_with(CallScript script = {}) {
  CallTap tap(std::move(script));
  tap.watch(kLink);
  return tap;
}

}  // namespace

TEST_CASE("Each request on a link is a call with the status of its response") {
  CallTap tap = tap_with();
  CHECK(tap.on_request(kLink, kPost).is_input);
  tap.on_arrival({ShimData{kLink}, "HTTP/1.1 100 Continue\r\n\r\n"});
  CHECK(!tap.on_request(kLink, "tea").is_input);
  tap.on_arrival({ShimData{kLink}, kDone});
  CHECK(!tap.on_request(kLink, "GET /health HTTP/1.1\r\n\r\n").is_input);
  tap.on_arrival({ShimData{kLink}, kBusy});
  tap.on_request(kLink, kPost);
  CHECK(tap.on_arrival({ShimClose{kLink, true}}).size() == 1);

  const std::vector<Call>& calls = tap.calls();
  REQUIRE(calls.size() == 3);
  CHECK(calls[0].text() == "POST /v1/orders/# #1");
  CHECK(calls[0].status == 201);
  CHECK(calls[1].response == kBusy);
  CHECK(calls[2].nth == 2);
  CHECK(calls[2].status == 0);
  CHECK(calls[2].end == Call::End::reset);
}

TEST_CASE("A staged call gives the test the same failure, whether the service gets it or not") {
  const bool arrives = GENERATE(false, true);
  CallTap tap = tap_with({.failures = {{{"POST /v1/orders/#", 1, 503, kBusy}, arrives}}});
  CallTap::Passage passage = tap.on_request(kLink, kPost);
  CHECK(passage.bytes == (arrives ? kPost : ""));
  CHECK(tap.on_request(kLink, "tea").bytes.empty() != arrives);
  if (arrives) passage.responses = tap.on_arrival({ShimData{kLink}, kDone});
  REQUIRE(passage.responses.size() == 1);
  CHECK(passage.responses[0].payload == kBusy);
  CHECK(tap.on_arrival({ShimData{kLink}, "the rest of the body"}).empty());

  CHECK(tap.on_request(kLink, kPost).bytes == kPost);
  CHECK(tap.on_arrival({ShimData{kLink}, kDone}).at(0).payload == kDone);
}

TEST_CASE("A success counts only when its response is complete") {
  const auto [begin, rest] = GENERATE(table<std::string, std::string>(
      {{"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n", "0\r\n\r\n"},
       {"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\no", "k"},
       {"HTTP/1.1 100 Continue\r\n\r\n", "HTTP/1.0 200 OK\r\n\r\n"}}));
  const bool completes = GENERATE(false, true);
  CallTap tap = tap_with();
  tap.on_request(kLink, kPost.substr(0, 9));
  tap.on_request(kLink, kPost.substr(9) + "tea");
  for (const char byte : completes ? begin + rest : begin)
    tap.on_arrival({ShimData{kLink}, std::string(1, byte)});
  tap.on_arrival({ShimShutdown{kLink}});
  REQUIRE(tap.calls().size() == 1);
  CHECK(tap.calls()[0].status == (completes ? 200 : 0));
  CHECK(tap.calls()[0].response == (completes ? "" : begin));
}

TEST_CASE("Pipelined requests are calls of their own, and one of them can fail alone") {
  CallTap tap = tap_with({.failures = {{{"POST /v1/orders/#", 2, 503, kBusy}, false}}});
  const CallTap::Passage passage = tap.on_request(kLink, kPost + "tea" + kPost + "jam" + kPost + "rye");
  CHECK(passage.bytes == kPost + "tea" + kPost + "rye");
  CHECK(passage.responses.empty());
  CHECK(tap.on_arrival({ShimData{kLink}, kDone + kDone}).at(0).payload == kDone + kBusy + kDone);
  CHECK(tap.calls().at(2).status == 201);
}

TEST_CASE("No call arrives beyond a script's limit") {
  CallTap tap = tap_with({.most_calls = 1});
  CHECK(tap.on_request(kLink, kPost + "tea").bytes == kPost + "tea");
  CHECK(!tap.on_request(kLink, "GET / HTTP/1.0\r\n\r\n").bytes.empty());
  CHECK(!tap.has_passed_limit());
  CHECK(tap.on_request(kLink, kPost).bytes.empty());
  CHECK(tap.has_passed_limit());
}

TEST_CASE("The messages of another protocol pass unchanged, as calls without a name") {
  const std::string bytes =
      GENERATE(as<std::string>(), "PRI * HTTP/2.0\r\n\r\nSM", "\x16\x03\x01", " ", "a b HTTP/1.1");
  CallTap tap = tap_with({.most_calls = 0});
  CHECK(tap.on_request(kLink, bytes).bytes == bytes);
  CHECK(tap.on_arrival({ShimData{kLink}, "HTTP/1."}).at(0).payload == "HTTP/1.");
  REQUIRE(tap.calls().size() == 1);
  CHECK(tap.calls()[0].name.empty());
}

}  // namespace wt::harness::process::call_tap_test
