#include "sim/controller/follower.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"
#include "sim/controller/quorum/redirect.h"
#include "sim/faults/points.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace wt::controller {
namespace {

constexpr DurationNs kCatchUp_ns = 500 * kMillisecond_ns;

Uuid new_incarnation(Process& process) {
  RandomStream& random = process.random("broker.incarnation"_label);
  const std::uint64_t high = random.next();
  const std::uint64_t low = random.next();
  return Uuid::from_halves(high, low);
}

// The topic that a batch is about, for rules: the first one that it names.
std::string topic_of(const MetadataImage& image, const RecordBatch& batch) {
  for (const Record& record : batch.records) {
    if (const auto* topic = std::get_if<TopicRecord>(&record)) return topic->name;
    const TopicState* state = nullptr;
    if (const auto* partition = std::get_if<PartitionRecord>(&record))
      state = image.topic(partition->topic_id);
    if (const auto* change = std::get_if<PartitionChangeRecord>(&record))
      state = image.topic(change->topic_id);
    if (const auto* removal = std::get_if<RemoveTopicRecord>(&record)) state = image.topic(removal->topic_id);
    if (state != nullptr) return state->name;
  }
  return {};
}

// A controller with a Kafka port follows the log for that port, but is no member of the cluster.
bool is_controller(const FollowerOptions& options) {
  return options.node == options.controller_node || std::ranges::count(options.quorum, options.node) > 0;
}

}  // namespace

FollowerOptions::FollowerOptions()
    : heartbeat_interval_ns(from_ms(default_of(config::broker::kBrokerHeartbeatIntervalMs))) {}

MetadataFollower::MetadataFollower(Process& process, Calls& calls, FaultRules& rules,
                                   const FollowerOptions& options)
    : process_(process),
      calls_(calls),
      rules_(rules),
      options_(options),
      incarnation_(new_incarnation(process)),
      known_(std::make_shared<MetadataImage>()),
      image_(known_),
      changed_(process),
      beat_soon_(process),
      reconnected_(process) {}

void MetadataFollower::start() {
  ++generation_;
  if (!is_controller(options_)) process_.spawn(register_and_beat(generation_));
  process_.spawn(fetch(generation_));
}

void MetadataFollower::want_fence(bool wanted) {
  want_fence_ = wanted;
  want_beat();
}

void MetadataFollower::reconnect() {
  if (generation_ == 0) return;  // The broker has not got as far as registering.
  start();
  reconnected_.notify_all();
  want_beat();
}

void MetadataFollower::reconnect_to(NodeId controller_node) {
  options_.controller_node = controller_node;
  reconnect();
}

bool MetadataFollower::look_elsewhere(NodeId asked, const Status& failure) {
  const std::vector<NodeId>& nodes = options_.quorum;
  if (nodes.empty() || is_refused_by_rule(failure)) return false;
  // Another call may have found a better one meanwhile.
  if (asked != options_.controller_node) return true;
  const NodeId named = quorum::redirected_to(failure);
  const auto next = std::next(std::ranges::find(nodes, asked));
  options_.controller_node = named != 0 ? named : next == nodes.end() ? nodes.front() : *next;
  return true;
}

template <class Request>
Task<StatusOr<typename Request::Response>> MetadataFollower::call_active(CallOptions& call,
                                                                         const Request& request) {
  const std::uint64_t generation = generation_;
  for (std::size_t tries = 1;; ++tries) {
    call.to = options_.controller_node;
    auto message = std::make_unique<Message<Request>>(request);
    auto answer = co_await typed_call(calls_, process_, call, std::move(message));
    if (options_.quorum.empty() || generation != generation_) co_return answer;
    if (answer.ok() && answer->controller_epoch >= controller_epoch_) {
      options_.controller_node = call.to;
      co_return answer;
    }
    if (answer.ok()) answer = make_status(StatusCode::kUnavailable, "the controller has been deposed");
    if (!look_elsewhere(call.to, answer.status()) || tries == options_.quorum.size()) co_return answer;
  }
}

void MetadataFollower::want_beat() {
  beat_wanted_ = true;
  beat_soon_.notify_all();
}

DurationNs MetadataFollower::next_backoff(DurationNs backoff_ns) const {
  return std::min(2 * backoff_ns, options_.retry_backoff_max_ns);
}

