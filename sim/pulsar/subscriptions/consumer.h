// A consumer that is attached to a subscription, and the messages that it holds.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "sim/formats/records/pulsar_view.h"
#include "sim/kernel/time.h"
#include "sim/pulsar/choosers/key_shared.h"
#include "sim/pulsar/subscriptions/client_link.h"
#include "sim/pulsar/subscriptions/traffic.h"
#include "sim/pulsar/wire/commands_consume.h"

namespace wt::pulsar {

class Compaction;

// An entry on its way to a consumer, or back from one.
struct Delivery {
  formats::PulsarView view;
  std::int32_t place = 0;  // of what stays together: a key, or a message in chunks; 0: goes to anybody
  std::uint32_t redeliveries = 0;
  std::int32_t unacked = 0;  // While it is held: how many of its messages count towards held_messages.
};

// When something last happened; 0: never.
struct LastTimes {
  TimeNs flow_ns = 0;  // more was asked for
  TimeNs sent_ns = 0;
  TimeNs acked_ns = 0;
  TimeNs advanced_ns = 0;  // The mark of the subscription has moved.
  TimeNs expired_ns = 0;
};

struct Consumer {
  Candidate candidate;
  std::uint64_t id = 0;  // the client's, unique in its connection
  std::weak_ptr<ClientLink> link;
  std::optional<KeySharedMeta> key_shared;
  std::shared_ptr<Compaction> compaction;  // It is set only for a consumer with readCompacted.
  std::optional<std::uint64_t> epoch;  // grows with each request for redelivery; what was sent before is void

  // Messages that it may still be sent. A batch goes out as a whole, so this can fall below 0.
  std::int64_t permits = 0;
  // What it holds and has not acknowledged, by ordinal; in Shared and Key_Shared subscriptions only.
  std::map<std::int64_t, Delivery> held;
  std::int64_t held_messages = 0;
  bool is_draining = false;   // It has reached its limit of held messages and is not yet down to half of it.
  bool knows_active = false;  // was told whether it is served, in a Failover subscription
  bool knows_end = false;     // was told that there will be no more messages
  bool is_auto_consume =
      false;  // It adopts the topic's schema, so it does not keep a topic from getting one.

  // For administrators.
  TimeNs since_ns = 0;
  std::vector<KeyValue> metadata;
  Traffic received;
  std::int64_t entries = 0;
  std::int64_t chunks = 0;
  std::int64_t acks = 0;
  std::int64_t redelivered = 0;
  LastTimes last;

  // For the diagnosis.
  std::string client_version;      // It is set with the first delivery, and outlasts the link.
  std::int64_t last_ordinal = -1;  // of the latest delivery
  std::int64_t discarded = 0;      // acknowledgements of what the client could not decode
  std::int64_t rewinds = 0;  // requests for redelivery that no count has shown, since the mark has been at:
  std::int64_t rewound_to = -1;
};

}  // namespace wt::pulsar
