// The parts of the diagnosis that follow clients. What they know outlasts the client, until a reset.
#pragma once

#include <deque>

#include "harness/core/timeline/forgotten_batches.h"
#include "harness/core/timeline/readers.h"
#include "harness/core/timeline/refusals.h"
#include "harness/core/timeline/resends.h"
#include "harness/core/timeline/restored_tails.h"
#include "harness/core/timeline/retries.h"
#include "harness/core/timeline/subscribers.h"
#include "sim/faults/observation.h"

namespace wt::harness {

struct ClientTroubles {
  ClientTroubles(cluster::Cluster& cluster, EventList& events, TroubleHistory& history)
      : refusals(cluster, history),
        defects(cluster, history),
        writes(cluster),
        retries(cluster, history, writes),
        resends(cluster, events, history, writes),
        restored_tails(cluster, writes),
        forgotten_batches(writes),
        group_flows(cluster, events, history),
        subscription_flows(cluster, events, history),
        readers(cluster, history, group_flows, defects),
        subscribers(cluster, events, history, subscription_flows),
        cluster_(cluster) {}

  // The notes come first, because an append can void earlier notes before it causes new ones.
  void attach(std::deque<Observation>& observations) {
    for (Observer* const part :
         std::initializer_list<Observer*>{&writes, &retries, &resends, &restored_tails, &forgotten_batches,
                                          &group_flows, &subscription_flows, &defects})
      observations.emplace_back(cluster_.kernel(), *part);
  }
  // Returns false if records with that label do not matter until the next refusal.
  bool on_record(const TraceRecord& record, const TracedTexts& texts) {
    bool is_known = refusals.on_record(record, texts);
    is_known |= retries.on_record(record, texts);
    is_known |= resends.on_record(record, texts);
    is_known |= restored_tails.on_record(record, texts);
    is_known |= readers.on_record(record, texts);
    is_known |= subscribers.on_record(record, texts);
    return is_known;
  }
  void examine(const Patience& patience, Findings& found) {
    refusals.examine(patience, found);
    writes.examine(found);
    defects.examine(patience, found);
    readers.examine(patience, found);
    group_flows.examine(found);
    subscribers.examine(patience, found);
    subscription_flows.examine(found);
    Audience audience;
    readers.add_to(audience);
    subscribers.add_to(audience);
    examine_similar_topics(cluster_, audience, patience, found);
  }
  void forget() {
    refusals.forget();
    defects.forget();
    writes.forget();
    retries.forget();
    resends.forget();
    restored_tails.forget();
    forgotten_batches.forget();
    group_flows.forget();
    subscription_flows.forget();
    readers.forget();
    subscribers.forget();
  }

  Refusals refusals;
  DefectTraces defects;
  WriteNotes writes;
  Retries retries;
  Resends resends;
  RestoredTails restored_tails;
  ForgottenBatches forgotten_batches;
  GroupFlows group_flows;
  SubscriptionFlows subscription_flows;
  Readers readers;
  Subscribers subscribers;

 private:
  cluster::Cluster& cluster_;
};

}  // namespace wt::harness
