// Pulsar's compaction of one topic, on the broker that owns it.
//
// A run writes what survives into new objects and leaves the log alone, so only consumers with readCompacted
// see its result. The durable subscription `__compaction` names the objects and has its mark at the horizon.
// That one fenced write activates a copy, and keeps the log behind it for the next run.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/faults/rules.h"
#include "sim/kernel/sync.h"
#include "sim/objects/client.h"
#include "sim/pulsar/compaction/compacted_copy.h"
#include "sim/pulsar/subscriptions/traffic.h"
#include "sim/pulsar/wire/common.h"

namespace wt::pulsar {

class Subscription;
class Survivors;
class Topic;

inline constexpr std::string_view kCompactionSubscription = "__compaction";

class Compaction : public std::enable_shared_from_this<Compaction> {
 public:
  enum class State : std::uint8_t { not_run, running, succeeded, failed };
  using CopyPtr = std::shared_ptr<const CompactedCopy>;

  Compaction(Process& process, FaultRules& rules, const objects::ObjectClient& objects,
             std::string cluster_id, const std::shared_ptr<Topic>& topic);

  // Begins a run. False if one is under way.
  bool start();
  // Waits for the run that is under way, and then makes one of its own. Returns whether that has succeeded.
  Task<bool> run_to_end();
  // Of the latest run on this broker.
  State state() const noexcept { return state_; }
  const CompactionCounts& counts() const noexcept { return counts_; }
  // Creates the subscription if the topic has a threshold, so that the log is kept until it is compacted.
  void apply_threshold();
  // Begins a run if the backlog exceeds the threshold.
  Task<void> check_threshold();

  // The first ordinal that the active copy does not cover; 0 without one.
  std::int64_t horizon() const;
  // The active copy, which is empty if there is none. It waits for the object store, and returns null if the
  // topic closes meanwhile.
  Task<CopyPtr> copy();
  // Whether the subscription may still read the copy, so that its position must not follow the log's start.
  bool protects(Subscription& subscription) const;
  // Where a compacted read begins that would otherwise begin at `in_log`. `id` is null for the earliest
  // message, and `publish_time_ms` is that of a search by time.
  std::int64_t position_of(const MessageId* id, std::int64_t in_log) const;
  Task<std::int64_t> position_at(std::uint64_t publish_time_ms, std::int64_t in_log);
  // The last message of a compacted read, given the last one of the log.
  Task<std::optional<formats::PulsarPlace>> last_message(const std::optional<formats::PulsarPlace>& in_log);

 private:
  using TopicPtr = std::shared_ptr<Topic>;

  // A place in the log, in both coordinates.
  struct Horizon {
    std::int64_t ordinal = 0;
    std::int64_t offset = 0;
  };

  std::optional<CopyName> active() const;
  std::string prefix(const Topic& topic) const;
  FaultSite site(const FaultPoint& point, const Topic& topic) const;
  static std::shared_ptr<Subscription> subscription_of(Topic& topic);
  Task<void> run(std::shared_ptr<Compaction> self, TopicPtr topic);
  Task<bool> compact(TopicPtr topic);
  Task<bool> read_log(TopicPtr topic, std::shared_ptr<Subscription> holder, Horizon* horizon,
                      Survivors* survivors);
  Task<bool> store(TopicPtr topic, std::shared_ptr<Subscription> holder, const CopyName& name,
                   const std::vector<Slice>& parts);
  Task<void> erase_before(TopicPtr topic, const CopyName& name);
  Task<Status> load(TopicPtr topic, std::shared_ptr<CompactedCopy> into);

  Process& process_;
  FaultRules& rules_;
  objects::ObjectClient objects_;
  std::string cluster_id_;
  std::weak_ptr<Topic> topic_;
  State state_ = State::not_run;
  CompactionCounts counts_;
  std::uint32_t last_run_ = 0;
  CopyPtr loaded_;
  WaitQueue ended_{process_};
};

}  // namespace wt::pulsar
