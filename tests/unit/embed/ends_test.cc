// How a cluster ends: while others are in its calls, in a forked child, and before it has begun.
#ifndef _WIN32
#include <sys/wait.h>
#include <unistd.h>
#endif

#include <future>

#include "tests/catch.h"
#include "wavetank/cluster.h"
#include "wavetank/wavetank.h"

namespace ends_test {

using namespace std::chrono_literals;
using wavetank::Cluster;
using wavetank::ErrorCode;

namespace {

wavetank::Options one_broker() {
  wavetank::Options options;
  options.brokers = 1;
  options.print_timeouts = false;
  return options;
}

[[maybe_unused]] std::uint16_t port_of(const Cluster& sim) {
  const std::string address = sim.kafka_bootstrap();
  return static_cast<std::uint16_t>(std::stoi(address.substr(address.rfind(':') + 1)));
}

template <class Work>
std::optional<ErrorCode> code_of(const Work& work) {
  try {
    work();
  } catch (const wavetank::Error& error) {
    return error.code();
  }
  return std::nullopt;
}

}  // namespace

TEST_CASE("a cluster can be destroyed while other threads wait in its calls, and then its port is free") {
  wavetank::Options options = one_broker();
  options.clock = GENERATE(wavetank::Clock::flow, wavetank::Clock::frozen);
  auto sim = std::make_unique<Cluster>(options);
  options.ports = {port_of(*sim)};
  const auto rule = sim->on("kafka.produce.received").observe();
  Cluster& waited_for = *sim;
  const auto begin = [](auto work) {
    return std::async(std::launch::async, [work] { return code_of(work); });
  };
  auto for_rule = begin([rule] { (void)rule.wait(1, 60s); });
  auto for_state =
      begin([&] { (void)waited_for.wait_until([](const wavetank::View&) { return false; }, 60s); });
  const wavetank::TimePoint start = sim->now();
  auto jump = begin([&] { waited_for.advance(24h * 3650); });
  while (sim->now() < start + 1h) std::this_thread::yield();
  sim.reset();
  const Cluster next(options);  // the same port
  CHECK(for_rule.get() == ErrorCode::stopped);
  CHECK(for_state.get() == ErrorCode::stopped);
  CHECK(jump.get() == ErrorCode::stopped);
  CHECK(code_of([&] { rule.hits(); }) == ErrorCode::stopped);
}

TEST_CASE("a cluster that its caller drives can be destroyed by another thread") {
  wavetank::Options options = one_broker();
  options.drive = wavetank::Drive::caller;
  auto sim = std::make_unique<Cluster>(options);
  std::async(std::launch::async, [&sim] { sim.reset(); }).get();
  CHECK(sim == nullptr);
}

#ifndef _WIN32
TEST_CASE("a forked child has no cluster: calls say so, and its ports are not kept") {
  wavetank::Options options = one_broker();
  auto sim = std::make_unique<Cluster>(options);
  wt_cluster* const from_c = wt_cluster_new(R"({"brokers":1})");
  options.ports = {port_of(*sim)};
  int told[2];
  int end[2];
  REQUIRE(::pipe(told) == 0);
  REQUIRE(::pipe(end) == 0);
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    ::alarm(30);  // instead of hanging
    ::close(end[1]);
    bool fine = code_of([&] { sim->topics(); }) == ErrorCode::stopped;
    fine &= code_of([&] { sim->advance(1s); }) == ErrorCode::stopped;
    fine &= wt_advance_ms(from_c, 1, 0) == -1;
    sim.reset();
    wt_cluster_free(from_c);
    const Cluster own(one_broker());  // one of its own works
    fine &= own.topics().empty();
    char byte = fine ? 'y' : 'n';
    (void)!::write(told[1], &byte, 1);
    (void)!::read(end[0], &byte, 1);
    ::_exit(0);
  }
  ::close(told[1]);
  ::close(end[0]);
  char answer = '?';
  CHECK(::read(told[0], &answer, 1) == 1);
  CHECK(answer == 'y');
  CHECK(sim->topics().empty());  // the parent's lives on
  sim.reset();
  CHECK_NOTHROW(Cluster(options));  // the port is free, though the child lives
  wt_cluster_free(from_c);
  for (const int descriptor : {told[0], end[1]}) ::close(descriptor);
  int status = 0;
  ::waitpid(child, &status, 0);
}
#endif

TEST_CASE("options that cannot be are refused with a sentence, before anything begins") {
  const auto refused = [](const auto& set) {
    wavetank::Options options = one_broker();
    set(options);
    return code_of([&] { Cluster sim(options); }) == ErrorCode::invalid_argument;
  };
  CHECK(refused([](auto& options) { options.cluster_id = "caf\xe9"; }));  // Latin-1
  CHECK(refused([](auto& options) {
    options.security_protocol = wavetank::SecurityProtocol::sasl_plaintext;
    options.sasl_users = {{"j\xf6rg", "his"}};
  }));
  CHECK(refused([](auto& options) { options.rate = 1e9; }));
  CHECK(refused([](auto& options) { options.rate = std::numeric_limits<double>::infinity(); }));
  CHECK(refused([](auto& options) { options.rate = std::numeric_limits<double>::quiet_NaN(); }));
  CHECK(refused([](auto& options) { options.default_replication_factor = 65'537; }));
}

}  // namespace ends_test
