#include "harness/core/timeline/command_phrases.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include "harness/core/diagnosis/trouble.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/secrets/names.h"
#include "harness/core/text/text.h"
#include "harness/core/timeline/command_names.h"

namespace wt::harness {
namespace {

using cluster::json::object;
using cluster::json::value;

constexpr std::size_t kMostItems = 20;  // of a list
constexpr std::size_t kMostText_bytes = 200;
constexpr std::size_t kMostReason_bytes = 1000;
constexpr std::size_t kMostMessage_bytes = 4096;  // of a Kafka request or response that a scenario spells out

struct Phrase {
  std::string_view command;
  // {field} stands for the field's value. A part in [brackets] is left out if one of its fields is missing.
  std::string_view text;
};

// Commands of simulated clients continue the client's name; all others are imperatives.
constexpr auto kPhrases = std::to_array<Phrase>({
    {"create_topic", "create topic {name}"},
    {"delete_topic", "delete topic {name}"},
    {"compact_topic", "compact {topic} for Pulsar's readers"},
    {"set_configs", "configure[ {type}][ {name}] {configs}"},
    {"write_records", "write {records} to {topic}[-{partition}]"},
    {"read_records", "read {topic}[-{partition}]"},
    {"load", "load data"},
    {"dump", "dump data"},
    {"crash_broker", "crash broker {broker}"},
    {"stop_broker", "shut down broker {broker}"},
    {"restart_broker", "restart broker {broker}"},
    {"pause_broker", "pause broker {broker}"},
    {"resume_broker", "resume broker {broker}"},
    {"close_port", "close the port of broker {broker}"},
    {"open_port", "open the port of broker {broker}"},
    {"crash_leader", "crash the leader of {topic}[-{partition}]"},
    {"move_leader", "move the leader of {topic}[-{partition}][ to broker {to}]"},
    {"move_leaders", "move all leaders[ of {topic}]"},
    {"move_coordinator", "move the coordinator of {type} {key}[ to broker {to}]"},
    {"clear_topic", "delete all records of {topic}"},
    {"crash_controller", "crash controller[ {controller}]"},
    {"restart_controller", "restart controller[ {controller}]"},
    {"pause_controller", "pause controller[ {controller}]"},
    {"resume_controller", "resume controller[ {controller}]"},
    {"crash_bookie", "crash bookie {bookie}"},
    {"restart_bookie", "restart bookie {bookie}"},
    {"checkpoint", "write a checkpoint of {topic}[-{partition}]"},
    {"damage", "damage {topic}[-{partition}] with {what}"},
    {"power_off", "cut the power of broker {broker}"},
    {"wipe_disk", "wipe the disk of broker {broker}"},
    {"set_disk_bytes", "set the disk size of broker {broker}[ to {size_bytes} bytes]"},
    {"elect_leader", "elect a leader of {topic}[-{partition}]"},
    {"set_round_trip", "set the round trip[ of broker {broker}][ to {delay_ms} ms][ to {ms} ms]"},
    {"reset_connection", "reset connection {connection}"},
    {"set_api_versions", "limit {api}[ from v{min}][ up to v{max}]"},
    {"reset_api_versions", "offer all versions[ of {api}]"},
    {"add_rule", "add a rule[ to {action}][ with {error}] at {point}[ for {api}][ for {command}][, {when}]"},
    {"remove_rule", "remove rule {rule}"},
    {"release_rule", "release what rule {rule} holds"},
    {"remove_rules", "remove all rules"},
    {"any_faults", "allow any fault"},
    {"end_faults", "end the faults"},
    {"block", "block the link from {from} to {to}"},
    {"unblock", "unblock the link from {from} to {to}"},
    {"clog", "clog the link from {from} to {to}"},
    {"unclog", "unclog the link from {from} to {to}"},
    {"heal", "heal all links"},
    {"set_latency", "set the latency from {from} to {to}"},
    {"expire_member", "expire the session of {member} in group {group}"},
    {"add_client",
     "start[ producer {name}{kafka_producer}][ consumer {name}{kafka_consumer}][ admin client "
     "{name}{kafka_admin}]"
     "[ Pulsar producer {name}{pulsar_producer}][ Pulsar consumer {name}{pulsar_consumer}]"
     "[ share consumer {name}{kafka_share_consumer}]"},
    {"remove_client", "crashes"},
    {"pause_client", "is paused"},
    {"resume_client", "resumes"},
    {"send", "sends[ {value}][ to {topic}[-{partition}]]"},
    {"begin_transaction", "begins a transaction"},
    {"commit_transaction", "commits its transaction"},
    {"abort_transaction", "abort transaction {transaction}"},
    {"abort_transaction", "aborts its transaction"},
    {"send_offset", "adds offset {offset} of group {group} to its transaction"},
    {"transform", "transforms its input into {topic}[-{partition}]"},
    {"pulsar_command", "sends {command}[ to entry {entry}][ to the time {publish_time_ms}]"},
    {"poll", "polls[ {topic}[-{partition}]]"},
    {"seek", "seeks to offset {offset}"},
    {"commit", "commits its offsets"},
    {"leave", "leaves"},
    {"acknowledge", "acknowledges[ {value}]"},
    {"negative_acknowledge", "negatively acknowledges[ {value}]"},
    {"request",
     "sends {api}[ v{version}][ to broker {broker}][ to the leader of {topic}[-{partition}]]"
     "[ to the coordinator of {group}][ to the coordinator of {transaction}][{body}]"},
    {"pulsar_request", "sends {command}[{body}][, and takes the response {matching}]"},
    {"pulsar_request", "waits for a {receive}[{matching}]"},
    {"delete_records", "deletes the records of {topic}[-{partition}][ before offset {offset}]"},
    {"run_program", "runs {operations}[ every {every_ms} ms]"},
    {"registry_request", "send[ {method}] {path} to the registry"},
    {"pulsar_admin_request", "send[ {method}] {path} to Pulsar's admin API"},
    {"advance", "advance the clock by {ms} ms"},
    {"judge", "remove all faults, let the clients finish, and check their history"},
    {"partition", "check partition {topic}[-{partition}]"},
    {"topic", "check topic {topic}"},
    {"group", "check group {group}"},
    {"subscription", "check subscription {subscription} to {topic}"},
    {"subscriptions", "check the subscriptions to {topic}"},
    {"share_group", "check share group {share_group}"},
    {"partition_storage", "check the storage of {topic}[-{partition}]"},
    {"rule", "check rule {rule}"},
    {"transaction", "check transaction {transaction}"},
    {"coordinator", "check the coordinator of {type} {key}"},
    {"client", "check client {client}"},
    {"operation", "wait for {id}"},
});

std::string_view name_of(const cluster::json::key_value_pair& field) {
  return {field.key().data(), field.key().size()};
}

std::string name_in_words(std::string_view name) {
  std::string words(name);
  std::replace(words.begin(), words.end(), '_', ' ');
  return words;
}

std::string text_of(const value& from);

std::string joined(const std::vector<std::string>& parts) {
  std::string out;
  for (const std::string& part : parts) out += (out.empty() ? "" : ", ") + part;
  return out;
}

std::string field_text(std::string_view name, const value& content) {
  // Timelines end up in the logs of CI systems, and the recording of an earlier release has its secrets.
  if (name != "api_key" && secrets::is_secret_name(name)) return name_in_words(name) + " (hidden)";
  if (content.is_bool()) return name_in_words(name) + (content.get_bool() ? "" : ": no");
  if (name.ends_with("_ms"))
    return name_in_words(name.substr(0, name.size() - 3)) + " " + text_of(content) + " ms";
  return name_in_words(name) + " " + text_of(content);
}

std::string text_of(const value& from) {
  if (from.is_string()) return shortened(std::string(cluster::view(from.get_string())), kMostText_bytes);
  std::vector<std::string> parts;
  if (const auto* const items = from.if_array()) {
    for (std::size_t i = 0; i < std::min(items->size(), kMostItems); ++i) {
      const std::string item = text_of((*items)[i]);
      parts.push_back(item.empty() ? "(empty)" : item);
    }
    return joined(parts) +
           (items->size() > kMostItems ? " and " + std::to_string(items->size() - kMostItems) + " more" : "");
  }
  if (from.is_double()) {
    // Boost.JSON would write 0.5 as 5E-1.
    std::array<char, 32> digits{};
    return {digits.data(),
            std::to_chars(digits.data(), digits.data() + digits.size(), from.get_double()).ptr};
  }
  if (!from.is_object()) return cluster::json::serialize(from);
  // A record is known by its value, and an operation of a client by its name.
  for (const char* const telling : {"value", "do"}) {
    if (const value* const found = from.get_object().if_contains(telling)) return text_of(*found);
  }
  for (const auto& field : from.get_object()) parts.push_back(field_text(name_of(field), field.value()));
  return parts.empty() ? "" : "(" + joined(parts) + ")";
}

// A command that is being put into words, and the fields that have been mentioned so far.
class Wording {
 public:
  explicit Wording(const object& call) : call_(call) {}