CallOptions MetadataFollower::call_options(DurationNs timeout_ns) const {
  CallOptions call;
  call.from = options_.node;
  call.to = options_.controller_node;
  call.timeout_ns = timeout_ns;
  call.broker = options_.broker;
  return call;
}

void MetadataFollower::set_fenced(bool fenced) {
  if (fenced == fenced_) return;
  fenced_ = fenced;
  for (MetadataListener* listener : listeners_) listener->on_fenced(fenced);
  changed_.notify_all();
}

// A new controller may not know this broker's wishes, and polls at the old one are lost.
void MetadataFollower::heard_epoch(std::int64_t controller_epoch) {
  if (controller_epoch <= controller_epoch_) return;
  const bool first = controller_epoch_ == 0;
  controller_epoch_ = controller_epoch;
  if (!first) reconnect();
}

Task<void> MetadataFollower::until_ready() {
  while (!ready()) co_await changed_.wait();
}

Task<void> MetadataFollower::until_offset(MetadataOffset offset) {
  while (image_->end_offset() < offset) co_await changed_.wait();
}

Task<void> MetadataFollower::catch_up_briefly(MetadataOffset offset) {
  const TimeNs deadline_ns = saturating_add(process_.now(), kCatchUp_ns);
  bool in_time = process_.now() >= lags_until_ns_;
  while (in_time && image_->end_offset() < offset)
    in_time = co_await changed_.wait_until(deadline_ns, TimerKind::park);
}

Task<void> MetadataFollower::shut_down() {
  if (want_fence_) co_return;  // A broker that has never led has nothing to hand over.
  want_shut_down_ = true;
  want_beat();
  while (!may_shut_down_ && !unregistered_) co_await changed_.wait();
}

// --- membership ---

Task<void> MetadataFollower::register_and_beat(std::uint64_t generation) {
  DurationNs backoff_ns = options_.retry_backoff_ns;
  bool standing = false;  // registered with the controller that answers now
  while (generation == generation_ && !unregistered_) {
    bool answered = false;
    beat_wanted_ = false;
    if (!standing) {
      standing = answered = co_await register_once(generation);
      if (answered && generation == generation_ && image_->end_offset() > broker_epoch_) continue;
    } else {
      const BeatResult result = co_await beat(generation);
      answered = result == BeatResult::answered;
      if (result == BeatResult::stale_epoch && generation == generation_) {
        standing = false;
        continue;
      }
    }
    if (generation != generation_) co_return;
    if (answered && beat_wanted_) continue;
    backoff_ns = answered ? options_.retry_backoff_ns : next_backoff(backoff_ns);
    const DurationNs pause_ns = answered ? options_.heartbeat_interval_ns : backoff_ns;
    const TimerKind kind = answered ? TimerKind::protocol : TimerKind::backoff;
    co_await beat_soon_.wait_until(saturating_add(process_.now(), pause_ns), kind);
  }
}

Task<bool> MetadataFollower::register_once(std::uint64_t generation) {
  RegisterBroker request;
  request.cluster_id = options_.cluster_id;
  request.broker = options_.broker;
  request.incarnation = incarnation_;
  request.endpoints = options_.endpoints;
  request.rack = options_.rack;
  request.features = options_.features;
  request.profile = options_.profile;
  request.previous_broker_epoch = options_.previous_broker_epoch;
  request.is_renewal = has_registered_;
  CallOptions call = call_options(options_.call_timeout_ns);
  call.point = &"controller.registration"_point;
  auto answer = co_await call_active(call, request);
  if (generation != generation_ || !answer.ok()) co_return false;
  registration_error_ = answer->error.message;
  if (answer->error.code == ErrorCode::kBrokerIdNotRegistered) {
    unregistered_ = true;
    broker_epoch_ = -1;
    set_fenced(true);
    changed_.notify_all();
  }
  if (!answer->error.ok()) co_return false;
  has_registered_ = true;
  broker_epoch_ = answer->broker_epoch;
  controller_epoch_ = std::max(controller_epoch_, answer->controller_epoch);
  process_.trace("broker.registered"_label, options_.broker, broker_epoch_);
  changed_.notify_all();
  show();
  co_return true;
}

