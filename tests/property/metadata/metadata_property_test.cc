// The metadata store against a map with a counter, with calls that are refused, lose their request or
// their answer. After an answer was lost the model takes over what the store did: it must be all of the
// write or nothing of it.
#include <rapidcheck.h>

#include "sim/kernel/status.h"
#include "sim/metadata/client.h"
#include "sim/metadata/store.h"
#include "tests/catch.h"

namespace wt::metadata {
namespace {

struct Step {
  std::uint8_t what;                               // get, multi, list, erase_range
  std::uint8_t fault;                              // 0..2: refuse, lose_request, lose_answer; else none
  std::vector<std::array<std::uint8_t, 3>> parts;  // kind, key, expectation
};

struct ModelItem {
  std::string value;
  Version version;
  bool operator==(const ModelItem&) const = default;
};
using Model = std::map<std::string, ModelItem>;

class Run {
 public:
  explicit Run(std::uint64_t seed)
      : kernel_(options(seed)),
        links_(kernel_, {}),
        rules_(kernel_),
        calls_(kernel_, links_, rules_),
        process_(kernel_.create_process("client")) {
    CallOptions base;
    base.from = links_.add_node("client");
    base.to = links_.add_node("metadata");
    base.timeout_ns = kSecond_ns;
    calls_.serve(base.to, store_);
    client_ = std::make_unique<MetadataClient>(process_, calls_, base);
  }

  void step(const Step& step) {
    arm(step.fault);
    switch (step.what % 4) {
      case 0:
        get(step);
        break;
      case 1:
        write(step);
        break;
      case 2:
        list(step);
        break;
      default:
        erase_range(step);
        break;
    }
    rules_.remove_all();
    check();
  }
  std::uint64_t hash() const { return const_cast<Kernel&>(kernel_).trace().hash() ^ store_.digest(); }

 private:
  static KernelOptions options(std::uint64_t seed) {
    KernelOptions options;
    options.seed = seed;
    return options;
  }
  void arm(std::uint8_t fault) {
    static constexpr FaultAction kActions[] = {FaultAction::refuse, FaultAction::lose_request,
                                               FaultAction::lose_answer};
    lost_ = fault == 2;
    failing_ = fault < 3;
    if (!failing_) return;
    FaultRule rule;
    rule.point = "metadata.*";
    rule.action = kActions[fault];
    rule.count = 1;
    RC_ASSERT(rules_.add(rule).ok());
  }
  template <class T>
  T run(Task<T> task) {
    std::optional<T> slot;
    process_.spawn(into(std::move(task), &slot));
    kernel_.run_until_condition([&] { return slot.has_value(); }, kernel_.now() + kMinute_ns);
    RC_ASSERT(slot.has_value());
    return std::move(*slot);
  }
  template <class T>
  static Task<void> into(Task<T> task, std::optional<T>* slot) {
    T value = co_await task;
    slot->emplace(std::move(value));
  }
  static std::string key(std::uint8_t n) { return std::string("k/") + static_cast<char>('a' + n % 5); }

  void get(const Step& step) {
    const std::string name = key(step.parts.empty() ? 0 : step.parts[0][1]);
    auto got = run(client_->get(name));
    if (failing_) {
      RC_ASSERT(!got.ok());
      return;
    }
    RC_ASSERT(got.ok() == model_.contains(name));
    if (got.ok()) RC_ASSERT((ModelItem{std::string(got->value.text()), got->version} == model_.at(name)));
  }

