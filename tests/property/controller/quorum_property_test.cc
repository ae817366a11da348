// Voters on a network that loses, delays, reorders and duplicates packets, while they crash and restart. The
// Checker watches elections and commits, and the test adds what a user was promised.
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/controller/quorum/voter.h"
#include "sim/kernel/finding.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"

namespace quorum_property_test {

using namespace wt;
using namespace wt::controller;
using namespace wt::controller::quorum;

namespace {

struct QuorumCoverage {
  int elections = 0;
  int truncations = 0;
  int snapshots = 0;
  int acknowledged = 0;
};

class VoterNetwork {
 public:
  VoterNetwork(std::uint64_t seed, QuorumCoverage& coverage) : random_(seed), coverage_(coverage) {
    const auto count = static_cast<VoterId>(random_.between(2, 5));
    for (VoterId id = 0; id < count; ++id) ids_.push_back(id);
    hosts_.resize(ids_.size());
    for (const VoterId id : ids_) start(id);
  }

  void misbehave() {
    const VoterId id = ids_[random_.below(ids_.size())];
    Host& one = host(id);
    const std::uint64_t what = random_.below(100);
    if (what < 78) {
      deliver_any();
    } else if (what < 85) {
      pass(from_ms(random_.between(1, 900)));
    } else if (what < 87) {
      // Half of the crashes are of a leader, because only those put the log at risk.
      start(random_.below(2) == 0 ? id : leader().value_or(id));
    } else if (what < 89) {
      one.is_cut_off = !one.is_cut_off && random_.below(2) == 0;
    } else if (what < 92) {
      for (const VoterId dead : ids_) {
        if (dead != id) one.voter->peer_died(dead, now_ns_);
      }
      one.voter->campaign(now_ns_);
    } else {
      for (const VoterId writer : ids_) write(writer);
    }
    collect();
  }

  // Returns what is wrong after a minute without faults, or an empty string.
  std::string recover() {
    for (Host& one : hosts_) one.is_cut_off = false;
    for (int round = 0; round < 240; ++round) {
      if (round == 200 && leader()) write(*leader());
      pass(250 * kMillisecond_ns);
      for (collect(); !packets_.empty(); collect()) deliver(0);
    }
    if (!leader()) return "there is no leader";
    if (!host(*leader()).unacknowledged.empty()) return "the leader cannot commit";
    for (const Host& one : hosts_) {
      const Entry& committed = one.state.log.committed();
      if (committed.digest != host(*leader()).state.log.last().digest) return "a voter has another log";
      for (const std::string& name : acknowledged_) {
        if (!committed.image->features().contains(name)) return name + " was acknowledged and is lost";
      }
    }
    return "";
  }

 private:
  struct Write {
    Position position;
    std::string name;
  };
  struct Host {
    DurableState state;
    std::unique_ptr<Voter> voter;
    std::vector<Write> unacknowledged;
    bool is_cut_off = false;
  };

  Host& host(VoterId id) { return hosts_[static_cast<std::size_t>(id)]; }
  std::optional<VoterId> leader() {
    for (const VoterId id : ids_) {
      if (host(id).voter->role() == Role::leader) return id;
    }
    return std::nullopt;
  }
  void start(VoterId id) {
    VoterOptions options;
    options.id = id;
    options.voters = ids_;
    host(id).voter = std::make_unique<Voter>(options, host(id).state, checker_, random_, now_ns_);
  }
  void pass(DurationNs duration_ns) {
    now_ns_ += duration_ns;
    for (Host& one : hosts_) {
      if (one.voter->next_deadline() <= now_ns_) one.voter->tick(now_ns_);
    }
  }
  void write(VoterId id) {
    Host& one = host(id);
    if (one.voter->role() != Role::leader) return;
    const std::string name = "write " + std::to_string(++writes_);
    auto image = std::make_shared<MetadataImage>(*one.state.log.last().image);
    auto batch = std::make_shared<RecordBatch>();
    batch->base_offset = image->end_offset();
    batch->records.emplace_back(FeatureLevelRecord{name, 1});
    image->apply(*batch);
    const Index index = one.voter->append(batch, image, now_ns_);
    one.unacknowledged.push_back({{one.voter->epoch(), index}, name});
  }
  void deliver_any() {
    if (packets_.empty()) return pass(100 * kMillisecond_ns);
    const std::size_t index = random_.below(packets_.size());
    const std::uint64_t fate = random_.below(40);
    if (fate == 0) packets_.push_back(packets_[index]);
    deliver(index, fate == 1);
  }
  void deliver(std::size_t index, bool is_lost = false) {
    const Packet packet = std::move(packets_[index]);
    packets_.erase(packets_.begin() + static_cast<std::ptrdiff_t>(index));
    if (is_lost || host(packet.from).is_cut_off || host(packet.to).is_cut_off) return;
    const auto* const response = std::get_if<FetchResponse>(&packet.body);
    if (response != nullptr && response->snapshot) ++coverage_.snapshots;
    host(packet.to).voter->receive(packet, now_ns_);
  }
  void collect() {
    for (Host& one : hosts_) {
      Voter::Output output = one.voter->take_output();
      for (Packet& packet : output.packets) packets_.push_back(std::move(packet));
      for (const Milestone milestone : output.milestones) {
        if (milestone == Milestone::elected) ++coverage_.elections;
        if (milestone == Milestone::truncated) ++coverage_.truncations;
      }
      std::erase_if(one.unacknowledged, [this, &one](const Write& open) {
        if (one.voter->role() != Role::leader || one.voter->epoch() != open.position.epoch) return true;
        if (one.state.log.committed().position.index < open.position.index) return false;
        ++coverage_.acknowledged;
        acknowledged_.insert(open.name);
        return true;
      });
    }
  }

