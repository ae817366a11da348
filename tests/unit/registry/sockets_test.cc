// The registry behind a real socket, and the replay of such a run.
#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <memory>
#include <string>

#include "harness/session/session.h"
#include "tests/catch.h"
#include "tests/unit/registry/rest_driver.h"
#include "wavetank/cluster.h"

namespace wt::registry::test {
namespace {

// Returns the body of the response, "refused" if the port takes no connection, or "closed".
std::string send_to(const std::string& url, const std::string& line, const std::string& body = "") {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(std::stoi(url.substr(url.rfind(':') + 1))));
  const int descriptor = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  REQUIRE(descriptor >= 0);
  const bool connected =
      ::connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  const std::string request = request_bytes(line, body, "Connection: close\r\n");
  std::string response;
  if (connected && ::send(descriptor, request.data(), request.size(), MSG_NOSIGNAL) > 0) {
    std::array<char, 4096> buffer{};
    for (;;) {
      const ssize_t count = ::read(descriptor, buffer.data(), buffer.size());
      if (count <= 0) break;
      response.append(buffer.data(), static_cast<std::size_t>(count));
    }
  }
  ::close(descriptor);
  if (response.empty()) return connected ? "closed" : "refused";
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
  CHECK(send_to(url, "GET /subjects") == "refused");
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
