// Acknowledgements against a model, the set of messages that are left; and their durability while answers are
// lost and leaders are deposed.
#include <rapidcheck.h>

#include "sim/metadata/store.h"
#include "sim/pulsar/cursors/cursor.h"
#include "tests/catch.h"

namespace wt::pulsar::cursor_property_test {
namespace {

constexpr std::int64_t kEntries = 20;
constexpr std::int32_t kMessages = 70;  // of each entry: more than one word

struct Model {
  std::set<std::pair<std::int64_t, std::int32_t>> left;  // entry, message
  Model() {
    for (std::int64_t entry = 0; entry < kEntries; ++entry) {
      for (std::int32_t message = 0; message < kMessages; ++message) left.emplace(entry, message);
    }
  }
  bool is_acked(std::int64_t entry) const {
    const auto first = left.lower_bound({entry, 0});
    return first == left.end() || first->first != entry;
  }
  std::int64_t mark() const { return left.empty() ? kEntries : left.begin()->first; }
  AckSet words_of(std::int64_t entry) const {
    AckSet words(2, 0);
    for (std::int32_t message = 0; message < kMessages; ++message) {
      if (left.contains({entry, message}))
        words[static_cast<std::size_t>(message / 64)] |=
            static_cast<std::int64_t>(std::uint64_t{1} << (message % 64));
    }
    return words;
  }
};

void check_equal(const AckState& state, const Model& model) {
  RC_ASSERT(state.mark() == model.mark());
  for (std::int64_t entry = 0; entry < kEntries; ++entry) {
    RC_ASSERT(state.is_acked(entry) == model.is_acked(entry));
    const AckSet* left = state.left_of(entry);
    if (left == nullptr) {
      // Untouched, or done.
      const std::int32_t count = count_unacked(model.words_of(entry));
      RC_ASSERT(count == kMessages || count == 0);
    } else {
      AckSet padded = *left;
      padded.resize(2, 0);
      RC_ASSERT(padded == model.words_of(entry));
    }
  }
}

TEST_CASE("any order of acknowledgements leaves what the model leaves") {
  CHECK(rc::check([] {
    AckState state;
    Model model;
    for (int step = *rc::gen::inRange(0, 60); step > 0; --step) {
      const auto entry = static_cast<std::int64_t>(*rc::gen::inRange(0, static_cast<int>(kEntries)));
      const auto before = model.left.size();
      const auto behind = model.left.lower_bound({entry + 1, 0});
      bool changed = false;
      switch (*rc::gen::inRange(0, 4)) {
        case 0:
          changed = state.ack(entry);
          model.left.erase(model.left.lower_bound({entry, 0}), behind);
          break;
        case 1:
          if (*rc::gen::inRange(0, 4) != 0) continue;  // it ends the game quickly
          changed = state.ack_before(entry);
          model.left.erase(model.left.begin(), model.left.lower_bound({entry, 0}));
          break;
        default: {
          // The client says what it has left, without the words that are empty at the end.
          AckSet words = {*rc::gen::arbitrary<std::int64_t>(), *rc::gen::arbitrary<std::int64_t>() & 0x3F};
          for (std::int32_t message = 0; message < kMessages; ++message) {
            const auto word = static_cast<std::uint64_t>(words[static_cast<std::size_t>(message / 64)]);
            if ((word >> (message % 64) & 1) == 0) model.left.erase({entry, message});
          }
          while (!words.empty() && words.back() == 0) words.pop_back();
          changed = state.ack_part(entry, kMessages, words);
        }
      }
      RC_ASSERT(changed == (model.left.size() != before));
      check_equal(state, model);
    }
    const auto again = AckState::decode(state.encode());
    RC_ASSERT(again.ok());
    RC_ASSERT(*again == state);
  }));
}

TEST_CASE("a record keeps its properties, and damaged bytes are refused") {
  CursorRecord record;
  record.leader_epoch = 3;
  record.write = 9;
  record.properties["a"] = "b";
  record.acks.ack(4);
  const Slice bytes = record.encode();
  const auto back = CursorRecord::decode(bytes);
  REQUIRE(back.ok());
  CHECK(back->properties == record.properties);
  CHECK(back->acks == record.acks);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(CursorRecord::decode(bytes.sub(0, size)).ok());
}

TEST_CASE("a client cannot make an entry's remains larger than what it sends") {
  AckState state;
  const AckSet one_word = {1};
  CHECK(state.ack_part(5, std::numeric_limits<std::int32_t>::max(), one_word));
  REQUIRE(state.left_of(5) != nullptr);
  CHECK(state.left_of(5)->size() == 1);
}

// Leaders that come one after the other; all of them live on and believe in themselves.
class Reign {
 public:
  Reign() {
    base_.from = links_.add_node("brokers");
    base_.to = links_.add_node("metadata");
    base_.timeout_ns = kSecond_ns;
    calls_.serve(base_.to, store_);
  }

