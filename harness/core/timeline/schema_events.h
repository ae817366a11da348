// The timeline's events about schemas: those of the schema registry, and those of Pulsar topics.
#pragma once

#include "harness/core/timeline/event.h"
#include "sim/pulsar/events.h"
#include "sim/registry/events.h"

namespace wt::harness::timeline {

class SchemaEvents final : public Observer {
 public:
  SchemaEvents(const Kernel& kernel, EventList& events) : kernel_(kernel), events_(events) {}

  void on_registry_change(const events::RegistryChange& change) override;
  void on_pulsar_schema_change(const events::PulsarSchemaChange& change) override;

 private:
  const Kernel& kernel_;
  EventList& events_;
};

}  // namespace wt::harness::timeline
