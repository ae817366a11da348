// Tells the instances of real Pulsar clients apart, and turns their commands into actions.
#include <algorithm>
#include <array>

#include "harness/replay/convert/draft.h"
#include "sim/formats/text/utf8.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/pulsar/handlers/outcomes.h"
#include "sim/pulsar/handlers/response_faults.h"
#include "sim/pulsar/schemas/types.h"
#include "sim/pulsar/wire/commands_connect.h"
#include "sim/pulsar/wire/commands_consume.h"
#include "sim/pulsar/wire/commands_publish.h"
#include "sim/pulsar/wire/commands_schema.h"
#include "sim/pulsar/wire/commands_transaction.h"
#include "sim/traffic/pulsar_commands.h"

namespace wt::harness::convert {
namespace {

using pulsar::CommandSubject;
using pulsar::CommandType;
using wt::traffic::command_in;
using wt::traffic::has_bit;

// A simulated client gives up at these, whereas it retries the other errors.
bool ends_start(pulsar::ServerError error) {
  using pulsar::ServerError;
  constexpr std::array kErrors = {
      ServerError::producer_fenced, ServerError::producer_busy,
      ServerError::consumer_busy,   ServerError::incompatible_schema,
      ServerError::not_allowed,     ServerError::topic_terminated,
      ServerError::topic_not_found, ServerError::producer_blocked_quota_exception};
  return std::ranges::count(kErrors, error) > 0;
}

class PulsarClients final : public Observer {
 public:
  explicit PulsarClients(Draft& draft) : draft_(draft) {}

  void on_pulsar_arrival(const events::PulsarArrival& event) override {
    const CommandSubject& subject = event.subject;
    const pulsar::Frame& frame = event.frame;
    const ConnectionId connection = subject.connection;
    if (!draft_.is_real(connection)) return;
    const auto type = static_cast<CommandType>(frame.type);
    if (const auto producer = command_in<pulsar::CommandProducer>(frame)) {
      ask_to_produce(subject, *producer);
    } else if (const auto subscribe = command_in<pulsar::CommandSubscribe>(frame)) {
      ask_to_consume(subject, *subscribe);
    } else if (const auto schema = command_in<pulsar::CommandGetOrCreateSchema>(frame)) {
      ask_for_schema(subject, *schema);
    } else if (const auto send = wt::traffic::send_in(frame)) {
      begin_send(connection, *send, frame);
    } else if (const auto ack = command_in<pulsar::CommandAck>(frame)) {
      acknowledge(connection, *ack);
    } else if (const auto again = command_in<pulsar::CommandRedeliverUnacknowledgedMessages>(frame)) {
      ask_again(connection, *again);
    } else if (const auto begin = command_in<pulsar::CommandNewTxn>(frame)) {
      transaction_timeout_ms_ = begin->txn_ttl_millis;
    } else if (const auto end = wt::traffic::transaction_end_in(frame)) {
      begin_end({connection, subject.command.request_id.value_or(0)}, *end);
    } else if (type == CommandType::seek || type == CommandType::unsubscribe) {
      draft_.note_untranslated(std::string(pulsar::find_command(frame.type)->name) +
                               " commands are left out.");
    } else if (const auto closed = unlink(connection, frame)) {
      draft_.leave(*closed);
    }
  }

