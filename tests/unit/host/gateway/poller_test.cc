#include "harness/host/system/poller.h"

#include <array>
#include <thread>
#include <typeinfo>

#include "harness/host/system/environment.h"
#include "tests/catch.h"
#include "tests/unit/host/gateway/client.h"

namespace poller_test {

using namespace wt;
using namespace wt::harness;

TEST_CASE("Linux has a poller of its own, unless WT_POLLER asks for Asio") {
  const auto kind_of = [](const Poller& poller) { return std::string(typeid(poller).name()); };
  const bool is_asio = kind_of(*make_poller()) == kind_of(*make_asio_poller());
  CHECK(is_asio == (!WT_HAS_LINUX_FEATURES || environment_variable("WT_POLLER") == "asio"));
}

TEST_CASE("a poller reports what is wanted for as long as it holds") {
  const std::unique_ptr<Poller> poller = make_poller();
  REQUIRE(poller->open().ok());
  PollSource source(PollSource::Kind::connection);
  const auto events_within = [&poller](DurationNs limit_ns) {
    std::span<const Poller::Ready> ready = poller->wait(limit_ns);
    if (ready.empty()) ready = poller->wait(limit_ns);  // A cancelled wait may have ended the first one.
    return ready.empty() ? 0 : ready.front().events;
  };
  const int listener = bind_socket("127.0.0.1", 0).value();
  REQUIRE(start_listening(listener).ok());
  REQUIRE(poller->add(listener, Poller::kIn, source).ok());
  Client client(port_of_socket(listener));
  REQUIRE(events_within(kMinute_ns) == Poller::kIn);
  const int socket = accept_socket(listener);
  poller->remove(listener);
  close_socket(listener);

  REQUIRE(poller->add(socket, Poller::kIn, source).ok());
  CHECK(events_within(0) == 0);
  client.send_raw("ab");
  CHECK(events_within(kMinute_ns) == Poller::kIn);
  std::array<std::uint8_t, 1> first{};
  CHECK(receive_some(socket, first) == 1);
  CHECK(events_within(0) == Poller::kIn);
  poller->change(socket, Poller::kOut, source);
  CHECK(events_within(0) == Poller::kOut);
  poller->remove(socket);
  CHECK(events_within(0) == 0);
  close_socket(socket);

  std::thread waker([&poller] { poller->wake(); });
  CHECK(poller->wait(-1).empty());
  waker.join();
}

}  // namespace poller_test