  void mention(std::string_view field) { mentioned_.push_back(field); }

  // Appends the phrase to `out`, or returns false if a field is missing that is not optional.
  bool fill(std::string_view phrase, std::string& out) {
    const std::size_t mentioned_before = mentioned_.size();
    const std::size_t size_before = out.size();
    for (std::size_t i = 0; i < phrase.size(); ++i) {
      if (phrase[i] != '{' && phrase[i] != '[') {
        out += phrase[i];
        continue;
      }
      const std::string_view inside = phrase.substr(i + 1, closing_of(phrase, i) - i - 1);
      if (phrase[i] == '[') {
        fill(inside, out);
      } else if (!fill_field(inside, out)) {
        mentioned_.resize(mentioned_before);
        out.resize(size_before);
        return false;
      }
      i += inside.size() + 1;
    }
    return true;
  }

  // "broker 1, delay us 20000"
  std::string unmentioned() const {
    std::vector<std::string> parts;
    for (const auto& field : call_) {
      if (!is_absent(field.value()) && std::ranges::find(mentioned_, name_of(field)) == mentioned_.end())
        parts.push_back(field_text(name_of(field), field.value()));
    }
    return joined(parts);
  }

 private:
  // Commands take -1 for "any" or "none".
  static bool is_absent(const value& content) { return content == -1 || content == ""; }

