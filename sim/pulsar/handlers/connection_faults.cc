// Connection: how fault rules act on a command when it arrives.
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "sim/faults/points.h"
#include "sim/pulsar/handlers/connection.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::pulsar {
namespace {

// Beyond this, the connection is not read until postponed commands have been handled.
constexpr std::size_t kMaxPostponed_bytes = std::size_t{64} << 20;

std::size_t postponed_size(const Frame& frame) {
  constexpr std::size_t kOverhead_bytes = 1024;
  return frame.command.size() + frame.message.size() + kOverhead_bytes;
}

}  // namespace

CommandSubject Connection::subject_of(const CommandFields& command) const {
  CommandSubject subject;
  subject.command = command;
  subject.broker = server_.broker().id();
  subject.connection = stream_.id();
  if (command.txnid_most_bits && command.txnid_least_bits)
    subject.names.transactional_ids.push_back(
        TxnId{*command.txnid_most_bits, *command.txnid_least_bits}.text());
  // A producer or consumer that does not exist yet says everything in its command.
  if (!command.topic.empty()) {
    const TopicPlace place = find_topic(server_.broker().image(), command.topic);
    subject.topic = place.kafka_name;
    subject.partition = place.partition;
    subject.subscription = command.subscription;
    subject.name = command.client_name;
    return subject;
  }
  TopicPtr topic;
  const auto publisher = command.producer_id ? publishers_.find(*command.producer_id) : publishers_.end();
  if (publisher != publishers_.end() && publisher->second.producer != nullptr) {
    topic = publisher->second.topic;
    subject.name = publisher->second.producer->name;
  }
  const auto attached = command.consumer_id ? receivers_.find(*command.consumer_id) : receivers_.end();
  if (attached != receivers_.end() && attached->second.subscription != nullptr) {
    topic = attached->second.topic;
    subject.subscription = attached->second.subscription->name();
    subject.name = attached->second.consumer->candidate.name;
  }
  if (topic == nullptr) return subject;
  subject.topic = topic->shared_partition()->identity().topic;
  subject.partition = topic->shared_partition()->identity().index;
  return subject;
}

// A rule that is used up may still hold a command or a response, behind which others have to wait.
bool Connection::needs_rules() const {
  return server_.broker().rules().armed(FaultPath::pulsar) || !postponed_.empty() ||
         (response_faults_ != nullptr && response_faults_->has_postponed());
}

Task<bool> Connection::take_with_rules(const Frame& frame) {
  Arrival arrival;
  arrival.frame = frame;
  arrival.subject.command = fields_of(frame);
  const OrderKey key = OrderKey::of(arrival.subject.command, ++last_serial_);
  if (!postponed_.contains(key)) {
    const Passage passage = co_await pass_points(arrival);
    if (passage != Passage::postponed) co_return passage == Passage::done;
    process_.spawn(take_postponed(shared_from_this(), key));
  }
  arrival.may_wait = true;
  postponed_[key].push_back(std::move(arrival));
  postponed_bytes_ += postponed_size(frame);
  while (postponed_bytes_ > kMaxPostponed_bytes && !ended_) co_await postponed_done_.wait();
  co_return true;
}

Task<void> Connection::take_postponed([[maybe_unused]] std::shared_ptr<Connection> self, OrderKey key) {
  std::deque<Arrival>& queue = postponed_[key];
  while (!queue.empty() && !ended_) {
    Arrival& next = queue.front();
    const Passage passage = co_await pass_points(next);
    bool is_open = passage == Passage::done;
    if (is_open) is_open = co_await until_ready_for_more();
    if (!is_open) end();
    postponed_bytes_ -= postponed_size(next.frame);
    queue.pop_front();
    postponed_done_.notify_all();
  }
  postponed_.erase(key);
}

// After `postponed`, the next call continues at the same point.
Task<Connection::Passage> Connection::pass_points(Arrival& arrival) {
  FaultRules& rules = server_.broker().rules();
  if (arrival.stage == Arrival::Stage::queued) arrival.subject = subject_of(arrival.subject.command);
  const CommandFields& command = arrival.subject.command;
  const FaultSite received = arrival.subject.site("pulsar.command.received"_point);
  const FaultSite answered = arrival.subject.site("pulsar.command.answered"_point);
  FaultDecision& before = arrival.before;
  if (arrival.stage == Arrival::Stage::queued) {
    if (process_.alive()) before = rules.decide(received);
    arrival.stage = Arrival::Stage::received;
    if (!arrival.may_wait && postpones(before, command)) co_return Passage::postponed;
  }
  if (arrival.stage == Arrival::Stage::received) {
    before = co_await rules.at(process_, received, before);
    if (ended_ || before.is(FaultAction::close)) co_return Passage::closes;
    if (before.is(FaultAction::drop_request)) co_return Passage::done;
    if (before.is(FaultAction::answer))
      co_return reject(command, before.error_code) ? Passage::done : Passage::closes;
    if (before.is(FaultAction::expire_member)) evict_consumers(command);
    const auto struck =
        before && command.producer_id ? publishers_.find(*command.producer_id) : publishers_.end();
    if (struck != publishers_.end() && struck->second.producer != nullptr)
      struck->second.producer->has_met_fault = true;
    if (command.has_response()) {
      if (response_faults_ == nullptr)
        response_faults_ = std::make_shared<ResponseFaults>(process_, rules, stream_,
                                                            std::bind_front(&Connection::write, this));
      response_faults_->expect(arrival.subject, before);
    }
    if (!handle(arrival.frame)) co_return Passage::closes;
    if (command.has_response()) co_return Passage::done;
    if (process_.alive()) arrival.after = rules.decide(answered);
    arrival.stage = Arrival::Stage::handled;
    if (!arrival.may_wait && postpones(arrival.after, command)) co_return Passage::postponed;
  }
  const FaultDecision after = co_await rules.at(process_, answered, arrival.after);
  const bool closes = before.is(FaultAction::close_after) || after.is(FaultAction::close_after) ||
                      after.is(FaultAction::close);
  co_return closes ? Passage::closes : Passage::done;
}

bool Connection::reject(const CommandFields& command, std::int32_t error_code) {
  const auto error = static_cast<ServerError>(error_code - kFirstPulsarError);
  send(error_response(command, error));
  if (command.type == CommandType::connect) return false;
  // After these errors a client gives the message up. After all others it sends it again, so the producer is
  // closed as after a failed append. Otherwise later messages would overtake it, and deduplication would then
  // discard it.
  const bool is_final = error == ServerError::checksum || error == ServerError::not_allowed ||
                        error == ServerError::topic_terminated;
  if (command.type != CommandType::send || !command.producer_id || is_final) return true;
  const auto found = publishers_.find(*command.producer_id);
  if (found == publishers_.end() || found->second.producer == nullptr || found->second.producer->closed)
    return true;
  found->second.topic->remove_producer(*found->second.producer);
  CommandCloseProducer close;
  close.producer_id = *command.producer_id;
  close.request_id = kNoRequest;
  answer(close);
  return true;
}

// A command without a consumer, such as SEND, stands for all consumers of its connection.
void Connection::evict_consumers(const CommandFields& command) {
  for (const auto& [id, attached] : receivers_) {
    if ((command.consumer_id && *command.consumer_id != id) || receiver(id) == nullptr) continue;
    attached.subscription->disconnect({attached.consumer});
  }
}

}  // namespace wt::pulsar
