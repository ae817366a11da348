// Uses the public API from several threads at once, for ThreadSanitizer. Clients are plain sockets, because a
// client library that is not instrumented would cause reports of its own.
#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>
#include <wavetank/gtest.h>
#include <wavetank/wavetank.h>

#include <array>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;
using wavetank::Cluster;
using wavetank::View;
using Job = std::function<void(int round)>;

// ThreadSanitizer finds a race from the order of accesses, so it needs few repetitions.
constexpr int kRounds = 3;

// Runs each job on a thread of its own, and passes their exceptions on.
void run_together(const std::vector<Job>& jobs) {
  std::vector<std::future<void>> threads;
  threads.reserve(jobs.size());
  for (const Job& job : jobs) {
    threads.push_back(std::async(std::launch::async, [&job] {
      for (int round = 0; round < kRounds; ++round) job(round);
    }));
  }
  for (std::future<void>& thread : threads) thread.get();
}

// Sends the request to the loopback port that the address names, and returns the beginning of the response.
std::string round_trip(const std::string& address, const std::string& request) {
  sockaddr_in peer{};
  peer.sin_family = AF_INET;
  peer.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  peer.sin_port = htons(static_cast<std::uint16_t>(std::stoi(address.substr(address.rfind(':') + 1))));
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  std::array<char, 4096> response{};
  ssize_t size_bytes = 0;
  if (::connect(socket, reinterpret_cast<const sockaddr*>(&peer), sizeof peer) == 0 &&
      ::send(socket, request.data(), request.size(), MSG_NOSIGNAL) > 0) {
    size_bytes = ::recv(socket, response.data(), response.size(), 0);
  }
  ::close(socket);
  return {response.data(), size_bytes > 0 ? static_cast<std::size_t>(size_bytes) : 0};
}

void expect_api_versions(const std::string& broker) {
  EXPECT_FALSE(round_trip(broker, "\0\0\0\x0a\0\x12\0\0\0\0\0\x01\0\0"s).empty());
}

void expect_page(const std::string& url, const std::string& path) {
  const std::string request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
  EXPECT_EQ(round_trip(url, request).substr(0, 12), "HTTP/1.1 200") << path;
}

void use_a_topic(Cluster& sim, const std::string& topic) {
  sim.create_topic(topic);
  EXPECT_TRUE(sim.wait_until([&](const View& view) { return view.partition(topic, 0).writable; }, 1h));
  sim.write(topic, {{"a"}, {"b"}});
  EXPECT_EQ(sim.records(topic).size(), 2U);
  EXPECT_EQ(sim.partition(topic, 0).hw, 2);
  EXPECT_TRUE(sim.subscriptions(topic).empty());
  sim.delete_topic(topic);
}

void look_at_everything(Cluster& sim) {
  EXPECT_EQ(sim.broker_status(1), wavetank::BrokerStatus::running);
  EXPECT_EQ(sim.client_config().at("bootstrap.servers"), sim.kafka_bootstrap());
  EXPECT_FALSE(sim.timeline().empty());
  EXPECT_FALSE(wavetank::failure_timelines().empty());
  EXPECT_FALSE(sim.recording().empty());
  EXPECT_FALSE(sim.finding());
  EXPECT_TRUE(sim.groups().empty());
  EXPECT_TRUE(sim.transactions().empty());
  EXPECT_TRUE(sim.refusals().empty());
  EXPECT_TRUE(sim.warnings().empty());
  EXPECT_NE(sim.trace_hash(), 0U);
  EXPECT_GT(sim.now(), wavetank::TimePoint());
  sim.topics();
  sim.requests();
  sim.waiting_report();
}

void hold_a_request(Cluster& sim) {
  const wavetank::Rule rule = sim.on("kafka.request.received").api("ApiVersions").broker(2).once().hold();
  auto client = std::async(std::launch::async, expect_api_versions, sim.broker_address(2));
  EXPECT_TRUE(rule.wait_held(1, 1h));
  rule.release();
  client.get();
  EXPECT_EQ(rule.hits(), 1U);
  rule.remove();
}

class EachClock : public testing::TestWithParam<wavetank::Clock> {
 protected:
  static wavetank::Options options() {
    wavetank::Options options;
    options.clock = GetParam();
    return options;
  }
};

