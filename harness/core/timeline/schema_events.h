// The timeline's events about schemas: those of the schema registry, and those of Pulsar topics.
#pragma once

#include "harness/core/timeline/event.h"
#include "harness/core/timeline/traced_texts.h"

namespace wt::harness {

// Adds an event if the record is about a schema. Returns whether its label is.
bool add_schema_event(const Kernel& kernel, const TraceRecord& record, const TracedTexts& texts,
                      EventList& events);

}  // namespace wt::harness
