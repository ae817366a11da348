// Drawn consumers of both protocols know what they have received. Whatever their client ids, late requests
// and failovers, the account, the diagnosis and the judge never contradict them.
#include <deque>
#include <map>
#include <set>

#include "absl/strings/str_join.h"
#include "sim/kernel/random.h"
#include "tests/property/seeds.h"
#include "tests/unit/traffic/pulsar_wire_client.h"

namespace wt::harness::wire_test {
namespace {

Ranges ranges_of(const std::set<std::int64_t>& offsets) {
  Ranges ranges;
  for (const std::int64_t offset : offsets) cluster::deliveries::append(ranges, {offset, offset + 1});
  return ranges;
}

// One instance of it runs at a time.
struct Service {
  std::string client;
  std::string group;  // It is empty for a lone consumer.
  WireConsumer consumer;
  bool is_member = false;
  std::int64_t position = -1;  // It is -1 until it has started.
  std::set<std::int64_t> received{};
  bool has_skipped = false;
  bool may_be_alone = false;  // One of its Fetch requests also fits a new consumer without a group.
};

// The two consumers of one Shared subscription. Those of all subscriptions have the same name.
struct Subscription {
  std::string name;
  std::array<std::optional<PulsarWire>, 2> consumers{};
  std::map<std::int64_t, int> received{};  // how often, by entry
};

class Crowd {
 public:
  explicit Crowd(std::uint64_t seed)
      : random_(mix64(seed)), rig_(seed % 4 == 0, seed), has_pulsar_(seed % 4 != 0) {
    rig_.tap();
    const bool shares_ids = random_.below(4) != 0;
    for (std::uint64_t left = 2 + random_.below(3); left > 0; --left) {
      const std::string group = left == 3 ? "" : absl::StrCat("g", left);
      const std::string client = shares_ids ? "rdkafka" : absl::StrCat("app", left);
      services_.push_back(
          {client, group, WireConsumer(rig_, client, group), !group.empty() && random_.below(2) == 0});
    }
    is_plain_ = !shares_ids;
    if (has_pulsar_) subscriptions_.emplace_back().name = "mail";
    if (has_pulsar_ && shares_ids) subscriptions_.emplace_back().name = "fax";
  }

  void step() {
    Service& one = services_[random_.below(services_.size())];
    switch (random_.below(has_pulsar_ ? 16 : 12)) {
      case 0:
      case 1:
        return write();
      case 2:
        return start({&one});
      case 3:
        return start({&services_.back(), &services_.front()});
      case 4:
        if (one.position >= 0 && !one.group.empty()) one.consumer.commit(one.position);
        return;
      case 5:
        return skip(one);
      case 6:
        return fail_over();
      case 7:
        return fetch_with_fault(one);
      case 8:
        return reconnect(one);
      case 12:
      case 13:
      case 14:
      case 15:
        return step_subscriber();
      default:
        return fetch(one);
    }
  }

