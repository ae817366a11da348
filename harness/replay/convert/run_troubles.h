// Collects the diagnosis and the faults of a run, so that a scenario can be compared with its recording.
#pragma once

#include <vector>

#include "harness/core/timeline/timeline.h"
#include "harness/replay/convert/transcript.h"
#include "sim/broker/border.h"

namespace wt::harness::convert {

class RunTroubles final : public TraceObserver {
 public:
  explicit RunTroubles(cluster::Cluster& cluster)
      : cluster_(cluster), timeline_(cluster, {.most_events = 1}) {
    cluster_.kernel().trace().observe(this);
  }
  RunTroubles(const RunTroubles&) = delete;
  RunTroubles& operator=(const RunTroubles&) = delete;
  ~RunTroubles() override { cluster_.kernel().trace().unobserve(this); }

  void on_record(const TraceRecord& record) override {
    if (record.label->hash == ("fault.hit"_label).hash())
      ++faults_[{record.b, static_cast<FaultAction>(record.c)}];
    if (record.label->hash != ("cluster.command"_label).hash() || record.a != hash_text("reset")) return;
    collect();
    timeline_.forget_troubles();
  }
  const FiredFaults& faults() const noexcept { return faults_; }
  // Returns the troubles at the end, and those that each reset has met.
  std::vector<Trouble> finish() {
    if (!cluster_.kernel().finding()) collect();
    // Where Wavetank was kinder than a real broker, that is the recorded problem.
    for (const Warning& warning : cluster_.kernel().warnings().all()) {
      // These depend on when a reader came, or on the cluster's options, and are no problem to reproduce.
      const bool is_of_border = warning.name.starts_with(broker::kInteropWarningPrefix) ||
                                warning.name.starts_with(broker::kUrsaWarningPrefix);
      if (warning.name.starts_with("difference.") && !is_of_border)
        troubles_.push_back({.kind = Trouble::Kind::refused,
                             .text = warning.message,
                             .error = warning.name,
                             .is_flow = true});
    }
    return std::move(troubles_);
  }

 private:
  void collect() {
    for (Trouble& trouble : timeline_.all_troubles(kAtTheEnd)) troubles_.push_back(std::move(trouble));
  }

  cluster::Cluster& cluster_;
  Timeline timeline_;
  std::vector<Trouble> troubles_;
  FiredFaults faults_;
};

}  // namespace wt::harness::convert