  void on_pulsar_response(const events::PulsarResponse& event) override {
    const std::uint64_t connection = event.connection;
    if (!draft_.is_real(connection)) return;
    const std::optional<pulsar::Frame> frame = wt::traffic::frame_in(event);
    if (!frame) return;
    if (const auto ready = command_in<pulsar::CommandProducerSuccess>(*frame)) {
      if (ready->producer_ready) start(connection, ready->request_id, producers_, ready->topic_epoch);
    } else if (const auto success = command_in<pulsar::CommandSuccess>(*frame)) {
      start(connection, success->request_id, consumers_);
    } else if (const auto error = command_in<pulsar::CommandError>(*frame)) {
      if (const auto asked = openings_.extract({connection, error->request_id}))
        return refuse_start(asked.mapped(), error->error);
      see_refusal(*frame);
    } else if (const auto schema = command_in<pulsar::CommandGetOrCreateSchemaResponse>(*frame)) {
      add_schema(connection, *schema);
    } else if (const auto outcome = wt::traffic::outcome_in(*frame)) {
      end_send(connection, *outcome);
    } else if (const auto message = command_in<pulsar::CommandMessage>(*frame)) {
      add_poll(connection, *message, *frame);
    } else if (const auto ended = command_in<pulsar::CommandEndTxnResponse>(*frame)) {
      while (const auto end = ends_.extract({connection, ended->request_id}))
        ended->error ? draft_.refuse(end.mapped(), pulsar::server_error_name(*ended->error))
                     : draft_.confirm(end.mapped());
    } else {
      unlink(connection, *frame);
      see_refusal(*frame);
    }
  }

 private:
  using Id = std::pair<ConnectionId, std::uint64_t>;  // Of a request, a producer or a consumer.
  // A real client has one producer or consumer for each partition.
  struct Link {
    std::size_t client = 0;
    Place place{};
    // By ledger and entry, and by batch index.
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::map<std::size_t, Record>> unacknowledged{};
  };
  struct Opening {
    Client client;
    Place place;
    std::uint64_t id = 0;
    std::optional<std::uint64_t>
        topic_epoch{};  // That of an exclusive producer that has been attached before.
  };

  void see_refusal(const pulsar::Frame& frame) {
    using enum pulsar::ServerError;
    // Clients ask whether a topic or a schema exists, and retry while a topic moves.
    constexpr std::array kRoutine = {service_not_ready,  topic_not_found,       subscription_not_found,
                                     consumer_not_found, coordinator_not_found, transaction_not_found};
    if (!pulsar::is_response(static_cast<CommandType>(frame.type))) return;
    if (const auto refusal = pulsar::refusal_in(frame);
        refusal && std::ranges::count(kRoutine, refusal->error) == 0)
      draft_.see_untranslated_refusal("a Pulsar command", pulsar::server_error_name(refusal->error));
  }

  // Returns them by their index in the batch.
  std::map<std::size_t, Record> messages_in(const pulsar::Frame& frame, const Place& place) {
    const auto entry = wt::traffic::entry_in(frame.message);
    if (!entry) return {};
    const formats::MessageMetadata& metadata = entry->metadata;
    if (metadata.deliver_at_time)
      draft_.note_untranslated("Delayed Pulsar messages are sent without their delay.");
    if (metadata.chunk_id || !metadata.encryption_keys.empty()) {
      draft_.note_untranslated("Chunked and encrypted Pulsar messages are left out.");
      return {};
    }
    return wt::traffic::messages_in(*entry, place);
  }

  void take_schema(const pulsar::Schema& schema, Client& client) {
    if (schema.type == pulsar::SchemaType::none) return;
    const std::string_view type = pulsar::schema_type_name(schema.type);
    const std::string_view definition = schema.schema_data.text();
    if (type.empty() || schema.type == pulsar::SchemaType::key_value || !is_utf8(definition))
      return draft_.note_untranslated(
          "A Pulsar client whose schema is KEY_VALUE or not text sends and receives the same bytes without "
          "it.");
    json::object& fields = client.options["schema"].emplace_object();
    fields["type"] = cluster::json_view(type);
    if (!definition.empty()) fields["definition"] = cluster::json_view(definition);
    if (client.kind == "pulsar_consumer") draft_.see_consumer_schema();
  }
  // A simulated producer has one schema, so the schema of a single message is registered by one of its own.
  void ask_for_schema(const CommandSubject& subject, const pulsar::CommandGetOrCreateSchema& command) {
    Client client{"schema", "pulsar_producer", {{"topic", subject.topic}}};
    take_schema(command.schema, client);
    if (client.options.contains("schema"))
      openings_[{subject.connection, command.request_id}] = {std::move(client), {subject.topic, 0}};
  }
  void add_schema(ConnectionId connection, const pulsar::CommandGetOrCreateSchemaResponse& response) {
    const auto asked = openings_.extract({connection, response.request_id});
    if (!asked) return;
    if (response.error) return refuse_start(asked.mapped(), *response.error);
    draft_.note_untranslated("Each Pulsar message is sent with the schema of its producer.");
    const std::size_t client = draft_.add_client(asked.mapped().client);
    draft_.add({.kind = Action::Kind::start, .client = client});
    draft_.add({.kind = Action::Kind::leave, .client = client});
  }

