// MetadataFollower: the part of a broker process that belongs to the cluster.
//
// It registers with the controller, sends heartbeats, follows the metadata log with long polls,
// applies every batch to the broker's own image and tells listeners. It registers again when the controller
// answers STALE_BROKER_EPOCH or has started anew. After UnregisterBroker, only a new process can register.
//
// A new process catches up silently: nobody here sees any metadata before the registration of this process is
// in it. Listeners are then told once, from nothing to all of it, and so they act on what is, not on what has
// been. A process that has slept for long may skip history in the same way.
//
// Fault point `broker.metadata.apply` lies before each step: a rule there makes the broker's metadata stale.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/controller/image.h"
#include "sim/controller/requests.h"
#include "sim/faults/rules.h"
#include "sim/kernel/sync.h"
#include "sim/network/calls.h"

namespace wt::controller {

struct FollowerOptions {
  FollowerOptions();  // The heartbeat interval gets the default of its config.

  std::string cluster_id = "wavetank-cluster-00000";
  BrokerId broker = 0;
  NodeId node = 0;
  NodeId controller_node = 0;
  std::vector<NodeId> quorum;  // It has the nodes of all controllers if there is more than one.
  CowPtr<std::vector<Endpoint>> endpoints;
  std::string rack;
  CowPtr<std::map<std::string, FeatureRange>> features;
  CowPtr<BrokerProfile> profile;
  std::int64_t previous_broker_epoch = -1;  // of the previous process, if that one has shut down cleanly

  DurationNs heartbeat_interval_ns;
  DurationNs fetch_wait_ns = 5 * kSecond_ns;  // how long the controller may hold a poll
  DurationNs call_timeout_ns = 3 * kSecond_ns;
  DurationNs retry_backoff_ns = 50 * kMillisecond_ns;  // doubles up to the maximum
  DurationNs retry_backoff_max_ns = kSecond_ns;
};

// What is different between the images can be asked from them (MetadataImage::for_each_changed_topic).
class MetadataListener {
 public:
  virtual ~MetadataListener() = default;
  virtual void on_metadata(const ImagePtr& before, const ImagePtr& now) = 0;
  // The controller's answer to a heartbeat: may this broker lead?
  virtual void on_fenced(bool /*fenced*/) {}
};

class MetadataFollower final : public ProcessPart {
 public:
  MetadataFollower(Process& process, Calls& calls, FaultRules& rules, const FollowerOptions& options);

  void start();
  // Listeners are parts of the same process, in order of adding.
  void add_listener(MetadataListener& listener) { listeners_.push_back(&listener); }

  // Never null; empty until this process has caught up.
  const ImagePtr& image() const noexcept { return image_; }
  BrokerId broker() const noexcept { return options_.broker; }
  // -1 until registered.
  std::int64_t broker_epoch() const noexcept { return broker_epoch_; }
  const Uuid& incarnation() const noexcept { return incarnation_; }
  bool registered() const noexcept { return broker_epoch_ >= 0; }
  // Whether this process has learned that an operator has removed its registration.
  bool unregistered() const noexcept { return unregistered_; }
  // As the controller said last.
  bool fenced() const noexcept { return fenced_; }
  // Registered, unfenced: this broker may lead.
  bool ready() const noexcept { return registered() && !fenced_; }

  // Returns why the controller rejected the last registration, or an empty string.
  const std::string& registration_error() const noexcept { return registration_error_; }
  // While this is set, heartbeats ask the controller to keep the broker fenced.
  void want_fence(bool wanted);

  // Waits until ready, or for an image that ends at `offset` or later.
  Task<void> until_ready();
  Task<void> until_offset(MetadataOffset offset);
  // Waits like until_offset(), but only briefly, so that a broker with stale metadata still passes the
  // controller's response on to its client.
  Task<void> catch_up_briefly(MetadataOffset offset);
  // For so long this broker applies no metadata, and catch_up_briefly() does not wait, as in Kafka.
  void lag(DurationNs lag_ns) {
    lags_until_ns_ = std::max(lags_until_ns_, saturating_add(process_.now(), lag_ns));
  }

