#include "sim/pulsar/handlers/response_faults.h"

#include <algorithm>

#include "sim/faults/points.h"
#include "sim/pulsar/subscriptions/client_link.h"

namespace wt::pulsar {
namespace {

// Some commands never get a response, such as the messages of a producer that the broker has closed.
constexpr std::uint64_t kMaxExpected = 10'000;
// A held response also holds the messages behind it, and those must not pile up for ever.
constexpr std::size_t kMaxQueued = 100'000;

CommandFields fields_of_outgoing(const SliceList& frame) {
  if (frame.empty()) return {};
  // The first slice has the sizes and the whole command.
  const StatusOr<Frame> parsed = parse_frame(frame.begin()->from(sizeof(std::uint32_t)));
  return parsed.ok() ? fields_of(*parsed) : CommandFields();
}

}  // namespace

FaultSite CommandSubject::site(const FaultPoint& point) const {
  FaultSite here(point);
  here.broker = broker;
  here.connection = connection;
  here.api_key = static_cast<std::int32_t>(command.type);
  here.topic = topic;
  here.partition = partition;
  here.group = subscription;
  here.client_id = name;
  here.names = &names;
  here.impossible = command.impossible_actions();
  return here;
}

// CONNECT has no request id, and an error refers to it as kNoRequest.
ResponseFaults::Key ResponseFaults::key_of(const CommandFields& command) {
  if (command.type == CommandType::ping || command.type == CommandType::pong) return {Kind::ping, 0};
  if (command.producer_id && !command.request_id) return {Kind::send, *command.producer_id};
  return {Kind::request, command.request_id.value_or(kNoRequest)};
}

void ResponseFaults::expect(const CommandSubject& subject, const FaultDecision& before) {
  // A producer that connects again repeats its messages, whose receipts belong to the repetitions.
  if (subject.command.type == CommandType::producer && subject.command.producer_id)
    expected_.erase(Key(Kind::send, *subject.command.producer_id));
  if (expected_.size() >= 2 * kMaxExpected)
    std::erase_if(expected_,
                  [this](const auto& item) { return item.second.number + kMaxExpected < last_number_; });
  expected_.emplace(key_of(subject.command), Expected{++last_number_, subject, before, {}});
}

std::optional<ResponseFaults::Expected> ResponseFaults::take_request_of(const SliceList& frame) {
  if (expected_.empty()) return std::nullopt;
  const CommandFields response = fields_of_outgoing(frame);
  if (!is_response(response.type)) return std::nullopt;
  const auto [first, last] = expected_.equal_range(key_of(response));
  const auto found = std::find_if(first, last, [&response](const auto& item) {
    const CommandFields& request = item.second.subject.command;
    const bool is_error = response.type == CommandType::send_error;
    return response.sequence_id == std::max(request.sequence_id, is_error ? request.highest_sequence_id : 0);
  });
  if (found == last) return std::nullopt;
  return std::move(expected_.extract(found).mapped());
}

void ResponseFaults::send(SliceList frame) {
  if (stream_ == nullptr) return;
  std::optional<Expected> request = take_request_of(frame);
  if (request && rules_.armed(FaultPath::pulsar) && process_.alive())
    request->after = rules_.decide(request->subject.site("pulsar.command.answered"_point));
  const bool has_fault = request && (request->before || request->after);
  if (!has_fault && !has_unsent()) return write_(std::move(frame));
  if (++unsent_ > kMaxQueued) {
    process_.trace("pulsar.connection.backlog"_label, stream_->id());
    stream_->reset();
    return end();
  }
  queue_.push_back({std::move(frame), std::move(request)});
  if (!std::exchange(is_sending_, true)) process_.spawn(send_queue(shared_from_this()));
}

Task<void> ResponseFaults::send_queue(std::shared_ptr<ResponseFaults> self) {
  while (!queue_.empty()) {
    Queued next = std::move(queue_.front());
    queue_.pop_front();
    const OrderKey key = order_of(next);
    const bool is_behind = postponed_.contains(key);
    if (is_behind || (next.request && postpones(next.request->after, next.request->subject.command))) {
      postponed_[key].push_back(std::move(next));
      if (!is_behind) process_.spawn(send_postponed(self, key));
    } else {
      co_await send_with_rules(next);
    }
  }
  is_sending_ = false;
  sent_.notify_all();
}

OrderKey ResponseFaults::order_of(const Queued& queued) {
  CommandFields command = queued.request ? queued.request->subject.command : fields_of_outgoing(queued.frame);
  // A seek has closed its consumer, which may subscribe again before a late response arrives.
  if (queued.request && command.type == CommandType::seek && postpones(queued.request->after, command))
    command.consumer_id.reset();
  return OrderKey::of(command, ++last_serial_);
}

Task<void> ResponseFaults::send_postponed([[maybe_unused]] std::shared_ptr<ResponseFaults> self,
                                          OrderKey key) {
  while (stream_ != nullptr && !postponed_.at(key).empty()) {
    Queued next = std::move(postponed_.at(key).front());
    postponed_.at(key).pop_front();
    co_await send_with_rules(next);
  }
  postponed_.erase(key);
}

Task<void> ResponseFaults::send_with_rules(Queued& queued) {
  --unsent_;
  if (!queued.request) {
    write_(std::move(queued.frame));
    co_return;
  }
  const FaultSite answered = queued.request->subject.site("pulsar.command.answered"_point);
  const FaultDecision decided = queued.request->after;
  queued.request->after = co_await rules_.at(process_, answered, decided);
  if (stream_ != nullptr) finish(*queued.request, std::move(queued.frame));
}

// The work is done, so each action has the effect of its counterpart that acts afterwards.
void ResponseFaults::finish(const Expected& request, SliceList frame) {
  for (const FaultDecision* fault : {&request.before, &request.after}) {
    if (fault->is(FaultAction::drop_answer) || fault->is(FaultAction::drop_request)) return;
    if (fault->is(FaultAction::close_after) || fault->is(FaultAction::close)) {
      stream_->close();
      return end();
    }
    if (fault->is(FaultAction::answer_after) || fault->is(FaultAction::answer))
      frame = error_response(request.subject.command,
                             static_cast<ServerError>(fault->error_code - kFirstPulsarError));
  }
  write_(std::move(frame));
}

Task<bool> ResponseFaults::until_sent() {
  while (is_sending_ && stream_ != nullptr) co_await sent_.wait();
  co_return stream_ != nullptr;
}

void ResponseFaults::end() {
  stream_ = nullptr;
  expected_.clear();
  queue_.clear();
  postponed_.clear();
  sent_.notify_all();
}

}  // namespace wt::pulsar
