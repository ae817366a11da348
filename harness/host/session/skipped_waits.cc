#include "harness/host/session/skipped_waits.h"

#include <absl/strings/str_cat.h>

#include "harness/core/text/text.h"
#include "harness/host/system/test_run.h"
#include "sim/kafka/groups/model/group.h"

namespace wt::harness {

SkippedWaits::SkippedWaits(const CoreOptions& options) {
  for (const GroupWait& wait : group_waits()) {
    if (!options.real_delays && !options.cluster.group_configs.contains(wait.config))
      watched_.push_back({&wait});
  }
}

std::unique_ptr<Observation> SkippedWaits::observe(Kernel& kernel) {
  kernel_ = &kernel;
  return std::make_unique<Observation>(kernel.observers(), *this);
}

bool SkippedWaits::take_join(Watched& watched, const events::GroupChange& join) const {
  constexpr std::size_t kMaxKept = 1000;
  if (watched.groups.size() == kMaxKept) watched.groups.clear();
  Group& group = watched.groups.try_emplace(std::string(join.group), Group{kernel_->now()}).first->second;
  if (group.members.size() == kMaxKept || !group.members.emplace(join.member).second) return false;
  const DurationNs waited_ns = kernel_->now() - group.waits_since_ns;
  if (!watched.wait->counts_from_first_join) group.waits_since_ns = kernel_->now();
  return waited_ns > 0 && waited_ns < from_ms(watched.wait->kafka_ms);
}

void SkippedWaits::on_group_change(const events::GroupChange& change) {
  using Kind = events::GroupChange::Kind;
  const bool is_classic = change.group_kind == kafka::GroupKind::classic;
  const bool has_joined = change.kind == Kind::joined || change.kind == Kind::reconciled;
  std::erase_if(watched_, [&](Watched& watched) {
    const GroupWait& wait = *watched.wait;
    if (change.kind == (is_classic ? Kind::empty : Kind::left))
      watched.groups.erase(std::string(change.group));
    if (!has_joined || change.group_kind != wait.group_kind || !take_join(watched, change)) return false;
    note_for_failed_test_run(absl::StrCat(
        "The group '", printable(shortened(std::string(change.group), 100)),
        "' has assigned its partitions without a member that Kafka would have waited for. ", wait.config,
        " is 0 here, and ", wait.kafka_ms, " in Kafka. Set that config if the test relies on it."));
    return true;
  });
}

}  // namespace wt::harness
