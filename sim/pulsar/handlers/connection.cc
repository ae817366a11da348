#include "sim/pulsar/handlers/connection.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/kernel/probe.h"
#include "sim/kernel/refusals.h"
#include "sim/pulsar/events.h"
#include "sim/pulsar/topics/addresses.h"
#include "sim/pulsar/topics/permissions.h"
#include "sim/pulsar/transactions/transactions.h"
#include "sim/pulsar/wire/commands_auth.h"

namespace wt::pulsar {
namespace {

constexpr std::int32_t kNewestProtocol = 21;

// How every command begins, also one that is not supported: with the number of a request, or with that of a
// producer or consumer.
struct AnyCommand {
  std::uint64_t number = 0;
  WT_HAS_TABLE;
};
WT_STRUCT(AnyCommand, WT_FIELD(number).required(1));

bool closes_producer(const SliceList& frames) {
  // The two sizes and the tag of the type come first.
  constexpr std::size_t kTypeAt = 9;
  return !frames.empty() && frames.front().size() > kTypeAt &&
         static_cast<CommandType>(frames.front().bytes()[kTypeAt]) == CommandType::close_producer;
}

}  // namespace

Connection::Connection(PulsarServer& server, ByteStream stream, std::string listener)
    : server_(server),
      process_(server.process()),
      stream_(std::move(stream)),
      listener_(std::move(listener)),
      drained_(process_) {}

Connection::Handler Connection::find_handler(std::int32_t type) {
  static constexpr std::pair<CommandType, Handler> kHandlers[] = {
      {CommandType::connect, &Connection::on_connect},
      {CommandType::subscribe, &Connection::on_subscribe},
      {CommandType::producer, &Connection::on_producer},
      {CommandType::send, &Connection::on_send},
      {CommandType::ack, &Connection::on_ack},
      {CommandType::flow, &Connection::on_flow},
      {CommandType::unsubscribe, &Connection::on_unsubscribe},
      {CommandType::close_producer, &Connection::on_close_producer},
      {CommandType::close_consumer, &Connection::on_close_consumer},
      {CommandType::ping, &Connection::on_ping},
      {CommandType::pong, &Connection::on_pong},
      {CommandType::redeliver_unacknowledged_messages, &Connection::on_redeliver},
      {CommandType::partitioned_metadata, &Connection::on_partitioned_metadata},
      {CommandType::lookup, &Connection::on_lookup},
      {CommandType::seek, &Connection::on_seek},
      {CommandType::get_last_message_id, &Connection::on_get_last_message_id},
      {CommandType::get_topics_of_namespace, &Connection::on_get_topics},
      {CommandType::watch_topic_list, &Connection::on_watch_topics},
      {CommandType::watch_topic_list_close, &Connection::on_watch_topics_close},
      {CommandType::get_schema, &Connection::on_get_schema},
      {CommandType::get_or_create_schema, &Connection::on_get_or_create_schema},
      {CommandType::consumer_stats, &Connection::on_consumer_stats},
      {kAuthResponse, &Connection::on_auth_response},
  };
  for (const auto& [command, handler] : kHandlers) {
    if (static_cast<std::int32_t>(command) == type) return handler;
  }
  return &Connection::on_unsupported;
}

// --- bytes in ---

Task<void> Connection::serve() {
  FrameBuffer frames(server_.options().max_message_bytes + kFrameHeadroom_bytes);
  arm_keep_alive();
  bool go_on = true;
  while (go_on && !ended_) {
    const bool has_frame = co_await next_frame(frames);
    if (!has_frame || ended_) break;
    pinged_ = false;
    if (liveness_check_) end_liveness_check();
    go_on = co_await take(frames.pop());
  }
  // A late command still takes effect after its client has gone.
  while (go_on && !ended_ && !postponed_.empty()) {
    WT_PROBE(true, "pulsar.command.outlives_connection");
    detach_clients();
    co_await postponed_done_.wait();
  }
  end();
}

// False when there will be none.
Task<bool> Connection::next_frame(FrameBuffer& frames) {
  FrameBuffer::State state = frames.state();
  while (state == FrameBuffer::State::incomplete) {
    StatusOr<Slice> bytes = co_await stream_.read(process_);
    if (!bytes.ok() || bytes->empty()) co_return false;
    frames.feed(std::move(*bytes));
    state = frames.state();
  }
  if (state == FrameBuffer::State::ready) co_return true;
  co_return refuse_frame("pulsar.refused.length"_label, frames.claimed_bytes(),
                         absl::StrCat("it announced a Pulsar frame of ", frames.claimed_bytes(),
                                      " bytes, and maxMessageSize is ", server_.options().max_message_bytes));
}

bool Connection::handle(const Frame& frame) {
  observe(process_.kernel(), events::PulsarRequest{stream_.id(), frame});
  if ((this->*find_handler(frame.type))(frame)) return true;
  // The diagnosis has named the fencing itself.
  if (static_cast<CommandType>(frame.type) == CommandType::send) {
    const StatusOr<CommandSend> send = protobuf::decode<CommandSend>(frame.command);
    const auto sender = send.ok() ? publishers_.find(send->producer_id) : publishers_.end();
    if (sender != publishers_.end() && sender->second.producer != nullptr && sender->second.producer->fenced)
      return false;
  }
  const CommandInfo* const command = find_command(frame.type);
  return refuse_frame(
      "pulsar.refused.command"_label, frame.type,
      absl::StrCat("its Pulsar command ", command == nullptr ? std::to_string(frame.type) : command->name,
                   " is malformed, or comes from a producer that is fenced or not ready"));
}

// False when the connection is to end.
Task<bool> Connection::take(Slice bytes) {
  const StatusOr<Frame> frame = parse_frame(bytes);
  if (!frame.ok())
    co_return refuse_frame("pulsar.refused.frame"_label, static_cast<std::int64_t>(bytes.size()),
                           "its Pulsar frame cannot be decoded");
  process_.trace("pulsar.command"_label, stream_.id(), frame->type, bytes.size());
  const auto type = static_cast<CommandType>(frame->type);
  const bool comes_first =
      type == CommandType::connect || type == CommandType::ping || type == CommandType::pong;
  if (!connected_ && !comes_first)
    co_return refuse_frame("pulsar.refused.unconnected"_label, frame->type,
                           "it sent a Pulsar command before CONNECT");
  if (CommandOutcomes::is_remembered(type)) outcomes_.expect(subject_of(fields_of(*frame)));
  const Observers& observers = process_.kernel().observers();
  if (observers.want<events::PulsarArrival>())
    observers.report(events::PulsarArrival{subject_of(fields_of(*frame)), *frame});
  const bool is_frequent = type == CommandType::send || type == CommandType::ack || type == CommandType::flow;
  if (!is_frequent && observers.want<events::PulsarSetup>() &&
      server_.broker().streams().is_external(stream_.id()))
    observers.report(events::PulsarSetup{subject_of(fields_of(*frame)), *frame});
  if (needs_rules()) {
    const bool go_on = co_await take_with_rules(*frame);
    if (!go_on) co_return false;
  } else if (!handle(*frame)) {
    co_return false;
  }
  if (full_topic_ == nullptr && response_faults_ == nullptr && !congested()) co_return true;
  const bool is_open = co_await until_ready_for_more();
  co_return is_open;
}

// False when a rule has closed the connection.
Task<bool> Connection::until_ready_for_more() {
  // A topic that cannot keep up, or a client that does not read: nothing more is taken from this one.
  if (full_topic_ != nullptr) {
    const TopicPtr topic = std::exchange(full_topic_, nullptr);
    co_await topic->until_room();
  }
  // A rule that closes the connection at a response does so before the next command.
  if (response_faults_ != nullptr) {
    const bool is_open = co_await response_faults_->until_sent();
    if (!is_open) co_return false;
  }
  while (congested()) co_await drained_.wait();
  co_return true;
}

bool Connection::refuse_frame(Label why, std::int64_t detail, std::string_view reason) {
  process_.trace(why, stream_.id(), detail);
  if (!has_refused_) trace_closing(process_, "", reason);
  return false;
}

void Connection::end() {
  ended_ = true;
  if (response_faults_ != nullptr) response_faults_->end();
  process_.cancel(keep_alive_);
  process_.cancel(token_check_);
  detach_clients();
  end_liveness_check();
  stream_.close();
  postponed_done_.notify_all();
}

void Connection::detach_clients() {
  const auto stays = [this](OrderKey::Kind kind, std::uint64_t id) {
    return !ended_ && postponed_.contains({kind, id});
  };
  for (const auto& [id, publisher] : std::exchange(publishers_, {})) {
    if (stays(OrderKey::Kind::producer, id)) {
      publishers_.emplace(id, publisher);
    } else if (publisher.topic != nullptr && !publisher.producer->closed) {
      publisher.topic->remove_producer(*publisher.producer);
    }
  }
  // Nobody hears any more what becomes of the others.
  std::vector<std::uint64_t> leaving;
  for (const auto& [id, attached] : receivers_) {
    if (stays(OrderKey::Kind::consumer, id)) continue;
    if (attached.consumer != nullptr) attached.consumer->link.reset();
    leaving.push_back(id);
  }
  for (const std::uint64_t id : leaving) drop_consumer(id);
}

// --- bytes out ---

void Connection::send(SliceList frames) {
  if (!frames.empty()) observe(process_.kernel(), events::PulsarResult{stream_.id(), frames.front()});
  if (ended_) return;
  if (closes_producer(frames)) note_closed_producer(frames.front());
  if (response_faults_ != nullptr) return response_faults_->send(std::move(frames));
  write(std::move(frames));
}

void Connection::write(SliceList frame) {
  observe(process_, events::PulsarResponse{server_.broker().id(), stream_.id(), frame});
  if (const std::optional<Frame> response = CommandOutcomes::response_in(frame))
    outcomes_.trace(process_, *response, subject_of(fields_of(*response)));
  stream_.write(std::move(frame));
}

bool Connection::holds_frames() const {
  return response_faults_ != nullptr && response_faults_->has_unsent();
}

bool Connection::congested() {
  if (ended_ || !stream_.congested()) return false;
  if (!draining_) {
    draining_ = true;
    process_.spawn(drain(shared_from_this()));
  }
  return true;
}

Task<void> Connection::drain([[maybe_unused]] std::shared_ptr<Connection> self) {
  co_await stream_.drained(process_);
  draining_ = false;
  drained_.notify_all();
  for (const auto& [id, receiver] : receivers_) {
    if (receiver.subscription != nullptr) receiver.subscription->wake();
  }
}

void Connection::answer_error(std::uint64_t request_id, const Refusal& refusal) {
  process_.trace("pulsar.error"_label, stream_.id(), refusal.error);
  has_refused_ = request_id == kNoRequest;
  CommandError command;
  command.request_id = request_id;
  command.error = refusal.error;
  command.message = refusal.message;
  answer(command);
}

void Connection::answer_success(std::uint64_t request_id) {
  CommandSuccess command;
  command.request_id = request_id;
  answer(command);
}

bool Connection::may(std::string_view action, std::string_view topic) const {
  const auto allows = [&](const std::string& role) {
    return server_.broker().access().allows(server_.broker().image(), persistent_name(topic), role, action);
  };
  return allows(role_) && (original_role_.empty() || allows(original_role_));
}

bool Connection::may_list_topics(std::string_view name_space) const {
  return may_list(server_.broker(), role_, name_space) &&
         (original_role_.empty() || may_list(server_.broker(), original_role_, name_space));
}

bool Connection::may_consume(std::string_view topic, std::string_view subscription) const {
  return may_subscribe(server_.broker(), role_, topic, subscription) &&
         (original_role_.empty() || may_subscribe(server_.broker(), original_role_, topic, subscription));
}

// The clients in C++ and Go, and all that stand on them, take it for an error of the protocol.
bool Connection::understands_end_of_topic() const {
  constexpr std::int32_t kFirstVersion = 9;
  const std::string_view client = client_version_;
  return protocol_version_ >= kFirstVersion && !client.starts_with("Pulsar-CPP") &&
         !client.starts_with("Pulsar-Go");
}

std::string Connection::address() const {
  return client_address(stream_.id());
}

// --- handshake and keep-alive ---

bool Connection::on_connect(const Frame& frame) {
  const StatusOr<CommandConnect> command = protobuf::decode<CommandConnect>(frame.command);
  if (!command.ok() || connected_) return false;
  StatusOr<std::string> role = role_of(command->auth_method_name, command->auth_data.text());
  StatusOr<std::string> original = command->original_principal;
  checks_original_ = !original->empty() && !server_.broker().access().is_open() &&
                     server_.topics().settings().flag("authenticateOriginalAuthData");
  if (checks_original_) original = original_role_of(*command);
  if (const Status& failure = role.ok() ? original.status() : role.status(); !failure.ok()) {
    answer_error(kNoRequest, {ServerError::authentication, std::string(message_of(failure))});
    return false;
  }
  if (!is_valid_proxy_use(server_.broker(), server_.topics().settings(), *role, *original)) {
    answer_error(kNoRequest, {ServerError::authorization, "Invalid roles."});
    return false;
  }
  role_ = std::move(*role);
  original_role_ = std::move(*original);
  connected_ns_ = process_.now();
  supports_auth_refresh_ = command->feature_flags && command->feature_flags->supports_auth_refresh;
  arm_token_check(checks_original_ ? std::string_view(command->original_auth_data)
                                   : command->auth_data.text());
  connected_ = true;
  protocol_version_ = std::min(command->protocol_version, kNewestProtocol);
  client_version_ = command->client_version;
  supports_partial_producer_ = command->feature_flags && command->feature_flags->supports_partial_producer;
  CommandConnected connected;
  connected.server_version = "Pulsar Server" + server_.options().server_version;
  connected.protocol_version = protocol_version_;
  connected.max_message_size = server_.options().max_message_bytes;
  FeatureFlags& features = connected.feature_flags.emplace();
  features.supports_metadata_without_creation = true;
  features.supports_topic_watchers = true;
  answer(connected);
  return true;
}

bool Connection::on_ping(const Frame&) {
  answer(CommandPong{});
  return true;
}
bool Connection::on_pong(const Frame&) {
  return true;
}

bool Connection::on_unsupported(const Frame& frame) {
  const bool is_transactional = Transactions::handles(frame.type);
  if (is_transactional && server_.topics().settings().flag("transactionCoordinatorEnabled"))
    return server_.topics().transactions().handle(
        frame, shared_from_this(), original_role_.empty() ? role_ : original_role_, stream_.id());
  process_.trace("pulsar.refused.unsupported"_label, stream_.id(), frame.type);
  const StatusOr<AnyCommand> request = protobuf::decode<AnyCommand>(frame.command);
  if (!request.ok()) return false;
  const char* const why =
      is_transactional ? "Transactions are not enabled." : "This command is not supported";
  answer_error(request->number, {ServerError::not_allowed, why});
  return true;
}

void Connection::arm_keep_alive() {
  keep_alive_ = process_.schedule_at(saturating_add(process_.now(), server_.options().keep_alive_ns),
                                     TimerKind::silence, &Connection::keep_alive_event, this);
}

// A client that was asked and says nothing for a whole period is gone.
void Connection::keep_alive_event(void* connection, std::uint64_t) {
  auto& self = *static_cast<Connection*>(connection);
  self.keep_alive_ = {};
  if (self.pinged_) {
    self.process_.trace("pulsar.connection.silent"_label, self.stream_.id());
    self.stream_.reset();
    return;
  }
  self.pinged_ = true;
  self.answer(CommandPing{});
  self.arm_keep_alive();
}

// Another client wants the name or the subscription that this one holds.
Task<void> Connection::check_liveness() {
  const std::int64_t timeout_ms = server_.topics().settings().number("connectionLivenessCheckTimeoutMillis");
  if (ended_ || timeout_ms <= 0) co_return;
  if (!liveness_check_) {
    liveness_check_ = process_.schedule_at(saturating_add(process_.now(), from_ms(timeout_ms)),
                                           TimerKind::silence, &Connection::liveness_event, this);
    answer(CommandPing{});
  }
  co_await liveness_known_.wait();
}

void Connection::liveness_event(void* connection, std::uint64_t) {
  auto& self = *static_cast<Connection*>(connection);
  self.process_.trace("pulsar.connection.silent"_label, self.stream_.id());
  self.stream_.reset();
  self.detach_clients();
  self.end_liveness_check();
}

void Connection::end_liveness_check() {
  process_.cancel(liveness_check_);
  liveness_known_.notify_all();
}

}  // namespace wt::pulsar