Task<MetadataFollower::BeatResult> MetadataFollower::beat(std::uint64_t generation) {
  BrokerHeartbeat request;
  request.broker = options_.broker;
  request.broker_epoch = broker_epoch_;
  request.metadata_offset = image_->end_offset();
  request.want_shut_down = want_shut_down_;
  request.want_fence = want_fence_;
  const bool asked_to_leave = want_shut_down_;
  CallOptions call = call_options(options_.call_timeout_ns);
  call.point = &"controller.heartbeat"_point;
  auto answer = co_await call_active(call, request);
  if (generation != generation_) co_return BeatResult::failed;
  if (!answer.ok()) co_return BeatResult::failed;
  if (answer->error.code == ErrorCode::kStaleBrokerEpoch) {
    broker_epoch_ = -1;
    set_fenced(true);
    co_return BeatResult::stale_epoch;
  }
  if (!answer->error.ok()) co_return BeatResult::failed;
  set_fenced(answer->is_fenced);
  if (asked_to_leave && answer->should_shut_down) {
    may_shut_down_ = true;
    changed_.notify_all();
  }
  heard_epoch(answer->controller_epoch);
  co_return BeatResult::answered;
}

// --- metadata ---

Task<void> MetadataFollower::fetch(std::uint64_t generation) {
  DurationNs backoff_ns = options_.retry_backoff_ns;
  while (generation == generation_) {
    FetchMetadata request;
    request.broker = options_.broker;
    request.from_offset = known_->end_offset();
    request.max_wait_ns = options_.fetch_wait_ns;
    CallOptions call = call_options(options_.fetch_wait_ns + options_.call_timeout_ns);
    auto answer = co_await call_active(call, request);
    while (process_.now() < lags_until_ns_) co_await process_.sleep_until(lags_until_ns_, TimerKind::backoff);
    if (generation != generation_) co_return;
    if (!answer.ok()) {
      co_await reconnected_.wait_until(saturating_add(process_.now(), backoff_ns), TimerKind::backoff);
      backoff_ns = next_backoff(backoff_ns);
      continue;
    }
    backoff_ns = options_.retry_backoff_ns;
    if (answer->snapshot != nullptr) {
      co_await jump(std::move(answer->snapshot), generation);
      if (generation != generation_) co_return;
    }
    for (const BatchPtr& batch : answer->batches) {
      co_await apply(batch, answer->image, generation);
      if (generation != generation_) co_return;
    }
    heard_epoch(answer->controller_epoch);
  }
}

Task<void> MetadataFollower::apply(const BatchPtr& batch, const ImagePtr& newest, std::uint64_t generation) {
  FaultSite site("broker.metadata.apply"_point);
  const std::string topic = rules_.armed(site.point->path) ? topic_of(*known_, *batch) : std::string();
  site.broker = options_.broker;
  site.topic = topic;
  if (!is_controller(options_)) co_await rules_.at(process_, site);
  // A connection that is newer has fetched it again.
  if (generation != generation_ || batch->base_offset != known_->end_offset()) co_return;
  if (newest->end_offset() == batch->end_offset()) {
    known_ = newest;
  } else {
    auto image = std::make_shared<MetadataImage>(*known_);
    image->apply(*batch);
    known_ = std::move(image);
  }
  show();
}

Task<void> MetadataFollower::jump(ImagePtr snapshot, std::uint64_t generation) {
  FaultSite site("broker.metadata.apply"_point);
  site.broker = options_.broker;
  if (!is_controller(options_)) co_await rules_.at(process_, site);
  if (generation != generation_ || snapshot->end_offset() <= known_->end_offset()) co_return;
  known_ = std::move(snapshot);
  show();
}

void MetadataFollower::show() {
  caught_up_ =
      caught_up_ || is_controller(options_) || (registered() && known_->end_offset() > broker_epoch_);
  if (!caught_up_ || image_ == known_) return;
  const ImagePtr before = std::exchange(image_, known_);
  if (!is_controller(options_)) {
    process_.trace("broker.metadata.applied"_label, options_.broker, before->end_offset(),
                   image_->end_offset());
  }
  for (MetadataListener* listener : listeners_) listener->on_metadata(before, image_);
  changed_.notify_all();
  // Being caught up and the opening of the barrier are what a fenced broker waits for.
  if (fenced_) want_beat();
}

}  // namespace wt::controller
