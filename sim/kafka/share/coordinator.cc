#include "sim/kafka/share/coordinator.h"

#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "sim/broker/replayed_log.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"
#include "sim/faults/points.h"
#include "sim/kafka/coordinators/append.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kernel/kernel.h"
#include "sim/kernel/sync.h"

namespace wt::kafka {
namespace {

using StateResponse = ShareStateCall::Response;

// A frozen clock ends each backoff without moving, so the attempts are counted as well as timed.
constexpr int kAttempts = 9;
constexpr DurationNs kFirstBackoff_ns = 5 * kMillisecond_ns;
constexpr DurationNs kCallTimeout_ns = 5 * kSecond_ns;
constexpr DurationNs kRetryLimit_ns = 15 * kSecond_ns;

StateResponse failure(ErrorCode code) {
  return {code, {}, {}};
}

bool lacks_coordinator(ErrorCode code) {
  return code == ErrorCode::kNotCoordinator || code == ErrorCode::kCoordinatorNotAvailable ||
         code == ErrorCode::kCoordinatorLoadInProgress;
}

// Every record is a whole state, so compaction bounds the log.
controller::CreateTopics::Topic state_topic(const GroupCoordinatorOptions& options) {
  const config::Resolver configs(options.static_configs);
  const std::int64_t copies = configs.number(config::broker::kShareCoordinatorStateTopicReplicationFactor)
                                  .value_or(options.replication_factor);
  const config::Def& min_isr = config::broker::kShareCoordinatorStateTopicMinIsr;
  const std::int64_t min_in_sync = configs.number(min_isr).value_or(std::min(min_isr.default_number, copies));
  const std::int32_t segment_bytes = configs.get(config::broker::kShareCoordinatorStateTopicSegmentBytes);
  controller::CreateTopics::Topic topic;
  topic.name = kShareStateTopic;
  topic.partitions = configs.get(config::broker::kShareCoordinatorStateTopicNumPartitions);
  topic.replication_factor = static_cast<std::int16_t>(copies);
  topic.configs.push_back({"cleanup.policy", "compact"});
  topic.configs.push_back({"compression.type", "producer"});
  topic.configs.push_back({"min.insync.replicas", std::to_string(min_in_sync)});
  topic.configs.push_back({"segment.bytes", std::to_string(segment_bytes)});
  return topic;
}

}  // namespace

// One partition of the state topic on the broker that leads it. Calls take turns, and the states change only
// when a record is replayed from the log.
class ShareShard final : public broker::LogFollower, public std::enable_shared_from_this<ShareShard> {
 public:
  ShareShard(broker::Broker& broker, const WriteSettings& settings, const RecordCodec& codec,
             std::shared_ptr<broker::Partition> partition)
      : broker_(broker),
        settings_(settings),
        codec_(codec),
        log_(broker.process(), std::move(partition), *this),
        lane_(broker.process()) {}

  void start() { log_.start(); }
  bool stopped() const noexcept { return log_.stopped(); }
  bool ready() const noexcept { return log_.ready(); }
  const std::map<ShareStateKey, ShareState>& states() const noexcept { return states_; }

  Task<StateResponse> run(const ShareStateCall& call);
  void forget_topic(const Uuid& topic_id);

  void on_opened() override { broker_.process().spawn(load(shared_from_this())); }
  void on_record(const formats::RecordView& record, const broker::RecordPlace& place) override;
  void on_stopped() override {}

 private:
  ErrorCode refusal() const noexcept { return error_of_state(log_); }
  Task<void> run_alone(std::shared_ptr<ShareStateCall> call, std::shared_ptr<ShareShard> self);
  Task<void> load(std::shared_ptr<ShareShard> self);
  Task<void> recover(std::shared_ptr<ShareShard> self);
  Task<ErrorCode> append(const ShareStateKey& key, const std::vector<CoordinatorRecord>& records);
  Task<void> pass(const FaultPoint& point, const ShareStateKey& key);

