// The parts of the diagnosis that follow clients. What they know outlasts the client, until a reset.
#pragma once

#include "harness/core/timeline/readers.h"
#include "harness/core/timeline/refusals.h"
#include "harness/core/timeline/retries.h"
#include "harness/core/timeline/subscribers.h"

namespace wt::harness {

struct ClientTroubles {
  ClientTroubles(cluster::Cluster& cluster, EventList& events, TroubleHistory& history)
      : refusals(cluster, history),
        retries(cluster, events, history),
        readers(cluster, history),
        subscribers(cluster, events, history),
        cluster_(cluster) {}

  // Returns false if records with that label do not matter until the next refusal.
  bool on_record(const TraceRecord& record, const TracedTexts& texts) {
    bool is_known = refusals.on_record(record, texts);
    is_known |= retries.on_record(record, texts);
    is_known |= readers.on_record(record, texts);
    is_known |= subscribers.on_record(record, texts);
    return is_known;
  }
  void examine(const Patience& patience, Findings& found) {
    refusals.examine(patience, found);
    retries.examine(found);
    readers.examine(patience, found);
    subscribers.examine(patience, found);
    Audience audience;
    readers.add_to(audience);
    subscribers.add_to(audience);
    examine_similar_topics(cluster_, audience, patience, found);
  }
  void forget() {
    refusals.forget();
    retries.forget();
    readers.forget();
    subscribers.forget();
  }

  Refusals refusals;
  Retries retries;
  Readers readers;
  Subscribers subscribers;

 private:
  cluster::Cluster& cluster_;
};

}  // namespace wt::harness
