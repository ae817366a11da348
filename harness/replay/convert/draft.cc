#include "harness/replay/convert/draft.h"

#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>

#include "harness/core/simulation/broker_lag.h"
#include "harness/replay/convert/causes.h"
#include "harness/replay/convert/loads.h"
#include "sim/cluster/commands/rule_names.h"
#include "sim/cluster/topic_names.h"
#include "sim/controller/names.h"
#include "sim/faults/points.h"
#include "sim/pulsar/topics/topic_properties.h"

namespace wt::harness::convert {
namespace {

Records records_of_send(const json::object& call, const std::string& topic) {
  const auto bytes_of = [&call](const std::string& text) {
    std::string bytes;
    return json_access::flag_at(call, "base64") && absl::Base64Unescape(text, &bytes) ? bytes : text;
  };
  Record record{.place = {topic, number_at<std::int32_t>(call, "partition")}};
  if (member(call, "key").is_string()) record.key = bytes_of(text_at(call, "key"));
  Records records;
  for (const std::string& value : json_access::texts_at(call, "value"))
    records.emplace_back(record).value = bytes_of(value);
  return records;
}

// Returns each held action that was never confirmed, with the later one by which its client has repeated it.
std::vector<std::pair<ActionRef, ActionRef>> retries_of_held(std::list<Action>& actions) {
  using Work = std::tuple<std::optional<std::size_t>, Action::Kind, std::string, Place, std::int64_t,
                          std::vector<Record::Content>>;
  std::map<Work, ActionRef> unconfirmed;
  std::vector<std::pair<ActionRef, ActionRef>> retries;
  for (auto at = actions.begin(); at != actions.end(); ++at) {
    if (at->has_effect ? unconfirmed.empty() : !at->held_by || !at->error.empty()) continue;
    std::vector<Record::Content> contents;
    for (const Record& record : at->records) contents.push_back(record.content());
    Work work(at->client, at->kind, json::serialize(at->call), at->place, at->offset, std::move(contents));
    if (!at->has_effect) {
      unconfirmed.try_emplace(std::move(work), at);
    } else if (const auto held = unconfirmed.extract(work)) {
      retries.emplace_back(held.mapped(), at);
    }
  }
  return retries;
}

}  // namespace

// Simulated clients have other names and make other requests, so such filters and all counts are left out.
json::object rule_for_one_hit(const FaultRule& rule, std::uint64_t hits, FaultAction action) {
  json::object call{
      {"do", "add_rule"}, {"point", rule.point}, {"action", fault_action_name(action)}, {"once", true}};
  if (!rule.topic.empty()) call["topic"] = rule.topic;
  if (!rule.group.empty()) call["group"] = rule.group;
  if (rule.partition) call["partition"] = *rule.partition;
  if (rule.target_broker >= 0) call["target_broker"] = rule.target_broker;
  if (const auto api = cluster::commands::api_name_at(rule.point, rule.api_key.value_or(-1)))
    call[point_speaks(rule.point, FaultProtocol::pulsar) ? "command" : "api"] = *api;
  const FaultStep* const step = hits <= rule.steps.size() ? &rule.steps[hits - 1] : nullptr;
  if (const std::int32_t code = step != nullptr ? step->error_code : rule.error_code; code != 0)
    call["error"] = cluster::commands::error_name_at(rule.point, code).value_or(std::to_string(code));
  if (const DurationNs delay_ns = step != nullptr ? step->delay_ns : rule.delay_ns; delay_ns > 0)
    call["delay_us"] = delay_ns / kMicrosecond_ns;
  return call;
}

bool is_inside_write(std::uint64_t point_hash) {
  const auto point = std::ranges::find(kFaultPoints, point_hash, &FaultPoint::hash);
  return point != kFaultPoints.end() && point->phase == FaultPhase::write;
}

Records records_in(const json::object& from, const std::string& topic) {
  Records records;
  for (const json::value& one : items(member(from, "records"))) {
    records.push_back({{json_access::optional_text(member(one, "topic")).value_or(topic),
                        number_at<std::int32_t>(one, "partition")},
                       number_at(one, "offset", -1),
                       json_access::bytes_at(one, "key"),
                       json_access::bytes_at(one, "value")});
  }
  return records;
}

bool Draft::is_real(ConnectionId connection) {
  const auto [known, is_new] = is_real_.try_emplace(connection, false);
  if (is_new) {
    known->second = simulated_.streams().is_external(connection);
    transcript_.has_real_clients = transcript_.has_real_clients || known->second;
  }
  return known->second;
}

bool Draft::is_restored(const Place& place, std::int64_t offset) {
  const controller::ImagePtr image = has_restarted() ? cluster().image() : nullptr;
  const controller::TopicState* const topic = image == nullptr ? nullptr : image->topic(place.first);
  const auto end =
      topic == nullptr ? restored_ends_.end() : restored_ends_.find({topic->topic_id, place.second});
  return end != restored_ends_.end() && offset >= 0 && offset < end->second;
}

void Draft::on_restored(const Place& place, std::int64_t end_offset) {
  if (const controller::TopicState* const topic = cluster().image()->topic(place.first))
    restored_ends_[{topic->topic_id, place.second}] = end_offset;
}

void Draft::see_untranslated_refusal(std::string_view api, std::string_view error) {
  transcript_.has_untranslated_refusal = true;
  note_untranslated("The error " + std::string(error) + " to " + std::string(api) + " is left out.");
}

void Draft::see_waiting_request(std::string_view api, std::int32_t broker) {
  transcript_.has_waiting_request = true;
  note_untranslated(
      absl::StrCat("The wait of ", std::string(api), " at the paused broker ", broker, " is left out."));
}

void Draft::see_consumer_schema() {
  if (transcript_.consumer_schemas) return;
  transcript_.consumer_schemas = transcript_.details.size();
  transcript_.details.emplace_back(
      "Pulsar consumers have no schemas, because a simulated one stops at a message that it cannot read.");
}

std::size_t Draft::add_client(Client client) {
  transcript_.clients.push_back(std::move(client));
  return transcript_.clients.size() - 1;
}

void Draft::see(std::size_t client, ConnectionId connection) {
  if (!connections_[client].insert(connection).second) return;
  clients_.emplace(connection, client);
  if (!is_open(connection)) on_connection_end(connection);
}

void Draft::on_connection_end(ConnectionId connection) {
  while (const auto user = clients_.extract(connection)) closed_.emplace(user.mapped(), connection);
}

void Draft::leave(std::size_t client) {
  if (connections_.erase(client) > 0) add({.kind = Action::Kind::leave, .client = client});
}

Detail Draft::add_detail(const std::string& subject) {
  transcript_.details.push_back(
      absl::StrCat(subject, " after ", to_ms(simulated_.kernel().now() - simulated_.kernel().epoch()),
                   " ms is left out, because simulated clients do not meet it in the same way."));
  return transcript_.details.size() - 1;
}

ActionRef Draft::append(Action action) {
  action.sequence = moment().sequence;
  action.begin_ns = action.end_ns = simulated_.kernel().now();
  return transcript_.actions.insert(transcript_.actions.end(), std::move(action));
}

ActionRef Draft::add(Action action) {
  catch_up();
  unfinished_.reset();
  for (const auto& [operation, command] : pending_) command->is_background = true;
  for (const auto& [rule, detail] : holds_) {
    const auto state = cluster().rules().state(rule);
    if (!state || state->holding == 0) continue;
    for (const Open& open : open_) {
      if (!open.is_held && is_open(open.connection) && open.action->client != action.client)
        open.action->held_by = detail;
    }
  }
  return append(std::move(action));
}

void Draft::catch_up() {
  add_topics();
  add_crashes();
  for (const auto& [client, connection] : std::exchange(closed_, {})) {
    const auto known = connections_.find(client);
    if (known == connections_.end() || known->second.erase(connection) == 0 || !known->second.empty())
      continue;
    connections_.erase(known);
    append({.kind = Action::Kind::disconnect, .client = client});
  }
}

// A topic that appears during a command is the work of that command.
void Draft::add_topics() {
  const controller::ImagePtr image = cluster().image();
  if (image == nullptr || image == image_) return;
  image_ = image;
  const bool is_administered = std::ranges::any_of(requests_, [this](const auto& one) {
    return is_open(one.first) && text_at(one.second->call, "do") == "pulsar_admin_request";
  });
  const bool is_unasked = !executing_ && !is_administered && pending_.empty() &&
                          (transcript_.has_real_clients || has_http_clients_);
  std::set<std::string> before = std::exchange(topics_, {});
  image->for_each_topic([&](const controller::TopicState& topic) {
    if (controller::is_internal_topic(topic.name)) return;
    topics_.insert(topic.name);
    if (before.erase(topic.name) > 0 || !is_unasked) return;
    json::object call{{"do", "create_topic"}, {"name", topic.name}, {"partitions", topic.partition_count()}};
    if (cluster().options().replicated) call["replication_factor"] = topic.partition(0)->replicas.size();
    json::object& configs = call["configs"].emplace_object();
    for (const auto& [key, value] : image->configs(controller::ConfigResourceType::topic, topic.name))
      configs[key] = value;
    json::object& properties = call["properties"].emplace_object();
    for (const auto& [key, value] : topic.properties) {
      if (!pulsar::is_internal_property(key) && key != "kafkaTopicUUID") properties[key] = value;
    }
    append({.call = std::move(call), .is_inferred = true});
  });
  if (!is_unasked) return;
  for (const std::string& topic : before)
    append({.call = {{"do", "delete_topic"}, {"name", topic}}, .is_inferred = true});
}

void Draft::add_crashes() {
  for (const std::int32_t broker : cluster().broker_ids()) {
    if (cluster().status(broker) != cluster::BrokerStatus::down) {
      dead_brokers_.erase(broker);
    } else if (dead_brokers_.insert(broker).second && crash_) {
      append({.call = {{"do", "crash_broker"}, {"broker", broker}}, .unless = std::exchange(crash_, {})});
    }
  }
}

ActionRef Draft::begin(Action action, ConnectionId connection) {
  see(*action.client, connection);
  action.has_effect = false;
  const auto added = add(std::move(action));
  open_by_sequence_[added->sequence] = open_.insert(open_.end(), {added, connection});
  for (const auto& [rule, command] : rules_) {
    const auto state = command->has_effect ? std::nullopt : cluster().rules().state(rule);
    if (state) open_.back().passes[rule] = state->passes;
  }
  return added;
}

// A request that a rule has held takes effect after whatever has happened meanwhile.
void Draft::close(ActionRef action) {
  const auto known = open_by_sequence_.extract(action->sequence);
  if (!known) return;
  const auto open = known.mapped();
  action->end_ns = simulated_.kernel().now();
  if (open->is_held) {
    action->begin_ns = action->end_ns;
    transcript_.actions.splice(transcript_.actions.end(), transcript_.actions, action);
  }
  if (action->kind == Action::Kind::end_transaction || action->kind == Action::Kind::send)
    unfinished_ = *open;
  open_.erase(open);
  last_closed_ = action;
}

void Draft::confirm(ActionRef action) {
  close(action);
  action->has_effect = true;
  if (unfinished_ && unfinished_->action == action && action->kind == Action::Kind::send) unfinished_.reset();
}

void Draft::refuse(ActionRef action, const std::string& error) {
  close(action);
  if (action->has_effect || error.empty() || !action->error.empty()) return;
  action->error = error;
  if (!action->needs)
    action->needs = add_detail("The error " + error + " of " + client(*action->client).name);
}

void Draft::add_refused(Action action, const std::string& error) {
  action.has_effect = false;
  refuse(add(std::move(action)), error);
}

void Draft::begin_request(json::object call, ConnectionId connection) {
  const auto request = add({.call = std::move(call)});
  requests_[connection] = request;
}

std::optional<ActionRef> Draft::end_request(ConnectionId connection) {
  if (!requests_.contains(connection)) return std::nullopt;
  add_topics();
  const ActionRef request = requests_.extract(connection).mapped();
  request->end_ns = simulated_.kernel().now();
  return request;
}

// The rule stays as it is, so that the commands that release it have the same effect.
void Draft::keep_hold(RuleId rule, const std::string& point) {
  const auto added = rules_.find(rule);
  if (added == rules_.end()) return note_untranslated("The hold at " + point + " is left out.");
  if (holds_.contains(rule)) return;
  Action& command = *added->second;
  command.needs = holds_[rule] = add_detail("The hold at " + point);
  command.adds_hold = true;
}

void Draft::forget_closed_connections() {
  open_.remove_if([this](const Open& open) {
    return !is_open(open.connection) && open_by_sequence_.erase(open.action->sequence) > 0;
  });
}

void Draft::on_hit(RuleId rule, std::uint64_t point_hash, FaultAction action) {
  const auto state = cluster().rules().state(rule);
  if (action == FaultAction::observe || !state) return;
  if (const auto added = rules_.find(rule); added != rules_.end()) added->second->has_effect = true;
  forget_closed_connections();
  // One request can hold several actions. A rule that has no such request before it meets the next one.
  auto first = open_.end();
  if (!open_.empty()) first = std::ranges::find(open_, open_.back().connection, &Open::connection);
  const bool is_aftermath = open_.empty() && unfinished_ && is_inside_write(point_hash);
  const bool holds = action == FaultAction::hold || action == FaultAction::pause_client;
  const bool is_arrival =
      point_hash == "kafka.request.received"_point.hash || point_hash == "pulsar.command.received"_point.hash;
  for (auto open = first; holds && is_arrival && open != open_.end(); ++open) open->is_held = true;
  const bool holds_response =
      point_hash == "kafka.request.answered"_point.hash || point_hash == "pulsar.command.answered"_point.hash;
  if (action == FaultAction::hold && !is_arrival && !holds_response) {
    ++transcript_.faults[{point_hash, action}];
    keep_hold(rule, state->rule.point);
    if (is_aftermath && holds_.contains(rule) && !unfinished_->action->has_effect)
      unfinished_->action->held_by = holds_[rule];
    return;
  }
  // The order of the steps and `remove_client` express these.
  if (holds || action == FaultAction::kill_client || action == FaultAction::kill_client_after) return;
  ++transcript_.faults[{point_hash, action}];
  const Detail detail =
      add_detail("The fault " + std::string(fault_action_name(action)) + " at " + state->rule.point);
  constexpr FaultActions kCrashes(FaultAction::crash, FaultAction::crash_leader, FaultAction::crash_broker);
  if (kCrashes.has(action)) crash_ = detail;
  const auto hit = append({.kind = Action::Kind::hit,
                           .call = rule_for_one_hit(state->rule, state->hits, action),
                           .needs = detail});
  std::optional<ActionRef> struck = executing_;
  if (!struck && !pending_.empty()) struck = pending_.rbegin()->second;
  std::erase_if(requests_, [this](const auto& one) { return !is_open(one.first); });
  if (!struck && !requests_.empty()) struck = requests_.rbegin()->second;
  if (point_hash == "kafka.request.answered"_point.hash && last_closed_ &&
      (*last_closed_)->end_ns == hit->end_ns) {
    struck = last_closed_;
    if (!(*struck)->needs) (*struck)->needs = detail;
    first = open_.end();
  }
  if (first != open_.end()) struck = first->action;
  for (auto open = first; open != open_.end(); ++open) open->action->needs = detail;
  const Open* cause = first == open_.end() ? nullptr : &*first;
  if (!struck && is_aftermath) {
    cause = &*unfinished_;
    struck = cause->action;
    cause->action->needs = detail;
  }
  if (!struck) return;
  // One write passes some points several times.
  if (cause != nullptr && cause->passes.contains(rule) && state->hits == 1 && is_inside_write(point_hash) &&
      state->passes > cause->passes.at(rule) + 1)
    hit->call["skip"] = state->passes - cause->passes.at(rule) - 1;
  hit->begin_ns = hit->end_ns = (*struck)->begin_ns;
  transcript_.actions.splice(*struck, transcript_.actions, hit);
}

// A campaign heals everything again and again, whether it was broken or not.
bool Draft::changes_nothing(const json::object& call) {
  const std::string word = text_at(call, "do");
  if (word == "open_port") {
    const auto broker = number_at<std::int32_t>(call, "broker");
    return std::ranges::count(cluster().broker_ids(), broker) == 0 || cluster().accepts(broker);
  }
  if (word == "set_disk_bytes") return !call.contains("size_bytes") && !commands_.contains(word);
  if (word == "heal")
    return !commands_.contains("block") && !commands_.contains("clog") && !commands_.contains("damage");
  return word.empty() || has_trait(word, Trait::only_reads) || has_trait(word, Trait::marks_test);
}

void Draft::on_call(std::string_view request) {
  if (const std::optional<BrokerLag> lag = BrokerLag::in_call(request))
    return note(std::string("A lag of ") + lag->subject() + " is left out.");
  const StatusOr<json::object> call = cluster::parse_object(request);
  if (!call.ok() || changes_nothing(*call)) return;
  const std::string word = text_at(*call, "do");
  if (word == "reset_connection") return note_untranslated("The command reset_connection is left out.");
  // A real member has another id in the scenario. Its expiry is added when its group rebalances.
  if (word == "expire_member" && transcript_.has_real_clients && !is_simulated(text_at(*call, "member")))
    return;
  commands_.insert(word);
  Action action{.call = *call};
  if (call->contains("transaction")) action.needs = add_detail("The command " + word);
  const std::string* const own_topic = simulated_.clients().topic_of(text_at(*call, "client"));
  const std::string topic =
      own_topic != nullptr ? *own_topic : cluster::resolve_topic(cluster(), text_at(*call, "topic"));
  action.records = word == "send" ? records_of_send(*call, topic) : records_in(*call, topic);
  executing_ = add(std::move(action));
}

void Draft::on_response(std::string_view response) {
  if (!executing_) return;
  const json::object fields = cluster::parse_answer(response);
  if (fields.contains("pending")) {
    pending_[number_at<std::uint64_t>(fields, "pending")] = *executing_;
  } else {
    take_response(*executing_, fields);
  }
  executing_.reset();
}

void Draft::on_operation_end(std::uint64_t operation) {
  const auto ended = pending_.extract(operation);
  if (ended.empty()) return;
  const std::string question = json::serialize(json::object{{"get", "operation"}, {"id", operation}});
  take_response(ended.mapped(), cluster::parse_answer(simulated_.query(question)));
  if (!ended.mapped()->is_background) ended.mapped()->end_ns = simulated_.kernel().now();
}

void Draft::take_response(ActionRef command, const json::object& response) {
  add_topics();
  const std::string error = text_at(member(response, "error"), "code");
  const std::string word = text_at(command->call, "do");
  if (error == "invalid_argument") {
    command->has_effect = false;
    return;
  }
  command->error = error;
  if (has_trait(word, Trait::sends_http)) command->http_status = number_at<int>(response, "status");
  if (word == "poll") command->records = records_in(response, "");
  if (word != "add_rule" || !error.empty()) return;
  command->has_effect = false;  // Its first hit changes that.
  command->call["rule"] = response.at("rule");
  rules_[number_at<RuleId>(response, "rule")] = command;
}

void Draft::settle_sends() {
  std::map<Record::Content, std::int64_t> unclaimed;
  for (const Record& record : transcript_.stored)
    unclaimed[record.content()] += is_restored(record.place, record.offset) ? 0 : 1;
  const auto claim = [&unclaimed](const Action& send) {
    for (const Record& record : send.records) --unclaimed[record.content()];
  };
  for (const Action& action : transcript_.actions) {
    if (action.kind == Action::Kind::send ? action.has_effect : action.call.contains("records"))
      claim(action);
  }
  for (Action& send : transcript_.actions) {
    if (send.kind != Action::Kind::send || send.has_effect || !send.error.empty()) continue;
    const auto left = unclaimed.find(send.records.front().content());
    if (left == unclaimed.end()) {
      note_untranslated(abandoned_send_note(send.records.front().place.first));
      if (send.needs) transcript_.abandoned_sends.try_emplace(*send.needs, send);
    }
    send.has_effect = left != unclaimed.end() && left->second > 0;
    if (send.has_effect) claim(send);
  }
}

void Draft::finish() {
  for (const auto& [operation, command] : pending_) command->is_background = true;
  std::list<Action>& actions = transcript_.actions;
  const auto retries = retries_of_held(actions);
  settle_sends();
  // A simulated producer repeats by itself a batch whose response a fault has taken.
  std::map<std::string, std::pair<ActionRef, Detail>> struck;
  std::optional<Detail> last_hit;
  for (auto at = actions.begin(); at != actions.end(); ++at) {
    if (at->kind == Action::Kind::hit) last_hit = at->needs;
    if (!at->client || !at->has_effect) continue;
    const std::optional<Detail> fault = std::exchange(at->needs, {});
    if (at->kind != Action::Kind::send) continue;
    // A Pulsar producer that has reconnected counts as another client.
    const Client& sender = client(*at->client);
    const std::string who =
        sender.kind == "pulsar_producer" ? sender.name + " " + at->place.first : std::to_string(*at->client);
    const auto before = struck.extract(who);
    if (before && before.mapped().first->records.front().content() == at->records.front().content()) {
      // The records that the client has added to its retry need a send of their own.
      if (const auto count = std::ssize(before.mapped().first->records); count < std::ssize(at->records)) {
        Records& rest = actions.insert(std::next(at), *at)->records;
        rest.erase(rest.begin(), rest.begin() + count);
        at->records.erase(at->records.begin() + count, at->records.end());
      }
      at->unless = before.mapped().second;
    }
    if (fault && fault == last_hit) struck[who] = {at, *fault};
  }
  // With its hold, the first attempt stands for both, because a simulated client retries too.
  for (const auto& [held, retry] : retries) {
    if (!std::exchange(held->has_effect, true)) held->needs = held->held_by;
    held->is_retried = true;
    retry->unless = held->held_by;
  }
  actions.remove_if([](const Action& action) { return !action.has_effect && action.error.empty(); });
  expand_loads(actions, std::ssize(cluster().broker_ids()));
  // The end of the run takes all clients with it.
  actions.remove_if([this](const Action& action) {
    if (action.begin_ns != transcript_.end_ns || !transcript_.violation.empty()) return false;
    if (action.kind != Action::Kind::disconnect) return text_at(action.call, "do").starts_with("remove_");
    transcript_.last_disconnections.push_back(action);
    return true;
  });
  // A member that commits after it has left was thrown out by its own library, as after max.poll.interval.ms.
  std::map<std::size_t, Action*> departures;
  for (Action& action : actions) {
    if (!action.client) continue;
    Action* const left =
        std::exchange(departures[*action.client], action.kind == Action::Kind::leave ? &action : nullptr);
    if (left != nullptr && action.kind == Action::Kind::commit && !action.error.empty())
      left->kind = Action::Kind::expire;
  }
  // A client that acts again had only lost its connections.
  std::set<std::size_t> acts_later;
  for (auto at = actions.end(); at != actions.begin();) {
    if (!(--at)->client || at->kind == Action::Kind::expire) continue;
    if (!acts_later.insert(*at->client).second && at->kind == Action::Kind::disconnect)
      at = actions.erase(at);
  }
}

}  // namespace wt::harness::convert
