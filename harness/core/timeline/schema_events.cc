#include "harness/core/timeline/schema_events.h"

#include <optional>
#include <string>

#include "harness/core/timeline/cluster_events.h"
#include "harness/core/timeline/text.h"

namespace wt::harness {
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

std::optional<SchemaPhrase> phrase_of(const TraceRecord& record, const TracedTexts& texts) {
  // A subject, a scope or a topic.
  const auto name = [&] { return texts.behind(record.a); };
  const auto version = [&] { return "version " + std::to_string(record.b); };
  switch (record.label->hash) {
    case ("registry.registered"_label).hash():
      return SchemaPhrase{"registers " + name() + " " + version() + ", schema id " +
                          std::to_string(record.c)};
    case ("registry.deleted"_label).hash():
      return SchemaPhrase{(record.c != 0 ? "permanently deletes " : "soft-deletes ") + name() + " " +
                          version()};
    case ("registry.configured"_label).hash(): {
      const std::string level = texts.behind(record.b);
      const std::string others = texts.behind(record.c);
      if (others.empty()) return setting("compatibility level", name(), level);
      return setting("configuration", name(), level.empty() ? others : level + ", " + others);
    }
    case ("registry.mode"_label).hash():
      return setting("mode", name(), texts.behind(record.b));
    case ("registry.rejected"_label).hash():
      return SchemaPhrase{"rejects a request" + (name().empty() ? "" : " for " + name()),
                          "error " + std::to_string(record.b) + ", " + texts.behind(record.c)};
    case ("registry.ignored"_label).hash():
      return SchemaPhrase{"accepts " + texts.behind(record.b) + (name().empty() ? "" : " for " + name()) +
                          ", which has no effect"};
    case ("pulsar.schema.registered"_label).hash():
      return SchemaPhrase{name() + " gets schema " + version() + " (" + texts.behind(record.c) + ")"};
    case ("pulsar.schema.rejected"_label).hash(): {
      const std::string source = texts.behind(record.b);
      return SchemaPhrase{name() + (source == "upload" ? " rejects an uploaded schema"
                                                       : " rejects the schema of a " + source),
                          texts.behind(record.c)};
    }
    case ("pulsar.schema.deleted"_label).hash():
      return SchemaPhrase{"the schemas of " + name() +
                          (record.b != 0 ? " are deleted by force" : " are deleted")};
    default:
      return std::nullopt;
  }
}

}  // namespace

bool add_schema_event(const Kernel& kernel, const TraceRecord& record, const TracedTexts& texts,
                      EventList& events) {
  const std::optional<SchemaPhrase> phrase = phrase_of(record, texts);
  if (!phrase) return false;
  TimelineEvent& event =
      events.add(TimelineEvent::Kind::schema, server_name(kernel, record.actor), phrase->what);
  event.failed = phrase->rejection.has_value();
  event.result = printable(phrase->rejection.value_or(""));
  return true;
}

}  // namespace wt::harness