  static std::size_t closing_of(std::string_view phrase, std::size_t opening) {
    int depth = 0;
    std::size_t at = opening;
    for (; at < phrase.size(); ++at) {
      if (phrase[at] == '[' || phrase[at] == '{') ++depth;
      if ((phrase[at] == ']' || phrase[at] == '}') && --depth == 0) break;
    }
    return at;
  }

  bool fill_field(std::string_view name, std::string& out) {
    const value* const found = call_.if_contains({name.data(), name.size()});
    if (found == nullptr || is_absent(*found)) return false;
    mention(name);
    // The body of a raw request, and the fields by which it chooses its response, may be JSON in a string.
    StatusOr<object> body = make_status(StatusCode::kNotFound, "");
    if ((name == "body" || name == "matching") && found->is_string())
      body = cluster::parse_object(cluster::view(found->get_string()));
    const std::string text = shortened(body.ok() ? text_of(*body) : text_of(*found), kMostMessage_bytes);
    if (text.starts_with('(') && !out.ends_with(' ')) out += ' ';
    out += text;
    return true;
  }

  const object& call_;
  std::vector<std::string_view> mentioned_;
};

std::string error_text(const value& error) {
  if (!error.is_object()) return text_of(error);
  cluster::Fields fields(error.get_object());
  std::string code = fields.text("code", "");
  // A broker's error, such as PRODUCER_FENCED, is the outcome of a command that was carried out.
  const bool is_of_broker = !code.empty() && code.front() >= 'A' && code.front() <= 'Z';
  const std::string message = diagnosis::shortened_in_middle(fields.text("message", ""), kMostReason_bytes);
  if (is_of_broker || message.empty()) return code;
  const bool was_attempted = code == "timed_out" || code == "stopped" || code == "finding";
  return (was_attempted ? "failed: " : "rejected: ") + message;
}

// "partition 0, offsets 2 to 6" for records that were written to one partition, and nothing for other lists.
std::optional<std::string> positions_text(const cluster::json::array& records) {
  const std::int64_t partition = json_access::number_at(records.front(), "partition", -1);
  const bool are_positions = std::ranges::all_of(records, [partition](const value& record) {
    return record.is_object() && record.get_object().size() == 2 && record.get_object().contains("offset") &&
           json_access::number_at(record, "partition", -1) == partition;
  });
  if (partition < 0 || !are_positions) return std::nullopt;
  const std::string first = text_of(records.front().at("offset"));
  return "partition " + std::to_string(partition) +
         (records.size() == 1 ? ", offset " + first
                              : ", offsets " + first + " to " + text_of(records.back().at("offset")));
}

std::string outcome_text(const object& response, const object* of_interest) {
  if (const value* error = response.if_contains("error")) return error_text(*error);
  if (const value* offset = response.if_contains("base_offset")) return "offset " + text_of(*offset);
  if (const value* message = response.if_contains("response")) {
    const value* const status = response.if_contains("status");
    return (status == nullptr ? "" : "status " + text_of(*status) + ", ") +
           shortened(message->is_string() ? std::string(cluster::view(message->get_string()))
                                          : cluster::json::serialize(*message),
                     kMostMessage_bytes);
  }
  if (const value* entry = response.if_contains("entry"))
    return *entry == -1 ? "duplicate" : "entry " + text_of(*entry);
  if (const value* records = response.if_contains("records"); records != nullptr && records->is_array()) {
    if (records->get_array().empty()) return "no records";
    return positions_text(records->get_array()).value_or(text_of(*records));
  }
  if (of_interest == nullptr) return "";
  std::vector<std::string> parts;
  for (const auto& field : *of_interest) {
    const value* const found = response.if_contains(field.key());
    if (found == nullptr) continue;
    parts.push_back(std::string(name_of(field)) + " " +
                    (found->is_array() ? std::to_string(found->get_array().size()) : text_of(*found)));
  }
  return joined(parts);
}

}  // namespace

CommandPhrase describe_command(const object& given) {
  const std::optional<object> named = with_names(given);
  const object& call = named ? *named : given;
  cluster::Fields fields(call);
  const bool is_query = !call.contains("do");
  const std::string command = fields.text(is_query ? "get" : "do", "");
  const std::string client = is_query ? "" : fields.text("client", "");
  Wording wording(call);
  wording.mention(is_query ? "get" : "do");
  if (!client.empty()) wording.mention("client");
  wording.mention("partial");  // A poll's result says what it has returned.

  std::string what;
  const bool has_phrase = std::ranges::any_of(kPhrases, [&](const Phrase& phrase) {
    return phrase.command == command && wording.fill(phrase.text, what);
  });
  if (!has_phrase) what = (is_query ? "check " : "") + name_in_words(command);
  const std::string rest = shortened(wording.unmentioned(), kMostMessage_bytes);
  if (!rest.empty()) what += " (" + rest + ")";
  return {client.empty() ? std::string(kTestActor) : printable(client), printable(what)};
}

std::string describe_outcome(const object& response, const object* of_interest) {
  return printable(outcome_text(response, of_interest));
}

}  // namespace wt::harness
