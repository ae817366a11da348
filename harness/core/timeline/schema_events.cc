#include "harness/core/timeline/schema_events.h"

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/text/text.h"

namespace wt::harness::timeline {
namespace {

struct SchemaPhrase {
  std::string what;
  std::optional<std::string> rejection = std::nullopt;  // the reason, if something was rejected
};

// "sets the global mode to IMPORT", "removes the mode of orders-value"
SchemaPhrase setting(const std::string& name, const std::string& scope, const std::string& value) {
  const std::string whose = scope.empty() ? "the global " + name : "the " + name + " of " + scope;
  return {value.empty() ? "removes " + whose : "sets " + whose + " to " + value};
}

SchemaPhrase phrase_of(const events::RegistryChange& change) {
  using Change = events::RegistryChange::Kind;
  const std::string subject(change.subject);
  const std::string value(change.value);
  const std::string others(change.other_settings);
  const std::string version = subject + " version " + std::to_string(change.version);
  const std::string for_subject = subject.empty() ? "" : " for " + subject;
  switch (change.kind) {
    case Change::registered:
      return {"registers " + version + ", schema id " + std::to_string(change.schema_id)};
    case Change::soft_deleted:
      return {"soft-deletes " + version};
    case Change::hard_deleted:
      return {"permanently deletes " + version};
    case Change::configured:
      if (others.empty()) return setting("compatibility level", subject, value);
      return setting("configuration", subject, value.empty() ? others : value + ", " + others);
    case Change::mode_set:
      return setting("mode", subject, value);
    case Change::rejected:
      return {"rejects a request" + for_subject, "error " + std::to_string(change.error_code) + ", " + value};
    case Change::ignored:
      break;
  }
  return {"accepts " + value + for_subject + ", which has no effect"};
}

SchemaPhrase phrase_of(const events::PulsarSchemaChange& change) {
  using Change = events::PulsarSchemaChange::Kind;
  const std::string topic(change.topic);
  switch (change.kind) {
    case Change::registered:
      return {topic + " gets schema version " + std::to_string(change.version) + " (" +
              std::string(change.type) + ")"};
    case Change::rejected_of_producer:
      return {topic + " rejects the schema of a producer", std::string(change.reason)};
    case Change::rejected_of_consumer:
      return {topic + " rejects the schema of a consumer", std::string(change.reason)};
    case Change::rejected_upload:
      return {topic + " rejects an uploaded schema", std::string(change.reason)};
    case Change::deleted_by_force:
      return {"the schemas of " + topic + " are deleted by force"};
    case Change::deleted:
      break;
  }
  return {"the schemas of " + topic + " are deleted"};
}

template <class Change>
void add_schema_event(EventList& events, std::string_view server, const Change& change,
                      std::string_view subject) {
  const SchemaPhrase phrase = phrase_of(change);
  TimelineEvent& event = events.add(TimelineEvent::Kind::schema, server, phrase.what);
  event.means(absl::StrCat(static_cast<int>(change.kind), " ", change.version), subject).key.result = 0;
  event.failed = phrase.rejection.has_value();
  event.result = printable(phrase.rejection.value_or(""));
}

}  // namespace

void SchemaEvents::on_registry_change(const events::RegistryChange& change) {
  add_schema_event(events_, "registry", change, change.subject);
}

void SchemaEvents::on_pulsar_schema_change(const events::PulsarSchemaChange& change) {
  add_schema_event(events_, diagnosis::server_name(kernel_, change.server), change, change.topic);
}

}  // namespace wt::harness::timeline
