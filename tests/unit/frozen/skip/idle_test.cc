#include "harness/frozen/skip/idle.h"

#include <rapidcheck.h>

#include <algorithm>

#include "harness/frozen/skip/descendants.h"
#include "sim/kernel/random.h"
#include "tests/catch.h"

namespace wt::harness::skip {
namespace {

// Before each call, running threads may wake or start another thread, or go to sleep.
class RacingThreads final : public ThreadSource {
 public:
  RacingThreads(std::vector<bool> running, std::uint64_t seed)
      : running_(std::move(running)), listed_(running_.size()), random_(seed) {}

  std::size_t thread_count() const override { return listed_; }
  bool is_busy(std::size_t thread) override {
    let_threads_run();
    return running_[thread];
  }
  std::uint64_t cpu_time_ns() override {
    let_threads_run();
    return cpu_time_ns_;
  }
  bool update_list() override {
    let_threads_run();
    return std::exchange(listed_, running_.size()) != running_.size();
  }
  bool is_any_running() const { return std::count(running_.begin(), running_.end(), true) > 0; }

 private:
  void let_threads_run() {
    for (std::size_t thread = 0; thread < running_.size(); ++thread) {
      if (!running_[thread] || random_.below(2) == 0) continue;
      const std::uint64_t action = random_.below(10);
      if (action < 7) running_[random_.below(running_.size())] = true;
      if (action == 7) running_.push_back(true);
      // As in the kernel, a thread's time shows only once it has stopped, and only if it is listed.
      running_[thread] = false;
      if (thread < listed_) ++cpu_time_ns_;
    }
  }

  std::vector<bool> running_;
  std::size_t listed_;
  std::uint64_t cpu_time_ns_ = 0;
  RandomStream random_;
};

TEST_CASE("a tree is found idle only if it is, and always once it is") {
  CHECK(rc::check([](std::uint64_t seed) {
    RandomStream random(seed);
    for (int trees = 0; trees < 50; ++trees) {
      std::vector<bool> running(1 + random.below(6));
      running[random.below(running.size())] = true;
      RacingThreads threads(running, random.below(1'000'000));
      int probes_at_rest = 0;
      bool has_read_at_rest = false;
      const auto read_waits = [&] { has_read_at_rest = !threads.is_any_running(); };
      while (!probe_activity(threads, random.below(8), read_waits).is_idle) {
        // One probe may have seen the last step, and one more may find a new thread.
        if (!threads.is_any_running()) ++probes_at_rest;
        RC_ASSERT(probes_at_rest <= 2);
      }
      RC_ASSERT(!threads.is_any_running());
      // A thread that runs has no deadline, and the clock would jump past the one that it waits for next.
      RC_ASSERT(has_read_at_rest);
    }
  }));
}

TEST_CASE("a thread's stat line gives its name, its state and its image") {
  const std::optional<ThreadStat> stat = parse_thread_stat(
      "71 (a) R (b) S 1 71 71 0 -1 4194304 98 0 0 0 0 0 0 0 20 0 1 0 1236 2994176 224 18446744073709551615 "
      "94100 94200 140700 0 0 0 0 0 0 1 0 0 17 1 0 0 0 0 0\n");
  REQUIRE(stat.has_value());
  CHECK(stat->name == "a) R (b");
  CHECK(stat->state == 'S');
  CHECK(stat->image() == "94100 94200 140700 ");
  CHECK_FALSE(parse_thread_stat("").has_value());
  CHECK_FALSE(parse_thread_stat("71 (a) ").has_value());
}

TEST_CASE("a thread is busy unless it sleeps, is paused or has ended") {
  for (const char state : {'R', 'D', 't'}) CHECK(ThreadStat{"", state, ""}.is_busy());
  for (const char state : {'S', 'T', 'Z', 'X'}) CHECK_FALSE(ThreadStat{"", state, ""}.is_busy());
}

TEST_CASE("a /proc without lists of children is refused with the kernel's option") {
  CHECK(check_proc("/proc").ok());
  CHECK_THAT(std::string(message_of(check_proc(WT_SOURCE_DIR))), Catch::Contains("CONFIG_PROC_CHILDREN"));
}

TEST_CASE("an obstacle is reported once, when its delays add up") {
  constexpr DurationNs kHalf_ns = ObstacleLog::kObstaclePatience_ns / 2;
  ObstacleLog log;
  CHECK_FALSE(log.add_delay("a", kHalf_ns));
  CHECK_FALSE(log.add_delay("b", kHalf_ns));
  CHECK(log.add_delay("a", kHalf_ns));
  CHECK_FALSE(log.add_delay("a", kMinute_ns));
  CHECK(log.is_new("c"));
  CHECK_FALSE(log.is_new("c"));
}

TEST_CASE("the start of a JVM on a busy machine draws no warning") {
  CHECK_FALSE(ObstacleLog().add_busy_time({"java", "thread 2"}, kMinute_ns).has_value());
}

TEST_CASE("only a long run that has gained little blames its largest cause") {
  BlameLog log;
  log.add({"a", "first"}, 2 * kSecond_ns);
  log.add({"b", "second"}, 3 * kSecond_ns);
  log.add({"a", "first"}, 2 * kSecond_ns);
  CHECK(log.culprit(kSecond_ns, 7 * kSecond_ns) == "first");
  CHECK(log.culprit(kHour_ns, 7 * kSecond_ns).empty());
  CHECK(log.culprit(0, kSecond_ns).empty());
}

TEST_CASE("a long busy period names its busiest thread once") {
  constexpr DurationNs kTenth_ns = ObstacleLog::kBusyPatience_ns / 10;
  const Obstacle worker{"worker", "thread 2"};
  const Obstacle collector{"collector", "thread 3"};
  ObstacleLog log;
  CHECK_FALSE(log.add_busy_time(collector, 9 * kTenth_ns).has_value());
  log.note_idle();
  CHECK_FALSE(log.add_busy_time(worker, 6 * kTenth_ns).has_value());
  CHECK(log.add_busy_time(collector, 4 * kTenth_ns).value_or(Obstacle{}).sentence == "thread 2");
  CHECK_FALSE(log.add_busy_time(worker, 10 * kTenth_ns).has_value());
}

}  // namespace
}  // namespace wt::harness::skip
