#include "harness/core/report/usual_conditions.h"

#include "harness/core/diagnosis/diagnosis.h"
#include "harness/core/simulation/replay_session.h"
#include "sim/cluster/commands/command.h"
#include "sim/cluster/events.h"

namespace wt::harness {
namespace {

class ConditionCollector final : public Observer {
 public:
  explicit ConditionCollector(cluster::Cluster& cluster) : diagnosis_(cluster) {
    diagnosis_.follow_newcomers();
  }

  void on_command_start(const events::CommandStart& start) override {
    if (!start.command.has(cluster::commands::Trait::resets)) return;
    diagnosis_.collect_conditions(conditions_);
    diagnosis_.forget();
  }
  diagnosis::Conditions finish() {
    diagnosis_.collect_conditions(conditions_);
    return std::move(conditions_);
  }

 private:
  diagnosis::Diagnosis diagnosis_;
  diagnosis::Conditions conditions_;
};

}  // namespace

diagnosis::Conditions conditions_in(const std::string& recording) {
  const StatusOr<JournalReader> journal = JournalReader::open(Slice::copy_of(recording));
  const StatusOr<cluster::ClusterOptions> options =
      journal.ok() ? recorded_options(journal->head()) : journal.status();
  if (!options.ok()) return {};
  SimulatedCluster simulated(*options);
  ConditionCollector collector(simulated.cluster());
  const Observation observation(simulated.kernel().observers(), collector);
  const ReplayResult result = replay_on(simulated, *journal);
  return result.equal && !result.is_damaged && result.finding.empty() ? collector.finish()
                                                                      : diagnosis::Conditions();
}

}  // namespace wt::harness
