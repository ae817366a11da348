#include "harness/replay/fuzzer/guide.h"

#include <algorithm>

#include "harness/replay/fuzzer/reductions.h"
#include "harness/replay/fuzzer/validity.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/random.h"

namespace wt::harness::fuzzer {
namespace {

using scenario::Scenario;
using scenario::Step;
using Steps = std::vector<Step>;

constexpr std::size_t kMostSteps = 80;
constexpr std::size_t kMostChanges = 12;

// Troubles stand between the first moment that passes and the judge. A cluster that starts stopped lets time
// pass before its topics are created, and those steps must not be repeated or removed.
std::size_t troubles_from(const Steps& steps) {
  const auto set_up = std::find_if(steps.rbegin(), steps.rend(), [](const Step& step) {
    return step.word() == "create_topic" && !step.may_fail;
  });
  const auto first =
      std::find_if(set_up.base(), steps.end(), [](const Step& step) { return step.word() == "advance"; });
  return static_cast<std::size_t>(first - steps.begin());
}

// A classic member waits five minutes for a lost JoinGroup, which is longer than some judges wait.
bool has_classic_member(const Steps& steps) {
  return std::ranges::any_of(steps, [](const Step& step) {
    const auto* const consumer = step.call.if_contains("kafka_consumer");
    return consumer != nullptr && text_at(consumer->as_object(), "protocol") == "classic";
  });
}

class Change {
 public:
  Change(Scenario& plan, std::uint64_t seed, Guide::Generator generate)
      : plan_(plan), generate_(generate), random_(fold64(hash_text("campaign.change"), seed)) {}

  void make() {
    for (std::uint64_t i = random_.below(4) + 1; i > 0; --i) change_one();
    erase_flawed_steps(plan_);
    if (has_classic_member(plan_.steps)) plan_.steps.back().within_ms.reset();
    // Everything that is left to chance comes otherwise, too.
    plan_.cluster["seed"] = random_.next() >> 1;
    plan_.options = *scenario::options_of(plan_.cluster);
  }

 private:
  void change_one() {
    Steps& steps = plan_.steps;
    const std::size_t from = troubles_from(steps);
    const std::size_t to = steps.size() - 1;
    if (from >= to) return;
    const std::size_t at = from + random_.below(to - from);
    switch (steps.size() > kMostSteps ? 0 : random_.below(4)) {
      case 0:
        steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(at));
        break;
      case 1:
        insert(at, Step(steps[at]));
        break;
      default:
        take_over(at);
    }
  }
  void insert(std::size_t at, const Step& step) {
    plan_.steps.insert(plan_.steps.begin() + static_cast<std::ptrdiff_t>(at), step);
  }
  // Some troubles of another plan.
  void take_over(std::size_t at) {
    const Scenario other = generate_(random_.next() >> 1).scenario;
    const std::size_t from = troubles_from(other.steps);
    const std::size_t to = other.steps.size() - 1;
    if (from >= to) return;
    const std::size_t first = from + random_.below(to - from);
    const std::size_t last = std::min<std::size_t>(to, first + 1 + random_.below(4));
    for (std::size_t i = last; i > first; --i) insert(at, fitted(other.steps[i - 1], plan_));
  }

  Scenario& plan_;
  Guide::Generator generate_;
  RandomStream random_;
};

// What happens, without who and where: of some records their second field says it.
std::uint64_t what(const TraceRecord& record) {
  constexpr std::uint64_t kTold[] = {hash_text("kafka.request"), hash_text("kafka.answer"),
                                     hash_text("fault.hit"), hash_text("transaction.planned"),
                                     hash_text("pulsar.command")};
  const std::uint64_t label = record.label->hash;
  const bool told = std::find(std::begin(kTold), std::end(kTold), label) != std::end(kTold);
  return told ? fold64(label, record.b) : label;
}

}  // namespace

void mutate(Scenario& plan, std::uint64_t seed, Guide::Generator generate) {
  Change(plan, seed, generate).make();
}

void Coverage::on_record(const TraceRecord& record) {
  if (record.actor >= last_.size()) last_.resize(record.actor + 1);
  std::uint64_t& last = last_[record.actor];
  const std::uint64_t now = what(record);
  std::uint8_t& times = times_[mix64(fold64(last, now)) % kPairs];
  if (times < 255) ++times;
  last = now;
}

std::vector<std::uint32_t> Coverage::bits() const {
  constexpr std::array<std::uint8_t, 8> kAtLeast = {1, 2, 3, 4, 8, 16, 32, 128};
  std::vector<std::uint32_t> out;
  for (std::size_t pair = 0; pair < kPairs; ++pair) {
    const auto above = std::upper_bound(kAtLeast.begin(), kAtLeast.end(), times_[pair]);
    if (above != kAtLeast.begin())
      out.push_back(
          static_cast<std::uint32_t>(pair * 8 + static_cast<std::size_t>(above - kAtLeast.begin()) - 1));
  }
  return out;
}

Guide::Origin Guide::origin(std::uint64_t number) const {
  // A half goes on from what is known, the others may find what nobody has thought of.
  const std::size_t known = known_.at(number / kGeneration);
  RandomStream random(fold64(hash_text("campaign.guide"), first_seed_ + number));
  if (known == 0 || random.below(2) == 0) return {first_seed_ + number, {}};
  // Those that came last have shown what is hardest to reach.
  const std::size_t back = std::min(random.below(known), random.below(known));
  Origin out = worthy_[known - 1 - back];
  if (out.changes.size() >= kMostChanges) return {first_seed_ + number, {}};
  out.changes.push_back(random.next());
  return out;
}

Trial Guide::trial(std::uint64_t number) const {
  const Origin from = origin(number);
  Trial out = generate_(from.seed);
  for (const std::uint64_t change : from.changes) mutate(out.scenario, change, generate_);
  if (!from.changes.empty()) out.label += " with " + std::to_string(from.changes.size()) + " changes";
  return out;
}

std::vector<std::uint32_t> Guide::news(const std::vector<std::uint32_t>& bits) const {
  std::vector<std::uint32_t> out;
  std::copy_if(bits.begin(), bits.end(), std::back_inserter(out),
               [this](std::uint32_t bit) { return !seen_.test(bit); });
  return out;
}

void Guide::learn(std::uint64_t first, const std::vector<std::vector<std::uint32_t>>& news) {
  for (std::size_t i = 0; i < news.size(); ++i) {
    bool is_new = false;
    for (const std::uint32_t bit : news[i]) {
      is_new = is_new || !seen_.test(bit);
      seen_.set(bit);
    }
    if (is_new) worthy_.push_back(origin(first + i));
  }
  known_.push_back(worthy_.size());
}

}  // namespace wt::harness::fuzzer