  ~Reign() { kernel_.shut_down(); }  // before what its tasks work on

  // A new leader takes the subscription over.
  void crown() {
    Leader& leader = leaders_.emplace_back();
    leader.process = &kernel_.create_process("broker");
    leader.store = std::make_unique<CursorStore>(*leader.process, calls_, base_);
    leader.process->spawn(take_over(&leader, static_cast<std::int32_t>(leaders_.size())));
    run([&] { return leader.reigns; });
  }
  std::size_t leaders() const { return leaders_.size(); }
  const AckState& acks() const { return leaders_.back().cursor->acks(); }

  // Whether the leader of that number says that the acknowledgement is durable.
  bool ack(std::size_t number, std::int64_t ordinal) {
    Leader& leader = leaders_[number];
    std::optional<bool> said;
    leader.cursor->acks().ack(ordinal);
    leader.cursor->save();
    leader.process->spawn(ask(leader.cursor, &said));
    run([&] { return said.has_value(); });
    return *said;
  }
  void fault(FaultAction action) {
    FaultRule rule;
    rule.point = "metadata.cas";
    rule.action = action;
    rule.count = 1;
    RC_ASSERT(rules_.add(rule).ok());
  }

 private:
  struct Leader {
    Process* process = nullptr;
    std::unique_ptr<CursorStore> store;
    std::shared_ptr<Cursor> cursor;
    bool reigns = false;
  };

  static Task<void> take_over(Leader* leader, std::int32_t epoch) {
    std::vector<CursorStore::Stored> stored = co_await leader->store->load("c/");
    if (stored.empty()) stored.emplace_back().key = "c/s";
    leader->cursor =
        std::make_shared<Cursor>(*leader->process, *leader->store, std::move(stored.front()), epoch);
    leader->cursor->save();
    leader->reigns = co_await leader->cursor->saved();
  }
  static Task<void> ask(std::shared_ptr<Cursor> cursor, std::optional<bool>* said) {
    const bool durable = co_await cursor->saved();
    *said = durable;
  }
  void run(const std::function<bool()>& done) {
    kernel_.run_until_condition(done, kernel_.now() + kMinute_ns);
    RC_ASSERT(done());
  }

  Kernel kernel_{KernelOptions()};
  Links links_{kernel_, {}};
  FaultRules rules_{kernel_};
  Calls calls_{kernel_, links_, rules_};
  metadata::MetadataStore store_;
  CallOptions base_;
  std::deque<Leader> leaders_;
};

TEST_CASE("of very many ranges the first are kept") {
  AckState state;
  for (std::int64_t ordinal = 1; ordinal < 300'000; ordinal += 2) state.ack(ordinal);
  const Slice bytes = state.encode();
  CHECK(bytes.size() < 1'000'000);
  const auto kept = AckState::decode(bytes);
  REQUIRE(kept.ok());
  CHECK(kept->is_acked(1));
  CHECK(kept->is_acked(19'999));
  CHECK_FALSE(kept->is_acked(20'001));
}

TEST_CASE("what a leader called durable every later one knows, and a deposed one calls nothing durable") {
  CHECK(rc::check([] {
    Reign reign;
    reign.crown();
    std::set<std::int64_t> durable;
    for (std::int64_t ordinal = 0; ordinal < 30; ++ordinal) {
      const int event = *rc::gen::inRange(0, 12);
      if (event == 0) reign.fault(FaultAction::refuse);
      if (event == 1) reign.fault(FaultAction::lose_answer);
      if (event == 2) reign.fault(FaultAction::lose_request);
      if (event == 3) reign.crown();
      const auto who = static_cast<std::size_t>(*rc::gen::inRange(0, static_cast<int>(reign.leaders())));
      const bool said = reign.ack(who, ordinal);
      RC_ASSERT(said == (who + 1 == reign.leaders()));
      if (said) durable.insert(ordinal);
      for (const std::int64_t known : durable) RC_ASSERT(reign.acks().is_acked(known));
    }
  }));
}

}  // namespace
}  // namespace wt::pulsar::cursor_property_test