  template <class Command>
  void ask(const CommandSubject& subject, const Command& command, std::uint64_t id, Client client) {
    if (command.schema) take_schema(*command.schema, client);
    client.options["topic"] = subject.topic;
    openings_[{subject.connection, command.request_id}] = {
        std::move(client), {subject.topic, std::max(subject.partition, 0)}, id};
  }
  void ask_to_produce(const CommandSubject& subject, const pulsar::CommandProducer& command) {
    constexpr std::array<const char*, 4> kModes = {"Shared", "Exclusive", "WaitForExclusive",
                                                   "ExclusiveWithFencing"};
    Client client{command.user_provided_producer_name ? command.producer_name.value_or("") : "",
                  "pulsar_producer"};
    if (client.name.empty()) client.name = "producer";
    const auto mode = static_cast<std::size_t>(command.producer_access_mode);
    if (mode > 0 && mode < kModes.size()) client.options["access_mode"] = kModes[mode];
    ask(subject, command, command.producer_id, std::move(client));
    openings_[{subject.connection, command.request_id}].topic_epoch = command.topic_epoch;
  }
  // The names of consumers decide which one is active, and who gets which key.
  void ask_to_consume(const CommandSubject& subject, const pulsar::CommandSubscribe& command) {
    constexpr std::array<const char*, 4> kTypes = {"Exclusive", "Shared", "Failover", "Key_Shared"};
    if (!command.durable) return draft_.note_untranslated("Pulsar readers are left out.");
    Client client{command.subscription, "pulsar_consumer", {{"subscription", command.subscription}}};
    const auto type = static_cast<std::size_t>(command.sub_type);
    if (type > 0 && type < kTypes.size()) client.options["type"] = kTypes[type];
    if (!command.consumer_name.value_or("").empty()) client.name = *command.consumer_name;
    if (command.initial_position == pulsar::InitialPosition::latest)
      client.options["initial_position"] = "latest";
    if (command.read_compacted) client.options["read_compacted"] = true;
    ask(subject, command, command.consumer_id, std::move(client));
  }
  // A link belongs to the latest such client, unless that one is gone or has the partition already.
  void start(ConnectionId connection, std::uint64_t request, std::map<Id, Link>& links,
             std::optional<std::uint64_t> topic_epoch = std::nullopt) {
    const auto asked = openings_.extract({connection, request});
    if (!asked) return;
    const Opening& opening = asked.mapped();
    draft_.catch_up();
    std::erase_if(links, [this](const auto& link) { return !draft_.is_open(link.first.first); });
    const auto latest = latest_.try_emplace(json::serialize(opening.client.options) + opening.client.name);
    std::size_t& client = latest.first->second;
    const auto is_same = [&](const auto& link) {
      return link.second.client == client && link.second.place == opening.place;
    };
    if (latest.second || !draft_.is_connected(client) || std::ranges::any_of(links, is_same)) {
      client = draft_.add_client(opening.client);
      if (&links == &consumers_ || opening.client.options.contains("access_mode") ||
          opening.client.options.contains("schema"))
        draft_.add({.kind = Action::Kind::start, .client = client});
    }
    // After a change of policy, the same client may be refused anew.
    refused_.erase(latest.first->first + pulsar::server_error_name(pulsar::ServerError::incompatible_schema));
    draft_.see(client, connection);
    if (topic_epoch && opening.client.options.contains("access_mode"))
      holders_[{opening.place, *topic_epoch}] = client;
    links[{connection, opening.id}] = {client, opening.place};
  }
  void refuse_start(const Opening& opening, pulsar::ServerError error) {
    const std::string name = pulsar::server_error_name(error);
    const std::string identity = json::serialize(opening.client.options) + opening.client.name;
    if (!ends_start(error))
      return draft_.note_untranslated("The error " + name + " at the start of " + opening.client.name +
                                      " is left out.");
    // Clients ask again and again, and for each partition.
    if (!refused_.insert(identity + name).second) return;
    const auto known = latest_.find(identity);
    if (!opening.topic_epoch || known == latest_.end())
      return draft_.add_refused({.kind = Action::Kind::start, .client = draft_.add_client(opening.client)},
                                name);
    const auto holder = holders_.find({opening.place, *opening.topic_epoch});
    // A producer that comes back and is refused fails its sends without any command.
    draft_.add_refused({.kind = Action::Kind::send,
                        .client = holder == holders_.end() ? known->second : holder->second,
                        .records = {{.place = opening.place, .value = kUnsentValue}},
                        .place = opening.place},
                       name);
  }
  // Either side can close a link. Returns its client if it was the last one.
  std::optional<std::size_t> unlink(ConnectionId connection, const pulsar::Frame& frame) {
    const auto producer = command_in<pulsar::CommandCloseProducer>(frame);
    const auto consumer = command_in<pulsar::CommandCloseConsumer>(frame);
    if (!producer && !consumer) return std::nullopt;
    std::map<Id, Link>& links = producer ? producers_ : consumers_;
    const auto closed = links.extract({connection, producer ? producer->producer_id : consumer->consumer_id});
    const auto is_sibling = [&closed](const auto& link) {
      return link.second.client == closed.mapped().client;
    };
    if (!closed || std::ranges::any_of(links, is_sibling)) return std::nullopt;
    return closed.mapped().client;
  }

