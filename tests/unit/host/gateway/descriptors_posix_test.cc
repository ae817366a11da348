#include <sys/resource.h>
#include <unistd.h>

#include <filesystem>

#include "tests/catch.h"
#include "tests/unit/host/gateway/checks.h"

namespace descriptors_test {

using namespace wt;
using namespace wt::harness;

TEST_CASE("without free descriptors a connection is closed and the gateway lives on") {
  Rig rig;
  rig.sim->kernel().warnings().set_strict(true);
  REQUIRE(rig.driver.start().ok());
  Client before(rig.port());
  CHECK(before.ask("e") == "e");
  Client late;
  const int free_descriptor = ::dup(0);
  REQUIRE(free_descriptor >= 0);
  ::close(free_descriptor);
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  const rlimit low{static_cast<rlim_t>(free_descriptor + 1), limit.rlim_max};  // one for the client
  ::setrlimit(RLIMIT_NOFILE, &low);
  late.connect(rig.port());
  CHECK_FALSE(late.receive());
  CHECK(before.ask("e alive") == "e alive");
  ::setrlimit(RLIMIT_NOFILE, &limit);
  CHECK(rig.driver.stats().connections_turned_away >= 1);
  REQUIRE(late.connect(rig.port()));
  CHECK(late.ask("e") == "e");
  rig.driver.stop();
  const Warnings& warnings = rig.sim->kernel().warnings();
  REQUIRE(warnings.all().size() == 1);
  CHECK(warnings.all().front().message.find("no file descriptor left") != std::string::npos);
  CHECK(warnings.failures() == 0);
  check_replay(rig);
}

TEST_CASE("connections leave some descriptors to the rest of the process") {
  rlimit limit{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &limit) == 0);
  const int free_descriptor = ::dup(0);
  ::close(free_descriptor);
  const int end = free_descriptor + 40;
  if (limit.rlim_cur > 1'000'000 || static_cast<int>(limit.rlim_cur) <= end) return;
  DriverOptions options;
  options.spare_descriptors = static_cast<int>(limit.rlim_cur) - end;
  Rig rig(options);
  REQUIRE(rig.driver.start().ok());
  std::vector<Client> clients;
  CHECK(clients.emplace_back(rig.port()).ask("e") == "e");
  for (int i = 0; i < 40; ++i) clients.emplace_back(rig.port()).send("e");
  CHECK_FALSE(clients.back().receive());
  CHECK(rig.driver.stats().connections_turned_away > 0);
}

TEST_CASE("a driver that could not start leaves no descriptor behind") {
  Rig holder;
  REQUIRE(holder.driver.start().ok());
  DriverOptions options;
  options.ports = {holder.port()};
  const auto open_descriptors = [] {
    return std::distance(std::filesystem::directory_iterator("/dev/fd"),
                         std::filesystem::directory_iterator());
  };
  const auto before = open_descriptors();
  for (int i = 0; i < 3; ++i) {
    Rig second(options);
    CHECK_FALSE(second.driver.start().ok());
  }
  CHECK(open_descriptors() == before);
}

}  // namespace descriptors_test
