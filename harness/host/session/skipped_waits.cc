#include "harness/host/session/skipped_waits.h"

#include <absl/strings/str_cat.h>

#include "harness/core/timeline/text.h"
#include "harness/host/system/test_run.h"

namespace wt::harness {

SkippedWaits::SkippedWaits(const CoreOptions& options) {
  for (const GroupWait& wait : group_waits()) {
    if (!options.real_delays && !options.cluster.group_configs.contains(wait.config))
      watched_.push_back({&wait});
  }
}

bool SkippedWaits::take_join(Watched& watched, const TraceRecord& record) {
  constexpr std::size_t kMaxKept = 1000;
  if (watched.groups.size() == kMaxKept) watched.groups.clear();
  Group& group = watched.groups.try_emplace(record.a, Group{record.time_ns}).first->second;
  if (group.members.size() == kMaxKept || !group.members.insert(record.b).second) return false;
  const DurationNs waited_ns = record.time_ns - group.waits_since_ns;
  if (!watched.wait->counts_from_first_join) group.waits_since_ns = record.time_ns;
  return waited_ns > 0 && waited_ns < from_ms(watched.wait->kafka_ms);
}

void SkippedWaits::on_record(const TraceRecord& record) {
  const std::uint64_t label = record.label->hash;
  const auto has_left =
      label == ("group.consumer.left"_label).hash() || label == ("group.streams.left"_label).hash();
  std::erase_if(watched_, [&](Watched& watched) {
    const GroupWait& wait = *watched.wait;
    if (has_left || label == ("group.empty"_label).hash()) watched.groups.erase(record.a);
    if (label != wait.join.hash() || !take_join(watched, record)) return false;
    note_for_failed_test_run(absl::StrCat(
        "The group '", printable(shortened(texts_.behind(record.a), 100)),
        "' has assigned its partitions without a member that Kafka would have waited for. ", wait.config,
        " is 0 here, and ", wait.kafka_ms, " in Kafka. Set that config if the test relies on it."));
    return true;
  });
  texts_.clear();
}

}  // namespace wt::harness