  void write(const Step& step) {
    Operations operations;
    Model after = model_;
    std::set<std::string> put;
    bool agreed = !step.parts.empty();
    for (const auto& part : step.parts) {
      const std::string name = key(part[1]);
      const auto found = model_.find(name);
      Version expected = kAny;
      if (part[2] % 3 == 1) expected = part[2] >= 200 ? kPresent : kAbsent;
      if (part[2] % 3 == 2) expected = found == model_.end() ? 1 : found->second.version;
      const auto now = after.find(name);
      const Version version = now == after.end() ? kAbsent : now->second.version;
      const bool right = expected == kPresent ? version != kAbsent : expected == version;
      if (expected != kAny && !right) agreed = false;
      if (part[0] % 3 == 0) {
        const std::string value = std::to_string(++values_);
        operations.push_back(Operation::put(name, Slice::copy_of(value), expected));
        after[name] = {value, kNew};
        put.insert(name);
      } else if (part[0] % 3 == 1) {
        operations.push_back(Operation::erase(name, expected));
        after.erase(name);
        put.erase(name);
      } else {
        operations.push_back(Operation::check(name, expected));
      }
    }
    auto written = run(client_->multi(operations));
    const bool applies = agreed && (!failing_ || lost_);
    if (!failing_) {
      RC_ASSERT(written.ok() == applies);
      if (step.parts.empty()) RC_ASSERT(written.status().code() == StatusCode::kInvalidArgument);
    }
    if (!applies) return;
    Version version = failing_ ? kNew : written->version;
    if (failing_) {
      for (const std::string& name : put) version = store_.find(name)->version;
    }
    for (const std::string& name : put) after[name].version = version;
    for (const auto& [name, item] : model_) RC_ASSERT(version == kNew || item.version < version);
    model_ = std::move(after);
  }

  void list(const Step& step) {
    const std::string after = step.parts.empty() ? "" : key(step.parts[0][1]);
    const auto limit = 1 + static_cast<std::int32_t>(step.parts.size());
    auto page = run(client_->list("k/", after, limit));
    if (failing_) return;
    RC_ASSERT(page.ok());
    auto item = model_.upper_bound(after);
    for (const KeyValue& found : page->items) {
      RC_ASSERT(item != model_.end());
      RC_ASSERT(found.key == item->first);
      RC_ASSERT(found.value.text() == item->second.value);
      ++item;
    }
    RC_ASSERT(page->more == (item != model_.end()));
    if (page->more) RC_ASSERT(page->items.size() == static_cast<std::size_t>(limit));
  }

  void erase_range(const Step& step) {
    const std::string from = key(step.parts.empty() ? 0 : step.parts[0][1]);
    const std::string to = key(step.parts.empty() ? 4 : step.parts[0][2]);
    const auto limit = 1 + static_cast<std::int32_t>(step.parts.size());
    auto answer = run(client_->erase_range(from, to, limit));
    if (failing_ && !lost_) return;
    std::int32_t erased = 0;
    auto item = model_.lower_bound(from);
    for (; item != model_.end() && item->first < to && erased < limit; ++erased) item = model_.erase(item);
    if (failing_) return;
    RC_ASSERT(answer->erased == erased);
    RC_ASSERT(answer->more == (item != model_.end() && item->first < to));
  }
  void check() {
    const auto items = store_.items("");
    RC_ASSERT(items.size() == model_.size());
    auto expected = model_.begin();
    for (const KeyValue& item : items) {
      RC_ASSERT(item.key == expected->first);
      RC_ASSERT((ModelItem{std::string(item.value.text()), item.version} == expected->second));
      ++expected;
    }
    RC_ASSERT(!kernel_.finding());
  }

  static constexpr Version kNew = -7;
  Kernel kernel_;
  Links links_;
  FaultRules rules_;
  Calls calls_;
  MetadataStore store_;
  Process& process_;
  std::unique_ptr<MetadataClient> client_;
  Model model_;
  int values_ = 0;
  bool failing_ = false;
  bool lost_ = false;
};

rc::Gen<Step> any_step() {
  return rc::gen::build<Step>(
      rc::gen::set(&Step::what, rc::gen::element<std::uint8_t>(0, 1, 1, 1, 1, 2, 3)),
      rc::gen::set(&Step::fault, rc::gen::element<std::uint8_t>(0, 1, 2, 9, 9, 9, 9)),
      rc::gen::set(&Step::parts,
                   rc::gen::resize(4, rc::gen::arbitrary<std::vector<std::array<std::uint8_t, 3>>>())));
}

TEST_CASE("the metadata store behaves like a map with versions, whatever calls lose") {
  CHECK(rc::check([] {
    const auto seed = *rc::gen::arbitrary<std::uint64_t>();
    const auto steps = *rc::gen::container<std::vector<Step>>(any_step());
    std::uint64_t hashes[2];
    for (std::uint64_t& hash : hashes) {
      Run run(seed);
      for (const Step& step : steps) run.step(step);
      hash = run.hash();
    }
    RC_ASSERT(hashes[0] == hashes[1]);
  }));
}

}  // namespace
}  // namespace wt::metadata
