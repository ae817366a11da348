// Takes events from queues and runs the user's callbacks for them.
//
// A service may crash inside a callback, and then no destructor of these functions' frames runs. They
// therefore hold nothing but the event, which belongs to the process meanwhile.
#pragma once

#include "harness/frozen/rdkafka/client.h"

namespace wt::rdkafka {

// Runs the callbacks of the events in the queue, and returns their number. Records go to `consume`, and stay
// in the queue if that is null.
int serve_callbacks(Client& client, Queue& queue, TimeNs deadline_ns, ConsumeCallback consume, void* opaque,
                    int max_events = 0);
// Runs callbacks until there is a record or a consumer's error, which it hands over. Returns null otherwise.
rd_kafka_message_t* poll_message(Client& client, Queue& queue, TimeNs deadline_ns);
// Hands over the next event, or returns null.
Event* poll_event(Client& client, Queue& queue, TimeNs deadline_ns);

// Returns false if messages or their reports are left at the deadline.
bool flush(Client& client, TimeNs deadline_ns);
// Leaves the group, and runs the callbacks that this causes.
Code close_consumer(Client& client);

}  // namespace wt::rdkafka
