#include "sim/controller/controller.h"

#include <algorithm>
#include <utility>

#include "sim/controller/acl_requests.h"
#include "sim/controller/activation.h"
#include "sim/controller/elections.h"
#include "sim/controller/plans.h"
#include "sim/controller/policies.h"
#include "sim/controller/quorum/member.h"
#include "sim/controller/restoring.h"
#include "sim/faults/points.h"

namespace wt::controller {

Controller::Controller(Process& process, Calls& calls, FaultRules& rules, const ControllerOptions& options)
    : process_(process),
      calls_(calls),
      rules_(rules),
      options_(options),
      image_(std::make_shared<MetadataImage>()),
      recent_(0),  // until the log was read
      queue_(process),
      waiting_changed_(process) {}

Controller::~Controller() = default;

void Controller::start(quorum::Member* member) {
  quorum_ = member;
  calls_.serve(options_.node, process_, *this);
  if (quorum_ != nullptr) quorum_->start([this] { resign(); });
  process_.spawn(quorum_ != nullptr ? run_in_quorum() : run());
  process_.spawn(watch_sessions());
  process_.spawn(watch_fetches());
  if (options_.auto_leader_rebalance || options_.replicated) process_.spawn(watch_balance());
}

void Controller::broker_died(BrokerId broker) {
  auto work = std::make_unique<Work>(Job::broker_died);
  work->broker = broker;
  if (active_) declare_dead(broker);
  push(std::move(work));
}

void Controller::push(std::unique_ptr<Work> work) {
  queue_.push(std::move(work));
}

void Controller::members_changed() {
  if (activator_ != nullptr) activator_->members_changed();
}

void Controller::on_call(NodeId, CallId id, BodyPtr request) {
  if (quorum_ != nullptr) {
    if (quorum_->take_call(id, *request)) return;
    if (!active_) return calls_.reply(options_.node, id, quorum_->not_controller());
  }
  if (activator_ != nullptr && activator_->take_call(id, *request)) return;
  if (active_) {
    // Polls wait beside the queue, and a heartbeat counts when it comes, not when its turn comes.
    if (const auto* fetch = message_cast<FetchMetadata>(request.get())) {
      on_fetch(id, fetch->value);
      return;
    }
    if (const auto* beat = message_cast<BrokerHeartbeat>(request.get())) {
      touch(beat->value.broker, beat->value.broker_epoch);
      if (answer_at_once(id, *request)) return;
    }
  }
  if (queue_.size() >= options_.max_queued_requests) {
    calls_.reply(options_.node, id, make_status(StatusCode::kUnavailable, "the controller is busy"));
    return;
  }
  auto work = std::make_unique<Work>(Job::request);
  work->call = id;
  work->request = std::move(request);
  push(std::move(work));
}

// A request that finds nobody before it and changes nothing: as good as every heartbeat.
bool Controller::answer_at_once(CallId id, MessageBody& request) {
  if (working_ || queue_.size() > 0) return false;
  // What a fenced broker asks for may change every partition: that is planned once, in its turn.
  const auto& beat = message_cast<BrokerHeartbeat>(&request)->value;
  if (!image_->is_active(beat.broker) || beat.want_fence || beat.want_shut_down) return false;
  Planner planner(options_, image_, process_.random("controller.topic.ids"_label), placement_cursor_,
                  process_.now());
  BodyPtr answer = plan(planner, request);
  WT_INVARIANT(planner.records().empty(), "controller.heartbeat", "a plain heartbeat changed the metadata");
  note_contact(request, answer.get());
  calls_.reply(options_.node, id, std::move(answer));
  return true;
}

Task<void> Controller::run() {
  co_await load();
  for (;;) {
    std::optional<std::unique_ptr<Work>> work = co_await queue_.pop();
    if (!work) co_return;
    working_ = true;
    co_await process_work(**work);
    working_ = false;
  }
}

Task<void> Controller::process_work(Work& work) {
  if (work.request != nullptr) {
    if (const auto* fetch = message_cast<FetchMetadata>(work.request.get())) {
      on_fetch(work.call, fetch->value);
      co_return;
    }
  }
  Planner planner(options_, image_, process_.random("controller.topic.ids"_label), placement_cursor_,
                  process_.now());
  BodyPtr answer;
  if (work.job == Job::request) {
    answer = plan(planner, *work.request);
  } else {
    plan_job(planner, work);
  }
  if (options_.replicated) drop_outdated_elrs(planner);
  bool stands = true;
  if (!planner.records().empty()) {
    stands = co_await commit(planner);
  } else if (quorum_ != nullptr) {
    stands = co_await confirm_leadership(work);
  }
  if (!stands) {
    // Somebody else writes the log, and the caller may send the request again. With a single controller it
    // has had no effect. In a quorum the next leader may still commit it, and Kafka retries all the same.
    if (work.job == Job::request) {
      calls_.reply(options_.node, work.call,
                   make_status(StatusCode::kUnavailable, "another controller has taken over"));
    }
    if (quorum_ == nullptr) co_await load();
    co_return;
  }
  if (work.job != Job::request) co_return;
  note_contact(*work.request, answer.get());
  if (answer == nullptr) {
    calls_.reply(options_.node, work.call,
                 make_status(StatusCode::kInvalidArgument, "the controller does not know this request"));
    co_return;
  }
  calls_.reply(options_.node, work.call, std::move(answer));
}

// What a broker's own request, now answered, says about its session.
void Controller::note_contact(const MessageBody& request, const MessageBody* answer) {
  if (const auto* to_register = message_cast<RegisterBroker>(&request)) {
    const auto* response = message_cast<RegisterBroker::Response>(answer);
    if (!response->value.error.ok()) return;
    const BrokerId broker = to_register->value.broker;
    if (!declared_dead(broker, response->value.broker_epoch)) dead_.erase(broker);
    touch(broker, response->value.broker_epoch);
    members_changed();
  } else if (const auto* beat = message_cast<BrokerHeartbeat>(&request)) {
    // It came while the log was being read.
    if (!has_session(beat->value.broker)) touch(beat->value.broker, beat->value.broker_epoch);
  }
}

namespace {

// The periodic elections that a `Job::rebalance` stands for.
struct DueElections {
  bool unclean = false;
  bool preferred = false;
};

// Plans the request if it is a `Request`; the answer goes to `answer`.
template <class Request, class Plan>
bool plan_if(MessageBody& request, BodyPtr& answer, Plan&& plan) {
  const auto* message = message_cast<Request>(&request);
  if (message == nullptr) return false;
  answer = std::make_unique<Message<typename Request::Response>>(plan(message->value));
  return true;
}

}  // namespace

BodyPtr Controller::plan(Planner& planner, MessageBody& request) {
  BodyPtr answer;
  const auto simply = [&planner](const auto& r) { return controller::plan(planner, r); };
  const bool known =
      plan_if<BrokerHeartbeat>(request, answer,
                               [&](const BrokerHeartbeat& r) {
                                 auto response =
                                     controller::plan(planner, r, declared_dead(r.broker, r.broker_epoch));
                                 response.controller_epoch = epoch_;
                                 return response;
                               }) ||
      plan_if<RegisterBroker>(request, answer,
                              [&](const RegisterBroker& r) {
                                const BrokerState* known_broker = image_->broker(r.broker);
                                const bool dead = known_broker != nullptr &&
                                                  declared_dead(r.broker, known_broker->broker_epoch);
                                auto response = controller::plan(planner, r, has_session(r.broker), dead);
                                response.controller_epoch = epoch_;
                                return response;
                              }) ||
      plan_if<CreateTopics>(request, answer, simply) || plan_if<DeleteTopics>(request, answer, simply) ||
      plan_if<CreatePartitions>(request, answer, simply) || plan_if<RestoreTopic>(request, answer, simply) ||
      plan_if<RaiseCounters>(request, answer, simply) ||
      plan_if<IncrementalAlterConfigs>(request, answer, simply) ||
      plan_if<AlterConfigs>(request, answer, simply) || plan_if<UpdateFeatures>(request, answer, simply) ||
      plan_if<AlterClientQuotas>(request, answer, simply) || plan_if<CreateAcls>(request, answer, simply) ||
      plan_if<DeleteAcls>(request, answer, simply) || plan_if<AlterPartitions>(request, answer, simply) ||
      plan_if<AlterPartitionReassignments>(request, answer, simply) ||
      plan_if<DescribeQuorum>(request, answer, [this](const DescribeQuorum&) { return describe_quorum(); }) ||
      plan_if<AlterTopicProperties>(request, answer, simply) ||
      plan_if<AlterPolicies>(request, answer, simply) || plan_if<ElectLeaders>(request, answer, simply) ||
      plan_if<MoveLeader>(request, answer, simply) || plan_if<AllocateProducerIds>(request, answer, simply) ||
      plan_if<AlterUserScram>(request, answer, simply) || plan_if<UnregisterBroker>(request, answer, simply);
  return known ? std::move(answer) : nullptr;
}

void Controller::plan_job(Planner& planner, const Work& work) {
  switch (work.job) {
    case Job::broker_died:
    case Job::session_expired:
      if (session_ends(work)) fence(planner, work.broker);
      break;
    case Job::rebalance: {
      const DueElections& due = message_cast<DueElections>(work.request.get())->value;
      // As in Kafka, an unclean election that was enabled after the leader had gone waits for this check.
      if (due.unclean) elect_missing_leaders(planner);
      if (due.preferred) rebalance(planner);
      break;
    }
    case Job::request:
    case Job::resign:
      break;
  }
}

Task<void> Controller::watch_balance() {
  // With a short interval, the checks would otherwise fill the queue of a controller that cannot write.
  constexpr std::size_t kBusyQueue = 64;
  const DurationNs unclean_ns = options_.replicated ? options_.unclean_election_interval_ns : kNever_ns;
  const DurationNs preferred_ns =
      options_.auto_leader_rebalance ? options_.leader_imbalance_check_ns : kNever_ns;
  TimeNs unclean_at_ns = saturating_add(process_.now(), unclean_ns);
  TimeNs preferred_at_ns = saturating_add(process_.now(), preferred_ns);
  while (std::min(unclean_at_ns, preferred_at_ns) != kNever_ns) {
    const DurationNs wait_ns = std::min(unclean_at_ns, preferred_at_ns) - process_.now();
    co_await process_.sleep(wait_ns);
    const TimeNs now_ns = process_.now();
    const DueElections due{now_ns >= unclean_at_ns, now_ns >= preferred_at_ns};
    if (due.unclean) unclean_at_ns = saturating_add(now_ns, unclean_ns);
    if (due.preferred) preferred_at_ns = saturating_add(now_ns, preferred_ns);
    if (!active_ || (!due.preferred && queue_.size() >= kBusyQueue)) continue;
    auto work = std::make_unique<Work>(Job::rebalance);
    work->request = std::make_unique<Message<DueElections>>(due);
    push(std::move(work));
  }
}

}  // namespace wt::controller