  RandomStream random_;
  QuorumCoverage& coverage_;
  MetadataLog committed_;
  Checker checker_{committed_};
  std::vector<VoterId> ids_;
  std::deque<Host> hosts_;
  std::vector<Packet> packets_;
  TimeNs now_ns_ = 0;
  int writes_ = 0;
  std::set<std::string> acknowledged_;
};

template <class Action>
std::string quorum_violation_of(Action action) {
  try {
    return action();
  } catch (const InvariantViolation& violation) {
    return violation.check;
  }
}

}  // namespace

TEST_CASE("a quorum keeps what it has acknowledged and recovers from any history", "[controller][property]") {
  QuorumCoverage coverage;
  for (const std::uint64_t seed : wt::test::drawn_seeds(150)) {
    CAPTURE(seed);
    REQUIRE(quorum_violation_of([&] {
              VoterNetwork network(seed, coverage);
              for (int step = 0; step < 1000; ++step) network.misbehave();
              return network.recover();
            }) == "");
  }
  CHECK(coverage.elections > 500);
  CHECK(coverage.truncations > 50);
  CHECK(coverage.snapshots > 10);
  CHECK(coverage.acknowledged > 1000);
}

TEST_CASE("an entry of an older epoch is not committed by counting its copies", "[controller]") {
  MetadataLog committed;
  Checker checker(committed);
  RandomStream random(1);
  DurableState state;
  state.epoch = 2;
  state.log.write(1, nullptr, nullptr);
  Voter voter({0, {0, 1, 2}}, state, checker, random, 0);
  voter.campaign(0);
  voter.receive({1, 0, 2, kNoVoter, 0, VoteResponse{true, true}}, 0);
  voter.receive({1, 0, 3, kNoVoter, 0, VoteResponse{false, true}}, 0);
  REQUIRE(voter.role() == Role::leader);
  voter.receive({1, 0, 3, 0, 0, FetchRequest{{1, 1}, 0}}, 0);
  CHECK(state.log.committed().position.index == 0);
  voter.receive({1, 0, 3, 0, 0, FetchRequest{{3, 2}, 0}}, 0);
  CHECK(state.log.committed().position.index == 2);
}

TEST_CASE("the checker of a quorum reports each broken promise", "[controller]") {
  MetadataLog committed;
  Checker checker(committed);
  VoterLog log;
  VoterLog other;
  checker.on_elected(0, 1, log);
  log.write(1, nullptr, nullptr);
  other.write(2, nullptr, nullptr);
  checker.on_committed(1, log.last());
  const auto check_of = [](auto action) {
    return quorum_violation_of([&action] {
      action();
      return std::string();
    });
  };
  CHECK(check_of([&] { checker.on_elected(1, 1, log); }) == "quorum.leaders");
  CHECK(check_of([&] { checker.on_elected(1, 3, other); }) == "quorum.complete");
  CHECK(check_of([&] { checker.on_committed(2, other.last()); }) == "quorum.committed");
  log.commit(1);
  CHECK(check_of([&] { log.truncate(0); }) == "quorum.committed");
}

}  // namespace quorum_property_test
