// Steps and answers in words.
#include <algorithm>
#include <array>

#include "harness/scenario/scenario.h"

namespace wt::harness::scenario {
namespace {

using cluster::json::object;
using cluster::json::value;

struct Phrase {
  std::string_view word;
  // {field} stands for its value; [ … ] is left out when a field in it is missing.
  std::string_view text;
};

constexpr auto kPhrases = std::to_array<Phrase>({
    {"create_topic", "there is a topic {name}[ with {partitions} partitions]"},
    {"delete_topic", "the topic {name} is deleted"},
    {"set_configs", "{type} {name} gets {configs}"},
    {"write_records", "{records} are written to {topic}"},
    {"read_records", "somebody reads {topic}[-{partition}]"},
    {"crash_broker", "broker {broker} crashes"},
    {"stop_broker", "broker {broker} is shut down"},
    {"restart_broker", "broker {broker} starts again"},
    {"pause_broker", "broker {broker} stands still"},
    {"resume_broker", "broker {broker} goes on"},
    {"close_port", "clients cannot reach broker {broker}"},
    {"open_port", "clients can reach broker {broker} again"},
    {"crash_controller", "the controller crashes"},
    {"restart_controller", "the controller starts again"},
    {"move_leader", "{topic}[-{partition}] gets another leader[: broker {to}]"},
    {"move_leaders", "all partitions[ of {topic}] get other leaders"},
    {"move_coordinator", "the {type} {key} gets another coordinator[: broker {to}]"},
    {"add_rule",
     "from now on {action} at {point}[ for {topic}][ of client {client_id}][ of {group}][, pass {nth}]"},
    {"remove_rule", "the rule '{rule}' ends"},
    {"release_rule", "what the rule '{rule}' holds goes on"},
    {"remove_rules", "all rules end"},
    {"block", "nothing gets from {from} to {to}"},
    {"unblock", "{from} reaches {to} again"},
    {"clog", "what {from} sends to {to} is held up"},
    {"unclog", "what {from} has sent to {to} arrives"},
    {"heal", "all links are well again"},
    {"set_latency", "what {from} sends to {to} takes longer"},
    {"expire_member", "the session of {member} in {group} is over"},
    {"add_client",
     "{name} comes[ as a producer {kafka_producer}][ as a consumer {kafka_consumer}][ as an "
     "admin{kafka_admin}]"
     "[ as a Pulsar producer {pulsar_producer}][ as a Pulsar consumer {pulsar_consumer}]"},
    {"remove_client", "{client} dies"},
    {"pause_client", "{client} falls asleep"},
    {"resume_client", "{client} wakes up"},
    {"send", "{client} sends {value} to {topic}[-{partition}]"},
    {"begin_transaction", "{client} begins a transaction"},
    {"commit_transaction", "{client} commits"},
    {"abort_transaction", "[{client} aborts][the transaction {transaction} is aborted]"},
    {"send_offset", "{client} puts offset {offset} of {group} into its transaction"},
    {"poll", "{client} reads[ {topic}][-{partition}]"},
    {"seek", "{client} goes to offset {offset}"},
    {"commit", "{client} commits how far it has read"},
    {"leave", "{client} leaves"},
    {"acknowledge", "{client} acknowledges[ {value}][, cumulative: {cumulative}]"},
    {"negative_acknowledge", "{client} wants again what it has got[: {value}]"},
    {"request",
     "{client} sends {api} v{version}[ to broker {broker}][ to the leader of {topic}][-{partition}][ to the "
     "coordinator of {group}][ to the coordinator of {transaction}]"},
    {"delete_records", "{client} deletes the records of {topic}[-{partition}][ before offset {offset}]"},
    {"run_program", "{client} does {operations}[, {rounds} times]"},
    {"advance", "{ms} ms pass"},
    {"judge", "all troubles end; everybody finishes, and what they saw is judged"},
    {"partition", "look at {topic}[-{partition}]"},
    {"topic", "look at {topic}"},
    {"group", "look at the group {group}"},
    {"subscription", "look at the subscription {subscription} to {topic}"},
    {"rule", "look at the rule '{rule}'"},
    {"transaction", "look at the transaction {transaction}"},
    {"coordinator", "look who coordinates the {type} {key}"},
    {"client", "look at {client}"},
    {"operation", "wait for '{id}'"},
});

std::string text_of(const value& from);

std::string joined(const cluster::json::array& items) {
  std::string out;
  for (const value& item : items) out += (out.empty() ? "" : ", ") + text_of(item);
  return out;
}

std::string text_of(const value& from) {
  if (from.is_string()) return std::string(cluster::view(from.get_string()));
  if (from.is_array()) return joined(from.get_array());
  if (!from.is_object()) return cluster::json::serialize(from);
  const object& fields = from.get_object();
  if (fields.contains("value")) return text_of(fields.at("value"));
  if (fields.contains("do")) return text_of(fields.at("do"));
  std::string out;
  for (const auto& field : fields) {
    out += (out.empty() ? "(" : ", ") + std::string(field.key().data(), field.key().size()) + " " +
           text_of(field.value());
  }
  return out.empty() ? out : out + ")";
}

// `whole` becomes false when a field is missing.
std::string filled(std::string_view phrase, const object& call, bool& whole) {
  std::string out;
  for (std::size_t i = 0; i < phrase.size(); ++i) {
    const char opening = phrase[i];
    if (opening != '{' && opening != '[') {
      out += opening;
      continue;
    }
    const std::size_t end = phrase.find(opening == '{' ? '}' : ']', i);
    const std::string_view inside = phrase.substr(i + 1, end - i - 1);
    i = end;
    if (opening == '[') {
      bool complete = true;
      const std::string part = filled(inside, call, complete);
      if (complete) out += part;
    } else if (const value* found = call.if_contains({inside.data(), inside.size()})) {
      out += text_of(*found);
    } else {
      whole = false;
    }
  }
  return out;
}

}  // namespace

std::string in_words(const Step& step) {
  std::string word = step.word();
  const auto* found = std::find_if(kPhrases.begin(), kPhrases.end(),
                                   [&word](const Phrase& phrase) { return phrase.word == word; });
  if (found == kPhrases.end()) return word;
  bool whole = true;
  // A Pulsar producer need not name its topic.
  if (word == "send" && !step.call.contains("topic"))
    return filled("{client} sends {value}[ to partition {partition}]", step.call, whole);
  const value* const body = step.call.if_contains("body");
  const std::string asked = body == nullptr ? "" : text_of(cluster::parse_answer(text_of(*body)));
  return filled(found->text, step.call, whole) + (asked.empty() ? "" : " " + asked);
}

std::string outcome_in_words(const object& answer, const Step& step) {
  if (const value* error = answer.if_contains("error"))
    return ": " + (error->is_object() ? text_of(error->get_object().at("code")) : text_of(*error));
  if (const value* offset = answer.if_contains("base_offset")) return ": offset " + text_of(*offset);
  if (const value* response = answer.if_contains("response"))
    return ": " + (response->is_string() ? text_of(*response) : cluster::json::serialize(*response));
  if (const value* entry = answer.if_contains("entry"))
    return *entry == -1 ? ": known already" : ": entry " + text_of(*entry);
  if (const value* records = answer.if_contains("records"))
    return records->as_array().empty() ? ": nothing" : ": " + joined(records->as_array());
  if (!step.looks() || !step.expect) return "";
  std::string out;
  for (const auto& field : *step.expect) {
    if (const value* told = answer.if_contains(field.key())) {
      out += (out.empty() ? ": " : ", ") + std::string(field.key().data(), field.key().size()) + " " +
             (told->is_array() ? std::to_string(told->get_array().size()) : text_of(*told));
    }
  }
  return out;
}

}  // namespace wt::harness::scenario
