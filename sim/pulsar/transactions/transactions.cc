#include "sim/pulsar/transactions/transactions.h"

#include <utility>

#include "sim/controller/names.h"

namespace wt::pulsar {
namespace {

constexpr DurationNs kCreationTimeout_ns = 30 * kSecond_ns;
constexpr std::size_t kMostDeferred = 10'000;

controller::CreateTopics::Topic coordinator_topic(std::int32_t partitions, std::int32_t replication_factor) {
  controller::CreateTopics::Topic topic;
  topic.name = controller::kPulsarCoordinatorTopic;
  topic.partitions = partitions;
  topic.replication_factor = static_cast<std::int16_t>(replication_factor);
  topic.configs.push_back({"cleanup.policy", "compact"});
  topic.configs.push_back({"compression.type", "uncompressed"});
  topic.configs.push_back({"max.message.bytes", "1048588"});
  topic.configs.push_back({"min.insync.replicas", "1"});
  return topic;
}

}  // namespace

bool is_coordinator_topic(std::string_view name) {
  if (name.find("transaction_coordinator_assign") == std::string_view::npos) return false;
  const std::optional<controller::PartitionName> split = controller::split_partition_name(name);
  return controller::full_topic_name(split ? split->topic : name) == controller::kPulsarCoordinatorTopic;
}

Transactions::Transactions(Process& process, Topics& topics, broker::Peers& peers,
                           std::int32_t coordinator_count)
    : process_(process),
      topics_(topics),
      broker_(topics.broker()),
      peers_(peers),
      topic_(process, broker_, coordinator_topic(coordinator_count, topics.options().replication_factor)),
      changed_(process) {
  topics_.set_transactions(*this);
  peers_.serve<EndOnParticipant>(*this);
  peers_.serve<AskIfStray>(*this);
  broker_.follower().add_listener(*this);
}

bool Transactions::defer_until_created(std::string_view name, std::function<void()> then) {
  if (!is_coordinator_topic(name) || topic_.state() != nullptr || requests_ >= kMostDeferred) return false;
  ++requests_;
  process_.spawn(call_when_created(std::make_shared<std::function<void()>>(std::move(then))));
  return true;
}

// Without a controller the client gets no response, and asks again after its own timeout.
Task<void> Transactions::call_when_created(std::shared_ptr<std::function<void()>> then) {
  const bool exists = co_await until_created();
  --requests_;
  if (exists) (*then)();
}

Task<bool> Transactions::until_created() {
  const TimeNs deadline_ns = saturating_add(process_.now(), kCreationTimeout_ns);
  while (topic_.state() == nullptr && process_.now() < deadline_ns) {
    topic_.create();
    co_await changed_.wait_until(process_.now() + kSecond_ns, TimerKind::watchdog);
  }
  co_return topic_.state() != nullptr;
}

std::int32_t Transactions::broker_of(std::uint64_t coordinator) const {
  const controller::TopicState* topic = topic_.state();
  if (topic == nullptr || coordinator >= static_cast<std::uint64_t>(topic->partition_count())) return -1;
  return topic->partition(static_cast<std::int32_t>(coordinator))->leader;
}

std::shared_ptr<Coordinator> Transactions::coordinator(std::uint64_t number) const {
  if (broker_of(number) < 0) return nullptr;
  const auto found = coordinators_.find(static_cast<std::int32_t>(number));
  return found != coordinators_.end() && found->second->ready() ? found->second : nullptr;
}

void Transactions::on_metadata(const controller::ImagePtr&, const controller::ImagePtr&) {
  if (topic_.state() == nullptr && coordinators_.empty()) return;
  changed_.notify_all();
  topic_.update(coordinators_, [this](const std::shared_ptr<broker::Partition>& partition) {
    return std::make_shared<Coordinator>(process_, broker_, peers_, partition);
  });
  for (const auto& [number, one] : coordinators_) one->on_metadata();
  watch_for_strays();
}

}  // namespace wt::pulsar