  void check() {
    for (Subscription& one : subscriptions_) check_subscription(one);
    const oracle::Unseen unseen = rig_.unseen();
    const std::string flows = rig_.flows();
    CAPTURE(flows, unseen.not_judged, unseen.anomaly ? unseen.anomaly->what : "");
    bool has_skip = false;
    bool accuses_rightly = false;
    for (const Service& one : services_) {
      CAPTURE(one.client, one.group);
      has_skip = has_skip || one.has_skipped;
      accuses_rightly =
          accuses_rightly || (one.has_skipped && unseen.anomaly &&
                              Catch::Contains("'" + one.group + "'").match(unseen.anomaly->what));
      if (one.group.empty() || one.position < 0) continue;
      if (!one.has_skipped) CHECK_THAT(flows, !Catch::Contains("The group " + one.group));
      const Reading reading = rig_.reading(one.group).value();
      CHECK(cluster::deliveries::without(reading.delivered, ranges_of(one.received)).empty());
      CHECK(cluster::deliveries::without(reading.skipped, ranges_of(one.received)) == reading.skipped);
      if (reading.is_complete) CHECK(reading.delivered == ranges_of(one.received));
      // Without a commit, a group does not exist.
      if (is_plain_ && !one.may_be_alone && rig_.simulated.cluster().group(one.group))
        CHECK(reading.is_complete);
    }
    CHECK(unseen.anomaly.has_value() == accuses_rightly);
    std::string deliveries;
    for (const traffic::Delivery& one : rig_.taps->so_far().deliveries) {
      if (one.reader != nullptr)
        absl::StrAppend(&deliveries, one.at.offset, " to ", one.reader->origin, "/",
                        absl::StrJoin(one.reader->candidates(), "|"), ", ");
    }
    for (const Service& one : services_)
      absl::StrAppend(&deliveries, "; ", one.group, one.is_member ? " as a member" : "", " has ",
                      absl::StrJoin(one.received, " "));
    CAPTURE(deliveries);
    if (has_skip) CHECK((unseen.anomaly || !unseen.not_judged.empty()));
    if (is_plain_ && std::ranges::none_of(services_, &Service::may_be_alone))
      CHECK(unseen.not_judged.empty());
    // A broker that stops may not have stored the last acknowledgements.
    for (const diagnosis::Trouble& one : rig_.timeline.all_troubles(diagnosis::kAtTheEnd)) {
      const auto has_repeat = [&one](const Subscription& subscription) {
        return one.text.starts_with("The subscription " + subscription.name) &&
               std::ranges::any_of(subscription.received, [](const auto& entry) { return entry.second > 1; });
      };
      if (one.is_flow && !has_skip)
        CHECK((one.kind == diagnosis::Trouble::Kind::repeated &&
               std::ranges::any_of(subscriptions_, has_repeat)));
    }
  }

 private:
  void write() {
    rig_.run("write_records", absl::StrCat(R"("topic":"orders","records":[{"value":")", rig_.end(), "\"}]"));
  }

  // No traffic tells a connected member that stays away from a namesake that begins in its place.
  void reconnect(Service& one) {
    one.consumer.disconnect();
    one.may_be_alone = true;
    if (one.is_member) fetch(one);
  }

  // They all ask for their offsets before any fetches.
  void start(const std::vector<Service*>& services) {
    for (Service* const one : services) {
      one->consumer.end();
      if (one->is_member) one->consumer.join();
      const std::int64_t commit = one->group.empty() ? -1 : one->consumer.look_up();
      const bool begins_late = one->position < 0 && random_.below(3) == 0;
      one->position = commit >= 0 ? commit : begins_late ? rig_.end() : 0;
      // A group that began at the end commits that at once, so it never goes back before its start.
      if (begins_late && !one->group.empty()) pending_starts_.push_back(one);
    }
    for (Service* const one : services) fetch(*one);
    for (Service* const one : std::exchange(pending_starts_, {})) one->consumer.commit(one->position);
  }

  void fetch(Service& one) {
    if (one.position < 0) return;
    std::optional<std::int64_t> end;
    for (int attempt = 0; !end; ++attempt) {
      REQUIRE(attempt < 5);
      end = one.consumer.fetch(one.position);
    }
    for (; one.position < *end; ++one.position) one.received.insert(one.position);
  }

  // The client gives up, and its request ends after the retry.
  void fetch_with_fault(Service& one) {
    if (one.position < 0) return;
    const std::array faults = {R"("point":"kafka.request.received","action":"delay","delay_ms":2500)",
                               R"("point":"kafka.request.answered","action":"delay","delay_ms":2500)",
                               R"("point":"kafka.request.answered","action":"drop_answer")",
                               R"("point":"kafka.request.received","action":"close_after")"};
    rig_.strike("Fetch", faults[random_.below(faults.size())]);
    fetch(one);
  }

  // It skips the first of two new records, and may go on over a new connection.
  void skip(Service& one) {
    fetch(one);
    write();
    write();
    if (one.group.empty() || one.received.empty() || random_.below(3) != 0) return;
    one.consumer.commit(++one.position);
    one.has_skipped = true;
    if (random_.below(3) == 0) {
      one.consumer.disconnect();
      one.may_be_alone = true;
    }
    fetch(one);
  }

