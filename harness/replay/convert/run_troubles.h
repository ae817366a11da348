// Collects the diagnosis and the faults of a run, so that a scenario can be compared with its recording.
#pragma once

#include <vector>

#include "harness/core/diagnosis/diagnosis.h"
#include "harness/replay/convert/transcript.h"
#include "sim/cluster/commands/command.h"
#include "sim/cluster/events.h"

namespace wt::harness::convert {

class RunTroubles final : public Observer {
 public:
  explicit RunTroubles(cluster::Cluster& cluster) : cluster_(cluster), diagnosis_(cluster) {}

  void on_fault_hit(const events::FaultHit& hit) override {
    ++faults_[{hit.site.point->hash, hit.fault.action}];
  }
  void on_command_start(const events::CommandStart& start) override {
    if (!start.command.has(Trait::resets)) return;
    collect();
    diagnosis_.forget();
  }
  const FiredFaults& faults() const noexcept { return faults_; }
  // Returns the troubles at the end, and those that each reset has met.
  std::vector<Trouble> finish() {
    if (!cluster_.kernel().finding()) collect();
    // Where Wavetank was kinder than a real broker, that is the recorded problem.
    for (const Warning& warning : cluster_.kernel().warnings().all()) {
      if (warning.has_spared_client)
        troubles_.push_back({.kind = Trouble::Kind::refused,
                             .text = warning.message,
                             .error = warning.name,
                             .is_flow = true});
    }
    return std::move(troubles_);
  }

 private:
  void collect() {
    for (Trouble& trouble : diagnosis_.examine(diagnosis::kAtTheEnd)) troubles_.push_back(std::move(trouble));
  }

  cluster::Cluster& cluster_;
  diagnosis::Diagnosis diagnosis_;
  std::vector<Trouble> troubles_;
  FiredFaults faults_;
  Observation observation_{cluster_.kernel().observers(), *this};
};

}  // namespace wt::harness::convert
