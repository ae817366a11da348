// The diagnosis: a few plain sentences on what is wrong with a cluster. It observes the run, and leaves no
// mark in it. README.md explains its parts.
#pragma once

#include <deque>
#include <vector>

#include "harness/core/diagnosis/forgotten_batches.h"
#include "harness/core/diagnosis/history_keeper.h"
#include "harness/core/diagnosis/readers.h"
#include "harness/core/diagnosis/refusals.h"
#include "harness/core/diagnosis/resends.h"
#include "harness/core/diagnosis/restored_tails.h"
#include "harness/core/diagnosis/retries.h"
#include "harness/core/diagnosis/subscribers.h"

namespace wt::harness::diagnosis {

class Diagnosis {
 public:
  // The cluster must outlive it.
  explicit Diagnosis(cluster::Cluster& cluster);

  // Returns what is wrong now, and what has gone wrong since the last forget(), in no order.
  // The conditions in `usual` are left out.
  std::vector<Trouble> examine(const Patience& patience, const Conditions& usual = {});
  // Adds all that would be a trouble if it lasted, or if somebody waited for it to end.
  void collect_conditions(Conditions& conditions);
  void forget();
  // A wait for the state that this query returns has timed out, so that state is explained too.
  void note_failed_wait(const cluster::json::object& query);
  // A consumer that never joins is named only where the timeline can show its requests.
  void follow_newcomers() noexcept { keeper_.follow_newcomers(); }

 private:
  class Examination;

  void examine_clients(const Patience& patience, Findings& found);

  cluster::Cluster& cluster_;
  TroubleHistory history_;
  Context context_{cluster_, history_};
  HistoryKeeper keeper_{context_};
  Refusals refusals_{context_};
  DefectTraces defects_{context_};
  wt::traffic::HiddenErrors hidden_errors_{std::bind_front(&DefectTraces::add, &defects_)};
  WriteNotes writes_{cluster_};
  Retries retries_{context_, writes_};
  Resends resends_{context_, writes_};
  RestoredTails restored_tails_{writes_};
  ForgottenBatches forgotten_batches_{writes_};
  CutOffCommits cut_offs_{context_};
  GroupFlows group_flows_{context_, cut_offs_};
  SubscriptionFlows subscription_flows_{context_};
  Readers readers_{context_, group_flows_, defects_};
  Subscribers subscribers_{context_, subscription_flows_};
  std::deque<Observation> observations_;
};

}  // namespace wt::harness::diagnosis
