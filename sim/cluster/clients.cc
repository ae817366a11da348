#include "sim/cluster/clients.h"

#include <utility>

#include "sim/clients/actor.h"
#include "sim/cluster/client_orders.h"
#include "sim/cluster/json_fields.h"
#include "sim/pulsar/topics/addresses.h"

namespace wt::cluster {

using clients::Job;
using clients::Operation;
using clients::Outcome;

namespace {

json::value text_or_null(const std::optional<std::string>& text) {
  if (!text) return nullptr;
  return json::value(json::string(text->data(), text->size()));
}

std::string_view why_not(const Job& job, const clients::Result& result) {
  if (job.operations.front().kind != Operation::Kind::request)
    return result.unknown ? "The client gave up; whether it was carried out is not known."
                          : "The client was refused.";
  if (result.unknown)
    return "No answer came in time, or the connection ended, as it does for a version that the broker does "
           "not offer.";
  if (result.error == kafka::ErrorCode::kBrokerNotAvailable)
    return "There is no such broker, leader or coordinator, or it takes no connection.";
  return "Only a kafka_admin sends requests, and in no program.";
}

std::string answer_of(const Job& job, const Outcome& outcome) {
  if (!outcome.result.ok()) {
    const std::string_view name = outcome.result.pulsar_error.empty()
                                      ? kafka::error_name(outcome.result.error)
                                      : outcome.result.pulsar_error;
    return error_answer(name, why_not(job, outcome.result));
  }
  json::object fields;
  if (job.program) {
    fields["failures"] = outcome.failures;
    return ok_answer(fields);
  }
  const Operation::Kind kind = job.operations.front().kind;
  if (kind == Operation::Kind::request) fields["response"] = parse_answer(outcome.response);
  if (outcome.entry) fields["entry"] = *outcome.entry;
  if (kind == Operation::Kind::send && !outcome.entry) fields["base_offset"] = outcome.base_offset;
  if (kind == Operation::Kind::poll) {
    json::array records;
    for (const clients::Received& record : outcome.records) {
      json::object item;
      item["topic"] = record.topic;
      item["partition"] = record.partition;
      if (record.entry < 0) {
        item["offset"] = record.offset;
      } else {
        item["entry"] = record.entry;
        item["batch_index"] = record.batch_index;
        item["redelivery_count"] = record.redelivery_count;
      }
      item["key"] = text_or_null(record.key);
      item["value"] = text_or_null(record.value);
      records.emplace_back(std::move(item));
    }
    fields["count"] = records.size();
    fields["records"] = std::move(records);
  }
  return ok_answer(fields);
}

std::string no_client(const std::string& name) {
  return error_answer("not_found", "There is no client '" + name + "'.");
}

}  // namespace

// The words that are about clients themselves.
struct ClientWords {
  using Run = std::string (*)(Clients& all, Fields& fields);

  static std::string add_client(Clients& all, Fields& fields) {
    const clients::ActorOptions options = read_client(fields);
    if (!fields.ok()) return error_answer("invalid_argument", fields.error());
    if (options.topic() != nullptr && !all.cluster_.options().pulsar)
      return error_answer("invalid_argument",
                          "The brokers of this cluster have no port for Pulsar's clients.");
    if (all.clients_.count(options.name) != 0)
      return error_answer("already_exists", "There is a client '" + options.name + "'.");
    const clients::Surroundings around = all.surroundings(options.name);
    Process& process = all.cluster_.kernel().create_process("client-" + options.name);
    Clients::Client& client = all.clients_[options.name];
    client.process = process.id();
    client.actor = &process.emplace<clients::Actor>(process, around, options, all.history_);
    if (options.topic() != nullptr || (options.producer && !options.producer->transactional_id.empty())) {
      Job job;
      job.operations.emplace_back().kind = Operation::Kind::initialise;
      return all.begin(options.name, std::move(job));
    }
    all.cluster_.kernel().run_ready();
    return ok_answer();
  }

  static const std::string* topic_of(const Clients& all, const std::string& name) {
    const auto found = all.clients_.find(name);
    return found == all.clients_.end() ? nullptr : found->second.actor->options().topic();
  }

  static std::string run_program(Clients& all, Fields& fields) {
    const std::string name = fields.text("client");
    Job job = read_program(fields, topic_of(all, name));
    fields.finish();
    if (!fields.ok()) return error_answer("invalid_argument", fields.error());
    if (all.clients_.count(name) == 0) return no_client(name);
    return all.begin(name, std::move(job));
  }

