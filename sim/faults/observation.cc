#include "sim/faults/observation.h"

#include <map>
#include <utility>
#include <vector>

namespace wt {

// The kernel's only observer, which hands each event on in the order in which the others came.
class Observation::Audience final : public Observer, public std::enable_shared_from_this<Audience> {
 public:
  explicit Audience(Kernel& kernel) : kernel_(kernel) { kernel_.set_observer(this); }
  Audience(const Audience&) = delete;
  Audience& operator=(const Audience&) = delete;
  ~Audience() override { kernel_.set_observer(nullptr); }

  void on_kafka_send(std::uint32_t send, std::uint64_t connection, std::int32_t correlation_id) override {
    for (Observer* const one : all) one->on_kafka_send(send, connection, correlation_id);
  }
  void on_pulsar_send(std::uint32_t send, const Slice& entry) override {
    for (Observer* const one : all) one->on_pulsar_send(send, entry);
  }
  void on_kafka_arrival(const kafka::RequestContext& request) override {
    for (Observer* const one : all) one->on_kafka_arrival(request);
  }
  void on_kafka_request(const kafka::RequestContext& request) override {
    for (Observer* const one : all) one->on_kafka_request(request);
  }
  void on_kafka_result(const kafka::RequestContext& request, const kafka::Reply& reply) override {
    for (Observer* const one : all) one->on_kafka_result(request, reply);
  }
  void on_kafka_response(const kafka::RequestContext& request, const kafka::Reply& reply) override {
    for (Observer* const one : all) one->on_kafka_response(request, reply);
  }
  void on_pulsar_command(const pulsar::CommandSubject& subject, const pulsar::Frame& frame) override {
    for (Observer* const one : all) one->on_pulsar_command(subject, frame);
  }
  void on_pulsar_request(std::uint64_t connection, const pulsar::Frame& frame) override {
    for (Observer* const one : all) one->on_pulsar_request(connection, frame);
  }
  void on_pulsar_result(std::uint64_t connection, const Slice& head) override {
    for (Observer* const one : all) one->on_pulsar_result(connection, head);
  }
  void on_append(const broker::Partition& leader, const formats::Entry& entry,
                 const broker::AdmissionOptions& sender) override {
    for (Observer* const one : all) one->on_append(leader, entry, sender);
  }
  void on_stored(const broker::Partition& leader, std::int64_t offset, std::size_t entries) override {
    for (Observer* const one : all) one->on_stored(leader, offset, entries);
  }
  void on_trim(const broker::Partition& leader) override {
    for (Observer* const one : all) one->on_trim(leader);
  }
  void on_out_of_order(const broker::Partition& leader, const formats::Entry& batch,
                       const broker::AdmissionOptions& sender) override {
    for (Observer* const one : all) one->on_out_of_order(leader, batch, sender);
  }
  void on_restart(const broker::Partition& replica, const broker::ProducerStates& forgotten) override {
    for (Observer* const one : all) one->on_restart(replica, forgotten);
  }
  void on_offset_expiry(std::string_view group, std::string_view topic, std::int32_t partition,
                        std::int64_t offset) override {
    for (Observer* const one : all) one->on_offset_expiry(group, topic, partition, offset);
  }
  void on_cursor_move(const broker::Partition& leader, const pulsar::Subscription& subscription,
                      const CursorMove& move) override {
    for (Observer* const one : all) one->on_cursor_move(leader, subscription, move);
  }
  void on_delivery(const broker::Partition& leader, const pulsar::Subscription& subscription,
                   std::int64_t ordinal, std::uint32_t redeliveries) override {
    for (Observer* const one : all) one->on_delivery(leader, subscription, ordinal, redeliveries);
  }
  void on_topic_deletion(const controller::DeleteTopics& request) override {
    for (Observer* const one : all) one->on_topic_deletion(request);
  }
  void on_metadata(const controller::MetadataImage& before, const controller::MetadataImage& now) override {
    for (Observer* const one : all) one->on_metadata(before, now);
  }
  void on_fault(const FaultSite& site, const FaultDecision& fault) override {
    for (Observer* const one : all) one->on_fault(site, fault);
  }
  void on_intervention(const Intervention& intervention) override {
    for (Observer* const one : all) one->on_intervention(intervention);
  }

  std::size_t on_registry_request(const http::Request& request, std::string_view subject) override {
    return begin_call([&](Observer& one) { return one.on_registry_request(request, subject); });
  }
  std::size_t on_schema_deletion(std::string_view topic) override {
    return begin_call([&](Observer& one) { return one.on_schema_deletion(topic); });
  }
  void on_response(std::size_t request, const http::Response& response) override {
    const auto call = calls_.extract(request);
    if (call.empty()) return;
    for (const auto& [one, number] : call.mapped()) one->on_response(number, response);
  }

  void remove(const Observer& observer) {
    std::erase(all, &observer);
    for (auto& [request, numbers] : calls_)
      std::erase_if(numbers, [&observer](const auto& one) { return one.first == &observer; });
  }

  std::vector<Observer*> all;

 private:
  // A call stays open for good if its server dies.
  static constexpr std::size_t kMostCalls = 10'000;

  std::size_t begin_call(const auto& number_of) {
    if (calls_.size() == kMostCalls) calls_.erase(calls_.begin());
    auto& numbers = calls_[++last_call_];
    for (Observer* const one : all) numbers.emplace_back(one, number_of(*one));
    return last_call_;
  }

  Kernel& kernel_;
  // Each observer has its own number for a call.
  std::map<std::size_t, std::vector<std::pair<Observer*, std::size_t>>> calls_;
  std::size_t last_call_ = 0;
};

Observation::Observation(Kernel& kernel, Observer& observer) : observer_(observer) {
  auto* const present = dynamic_cast<Audience*>(kernel.observer());
  audience_ = present != nullptr ? present->shared_from_this() : std::make_shared<Audience>(kernel);
  audience_->all.push_back(&observer_);
}

Observation::~Observation() {
  audience_->remove(observer_);
}

}  // namespace wt
