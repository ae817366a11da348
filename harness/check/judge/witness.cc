#include "harness/check/judge/witness.h"

#include <algorithm>

#include "harness/check/history/history_removals.h"
#include "harness/core/journal/json_access.h"
#include "sim/broker/settings.h"
#include "sim/cluster/commands/record_schema.h"
#include "sim/cluster/share_groups.h"
#include "sim/controller/names.h"

namespace wt::harness::scenario {

using clients::Fate;
using clients::History;
using cluster::json::object;
using cluster::json::value;

using json_access::bytes_at;
using json_access::member;
using json_access::optional_text;
using json_access::text_at;

namespace {

constexpr std::string_view kUncleanKey = "unclean.leader.election.enable";

std::string topic_at(const object& from, const char* field) {
  return controller::kafka_topic_name(text_at(from, field));
}

// The topics that the body of a Produce or a DeleteTopics names.
void add_topics(const value& part, bool is_name, std::set<std::string>& out) {
  if (part.is_string() && is_name) out.emplace(cluster::view(part.get_string()));
  if (part.is_array()) {
    for (const value& item : part.get_array()) add_topics(item, is_name, out);
  }
  if (!part.is_object()) return;
  for (const auto& field : part.get_object())
    add_topics(field.value(), field.key() == "name" || field.key() == "topicNames", out);
}

// Returns the bytes that `write_records` makes of the key or the value of a record, as readers will see them.
std::optional<std::string> written_part(const object& record, const std::string& part,
                                        const std::string& topic, cluster::commands::RecordCodecs& codecs) {
  const std::optional<std::string> json = optional_text(member(record, part + "_json"));
  if (!json) return bytes_at(record, part);
  const value& schema = member(record, part == "key" ? "key_schema" : "schema");
  const cluster::commands::SchemaChoice choice{
      optional_text(member(schema, "subject")),
      json_access::optional_number<std::int32_t>(member(schema, "version")),
      optional_text(member(schema, "message"))};
  // What cannot be encoded has not been written.
  return codecs.encode(topic, part, choice, *json).value_or("");
}

// Returns nothing for headers whose order or bytes only the command knows.
std::optional<History::Contents> written_contents(const object& record, const History::Write& write) {
  if (record.contains("headers")) return std::nullopt;
  History::Contents contents{
      write.key, write.tombstone, {}, json_access::number_at(record, "timestamp_ms", -1)};
  for (const value& header : json_access::items(member(record, "header_list"))) {
    if (!member(header, "value").is_string() && !member(header, "value").is_null()) return std::nullopt;
    contents.headers.emplace_back(text_at(header, "name"), bytes_at(header, "value"));
  }
  return contents;
}

}  // namespace

void add_topics_changed_by(const object& request, std::set<std::string>& out) {
  const std::optional<std::string> api = optional_text(member(request, "api"));
  if (api != "Produce" && api != "DeleteTopics") return;
  if (request.contains("topic")) out.insert(topic_at(request, "topic"));
  const StatusOr<object> body = cluster::parse_object(optional_text(member(request, "body")).value_or("{}"));
  if (body.ok()) add_topics(*body, false, out);
}

bool compacts(const object& call) {
  const value* const configs = call.if_contains("configs");
  if (configs == nullptr || !configs->is_object()) return false;
  const std::optional<std::string> policy = optional_text(member(configs->get_object(), "cleanup.policy"));
  return policy && policy->find("compact") != std::string::npos;
}

void note_cleaners(const cluster::Cluster& cluster, History::Moment now, clients::Audit& audit) {
  const controller::ImagePtr image = cluster.image();
  if (image == nullptr) return;
  const std::vector<std::int32_t> brokers = cluster.broker_ids();
  image->for_each_topic([&](const controller::TopicState& topic) {
    clients::Audit::Cleaner& cleaner = audit.cleaners[topic.name];
    for (const std::int32_t broker : brokers) {
      const broker::PartitionSettings settings = broker::partition_settings(*image, topic, broker);
      if (settings.compacted) audit.compacted.insert(topic.name);
      const std::int64_t retention_ms = settings.cleaning.delete_retention_ms;
      cleaner.delete_retention_ms =
          std::min(cleaner.delete_retention_ms.value_or(retention_ms), retention_ms);
    }
    if (!audit.compacted.contains(topic.name)) cleaner.idle_until = now;
  });
}

void Witness::see_call(const object& call, const cluster::Cluster& cluster) {
  const std::string word = text_at(call, "do");
  std::set<std::string> changed;
  if (word == "delete_topic") changed.insert(topic_at(call, "name"));
  if (word == "request") add_topics_changed_by(call, changed);
  const controller::ImagePtr image = cluster.image();
  for (const std::string& name : changed) {
    const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(name);
    if (!known_.deleted.insert(name).second || topic == nullptr) continue;
    topic_ids_[name] = topic->topic_id;
    known_.present_since[name] = 0;
  }
  see_unclean(call);
  settings_.see(call, cluster);
  retention_.see(call, cluster);
}

void Witness::see_unclean(const object& call) {
  const std::string word = text_at(call, "do");
  if (json_access::flag_at(call, "unclean")) unclean_topics_.insert(topic_at(call, "topic"));
  if (json_access::Members(member(call, "configs")).find(kUncleanKey) != nullptr)
    unclean_topics_.insert(text_at(call, "type") != "broker" ? topic_at(call, "name") : "");
  const bool names_the_config = text_at(call, "body").find(kUncleanKey) != std::string::npos;
  if (word == "request" && (names_the_config || text_at(call, "api") == "ElectLeaders"))
    unclean_topics_.insert("");
}

void Witness::look(cluster::Cluster& cluster) {
  if (cluster.options().static_configs.contains(std::string(kUncleanKey))) unclean_topics_.insert("");
  look_at_topics(cluster);
  look_at_share_groups(cluster);
  retention_.look(cluster, history_.last);
}

void Witness::look_at_the_end(cluster::Cluster& cluster) {
  look_at_topics(cluster);
  settings_.look(cluster);
  retention_.look_at_logs(cluster, history_.last);
}

// A broker that has not heard of a deletion acknowledges records for the former topic, as it does in Kafka.
void Witness::look_at_topics(const cluster::Cluster& cluster) {
  const controller::ImagePtr image = cluster.image();
  for (const std::string& name : known_.deleted) {
    const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(name);
    const Uuid id = topic == nullptr ? Uuid() : topic->topic_id;
    if (std::exchange(topic_ids_[name], id) != id) known_.present_since.erase(name);
    const auto knows_it = [&](std::int32_t broker) {
      return cluster.broker(broker) == nullptr ||
             cluster.broker(broker)->follower().image()->topic(id) != nullptr;
    };
    if (topic != nullptr && std::ranges::all_of(cluster.broker_ids(), knows_it))
      known_.present_since.try_emplace(name, history_.last);
  }
}

void Witness::look_at_share_groups(const cluster::Cluster& cluster) {
  std::set<std::string> groups;
  for (const History::Client& client : history_.clients) {
    if (client.share && !client.share->group.empty()) groups.insert(client.share->group);
  }
  for (const std::string& group : groups) {
    for (const cluster::SharePartitionView& view : cluster::share_partitions(cluster, group)) {
      known_.share_groups[group].earlier_starts[{view.topic, view.partition}].try_emplace(
          view.stored.start_offset, history_.last);
    }
  }
}

void Witness::see(const object& call, const cluster::Cluster& cluster) {
  see_call(call, cluster);
  for (const value& operation : json_access::items(member(call, "operations"))) {
    if (!operation.is_object()) continue;
    see_call(operation.get_object(), cluster);
    // A program can change a config and change it back between two steps.
    if (text_at(operation, "api").ends_with("AlterConfigs")) retention_.give_up();
  }
  if (text_at(call, "action").starts_with("answer") || call.contains("answers"))
    known_.errors_hide_results = true;
  const std::string point = text_at(call, "point");
  if (!point.empty() &&
      std::string_view("pulsar.command.received").starts_with(point.substr(0, point.find('*'))) &&
      (text_at(call, "action") == "drop_request" || call.contains("answers")))
    known_.commands_lost = true;
  // What it has taken away stays away when the policy changes.
  if (text_at(call, "do") == "set_configs") note_cleaners(cluster, history_.last, known_);
  if (compacts(call)) known_.compacted.insert(topic_at(call, "name"));
}

void Witness::see_result(const object& call, History::Moment begun, const object* answer,
                         cluster::Cluster& cluster) {
  const std::string word = text_at(call, "do");
  if (word == "add_rule" && answer != nullptr)
    forgeries_.see_rule(json_access::number_at<RuleId>(*answer, "rule"));
  if (word == "registry_request" || word == "pulsar_admin_request") {
    const object told = answer == nullptr ? object() : *answer;
    auto& calls = word == "registry_request" ? known_.registry_calls : known_.pulsar_admin_calls;
    calls.push_back(
        {optional_text(member(call, "method")).value_or("GET"), text_at(call, "path"),
         optional_text(member(call, "body")).value_or(cluster::json::serialize(member(call, "body"))),
         json_access::number_at(told, "status"), cluster::json::serialize(member(told, "response")), begun,
         ++history_.last});
  }
  if (word == "write_records") see_written(call, begun, answer, cluster);
  if (answer != nullptr && !answer->contains("error")) retention_.see_success(call, history_.last + 1);
  if (word == "reset" && answer != nullptr && !answer->contains("error"))
    known_.resets.push_back({begun, ++history_.last});
  if (word != "compact_topic") return;
  History::Moment& until = known_.copies_change_until[topic_at(call, "topic")];
  until = std::max(until, answer == nullptr ? clients::kEndOfRun : ++history_.last);
}

void Witness::see_written(const object& call, History::Moment begun, const object* answer,
                          cluster::Cluster& cluster) {
  const value* const records = call.if_contains("records");
  if (records == nullptr) return;
  const value* const places = answer == nullptr ? nullptr : answer->if_contains("records");
  if (!outsider_) {
    outsider_ = static_cast<std::uint32_t>(history_.clients.size());
    history_.clients.push_back({"write_records", false, false, "", {}});
  }
  const std::string topic = topic_at(call, "topic");
  const controller::ImagePtr image = cluster.image();
  cluster::commands::RecordCodecs codecs(cluster);
  const controller::TopicState* const known = image == nullptr ? nullptr : image->topic(topic);
  for (std::size_t i = 0; i < records->as_array().size(); ++i) {
    const object& record = records->as_array()[i].as_object();
    History::Write write;
    write.client = *outsider_;
    write.key = written_part(record, "key", topic, codecs);
    const std::optional<std::string> bytes = written_part(record, "value", topic, codecs);
    write.value = bytes.value_or("");
    write.tombstone = !bytes;
    write.contents = written_contents(record, write);
    write.begun = begun;
    write.ended = ++history_.last;
    if (places != nullptr) {
      const object& place = places->as_array().at(i).as_object();
      write.place = {topic, place.at("partition").to_number<std::int32_t>()};
      write.offset = place.at("offset").to_number<std::int64_t>();
      write.fate = Fate::done;
      history_.writes.push_back(std::move(write));
      continue;
    }
    // Each may be in any partition, or nowhere.
    for (std::int32_t partition = 0; known != nullptr && partition < known->partition_count(); ++partition) {
      write.place = {topic, partition};
      history_.writes.push_back(write);
    }
  }
}

}  // namespace wt::harness::scenario