  static std::string on_process(Clients& all, Fields& fields, void (Kernel::*call)(ProcessId)) {
    const std::string name = fields.text("client");
    fields.finish();
    if (!fields.ok()) return error_answer("invalid_argument", fields.error());
    const auto found = all.clients_.find(name);
    if (found == all.clients_.end()) return no_client(name);
    Kernel& kernel = all.cluster_.kernel();
    (kernel.*call)(found->second.process);
    if (kernel.process(found->second.process) == nullptr) {
      for (const std::uint64_t operation : found->second.waiting)
        all.operations_.finish(operation, error_answer("not_found", "The client has died."));
      all.clients_.erase(found);
    }
    kernel.run_ready();
    return ok_answer();
  }
  static std::string pause_client(Clients& all, Fields& fields) {
    return on_process(all, fields, &Kernel::pause);
  }
  static std::string resume_client(Clients& all, Fields& fields) {
    return on_process(all, fields, &Kernel::resume);
  }
  static std::string remove_client(Clients& all, Fields& fields) {
    return on_process(all, fields, &Kernel::kill);
  }

  static Run find(std::string_view name) {
    if (name == "add_client") return &add_client;
    if (name == "remove_client") return &remove_client;
    if (name == "pause_client") return &pause_client;
    if (name == "resume_client") return &resume_client;
    if (name == "run_program") return &run_program;
    return nullptr;
  }
};

bool Clients::knows(std::string_view command) {
  return ClientWords::find(command) != nullptr || kind_named(command);
}

std::string Clients::execute(const std::string& word, Fields& fields) {
  if (const ClientWords::Run run = ClientWords::find(word)) return run(*this, fields);
  const std::optional<Operation::Kind> known = kind_named(word);
  if (!known) return error_answer("invalid_argument", "There is no command '" + word + "'.");
  const std::string name = fields.text("client");
  Job job;
  job.operations.push_back(read_operation(*known, fields, ClientWords::topic_of(*this, name)));
  fields.finish();
  if (!fields.ok()) return error_answer("invalid_argument", fields.error());
  if (clients_.count(name) == 0) return no_client(name);
  return begin(name, std::move(job));
}

// Each client has a node of its own, so that its links can be cut.
clients::Surroundings Clients::surroundings(const std::string& name) {
  NodeId& node = nodes_[name];
  if (node == 0) node = cluster_.links().add_node("client-" + name);
  clients::Surroundings surroundings;
  surroundings.streams = &cluster_.streams();
  surroundings.node = node;
  surroundings.brokers = cluster_.broker_ids();
  surroundings.node_of = [this](std::int32_t broker) {
    return cluster_.has_broker(broker) ? cluster_.broker_node(broker) : NodeId{0};
  };
  surroundings.node_at = [this](const std::string& url) {
    for (const std::int32_t id : cluster_.broker_ids()) {
      const broker::Broker* const broker = cluster_.broker(id);
      if (broker != nullptr &&
          pulsar::pulsar_url(broker->image(), id, cluster_.options().security.tls()) == url)
        return cluster_.broker_node(id);
    }
    return NodeId{0};
  };
  return surroundings;
}

std::string Clients::begin(const std::string& name, Job job) {
  const std::uint64_t operation = operations_.begin();
  Client& client = clients_.at(name);
  client.waiting.insert(operation);
  client.actor->add(std::move(job), [this, name, operation](const Job& done, const Outcome& outcome) {
    clients_.at(name).waiting.erase(operation);
    operations_.finish(operation, answer_of(done, outcome));
  });
  return operations_.settle(operation);
}

std::string Clients::list(Fields& fields) const {
  fields.finish();
  if (!fields.ok()) return error_answer("invalid_argument", fields.error());
  json::array all;
  for (const auto& [name, client] : clients_) {
    json::object item;
    item["name"] = name;
    item["waiting"] = client.waiting.size();
    all.emplace_back(std::move(item));
  }
  json::object out;
  out["clients"] = std::move(all);
  return ok_answer(out);
}

std::string Clients::describe(Fields& fields) const {
  const std::string name = fields.text("client");
  fields.finish();
  if (!fields.ok()) return error_answer("invalid_argument", fields.error());
  const auto found = clients_.find(name);
  if (found == clients_.end()) return no_client(name);
  json::object out;
  out["waiting"] = found->second.waiting.size();
  const clients::KafkaConsumer* consumer = found->second.actor->consumer();
  if (consumer != nullptr && consumer->member() != nullptr) {
    const clients::GroupMember& member = *consumer->member();
    out["member_id"] = member.id();
    out["generation"] = member.generation();
    json::array partitions;
    for (const auto& [topic, partition] : member.partitions()) {
      json::object item;
      item["topic"] = topic;
      item["partition"] = partition;
      partitions.emplace_back(std::move(item));
    }
    out["count"] = partitions.size();
    out["partitions"] = std::move(partitions);
  }
  return ok_answer(out);
}

}  // namespace wt::cluster