TEST_P(EachClock, ThreadsAndClientsShareOneCluster) {
  Cluster sim(options());
  sim.track_requests();
  run_together({
      [&](int round) { use_a_topic(sim, "first-" + std::to_string(round)); },
      [&](int round) { use_a_topic(sim, "second-" + std::to_string(round)); },
      [&](int) { look_at_everything(sim); },
      [&](int) { look_at_everything(sim); },
      [&](int) { hold_a_request(sim); },
      [&](int) { sim.advance(50ms); },
      [&](int) { expect_api_versions(sim.broker_address(1)); },
      [&](int) { expect_page(sim.page_url(), "/v1/topics"); },
      [&](int) { expect_page(sim.page_url(), "/v1/story"); },
      [&](int) { expect_page(sim.registry_url(), "/subjects"); },
      [&](int) { expect_page(sim.admin_url(), "/admin/v2/clusters"); },
  });
  sim.stop_recording();
  const wavetank::Replay replay = wavetank::replay_bytes(sim.recording());
  EXPECT_TRUE(replay.equal) << replay.text;
}

TEST_P(EachClock, BrokersCrashWhileOthersLook) {
  Cluster sim(options());
  run_together({
      [&](int) {
        sim.crash(3);
        sim.restart(3);
      },
      [&](int) { round_trip(sim.broker_address(3), "\xff\xff\xff\xff"); },
      [&](int) { EXPECT_FALSE(sim.timeline().empty()); },
      [&](int) { sim.broker_status(3); },
      [&](int) { sim.refusals(); },
  });
  EXPECT_FALSE(sim.finding());
}

TEST_P(EachClock, ClustersRunSideBySide) {
  const Job own_cluster = [](int round) {
    wavetank::Options secured = options();
    if (round == 0) secured.security_protocol = wavetank::SecurityProtocol::ssl;
    Cluster sim(secured);
    use_a_topic(sim, "orders");
    EXPECT_FALSE(wavetank::failure_timelines().empty());
  };
  run_together({own_cluster, own_cluster, own_cluster});
}

TEST_P(EachClock, DestructionEndsTheCallsOfOtherThreads) {
  auto sim = std::make_unique<Cluster>(options());
  Cluster& cluster = *sim;
  cluster.page_url();
  const wavetank::Rule rule = cluster.on("kafka.produce.received").observe();
  std::atomic<bool> is_waiting = false;
  const auto never = [&](const View&) { return (is_waiting = true, false); };
  auto for_state = std::async(std::launch::async, [&] { (void)cluster.wait_until(never, 24h * 7300); });
  auto for_rule = std::async(std::launch::async, [&] { (void)rule.wait(1, 24h * 7300); });
  const wavetank::TimePoint start = cluster.now();
  auto jump = std::async(std::launch::async, [&] { cluster.advance(24h * 3650); });
  while (!is_waiting || cluster.now() < start + 1h) std::this_thread::yield();
  sim.reset();
  EXPECT_THROW(for_state.get(), wavetank::Error);
  EXPECT_THROW(for_rule.get(), wavetank::Error);
  EXPECT_THROW(jump.get(), wavetank::Error);
}

INSTANTIATE_TEST_SUITE_P(Threads, EachClock, testing::Values(wavetank::Clock::flow, wavetank::Clock::frozen));

TEST(Threads, OtherThreadsCallAClusterThatItsCallerDrives) {
  wavetank::Options options;
  options.drive = wavetank::Drive::caller;
  Cluster sim(options);
  sim.track_requests();
  auto others = std::async(std::launch::async, [&] {
    run_together({[&](int round) { use_a_topic(sim, "orders-" + std::to_string(round)); },
                  [&](int) { look_at_everything(sim); },
                  [&](int) { expect_api_versions(sim.broker_address(1)); }});
  });
  while (others.wait_for(0s) != std::future_status::ready) sim.pump(1ms);
  others.get();
}

TEST(Threads, ThreadsShareAClusterOfTheCInterface) {
  const std::unique_ptr<wt_cluster, void (*)(wt_cluster*)> sim(wt_cluster_new("{}"), wt_cluster_free);
  ASSERT_NE(sim, nullptr);
  const Job use = [&](int) {
    const std::unique_ptr<char, void (*)(char*)> topics(wt_query(sim.get(), R"({"get":"topics"})"), wt_free);
    EXPECT_NE(std::string(topics.get()).find("topics"), std::string::npos);
    EXPECT_NE(std::string(wt_bootstrap(sim.get())), "");
    EXPECT_GT(wt_now_ms(sim.get()), 0);
    EXPECT_EQ(wt_now_ms(nullptr), -1);
    EXPECT_NE(std::string(wt_last_error()), "");
  };
  run_together({use, use, use});
}

}  // namespace
