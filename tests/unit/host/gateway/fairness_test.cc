// No client sets the latency of the others, nor fills memory with answers that it does not take.

#include "tests/catch.h"
#include "tests/unit/host/gateway/checks.h"

namespace fairness_test {

using namespace wt;
using namespace wt::harness;

namespace {

// Every request takes ten microseconds, however busy the machine is.
class WorkingWall final : public WallClock {
 public:
  std::int64_t monotonic_ns() override {
    return sim == nullptr ? 0 : static_cast<std::int64_t>(sim->requests) * 10 * kMicrosecond_ns;
  }
  TimeNs unix_ns() override { return 1'700'000'000 * kSecond_ns; }
  const EchoSimulated* sim = nullptr;
};

DriverOptions by_hand() {
  DriverOptions options;
  options.drive = Drive::caller;
  return options;
}

std::string repeated(std::string_view request, int times) {
  std::string all;
  for (int i = 0; i < times; ++i) all += framed(request);
  return all;
}

bool has_answer(const Client& client) {
  char byte = 0;
  return client.is_readable() && ::recv(client.descriptor(), &byte, 1, MSG_PEEK) > 0;
}

}  // namespace

TEST_CASE("a client that sends without pause does not hold up the others") {
  WorkingWall wall;
  Rig rig(by_hand(), {}, wall);
  wall.sim = rig.sim.get();
  REQUIRE(rig.driver.start().ok());
  Client flood(rig.port());
  Client quiet(rig.port());
  const std::string all = repeated("e", 20'000);
  flood.send_raw(all);
  while (rig.sim->requests < 1'000) REQUIRE(rig.driver.pump(0));
  const std::uint64_t before = rig.sim->requests;
  CHECK(before < 1'200);
  quiet.send("e quick");
  for (int turn = 0; turn < 3 && !has_answer(quiet); ++turn) REQUIRE(rig.driver.pump(0));
  CHECK(has_answer(quiet));
  CHECK(rig.sim->requests < before + 100);
  while (rig.sim->requests < 20'001) REQUIRE(rig.driver.pump(0));
  CHECK(flood.receive_raw(all.size()) == all);
  rig.driver.stop();
  check_replay(rig);
}

TEST_CASE("clients that take no answers get no more of them made than one window holds for all") {
  DriverOptions options = by_hand();
  options.total_window_bytes = 1024 * 1024;
  Rig rig(options);
  REQUIRE(rig.driver.start().ok());
  std::vector<Client> silent;
  for (int i = 0; i < 16; ++i) silent.emplace_back(rig.port()).send_raw(repeated("b64", 400));
  for (int turn = 0; turn < 5'000; ++turn) REQUIRE(rig.driver.pump(0));
  CHECK(rig.driver.stats().queued_bytes < 12 * options.total_window_bytes);
  Client other(rig.port());
  other.send("e");
  for (int turn = 0; turn < 5 && !has_answer(other); ++turn) REQUIRE(rig.driver.pump(0));
  CHECK(other.receive() == "e");
  // Whoever begins to read gets the rest.
  constexpr std::size_t kAll_bytes = std::size_t{400} * 64 * 1024;
  std::atomic<std::size_t> got_bytes = 0;
  std::thread reader([&] { got_bytes = silent[3].receive_raw(kAll_bytes).size(); });
  while (got_bytes == 0) REQUIRE(rig.driver.pump(kMillisecond_ns));
  CHECK(got_bytes == kAll_bytes);
  rig.driver.stop();
  reader.join();
}

TEST_CASE("a portion does not cut a small frame, and does not grow for a large one") {
  const Portion portion;
  CHECK(portion.size_bytes(200) == 201);
  CHECK(portion.size_bytes(10) == Portion::kFirst_bytes);
  CHECK(portion.size_bytes(Portion::kSmallFrame_bytes) == Portion::kFirst_bytes);
}

TEST_CASE("a portion follows what a client's bytes cost") {
  constexpr std::size_t kMost_bytes = 256 * 1024;
  Portion portion;
  CHECK(portion.size_bytes() == Portion::kFirst_bytes);
  const auto work = [&](DurationNs byte_ns, int times) {
    for (int i = 0; i < times; ++i) {
      portion.worked(portion.size_bytes(), static_cast<DurationNs>(portion.size_bytes()) * byte_ns,
                     kMost_bytes);
    }
    return portion.size_bytes();
  };
  CHECK(work(0, 10) == kMost_bytes);
  const std::size_t small = work(300, 40);  // many requests of a few bytes each
  CHECK((small > 490 && small < 510));
  CHECK(work(100'000, 40) == Portion::kLeast_bytes);  // one of them is more than enough
  const std::size_t large = work(1, 40);
  CHECK((large > 149'000 && large < 151'000));
}

}  // namespace fairness_test
