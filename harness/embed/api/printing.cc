#include "wavetank/printing.h"

#include <cstddef>
#include <initializer_list>
#include <type_traits>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "harness/core/text/text.h"

namespace wavetank {
inline namespace v1 {
namespace detail {
namespace {

// The names are in the order of the enumerators.
template <class Enum>
std::string enumerator_name(Enum value, std::initializer_list<const char*> names) {
  const auto index = static_cast<std::size_t>(value);
  return index < names.size() ? std::data(names)[index] : std::to_string(static_cast<int>(value));
}

std::string quoted_text(const std::string& text) {
  constexpr std::size_t kMaxText_bytes = 200;
  const std::string start = wt::harness::shortened(text, kMaxText_bytes);
  // Without this, a backslash in the text would look like the escape of another byte.
  const std::string escaped = absl::StrReplaceAll(start, {{"\\", "\\\\"}, {"\"", "\\\""}});
  const std::string size = text.size() > kMaxText_bytes ? absl::StrCat(" (", text.size(), " bytes)") : "";
  return absl::StrCat("\"", wt::harness::printable(escaped), "\"", size);
}

// Writes a struct as `{name: value, …}`.
class StructText {
 public:
  template <class Value>
  StructText& add(const char* name, const Value& value) {
    absl::StrAppend(&text_, text_.empty() ? "" : ", ", name, ": ", text_of(value));
    return *this;
  }
  template <class Value>
  StructText& add_if(bool is_set, const char* name, const Value& value) {
    return is_set ? add(name, value) : *this;
  }
  std::string text() const { return absl::StrCat("{", text_, "}"); }

 private:
  static std::string text_of(const std::string& text) { return quoted_text(text); }
  static std::string text_of(bool flag) { return flag ? "true" : "false"; }
  static std::string text_of(Duration duration) { return wt::harness::seconds_text(duration.count()) + " s"; }
  static std::string text_of(TimePoint time) { return text_of(time.time_since_epoch()); }
  template <class Value>
  static std::string text_of(const std::optional<Value>& value) {
    return value ? text_of(*value) : "null";
  }
  template <class Item>
  static std::string text_of(const std::vector<Item>& items) {
    const auto append = [](std::string* out, const Item& item) { *out += text_of(item); };
    return absl::StrCat("[", absl::StrJoin(items, ", ", append), "]");
  }
  template <class Item>
  static std::string text_of(const std::map<std::string, Item>& items) {
    const auto append = [](std::string* out, const auto& item) {
      absl::StrAppend(out, quoted_text(item.first), ": ", text_of(item.second));
    };
    return absl::StrCat("{", absl::StrJoin(items, ", ", append), "}");
  }
  template <class Value>
  static std::string text_of(const Value& value) {
    if constexpr (std::is_integral_v<Value>) {
      return std::to_string(value);
    } else {
      return printed(value);
    }
  }

  std::string text_;
};

}  // namespace

std::string printed(ErrorCode code) {
  return enumerator_name(
      code, {"invalid_argument", "not_found", "already_exists", "timed_out", "would_deadlock", "finding",
             "incomplete", "stopped", "interrupted", "unavailable"});
}

std::string printed(Clock clock) {
  return enumerator_name(clock, {"flow", "frozen", "virtual_time"});
}

std::string printed(Drive drive) {
  return enumerator_name(drive, {"thread", "caller"});
}

std::string printed(LogKind kind) {
  return enumerator_name(kind, {"shared", "replicated"});
}

std::string printed(SecurityProtocol protocol) {
  return enumerator_name(protocol, {"plaintext", "sasl_plaintext", "ssl", "sasl_ssl"});
}

std::string printed(ClientAuth auth) {
  return enumerator_name(auth, {"none", "requested", "required"});
}

std::string printed(Silence silence) {
  return enumerator_name(silence, {"stands", "counts"});
}

std::string printed(BrokerStatus status) {
  return enumerator_name(status, {"running", "paused", "down"});
}

std::string printed(const Error& error) {
  return absl::StrCat(printed(error.code()), ": ", wt::harness::printable_lines(error.what()));
}

std::string printed(const TopicSpec& spec) {
  StructText text;
  text.add("partitions", spec.partitions)
      .add("replication_factor", spec.replication_factor)
      .add("configs", spec.configs);
  if (!spec.entry_format.empty()) text.add("entry_format", spec.entry_format);
  if (!spec.properties.empty()) text.add("properties", spec.properties);
  return text.text();
}

std::string printed(const TopicRecord& record) {
  return StructText()
      .add("partition", record.partition)
      .add_if(record.entry < 0, "offset", record.offset)
      .add_if(record.entry >= 0, "entry", record.entry)
      .add("key", record.key.optional())
      .add("value", record.value.optional())
      .add_if(record.timestamp_ms != -1, "timestamp_ms", record.timestamp_ms)
      .add_if(!record.headers.empty(), "headers", std::vector<Header>(record.headers))
      .add_if(record.delivery_count > 0, "delivery_count", record.delivery_count)
      .add_if(record.schema.has_value(), "schema", record.schema)
      .add_if(record.key_schema.has_value(), "key_schema", record.key_schema)
      .add_if(record.key_json.has_value(), "key_json", record.key_json)
      .add_if(record.value_json.has_value(), "value_json", record.value_json)
      .add_if(!record.key_error.empty(), "key_error", record.key_error)
      .add_if(!record.value_error.empty(), "value_error", record.value_error)
      .text();
}

std::string printed(const TopicRecord::Header& header) {
  return StructText().add("name", header.name).add("value", header.value).text();
}

std::string printed(const TopicRecord::Schema& schema) {
  return StructText()
      .add("registry", schema.registry)
      .add("type", schema.type)
      .add("version", schema.version)
      .add_if(schema.id != -1, "id", schema.id)
      .add_if(!schema.subject.empty(), "subject", schema.subject)
      .add_if(!schema.message.empty(), "message", schema.message)
      .text();
}

std::string printed(const Partition& partition) {
  return StructText()
      .add("topic", partition.topic)
      .add("partition", partition.partition)
      .add("leader", partition.leader)
      .add("leader_epoch", partition.leader_epoch)
      .add("log_start", partition.log_start)
      .add("leo", partition.leo)
      .add("hw", partition.hw)
      .add("lso", partition.lso)
      .add("isr", partition.isr)
      .add("replicas", partition.replicas)
      .add("writable", partition.writable)
      .text();
}

std::string printed(const Group& group) {
  return StructText()
      .add("id", group.id)
      .add("kind", group.kind)
      .add("state", group.state)
      .add("coordinator", group.coordinator)
      .add("members", group.members)
      .add("offsets", group.offsets)
      .add("is_lag_known", group.is_lag_known)
      .text();
}

std::string printed(const Group::Member& member) {
  return StructText()
      .add("member_id", member.member_id)
      .add_if(!member.instance_id.empty(), "instance_id", member.instance_id)
      .add("client_id", member.client_id)
      .add("partitions", member.partitions)
      .text();
}

std::string printed(const Group::Offset& offset) {
  return StructText()
      .add("topic", offset.topic)
      .add("partition", offset.partition)
      .add("offset", offset.offset)
      .add_if(!offset.metadata.empty(), "metadata", offset.metadata)
      .add("lag", offset.lag)
      .text();
}

std::string printed(const Transaction& transaction) {
  return StructText()
      .add("id", transaction.id)
      .add("state", transaction.state)
      .add("coordinator", transaction.coordinator)
      .add("producer_id", transaction.producer_id)
      .add("epoch", transaction.epoch)
      .add_if(transaction.left.has_value(), "left", transaction.left)
      .add("partitions", transaction.partitions)
      .text();
}

std::string printed(const Transaction::Partition& partition) {
  return StructText()
      .add("topic", partition.topic)
      .add("partition", partition.partition)
      .add("ended", partition.ended)
      .text();
}

std::string printed(const Subscription& subscription) {
  return StructText()
      .add("name", subscription.name)
      .add("partition", subscription.partition)
      .add("type", subscription.type)
      .add("durable", subscription.durable)
      .add("next_unacked", subscription.next_unacked)
      .add("backlog", subscription.backlog)
      .add("unacked", subscription.unacked)
      .add("delayed", subscription.delayed)
      .add("consumers", subscription.consumers)
      .text();
}

std::string printed(const Subscription::Consumer& consumer) {
  return StructText()
      .add("name", consumer.name)
      .add("permits", consumer.permits)
      .add("unacked", consumer.unacked)
      .text();
}

std::string printed(const Refusal& refusal) {
  return StructText()
      .add("broker", refusal.broker)
      .add("connection", refusal.connection)
      .add("why", refusal.why)
      .add("detail", refusal.detail)
      .add("time", refusal.time)
      .text();
}

std::string printed(const Request& request) {
  return StructText()
      .add("number", request.number)
      .add("api", request.api)
      .add("version", request.version)
      .add("broker", request.broker)
      .add("connection", request.connection)
      .add("client_id", request.client_id)
      .add_if(!request.topic.empty(), "topic", request.topic)
      .add_if(request.partition != -1, "partition", request.partition)
      .add_if(!request.group.empty(), "group", request.group)
      .add_if(!request.transactional_id.empty(), "transactional_id", request.transactional_id)
      .add_if(!request.error.empty(), "error", request.error)
      .add("time", request.time)
      .text();
}

std::string printed(const Incident& incident) {
  StructText text;
  text.add("kind", incident.kind);
  const auto add_name = [&text](const char* name, const std::string& value) {
    text.add_if(!value.empty(), name, value);
  };
  const auto add_number = [&text](const char* name, std::int64_t value) {
    text.add_if(value != -1, name, value);
  };
  add_number("broker", incident.broker);
  add_name("topic", incident.topic);
  add_number("partition", incident.partition);
  add_name("client_id", incident.client_id);
  add_name("group", incident.group);
  add_name("transaction", incident.transaction);
  add_number("epoch", incident.epoch);
  add_number("current_epoch", incident.current_epoch);
  add_name("api", incident.api);
  add_name("error", incident.error);
  add_name("point", incident.point);
  add_name("action", incident.action);
  return text.add_if(incident.count != 1, "count", incident.count).add("time", incident.time).text();
}

std::string printed(const Incidents& incidents) {
  return StructText()
      .add("items", incidents.items)
      .add_if(incidents.dropped != 0, "dropped", incidents.dropped)
      .text();
}

std::string printed(const Trouble& trouble) {
  return absl::StrCat(printed(trouble.kind), ": ", wt::harness::printable(trouble.text));
}

std::string printed(const Group::Assigned& assigned) {
  return absl::StrCat(wt::harness::printable(assigned.topic), "-", assigned.partition);
}

std::string printed(const Finding& finding) {
  return wt::harness::printable(
      absl::StrCat(finding.check, ": ", finding.message, " (step ", finding.step, ")"));
}

std::string printed(const std::optional<Finding>& finding) {
  return finding ? printed(*finding) : "no finding";
}

std::string printed(const Replay& replay) {
  const std::string state = StructText()
                                .add("equal", replay.equal)
                                .add("complete", replay.complete)
                                .add("events", replay.events)
                                .text();
  return replay.text.empty() ? state : absl::StrCat(state, ": ", wt::harness::printable_lines(replay.text));
}

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
