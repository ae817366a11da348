// The registry behind a real socket, and the replay of such a run.

#include <cstdint>
#include <memory>
#include <string>

#include "harness/host/session/session.h"
#include "tests/catch.h"
#include "tests/unit/host/gateway/client.h"
#include "tests/unit/registry/rest_driver.h"
#include "wavetank/cluster.h"

namespace wt::registry::test {
namespace {

std::uint16_t port_in(const std::string& url) {
  return static_cast<std::uint16_t>(std::stoi(url.substr(url.rfind(':') + 1)));
}

// Returns the body of the response, or "closed".
std::string send_to(const std::string& url, const std::string& line, const std::string& body = "") {
  harness::Client client;
  REQUIRE(client.connect(port_in(url)));
  client.send_raw(request_bytes(line, body, "Connection: close\r\n"));
  const std::string response = client.receive_raw(1 << 20);
  if (response.empty()) return "closed";
  return response.substr(response.find("\r\n\r\n") + 4);
}

TEST_CASE("a registry that crashes after a write comes back on its port, and the run replays") {
  harness::SessionOptions options;
  options.cluster.brokers = 1;
  options.clock = GENERATE(harness::ClockMode::flow, harness::ClockMode::frozen);
  const std::unique_ptr<harness::Session> session = harness::Session::start(options).value();
  const std::string url = session->registry_url();
  REQUIRE(url.starts_with("http://127.0.0.1:"));
  REQUIRE_THAT(session->execute(R"({"do":"add_rule","point":"registry.written","action":"crash","count":1})"),
               Catch::Contains(R"("ok")"));
  CHECK(send_to(url, "POST /subjects/a/versions", with_schema(R"("int")")) == "closed");
  // The gateway closes the port in the turn of the crash, and a command runs after that turn.
  CHECK_THAT(session->query(R"({"get":"registry"})"), Catch::Contains("down"));
  CHECK(harness::Client().is_refused_by(port_in(url)));
  REQUIRE_THAT(session->execute(R"({"do":"restart_registry"})"), Catch::Contains(R"("ok")"));
  CHECK(send_to(url, "GET /schemas/ids/1/schema") == R"("int")");

  REQUIRE(session->stop_recording().ok());
  const wavetank::Replay replay = wavetank::replay_bytes(std::string(session->recorded().text()));
  INFO(replay.text);
  CHECK(replay.equal);
  CHECK(replay.complete);
}

}  // namespace
}  // namespace wt::registry::test