  // Controlled shutdown: leaders move away; returns when the controller lets the broker go.
  Task<void> shut_down();

  // The connection to the controller broke, or a controller has started: pending polls and waits are
  // given up and everything is sent again at once.
  void reconnect();
  void reconnect_to(NodeId controller_node);
  // Returns the node that this broker takes for that of the active controller.
  NodeId controller_node() const noexcept { return options_.controller_node; }
  std::int32_t controller_count() const noexcept {
    return options_.quorum.empty() ? 1 : static_cast<std::int32_t>(options_.quorum.size());
  }

  // Sends a request to the controller. Waits and retries while the controller is known not to have
  // had it; DeadlineExceeded means that it may have taken effect. Name the request before `co_await`.
  // As in Kafka, it also retries after a quorum's leader has resigned, so a request may then arrive twice.
  template <class Request>
  Task<StatusOr<typename Request::Response>> ask(const Request& request, DurationNs timeout_ns) {
    const TimeNs deadline_ns = saturating_add(process_.now(), timeout_ns);
    for (DurationNs backoff_ns = options_.retry_backoff_ns;; backoff_ns = next_backoff(backoff_ns)) {
      CallOptions call = call_options(deadline_ns - process_.now());
      auto message = std::make_unique<Message<Request>>(request);
      auto answer = co_await typed_call(calls_, process_, call, std::move(message));
      if (answer.ok() || answer.status().code() != StatusCode::kUnavailable) co_return answer;
      look_elsewhere(call.to, answer.status());
      if (saturating_add(process_.now(), backoff_ns) >= deadline_ns) co_return answer;
      co_await reconnected_.wait_until(process_.now() + backoff_ns, TimerKind::backoff);
    }
  }

 private:
  // Calls the controller. In a quorum it tries the others at once while the one that it asks is not active.
  template <class Request>
  Task<StatusOr<typename Request::Response>> call_active(CallOptions& call, const Request& request);
  // Returns false if there is no other controller to ask, or no reason to.
  bool look_elsewhere(NodeId asked, const Status& failure);
  Task<void> register_and_beat(std::uint64_t generation);
  enum class BeatResult : std::uint8_t { answered, failed, stale_epoch };
  // False when the registration does not stand.
  Task<bool> register_once(std::uint64_t generation);
  Task<BeatResult> beat(std::uint64_t generation);
  Task<void> fetch(std::uint64_t generation);
  Task<void> apply(const BatchPtr& batch, const ImagePtr& newest, std::uint64_t generation);
  // Everything up to some offset at once.
  Task<void> jump(ImagePtr snapshot, std::uint64_t generation);
  // Lets everybody see what is known, once this process has caught up.
  void show();
  void heard_epoch(std::int64_t controller_epoch);
  void set_fenced(bool fenced);
  // The next heartbeat goes out at once, also when one is under way.
  void want_beat();
  DurationNs next_backoff(DurationNs backoff_ns) const;
  CallOptions call_options(DurationNs timeout_ns) const;

  Process& process_;
  Calls& calls_;
  FaultRules& rules_;
  FollowerOptions options_;
  Uuid incarnation_;
  ImagePtr known_;          // all that came
  ImagePtr image_;          // … as far as others see it
  bool caught_up_ = false;  // from then on they see everything
  TimeNs lags_until_ns_ = 0;
  std::int64_t broker_epoch_ = -1;
  std::int64_t controller_epoch_ = 0;
  bool has_registered_ = false;
  bool unregistered_ = false;
  bool fenced_ = true;
  bool want_shut_down_ = false;
  bool want_fence_ = false;
  std::string registration_error_;
  bool may_shut_down_ = false;
  bool beat_wanted_ = false;
  std::uint64_t generation_ = 0;  // of the connection: older tasks end when they wake
  std::vector<MetadataListener*> listeners_;
  WaitQueue changed_;    // image, epoch or fencing
  WaitQueue beat_soon_;  // something that the next heartbeat should say
  WaitQueue reconnected_;
};

}  // namespace wt::controller
