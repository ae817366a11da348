#include "sim/controller/quorum/member.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "sim/controller/events.h"
#include "sim/controller/quorum/redirect.h"
#include "sim/faults/points.h"

namespace wt::controller::quorum {
namespace {

// While a rule holds a voter, further packets are dropped, as a full send buffer would do it.
constexpr std::size_t kMaxHeldOutputs = 256;
// A call that is older when the process dies is left to its timeout.
constexpr std::size_t kRememberedCalls = 4096;

const FaultPoint& point_of(Milestone milestone) {
  switch (milestone) {
    case Milestone::voted:
      return "controller.quorum.voted"_point;
    case Milestone::elected:
      return "controller.quorum.elected"_point;
    case Milestone::appended:
      return "controller.quorum.appended"_point;
    case Milestone::truncated:
      return "controller.quorum.truncated"_point;
    case Milestone::replicated:
      break;
  }
  return "controller.quorum.replicated"_point;
}

// Returns null for a response.
const FaultPoint* point_of_call(const Packet& packet) {
  if (std::holds_alternative<FetchRequest>(packet.body)) return &"controller.quorum.fetch"_point;
  if (std::holds_alternative<VoteRequest>(packet.body)) return &"controller.quorum.vote"_point;
  if (std::holds_alternative<BeginEpochRequest>(packet.body)) return &"controller.quorum.begin"_point;
  return nullptr;
}

}  // namespace

Member::Member(Process& process, Calls& calls, FaultRules& rules, const MemberOptions& options,
               DurableState& state, Checker& checker)
    : process_(process),
      calls_(calls),
      rules_(rules),
      options_(options),
      node_(options.nodes.at(options.voter.id)),
      voter_(options.voter, state, checker, process.random("quorum.timeouts"_label), process.now()),
      changed_(process) {}

void Member::start(std::function<void()> on_resigned) {
  on_resigned_ = std::move(on_resigned);
  settle();
}

void Member::campaign() {
  voter_.campaign(process_.now());
  settle();
}

void Member::peer_died(VoterId peer) {
  voter_.peer_died(peer, process_.now());
  settle();
}

void Member::reset_connections() {
  // The callers then go on in events of their own, after the death.
  const Kernel::Visit visit(process_.kernel(), process_);
  for (const CallId id : std::exchange(latest_calls_, {}))
    calls_.reply(node_, id, make_status(StatusCode::kUnavailable, "connection reset"));
}

bool Member::take_call(CallId id, MessageBody& request) {
  Message<Packet>* const message = message_cast<Packet>(&request);
  if (message == nullptr) {
    if (latest_calls_.size() == kRememberedCalls) latest_calls_.pop_front();
    latest_calls_.push_back(id);
    return false;
  }
  message->value.call = id;
  voter_.receive(message->value, process_.now());
  settle();
  return true;
}

void Member::on_deadline(void* member, std::uint64_t) {
  auto& self = *static_cast<Member*>(member);
  self.timer_ = {};
  self.timer_due_ns_ = kNever_ns;
  self.voter_.tick(self.process_.now());
  self.settle();
}

void Member::settle() {
  const Epoch leads_now = voter_.role() == Role::leader ? voter_.epoch() : -1;
  if (const Epoch led = std::exchange(leads_in_, leads_now); led != leads_now) {
    if (led >= 0) {
      process_.trace("quorum.resigned"_label, led);
      observe(process_, events::QuorumChange{.server = process_.id(), .epoch = led, .is_active = false});
      on_resigned_();
    }
    if (leads_now >= 0) process_.trace("quorum.elected"_label, leads_now, voter_.log().last().position.index);
  }
  if (const TimeNs due_ns = std::max(voter_.next_deadline(), process_.now()); due_ns != timer_due_ns_) {
    process_.cancel(timer_);
    timer_ = process_.schedule_at(due_ns, TimerKind::protocol, &Member::on_deadline, this);
    timer_due_ns_ = due_ns;
  }
  changed_.notify_all();
  Voter::Output output = voter_.take_output();
  if (held_.empty() && output.milestones.empty()) {
    for (Packet& packet : output.packets) send(packet);
  } else if (held_.size() < kMaxHeldOutputs) {
    if (held_.empty()) process_.spawn(pass_fault_points());
    held_.push_back(std::move(output));
  }
}

Task<void> Member::pass_fault_points() {
  for (; !held_.empty(); held_.pop_front()) {
    Voter::Output& output = held_.front();
    for (const Milestone milestone : output.milestones) {
      FaultSite site(point_of(milestone));
      site.broker = voter_.id();
      co_await rules_.at(process_, site);
    }
    for (Packet& packet : output.packets) send(packet);
  }
}

void Member::send(Packet& packet) {
  const bool is_request = point_of_call(packet) != nullptr;
  const CallId id = packet.call;
  auto message = std::make_unique<Message<Packet>>(std::move(packet));
  if (is_request) {
    process_.spawn(call(std::move(message)));
  } else {
    calls_.reply(node_, id, BodyPtr(std::move(message)));
  }
}

// The voter is not told of a failed call, because its own timeouts cover that.
Task<void> Member::call(std::unique_ptr<Message<Packet>> request) {
  CallOptions options;
  options.from = node_;
  options.to = options_.nodes.at(request->value.to);
  options.timeout_ns = options_.voter.fetch_timeout_ns;
  options.point = point_of_call(request->value);
  options.broker = voter_.id();
  BodyPtr body = std::move(request);
  const StatusOr<BodyPtr> response = co_await calls_.call(process_, options, std::move(body));
  if (!response.ok()) co_return;
  voter_.receive(message_cast<Packet>(response->get())->value, process_.now());
  settle();
}

Task<void> Member::until_established() {
  while (!voter_.is_established()) co_await changed_.wait();
}

void Member::announce_active() {
  options_.on_active();
  process_.trace("quorum.active"_label, voter_.epoch());
  observe(process_,
          events::QuorumChange{.server = process_.id(), .epoch = voter_.epoch(), .is_active = true});
}

Task<bool> Member::append(Epoch epoch, const BatchPtr& batch, const ImagePtr& image) {
  if (!leads(epoch)) co_return false;
  const Index index = voter_.append(batch, image, process_.now());
  settle();
  while (leads(epoch) && voter_.log().committed().position.index < index) co_await changed_.wait();
  co_return leads(epoch);
}

Status Member::not_controller() const {
  const VoterId leader = voter_.known_leader();
  return redirect_to(leader == kNoVoter || leader == voter_.id() ? 0 : options_.nodes.at(leader));
}

void Member::describe(DescribeQuorum::Response& response) const {
  response.leader = voter_.id();
  response.voters.clear();
  for (const VoterId id : options_.voter.voters) {
    const auto other = voter_.followers().find(id);
    if (other == voter_.followers().end()) {
      response.voters.push_back(
          {id, voter_.log().last().image->end_offset(), process_.now(), process_.now()});
    } else {
      const Progress& known = other->second;
      response.voters.push_back({id, known.end_offset, known.last_fetch_ns, known.last_caught_up_ns});
    }
  }
}

}  // namespace wt::controller::quorum