  broker::Broker& broker_;
  WriteSettings settings_;
  const RecordCodec& codec_;
  broker::ReplayedLog log_;
  Lane lane_;
  std::map<ShareStateKey, ShareState> states_;
};

Task<void> ShareShard::load([[maybe_unused]] std::shared_ptr<ShareShard> self) {
  const bool loaded = co_await log_.load();
  if (loaded)
    broker_.process().trace("share.shard.loaded"_label, log_.partition().identity().index, states_.size());
}

Task<void> ShareShard::recover([[maybe_unused]] std::shared_ptr<ShareShard> self) {
  co_await log_.recover();
}

void ShareShard::on_record(const formats::RecordView& record, const broker::RecordPlace&) {
  if (!record.key) return;
  const StatusOr<CoordinatorRecord> decoded = codec_.decode(*record.key, record.value);
  if (!decoded.ok()) return;
  const ShareStateKey& key = *decoded->key.get<ShareStateKey>();
  if (decoded->value) {
    states_[key] = *decoded->value.get<ShareState>();
  } else {
    states_.erase(key);
  }
}

Task<void> ShareShard::pass(const FaultPoint& point, const ShareStateKey& key) {
  if (!broker_.rules().armed(point.path)) co_return;
  const std::string topic = broker_.topic_name(key.topic_id);
  FaultSite here(point);
  here.broker = broker_.id();
  here.topic = topic;
  here.partition = key.partition;
  here.group = key.group_id;
  co_await broker_.rules().at(broker_.process(), here);
}

Task<ErrorCode> ShareShard::append(const ShareStateKey& key, const std::vector<CoordinatorRecord>& records) {
  co_await pass("share.state.prepared"_point, key);
  if (log_.stopped()) co_return ErrorCode::kNotCoordinator;
  formats::BatchOptions options;
  options.codec = settings_.codec;
  const StatusOr<Slice> batch = encode_batch(codec_, records, to_ms(broker_.process().now()), options);
  if (!batch.ok()) co_return ErrorCode::kUnknownServerError;
  broker::AdmissionOptions admission;
  admission.replication_timeout_ns = settings_.timeout_ns;
  const broker::WriteResult result = co_await log_.write(*batch, admission);
  broker_.process().trace("share.state.appended"_label, hash_text(key.group_id), result.base_offset,
                          result.refusal);
  if (result.outcome == broker::WriteOutcome::written) {
    co_await pass("share.state.appended"_point, key);
    co_await log_.catch_up();
    co_return refusal();
  }
  if (result.outcome == broker::WriteOutcome::unknown && !stopped())
    broker_.process().spawn(recover(shared_from_this()));
  co_return error_of_append(result.refusal);
}

Task<StateResponse> ShareShard::run(const ShareStateCall& call) {
  if (!ready()) co_return failure(refusal());
  const Lane::Guard turn = co_await lane_.acquire();
  if (!ready()) co_return failure(refusal());
  const auto found = states_.find(call.key);
  const ShareState* const stored = found == states_.end() ? nullptr : &found->second;
  // The end of the log never repeats, even if the state is deleted and created again.
  const auto unused_epoch =
      static_cast<std::int32_t>(log_.applied_offset() % std::numeric_limits<std::int32_t>::max());
  ShareStatePlan plan = plan_state_call(call, stored, unused_epoch);
  if (!plan.changes) co_return std::move(plan.response);
  ShareState& next = plan.response.state;
  next.create_timestamp = next.write_timestamp = to_ms(broker_.process().now());
  std::vector<CoordinatorRecord> records;
  records.push_back(call.kind == ShareStateCall::Kind::remove ? coordinator_tombstone(call.key)
                                                              : coordinator_record(call.key, next));
  const ErrorCode code = co_await append(call.key, records);
  if (code != ErrorCode::kNone) co_return failure(code);
  co_return std::move(plan.response);
}

// Topic ids are not used again, so a state that a failure leaves behind does no harm.
void ShareShard::forget_topic(const Uuid& topic_id) {
  for (const auto& [key, state] : states_) {
    if (key.topic_id != topic_id) continue;
    const ShareStateCall removal{ShareStateCall::Kind::remove, key, {}};
    broker_.process().spawn(run_alone(std::make_shared<ShareStateCall>(removal), shared_from_this()));
  }
}

Task<void> ShareShard::run_alone(std::shared_ptr<ShareStateCall> call,
                                 [[maybe_unused]] std::shared_ptr<ShareShard> self) {
  co_await run(*call);
}

ShareCoordinator::ShareCoordinator(broker::Broker& broker, broker::Peers& peers,
                                   const GroupCoordinatorOptions& options)
    : broker_(broker),
      peers_(peers),
      topic_(broker.process(), broker, state_topic(options)),
      settings_(share_state_write_settings(options)) {
  codec_.add(RecordType{0, &ShareStateKey::kTable, &ShareState::kTable});
  peers_.serve<ShareStateCall>(*this);
  broker_.follower().add_listener(*this);
}

std::int32_t ShareCoordinator::partition_of(const ShareStateKey& key) const {
  return group_partition(key.text(), topic_.partition_count());
}

Task<StateResponse> ShareCoordinator::answer(const ShareStateCall& call) {
  const auto found = shards_.find(partition_of(call.key));
  if (found == shards_.end()) co_return failure(ErrorCode::kNotCoordinator);
  const std::shared_ptr<ShareShard> shard = found->second;
  StateResponse response = co_await shard->run(call);
  co_return response;
}

Task<StateResponse> ShareCoordinator::ask(const ShareStateCall& call) {
  const std::string topic = broker_.topic_name(call.key.topic_id);
  FaultNames names;
  names.groups.push_back(call.key.group_id);
  broker::PeerCall about;
  about.point = &"share.state.call"_point;
  about.topic = topic;
  about.partition = call.key.partition;
  about.names = &names;
  about.timeout_ns = kCallTimeout_ns;
  Process& process = broker_.process();
  const TimeNs deadline_ns = saturating_add(process.now(), kRetryLimit_ns);
  for (int attempt = 0; attempt < kAttempts && process.now() < deadline_ns; ++attempt) {
    const DurationNs backoff_ns = kFirstBackoff_ns << attempt;
    if (attempt > 0) co_await process.sleep(backoff_ns, TimerKind::park);
    topic_.create();
    if (topic_.state() == nullptr) continue;
    const std::int32_t to = topic_.state()->partition(partition_of(call.key))->leader;
    auto message = std::make_unique<Message<ShareStateCall>>(call);
    auto response = co_await peers_.ask(to, about, std::move(message));
    if (response.ok() && !lacks_coordinator(response->code)) co_return std::move(*response);
  }
  co_return failure(ErrorCode::kCoordinatorNotAvailable);
}

struct ShareCoordinator::Gathering {
  Gathering(Process& process, std::vector<ShareStateCall> all)
      : calls(std::move(all)), open(calls.size()), done(process) {}
  std::vector<ShareStateCall> calls;
  std::size_t open;
  WaitQueue done;
  ErrorCode code = ErrorCode::kNone;
};

Task<void> ShareCoordinator::ask_for(std::shared_ptr<Gathering> gathering, std::size_t index) {
  const StateResponse response = co_await ask(gathering->calls[index]);
  if (response.code != ErrorCode::kNone) gathering->code = response.code;
  if (--gathering->open == 0) gathering->done.notify_all();
}

Task<ErrorCode> ShareCoordinator::ask_all(const std::vector<ShareStateCall>& calls) {
  const auto gathering = std::make_shared<Gathering>(broker_.process(), calls);
  for (std::size_t index = 0; index < calls.size(); ++index)
    broker_.process().spawn(ask_for(gathering, index));
  while (gathering->open > 0) co_await gathering->done.wait();
  co_return gathering->code;
}

std::map<SharePartitionId, ShareState> ShareCoordinator::states_of(std::string_view group) const {
  std::map<SharePartitionId, ShareState> states;
  const ShareStateKey first{std::string(group), Uuid(), 0};
  for (const auto& [number, shard] : shards_) {
    if (!shard->ready()) continue;
    for (auto at = shard->states().lower_bound(first);
         at != shard->states().end() && at->first.group_id == group; ++at)
      states[{at->first.topic_id, at->first.partition}] = at->second;
  }
  return states;
}

void ShareCoordinator::on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) {
  if (shards_.empty() && now->topic(kShareStateTopic) == nullptr) return;
  controller::MetadataImage::for_each_changed_topic(
      *before, *now, [this, &now](const controller::TopicState* was, const controller::TopicState*) {
        if (was == nullptr || now->topic(was->topic_id) != nullptr) return;
        for (const auto& [number, shard] : shards_) shard->forget_topic(was->topic_id);
      });
  topic_.update(shards_, [this](const std::shared_ptr<broker::Partition>& partition) {
    return std::make_shared<ShareShard>(broker_, settings_, codec_, partition);
  });
}

}  // namespace wt::kafka