  std::string join_transaction(const std::string& id, std::size_t client) {
    if (id.empty()) return "";
    draft_.client(client).options["transaction_timeout_ms"] = transaction_timeout_ms_;
    participants_[id].insert(client);
    if (participants_[id].size() > 1)
      draft_.note_untranslated(
          "A Pulsar transaction of several producers and consumers becomes one for each of them.");
    return id;
  }
  void begin_end(const Id& request, const wt::traffic::TransactionEnd& asked) {
    for (const std::size_t client : participants_[asked.transaction]) {
      Action end{.kind = Action::Kind::end_transaction, .client = client, .transaction = asked.transaction};
      end.call["do"] = asked.commits ? "commit_transaction" : "abort_transaction";
      ends_.emplace(request, draft_.begin(std::move(end), request.first));
    }
  }
  void begin_send(ConnectionId connection, const wt::traffic::PulsarSend& sent, const pulsar::Frame& frame) {
    const auto link = producers_.find({connection, sent.id.first});
    if (link == producers_.end()) return;
    Action send{.kind = Action::Kind::send,
                .client = link->second.client,
                .place = link->second.place,
                .transaction = join_transaction(sent.transaction, link->second.client)};
    for (auto& [index, record] : messages_in(frame, send.place)) send.records.push_back(std::move(record));
    if (!send.records.empty())
      sends_.emplace(std::pair(connection, sent.id), draft_.begin(std::move(send), connection));
  }
  void end_send(ConnectionId connection, const wt::traffic::PulsarOutcome& outcome) {
    const auto send = extract_oldest(sends_, {connection, outcome.id});
    if (!send) return;
    if (outcome.error) return draft_.refuse(send.mapped(), pulsar::server_error_name(*outcome.error));
    outcome.is_duplicate ? draft_.refuse(send.mapped(), "") : draft_.confirm(send.mapped());
  }
  void add_poll(ConnectionId connection, const pulsar::CommandMessage& command, const pulsar::Frame& frame) {
    const auto link = consumers_.find({connection, command.consumer_id});
    if (link == consumers_.end()) return;
    const std::pair entry(command.message_id.ledger_id, command.message_id.entry_id);
    Action poll{.kind = Action::Kind::poll, .client = link->second.client, .place = link->second.place};
    for (const auto& [i, record] : messages_in(frame, poll.place)) {
      if (command.ack_set.empty() || has_bit(command.ack_set, i))
        poll.records.push_back(link->second.unacknowledged[entry][i] = record);
    }
    if (!poll.records.empty()) draft_.add(std::move(poll));
  }
  // Moves the messages that the id covers to `out`.
  static void take(Link& link, const pulsar::MessageId& id, bool is_cumulative, Records& out) {
    auto& entries = link.unacknowledged;
    const std::pair entry(id.ledger_id, id.entry_id);
    for (auto at = is_cumulative ? entries.begin() : entries.lower_bound(entry);
         at != entries.end() && at->first <= entry;) {
      std::erase_if(at->second, [&](const auto& message) {
        if (at->first == entry && has_bit(id.ack_set, message.first)) return false;
        out.push_back(message.second);
        return true;
      });
      at = at->second.empty() ? entries.erase(at) : std::next(at);
    }
  }
  void acknowledge(ConnectionId connection, const pulsar::CommandAck& command) {
    const auto link = consumers_.find({connection, command.consumer_id});
    if (link == consumers_.end()) return;
    const std::string transaction = command.txnid_most_bits ? pulsar::txn_id_of(command).text() : "";
    Action ack{.kind = Action::Kind::acknowledge,
               .client = link->second.client,
               .call = {{"do", "acknowledge"}},
               .transaction = join_transaction(transaction, link->second.client)};
    for (const pulsar::MessageId& id : command.message_id)
      take(link->second, id, command.ack_type == pulsar::AckType::cumulative, ack.records);
    if (!ack.records.empty()) draft_.add(std::move(ack));
  }
  void ask_again(ConnectionId connection, const pulsar::CommandRedeliverUnacknowledgedMessages& command) {
    const auto link = consumers_.find({connection, command.consumer_id});
    if (link == consumers_.end()) return;
    Action nack{.kind = Action::Kind::acknowledge,
                .client = link->second.client,
                .call = {{"do", "negative_acknowledge"}}};
    pulsar::MessageId last;
    last.ledger_id = UINT64_MAX;
    if (command.message_ids.empty()) take(link->second, last, true, nack.records);
    for (const pulsar::MessageId& id : command.message_ids) take(link->second, id, false, nack.records);
    if (!nack.records.empty()) draft_.add(std::move(nack));
  }

  Draft& draft_;
  // Only the topic epoch tells a zombie from a successor with its name.
  std::map<std::pair<Place, std::uint64_t>, std::size_t> holders_;
  std::map<Id, Opening> openings_;
  std::map<Id, Link> producers_;
  std::map<Id, Link> consumers_;
  std::map<std::string, std::size_t> latest_;  // By options and name.
  std::multimap<std::pair<ConnectionId, wt::traffic::SendId>, ActionRef> sends_;
  std::set<std::string> refused_;  // By options, name and error.
  std::multimap<Id, ActionRef> ends_;
  std::map<std::string, std::set<std::size_t>> participants_;  // By transaction.
  std::uint64_t transaction_timeout_ms_ = 0;                   // Of the latest transaction.
  Observation observation_{draft_.cluster().kernel().observers(), *this};
};

}  // namespace

std::unique_ptr<Observer> watch_pulsar_clients(Draft& draft) {
  return std::make_unique<PulsarClients>(draft);
}

}  // namespace wt::harness::convert
