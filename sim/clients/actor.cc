#include "sim/clients/actor.h"

#include <utility>

#include "sim/clients/share_consumer.h"
#include "sim/kafka/wire/trace_text.h"
#include "sim/kernel/random.h"

namespace wt::clients {

namespace {

constexpr int kMostReplaced = 10;
constexpr int kFailuresInStep = 50;
// By then a broker has noticed when the Pulsar client that is in the way is dead.
constexpr DurationNs kLongestObstacle_ns = 90 * kSecond_ns;

// Whether such a client can do that at all.
bool can_do(const ActorOptions& client, const Operation& operation) {
  if (operation.kind == Operation::Kind::pulsar_request) return client.pulsar_connection.has_value();
  if (client.share_consumer) {
    return operation.kind == Operation::Kind::initialise || operation.kind == Operation::Kind::poll ||
           operation.kind == Operation::Kind::leave ||
           operation.kind == Operation::Kind::negative_acknowledge ||
           (operation.kind == Operation::Kind::acknowledge && !operation.cumulative);
  }
  if (operation.share_acknowledgement != ShareAcknowledgement::accept) return false;
  switch (operation.kind) {
    case Operation::Kind::initialise:
      return client.producer || client.topic() != nullptr;
    case Operation::Kind::send:
      return client.producer || client.pulsar_producer;
    case Operation::Kind::begin_transaction:
    case Operation::Kind::commit_transaction:
    case Operation::Kind::abort_transaction:
      if (client.pulsar_producer) return client.pulsar_producer->common.transaction_timeout_ns.has_value();
      if (client.pulsar_consumer) return client.pulsar_consumer->common.transaction_timeout_ns.has_value();
      [[fallthrough]];
    case Operation::Kind::send_offset:
      return client.producer && !client.producer->transactional_id.empty();
    case Operation::Kind::commit:
      return client.consumer && !client.consumer->member.group.empty();
    case Operation::Kind::transform:
      return client.producer && !client.producer->transactional_id.empty() && client.consumer &&
             !client.consumer->member.topics.empty();
    case Operation::Kind::pulsar_command:
      if (operation.command.kind == PulsarCommand::Kind::close) return client.topic() != nullptr;
      return operation.command.schema ? client.pulsar_producer.has_value()
                                      : client.pulsar_consumer.has_value();
    case Operation::Kind::seek:
      return client.consumer.has_value();
    case Operation::Kind::poll:
      return client.consumer || client.pulsar_consumer;
    case Operation::Kind::leave:
      return client.consumer || client.topic() != nullptr;
    case Operation::Kind::acknowledge:
    case Operation::Kind::negative_acknowledge:
      return client.pulsar_consumer && !(operation.cumulative && client.pulsar_consumer->shares());
    default:
      return client.admin;
  }
}

History::Subscription subscription_of(const PulsarConsumerOptions& consumer) {
  History::Subscription out{consumer.common.topic, consumer.subscription};
  if (consumer.type == pulsar::SubscriptionType::shared) out.order = History::Subscription::Order::none;
  if (consumer.type == pulsar::SubscriptionType::key_shared) out.order = History::Subscription::Order::by_key;
  out.from_start = consumer.initial_position == pulsar::InitialPosition::earliest;
  out.compacted = consumer.read_compacted;
  out.transactional = consumer.common.transaction_timeout_ns.has_value();
  return out;
}

History::Change change_of(const Operation& operation) {
  using Kind = History::Change::Kind;
  const History::Place place(operation.batch.topic, operation.batch.partition);
  if (operation.kind == Operation::Kind::create_topic)
    return {Kind::create_topic, place, operation.partitions};
  if (operation.kind == Operation::Kind::delete_topic) return {Kind::delete_topic, place};
  return {Kind::delete_records, place, operation.offset};
}

}  // namespace

Actor::Actor(Process& process, const Surroundings& surroundings, const ActorOptions& options,
             History* history)
    : process_(process), surroundings_(surroundings), options_(options), history_(history), jobs_(process) {
  if (history_ != nullptr) {
    self_ = static_cast<std::uint32_t>(history_->clients.size());
    const bool once = options_.producer && options_.producer->idempotent;
    const bool committed =
        options_.pulsar_consumer || (options_.consumer && options_.consumer->read_committed);
    const bool shares = options_.consumer && !options_.consumer->member.topics.empty();
    History::Client& self = history_->clients.emplace_back();
    self = {options_.name, once, committed};
    if (shares) self.group = options_.consumer->member.group;
    if (shares) self.topics = options_.consumer->member.topics;
    self.is_admin = options_.admin;
    self.publishes = options_.pulsar_producer.has_value();
    self.leader_acks = options_.producer && options_.producer->acks == 1;
    if (options_.producer) self.transactional_id = options_.producer->transactional_id;
    if (options_.pulsar_consumer) self.subscription = subscription_of(*options_.pulsar_consumer);
  }
  if (options_.producer) make_producer();
  if (options_.consumer) {
    consumer_ = std::make_unique<KafkaConsumer>(process_, surroundings_, *options_.consumer, history_);
  }
  if (options_.admin)
    admin_ = std::make_unique<KafkaAdmin>(process_, surroundings_,
                                          options_.admin_client_id.value_or(options_.name));
  if (options_.pulsar_connection)
    raw_pulsar_ = std::make_unique<RawPulsarClient>(process_, surroundings_, *options_.pulsar_connection);
  if (options_.pulsar_producer) {
    pulsar_producer_ =
        std::make_unique<PulsarProducer>(process_, surroundings_, *options_.pulsar_producer, history_, self_);
    pulsar_ = pulsar_producer_.get();
  }
  if (options_.pulsar_consumer) {
    pulsar_consumer_ =
        std::make_unique<PulsarConsumer>(process_, surroundings_, *options_.pulsar_consumer, history_, self_);
    pulsar_ = pulsar_consumer_.get();
  }
  if (options_.share_consumer) {
    share_consumer_ = std::make_shared<ShareConsumer>(process_, surroundings_, options_.name,
                                                      *options_.share_consumer, history_, self_);
  }
  process_.spawn(work());
}

void Actor::make_producer() {
  producer_ = std::make_unique<KafkaProducer>(process_, surroundings_, *options_.producer);
}

void Actor::add(Job job, Done done) {
  jobs_.push({std::move(job), std::move(done)});
}

Task<void> Actor::work() {
  for (;;) {
    const std::optional<Ordered> next = co_await jobs_.pop();
    if (!next) co_return;
    Outcome outcome;
    if (next->job.program) {
      outcome = co_await run_program(next->job);
    } else {
      outcome = co_await perform(next->job.operations.front());
      // The consumer has moved past these records, so its next commit would skip them.
      if (next->job.operations.front().keeps_partial && !outcome.records.empty()) outcome.result = Result();
    }
    if (pulsar_ != nullptr && !outcome.result.ok()) outcome.explanation = pulsar_->explanation();
    next->done(next->job, outcome);
  }
}

Task<Outcome> Actor::run_program(const Job& job) {
  Outcome outcome;
  for (const Operation& operation : job.operations) {
    if (can_do(options_, operation) && !options_.admin) continue;
    outcome.result.error = ErrorCode::kInvalidRequest;  // now and for ever
    co_return outcome;
  }
  int replaced = 0;  // since it got on
  for (std::int32_t round = 0; round < job.rounds; ++round) {
    const TimeNs began_ns = process_.now();
    for (int failures = 1;; ++failures) {
      const bool good = co_await run_round(job, outcome);
      if (good) break;
      ++outcome.failures;
      const Result ended = co_await recover();
      // Somebody else may work under its name: both would go on for ever.
      const bool tired = pulsar_ != nullptr && process_.now() - began_ns >= kLongestObstacle_ns;
      if (!ended.ok() && (++replaced > kMostReplaced || tired)) {
        outcome.result = ended;
        co_return outcome;
      }
      // In transaction version 2, the abort of a fenced producer returns a valid epoch. If it retries in step
      // with its successor, each stops the other for ever. Real clients are kept apart by their jitter.
      DurationNs backoff_ns = kRetryBackoff_ns;
      if (failures > kFailuresInStep && producer_ != nullptr)
        backoff_ns += process_.random("client.jitter"_label).between(1, kRetryBackoff_ns);
      co_await process_.sleep(backoff_ns);
    }
    replaced = 0;
    if (job.every_ns > 0) co_await process_.sleep(job.every_ns);
  }
  co_return outcome;
}

Task<bool> Actor::run_round(const Job& job, Outcome& outcome) {
  for (const Operation& operation : job.operations) {
    const Outcome done = co_await perform(operation);
    if (!done.result.ok()) co_return false;
    if (done.base_offset >= 0) outcome.base_offset = done.base_offset;
  }
  co_return true;
}

Task<Result> Actor::recover() {
  if (pulsar_ != nullptr && pulsar_->in_transaction()) co_await end_transaction(false);
  if (pulsar_ != nullptr) co_return pulsar_->obstacle();
  Result why;
  if (producer_ == nullptr || !producer_->transactional()) co_return why;
  why.error = producer_->failure();
  if (!producer_->useless()) {
    const Outcome aborted = co_await end_transaction(false);
    why.error = aborted.result.error;
    if (why.ok()) co_return why;
  }
  make_producer();
  co_await producer_->initialise();
  co_return why;
}

Task<Outcome> Actor::perform(const Operation& operation) {
  Outcome outcome;
  if (raw_pulsar_ != nullptr && operation.kind == Operation::Kind::initialise) {
    outcome.result = co_await raw_pulsar_->connect();
    co_return outcome;
  }
  if (raw_pulsar_ != nullptr && can_do(options_, operation)) {
    outcome.result = co_await raw_pulsar_->perform(*operation.written_command, outcome.frame);
    co_return outcome;
  }
  if (pulsar_ != nullptr && can_do(options_, operation)) co_return co_await perform_with_pulsar(operation);
  if (share_consumer_ != nullptr && can_do(options_, operation))
    co_return co_await share_consumer_->perform(operation);
  if (admin_ != nullptr && can_do(options_, operation)) co_return co_await administer(operation);
  if (operation.kind == Operation::Kind::transform && can_do(options_, operation))
    co_return co_await transform(operation);
  const bool produces = operation.kind <= Operation::Kind::send_offset;
  if (produces ? producer_ == nullptr : consumer_ == nullptr) {
    outcome.result.error = ErrorCode::kInvalidRequest;
    co_return outcome;
  }
  const TopicPartition partition(operation.batch.topic, operation.batch.partition);
  switch (operation.kind) {
    case Operation::Kind::initialise:
      outcome.result = co_await producer_->initialise();
      break;
    case Operation::Kind::send:
      outcome = co_await send(operation);
      break;
    case Operation::Kind::begin_transaction:
      outcome.result = producer_->begin_transaction();
      if (outcome.result.ok()) note_transaction();
      if (outcome.result.ok() && std::exchange(has_uncommitted_input_, false)) {
        consumer_->rewind();
        ++session_;
      }
      break;
    case Operation::Kind::commit_transaction:
      outcome = co_await end_transaction(true);
      if (outcome.result.ok()) has_uncommitted_input_ = false;
      break;
    case Operation::Kind::abort_transaction:
      outcome = co_await end_transaction(false);
      break;
    case Operation::Kind::send_offset: {
      note_leap(operation.group, partition, operation.offset);
      const GroupOffset offset{operation.group, partition.first, partition.second, operation.offset};
      outcome.result = co_await send_offset(offset);
      break;
    }
    case Operation::Kind::poll:
      outcome = co_await poll(operation);
      break;
    case Operation::Kind::seek:
      consumer_->seek(partition, operation.offset);
      ++session_;
      if (history_ != nullptr) note_leap(history_->clients[self_].group, partition, operation.offset);
      break;
    case Operation::Kind::commit:
      outcome = co_await commit();
      break;
    case Operation::Kind::leave:
      co_await consumer_->leave();
      if (history_ != nullptr) history_->clients[self_].left = true;
      break;
    default:
      outcome.result.error = ErrorCode::kInvalidRequest;
  }
  co_return outcome;
}

Task<Outcome> Actor::perform_with_pulsar(const Operation& operation) {
  Outcome outcome;
  if (operation.kind == Operation::Kind::initialise) {
    outcome.result = co_await pulsar_->initialise();
  } else if (operation.kind == Operation::Kind::send) {
    outcome = co_await send(operation);
  } else if (operation.kind == Operation::Kind::begin_transaction) {
    outcome.result = co_await pulsar_->begin_transaction();
    if (outcome.result.ok()) note_transaction();
  } else if (operation.kind == Operation::Kind::commit_transaction ||
             operation.kind == Operation::Kind::abort_transaction) {
    outcome = co_await end_transaction(operation.kind == Operation::Kind::commit_transaction);
  } else if (operation.kind == Operation::Kind::poll) {
    Polled polled = co_await pulsar_consumer_->poll(operation.count, operation.wait_ns);
    outcome.result = polled.result;
    outcome.records = std::move(polled.records);
  } else if (operation.kind == Operation::Kind::acknowledge) {
    const auto type = operation.cumulative ? pulsar::AckType::cumulative : pulsar::AckType::individual;
    outcome.result = co_await pulsar_consumer_->acknowledge(operation.batch.values, type, transaction_);
  } else if (operation.kind == Operation::Kind::negative_acknowledge) {
    outcome.result = pulsar_consumer_->acknowledge_negatively(operation.batch.values);
  } else if (operation.kind == Operation::Kind::pulsar_command) {
    outcome.result = co_await pulsar_->perform(operation.command);
  } else {
    pulsar_->close();
  }
  co_return outcome;
}

Task<Outcome> Actor::administer(const Operation& operation) {
  if (operation.kind == Operation::Kind::request) co_return co_await exchange(*operation.request);
  const auto confirm = begin_changes(history_, {change_of(operation)});
  Outcome outcome;
  const std::string& topic = operation.batch.topic;
  if (operation.kind == Operation::Kind::create_topic) {
    outcome.result = co_await admin_->create_topic(topic, operation.partitions);
  } else if (operation.kind == Operation::Kind::delete_topic) {
    outcome.result = co_await admin_->delete_topic(topic);
  } else {
    outcome.result = co_await admin_->delete_records(topic, operation.batch.partition, operation.offset);
  }
  if (outcome.result.ok()) confirm();
  co_return outcome;
}

Task<Outcome> Actor::exchange(const WrittenRequest& request) {
  const std::string api(request.api->name);
  const std::size_t index = history_ == nullptr ? 0 : history_->exchanges.size();
  if (history_ != nullptr) {
    history_->exchanges.push_back(
        {api, kafka::trace_text(request.body.table(), request.body.object(), request.version), "",
         ++history_->last});
  }
  Outcome outcome;
  outcome.result = co_await admin_->send(request, outcome.response);
  if (history_ == nullptr) co_return outcome;
  History::Exchange& noted = history_->exchanges[index];
  noted.response = outcome.response;
  noted.ended = ++history_->last;
  if (admin_->has_reached_leader()) noted.led.emplace(request.topic, request.partition);
  co_return outcome;
}

void Actor::note_transaction() {
  if (history_ == nullptr) return;
  history_->transactions.emplace_back();
  transaction_ = static_cast<std::uint32_t>(history_->transactions.size());
  if (producer_ != nullptr)
    history_->epochs[transaction_] = {self_, producer_->producer_id(), producer_->epoch(),
                                      producer_->uses_version_2()};
}

Task<Outcome> Actor::end_transaction(bool commit) {
  const std::uint32_t transaction = history_ == nullptr ? 0 : transaction_;
  // Once it is not known what became of a commit, no later answer tells.
  const bool doubtful = transaction != 0 && history_->transactions[transaction - 1].fate == Fate::unknown;
  if (transaction != 0 && commit && !doubtful)
    history_->transactions[transaction - 1] = {Fate::unknown, ++history_->last};
  Outcome outcome;
  if (producer_ != nullptr) {
    History::ProducerEpoch* const noted = transaction == 0 ? nullptr : &history_->epochs[transaction];
    if (noted != nullptr && !commit && noted->abort_asked == 0) noted->abort_asked = ++history_->last;
    outcome.result = co_await producer_->end_transaction(commit);
    if (noted != nullptr && outcome.result.ok()) {
      noted->ended = ++history_->last;
      noted->next_epoch = producer_->epoch();
    }
  } else {
    outcome.result = co_await pulsar_->end_transaction(commit);
  }
  if (outcome.result.ok() || producer_ == nullptr || producer_->useless()) transaction_ = 0;
  if (transaction == 0 || !commit) co_return outcome;
  Fate& fate = history_->transactions[transaction - 1].fate;
  if (outcome.result.ok()) {
    fate = Fate::done;
    history_->transactions[transaction - 1].confirmed = ++history_->last;
  } else if (!outcome.result.unknown && !doubtful) {
    fate = Fate::refused;
  }
  co_return outcome;
}

Task<Outcome> Actor::commit() {
  const std::size_t first = history_ == nullptr ? 0 : history_->commits.size();
  if (history_ != nullptr && !history_->clients[self_].group.empty()) {
    for (const auto& [partition, position] : consumer_->positions()) {
      if (position >= 0) history_->commits.push_back({self_, partition, position});
    }
  }
  const std::size_t last = history_ == nullptr ? 0 : history_->commits.size();
  for (std::size_t i = first; i < last; ++i) history_->commits[i].begun = ++history_->last;
  std::vector<std::size_t> writes;
  for (const auto& [partition, position] : consumer_->positions()) {
    if (history_ == nullptr || position < 0) continue;
    // A consumer outside the group sets its offsets as an operator's tool does.
    if (history_->clients[self_].group.empty())
      note_leap(options_.consumer->member.group, partition, position);
    writes.push_back(history_->offset_writes.size());
    history_->offset_writes.push_back(
        {options_.consumer->member.group,
         {.client = self_, .place = partition, .offset = position, .begun = ++history_->last}});
  }
  Outcome outcome;
  outcome.result = co_await consumer_->commit();
  for (const std::size_t index : writes) note_offset_result(index, outcome.result);
  for (std::size_t i = first; i < last; ++i) {
    History::Commit& commit = history_->commits[i];
    if (!outcome.result.unknown) commit.fate = outcome.result.ok() ? Fate::done : Fate::refused;
    commit.comes_late = outcome.result.comes_late;
    commit.ended = ++history_->last;
  }
  co_return outcome;
}

// A refusal may follow an attempt that was written, so no failure is certain.
void Actor::note_offset_result(std::size_t index, const Result& result) {
  History::Commit& commit = history_->offset_writes[index].commit;
  if (result.ok()) commit.fate = Fate::done;
  commit.comes_late = result.comes_late;
  commit.ended = ++history_->last;
}

void Actor::note_leap(const std::string& group, const TopicPartition& partition, std::int64_t offset) {
  if (history_ != nullptr && !group.empty())
    history_->leaps.push_back({group, partition, offset, history_->last});
}

Task<Outcome> Actor::poll(const Operation& operation) {
  if (!operation.batch.topic.empty()) {
    consumer_->assign(TopicPartition(operation.batch.topic, operation.batch.partition));
  }
  Polled polled = co_await consumer_->poll(operation.count, operation.wait_ns);
  for (const auto& [partition, offset] : consumer_->take_leaps()) {
    ++session_;
    if (history_ != nullptr) note_leap(history_->clients[self_].group, partition, offset);
  }
  if (history_ != nullptr) {
    for (const Received& record : polled.records) {
      const std::uint64_t session = session_ + consumer_->round();
      const History::Place place(record.topic, record.partition);
      history_->reads.push_back({self_, session, place, record.offset, record.value.value_or(""),
                                 ++history_->last, record.contents(), record.fetch_offset,
                                 record.leader_epoch});
    }
  }
  Outcome outcome;
  outcome.result = polled.result;
  outcome.records = std::move(polled.records);
  co_return outcome;
}

}  // namespace wt::clients
