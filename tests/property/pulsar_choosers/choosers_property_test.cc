// The choosers against what each type of subscription promises.
#include <rapidcheck.h>

#include "sim/pulsar/choosers/choice.h"
#include "tests/catch.h"

namespace wt::pulsar {
namespace {

Candidate candidate(ConsumerKey key, std::int32_t priority = 0) {
  Candidate made;
  made.key = key;
  made.priority = priority;
  made.name = "c" + std::to_string(key);
  return made;
}

std::uint32_t ring_hash(std::string_view text) {
  return murmur3({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()}) & 0x7FFFFFFFU;
}

// Of a level, for a topic without partitions: a ring with a hundred points for each name.
ConsumerKey next_on_ring(const std::map<std::string, ConsumerKey>& level, std::string_view topic) {
  std::map<std::uint32_t, ConsumerKey> ring;
  for (const auto& [name, key] : level) {
    for (int point = 0; point < 100; ++point) ring[ring_hash(name + std::to_string(point))] = key;
  }
  const auto next = ring.lower_bound(ring_hash(topic));
  return next == ring.end() ? ring.begin()->second : next->second;
}

TEST_CASE("one consumer is active: of the best level, and spread over the partitions") {
  CHECK(rc::check([] {
    const std::int32_t partition = *rc::gen::inRange(-1, 8);
    const std::string topic = "persistent://public/default/t" + std::to_string(*rc::gen::inRange(0, 1000));
    SingleActive chooser(partition, topic);
    std::map<ConsumerKey, Candidate> present;
    for (ConsumerKey key = 1; key <= 12; ++key) {
      if (!present.empty() && *rc::gen::inRange(0, 3) == 0) {
        const ConsumerKey leaving = present.begin()->first;
        chooser.remove(leaving);
        present.erase(leaving);
      }
      const Candidate next = candidate(key, *rc::gen::inRange(0, 3));
      chooser.add(next);
      present[key] = next;
      std::int32_t best = 9;
      for (const auto& [id, one] : present) best = std::min(best, one.priority);
      std::map<std::string, ConsumerKey> level;  // by name
      for (const auto& [id, one] : present) {
        if (one.priority == best) level[one.name] = id;
      }
      const auto index = partition % static_cast<std::ptrdiff_t>(level.size());
      RC_ASSERT(chooser.active() ==
                (partition < 0 ? next_on_ring(level, topic) : std::next(level.begin(), index)->second));
    }
  }));
}

TEST_CASE("in turn: nobody of a level with room gets two more than another") {
  CHECK(rc::check([] {
    RoundRobin chooser;
    const int consumers = *rc::gen::inRange(1, 6);
    for (int i = 1; i <= consumers; ++i) chooser.add(candidate(static_cast<ConsumerKey>(i)));
    chooser.add(candidate(99, 1));  // comes last
    std::map<ConsumerKey, int> got;
    for (int i = 0; i < 30; ++i) ++got[*chooser.pick([](ConsumerKey) { return true; })];
    RC_ASSERT(!got.contains(99));
    const auto less = [](const auto& a, const auto& b) { return a.second < b.second; };
    RC_ASSERT(std::max_element(got.begin(), got.end(), less)->second -
                  std::min_element(got.begin(), got.end(), less)->second <=
              1);
    RC_ASSERT(chooser.pick([](ConsumerKey key) { return key == 99; }) == ConsumerKey{99});
    RC_ASSERT(!chooser.pick([](ConsumerKey) { return false; }));
  }));
}

TEST_CASE("messages of one key are with one consumer at a time, whoever comes and goes") {
  CHECK(rc::check([] {
    KeyShared chooser(true);
    std::set<ConsumerKey> present;
    std::map<std::int32_t, std::pair<ConsumerKey, int>> held;  // by place
    ConsumerKey next_key = 1;
    for (int step = 0; step < 200; ++step) {
      const int action = *rc::gen::inRange(0, 10);
      if (action == 0 || present.empty()) {
        chooser.add(candidate(next_key));
        present.insert(next_key++);
      } else if (action == 1) {
        const ConsumerKey leaving = *present.begin();
        chooser.remove(leaving);
        present.erase(leaving);
        std::erase_if(held, [&](const auto& one) { return one.second.first == leaving; });
      } else {
        const std::int32_t place = *rc::gen::inRange(1, 12) * 5000;
        const auto holder = held.find(place);
        if (action < 4 && holder != held.end()) {
          chooser.settled(place, holder->second.first);
          if (--holder->second.second == 0) held.erase(holder);
          continue;
        }
        const std::optional<ConsumerKey> chosen = chooser.pick(place);
        if (!chosen) {
          RC_ASSERT(holder != held.end());  // somebody else has it
          continue;
        }
        RC_ASSERT(present.contains(*chosen));
        // Reckoned outside of the assertion, which evaluates both sides of an `||`.
        const bool one_holder = holder == held.end() || holder->second.first == *chosen;
        RC_ASSERT(one_holder);
        chooser.sent(place, *chosen);
        auto& [key, count] = held[place];
        key = *chosen;
        ++count;
      }
    }
  }));
}

TEST_CASE("ranges of one's own must lie inside the ring and apart from all others") {
  KeyShared chooser(true);
  CHECK(chooser.add_sticky(1, {{0, 99}, {200, 65'535}}));
  CHECK_FALSE(chooser.add_sticky(2, {{99, 120}}));
  CHECK_FALSE(chooser.add_sticky(2, {{100, 150}, {150, 160}}));
  CHECK_FALSE(chooser.add_sticky(2, {{150, 140}}));
  CHECK_FALSE(chooser.add_sticky(2, {{150, 70'000}}));
  CHECK_FALSE(chooser.add_sticky(2, {}));
  CHECK_FALSE(chooser.pick(150));  // what was refused has left nothing
  CHECK(chooser.add_sticky(2, {{100, 199}}));
  CHECK(chooser.pick(150) == ConsumerKey{2});
  CHECK(chooser.pick(200) == ConsumerKey{1});
}

TEST_CASE("keys hash as clients hash them") {
  const auto hash = [](std::string_view text) {
    return murmur3({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
  };
  CHECK(hash("") == 0);
  CHECK(hash("a") == 0x3C2569B2);
  CHECK(hash("abc") == 0xB3DD93FA);
  CHECK(hash("hello, world") == 0x149BBB7F);
}

}  // namespace
}  // namespace wt::pulsar