  // Consumers come back within seconds, in any order.
  void fail_over() {
    const std::int32_t leader = rig_.leader();
    for (Service& one : services_) fetch(one);
    for (Subscription& one : subscriptions_) {
      for (std::optional<PulsarWire>& consumer : one.consumers) take_messages(one, consumer);
    }
    rig_.run("stop_broker", absl::StrCat(R"("broker":)", leader));
    rig_.pass(3);
    rig_.run("restart_broker", absl::StrCat(R"("broker":)", leader));
    rig_.pass(5);
    for (Subscription& one : subscriptions_) {
      for (std::optional<PulsarWire>& consumer : one.consumers) leave(one, consumer);
    }
    const std::uint64_t first = random_.below(services_.size());
    for (std::size_t i = 0; i < services_.size(); ++i) fetch(services_[(first + i) % services_.size()]);
  }

  void take_messages(Subscription& subscription, std::optional<PulsarWire>& consumer,
                     bool acknowledges = false) {
    if (!consumer) return;
    for (const PulsarWire::Message& message : consumer->take()) {
      ++subscription.received[std::stoll(message.value)];
      if (acknowledges) consumer->acknowledge(message);
    }
  }
  void leave(Subscription& subscription, std::optional<PulsarWire>& consumer) {
    take_messages(subscription, consumer);
    if (consumer) consumer->leave();
    consumer.reset();
  }
  void step_subscriber() {
    Subscription& subscription = subscriptions_[random_.below(subscriptions_.size())];
    std::optional<PulsarWire>& consumer = subscription.consumers.at(random_.below(2));
    const bool is_late = random_.below(3) == 0;
    // The messages wait behind the response to a SUBSCRIBE.
    if (is_late && !consumer) delay_next(rig_, "SUBSCRIBE", "answered", 2500);
    if (is_late && consumer) delay_next(rig_, "FLOW", "received", 2500);
    if (!consumer) consumer.emplace(rig_, "orders").subscribe(subscription.name, "clerk");
    consumer->allow(2);
    if (!is_late) take_messages(subscription, consumer, random_.below(3) != 0);
    if (random_.below(is_late ? 2 : 4) == 0) leave(subscription, consumer);
    if (is_late) rig_.run("remove_rules");
    if (is_late) rig_.pass(2);
  }
  void check_subscription(Subscription& subscription) {
    CAPTURE(subscription.name);
    for (std::optional<PulsarWire>& consumer : subscription.consumers) take_messages(subscription, consumer);
    std::map<std::int64_t, int> in_history;
    const traffic::History& history = rig_.taps->so_far();
    for (const traffic::Delivery& one : history.deliveries) {
      if (history.requests[one.request].group == subscription.name) ++in_history[one.at.offset];
    }
    CHECK(in_history == subscription.received);
    const Reading reading = rig_.reading(subscription.name).value_or(Reading());
    std::map<std::int64_t, int> in_account;
    for (const auto& [first, end] : reading.delivered) {
      for (std::int64_t entry = first; entry < end; ++entry) in_account[entry] = 1;
    }
    for (const auto& run : reading.repeated) {
      for (std::int64_t entry = run.range.first; entry < run.range.end; ++entry)
        in_account[entry] = static_cast<int>(run.times);
    }
    CHECK(in_account == subscription.received);
    CHECK(reading.skipped.empty());
  }

  RandomStream random_;
  WireRig rig_;
  bool has_pulsar_;
  bool is_plain_ = false;
  std::deque<Service> services_;
  std::deque<Subscription> subscriptions_;
  std::vector<Service*> pending_starts_;
};

}  // namespace

TEST_CASE("the account, the diagnosis and the judge agree with what consumers have received") {
  std::vector<std::uint64_t> seeds = wt::test::drawn_seeds(100);
  // In these, a consumer without a group works among three groups that cannot be told apart.
  seeds.insert(seeds.end(), {9260323863202643667U, 14609037814283394036U});
  for (const std::uint64_t seed : seeds) {
    CAPTURE(seed);
    Crowd crowd(seed);
    for (int step = 0; step < 40; ++step) crowd.step();
    crowd.check();
  }
}

}  // namespace wt::harness::wire_test
