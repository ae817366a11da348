// The documented property must find planted bugs within RapidCheck's default of 100 cases.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace planted_bugs_test {

namespace sim = wavetank::sim;

namespace {

constexpr int kOrders = 5;
constexpr int kCases = 100;
constexpr int kMostFaults = 8;

enum class Bug : std::uint8_t {
  none,
  commits_first,            // A crash of the relay loses an order.
  ignores_failed_send,      // Only a Produce that fails for good loses an order.
  commits_before_resending  // A send must fail, and the relay must crash before it sends that order again.
};

class Relay {
 public:
  Relay(sim::Run& run, Bug bug) : run_(run), bug_(bug), orders_(run, "relay", {"orders"}), shipped_(run) {}

  // Returns false if the relay crashes.
  bool work() {
    for (const sim::Record& order : orders_.poll()) {
      if (bug_ == Bug::commits_first) orders_.commit();
      if (run_.fault("crashes before sending")) return false;
      while (!shipped_.send("shipped", order.value) && bug_ != Bug::ignores_failed_send) {
        if (bug_ == Bug::commits_before_resending) orders_.commit();
        if (run_.fault("crashes before resending")) return false;
      }
    }
    if (run_.fault("crashes before committing")) return false;
    orders_.commit();
    return true;
  }

 private:
  sim::Run& run_;
  Bug bug_;
  sim::Consumer orders_;
  sim::Producer shipped_;
};

void relay_orders(sim::Run& run, Bug bug) {
  run.cluster().create_topic("orders");
  run.cluster().create_topic("shipped");
  sim::Producer shop(run);
  auto relay = std::make_unique<Relay>(run, bug);
  const auto work = [&] {
    if (!relay->work()) relay = std::make_unique<Relay>(run, bug);
  };
  std::vector<std::string> accepted;
  for (int i = 0; i < kOrders; ++i) {
    const std::string order = "order " + std::to_string(i);
    if (shop.send("orders", order)) accepted.push_back(order);
    work();
  }
  run.heal();
  do {
    run.cluster().advance(std::chrono::seconds(1));
    work();
  } while (run.cluster().group("relay").lag() > 0);
  const std::vector<sim::Record> shipped = run.records("shipped");
  for (const std::string& order : accepted)
    run.expect(std::ranges::count(shipped, order, &sim::Record::value) > 0, "order.lost", order);
}

class Property {
 public:
  explicit Property(Bug bug) : program_([bug](sim::Run& run) { relay_orders(run, bug); }) {
    campaign_.explain = false;
    campaign_.cluster.broker_configs = {{"offsets.topic.num.partitions", "1"}};
    candidates_ = campaign_.faults(program_);
  }

  // Returns the shrunk faults of the first case that fails, or none.
  std::vector<sim::Fault> check(std::uint64_t seed, bool shrinks) const {
    for (std::uint64_t i = 0; i < kCases; ++i) {
      std::vector<sim::Fault> faults = sim::draw_faults(candidates_, seed * kCases + i, kMostFaults);
      if (fails(faults)) return shrinks ? shrunk(faults) : faults;
    }
    return {};
  }

 private:
  bool fails(const std::vector<sim::Fault>& faults) const {
    const sim::Result result = campaign_.run_with(program_, faults);
    INFO(result);
    if (!result.ok()) CHECK(result.failures.front().check == "order.lost");
    return !result.ok();
  }

  std::vector<sim::Fault> shrunk(const std::vector<sim::Fault>& faults) const {
    for (const std::vector<sim::Fault>& simpler : sim::shrink_faults(faults, candidates_)) {
      if (fails(simpler)) return shrunk(simpler);
    }
    return faults;
  }

  std::function<void(sim::Run&)> program_;
  sim::Campaign campaign_;
  std::vector<sim::Fault> candidates_;
};

}  // namespace

TEST_CASE("A planted bug is found with 19 of 20 seeds, and shrinks to the faults that it needs", "[long]") {
  const auto [bug, needed] =
      GENERATE(std::pair(Bug::commits_first, 1U), std::pair(Bug::ignores_failed_send, 1U),
               std::pair(Bug::commits_before_resending, 2U));
  CAPTURE(bug);
  const Property property(bug);
  int found = 0;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const bool shrinks = seed < 3;
    const std::vector<sim::Fault> faults = property.check(seed, shrinks);
    if (faults.empty()) continue;
    ++found;
    CAPTURE(seed, faults);
    if (shrinks) CHECK(faults.size() == needed);
  }
  CHECK(found >= 19);
}

TEST_CASE("No list of faults breaks the corrected relay") {
  CHECK(Property(Bug::none).check(0, true) == std::vector<sim::Fault>());
}

TEST_CASE("A drawn list covers the passes between the listed ones, and takes down one process at most") {
  const std::vector<sim::Fault> candidates = {{"crashes", "", 3},
                                              {"crashes", "", 400},
                                              {"append.wal.before", "crash", 1},
                                              {"append.wal.before", "pause", 1},
                                              {"append.wal.before", "refuse", 1},
                                              {"controller.record.append", "crash", 1}};
  std::map<std::uint64_t, int> by_hundred;
  int alone = 0;
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    const std::vector<sim::Fault> faults = sim::draw_faults(candidates, seed, 4);
    CAPTURE(faults);
    REQUIRE((!faults.empty() && faults.size() <= 4));
    REQUIRE(std::ranges::count(faults, "crash", &sim::Fault::action) +
                std::ranges::count(faults, "pause", &sim::Fault::action) <=
            1);
    for (const sim::Fault& fault : faults) {
      if (fault == candidates.back()) alone += static_cast<int>(faults.size() == 1);
      REQUIRE((fault != candidates.back() || faults.size() == 1));
      if (!fault.action.empty()) continue;
      REQUIRE((fault.nth >= 3 && fault.nth <= 400));
      ++by_hundred[(fault.nth - 1) / 100];
    }
  }
  CHECK(alone > 0);
  for (std::uint64_t hundred = 0; hundred < 4; ++hundred) CHECK(by_hundred[hundred] > 200);
  CHECK(sim::draw_faults({}, 1, 4).empty());
  CHECK(sim::draw_faults(candidates, 1, 0).empty());
}

}  // namespace planted_bugs_test
