#include "sim/cluster/storage_services.h"

#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/controller/storage_profiles.h"
#include "sim/stream/profiles.h"

namespace wt::cluster {
namespace {

bool has_barrier(const ClusterOptions& options) {
  return options.activation_barrier && !options.replicated;
}

}  // namespace

Status validate_storage(const ClusterOptions& options) {
  const auto invalid = [](const std::string& message) {
    return make_status(StatusCode::kInvalidArgument, message);
  };
  const ClusterOptions defaults;
  if (options.bookies < 0 || options.bookies > kMaxBookies)
    return invalid("A cluster has 0 to " + std::to_string(kMaxBookies) + " bookies.");
  const std::string problem =
      controller::storage_profile_problem(options.storage_profile, options.bookies > 0);
  if (!problem.empty()) return invalid(problem);
  if (options.replicated && (options.bookies > 0 || options.storage_profile != defaults.storage_profile))
    return invalid("A replicated log has no bookies and no storage profile.");
  if (options.max_offload_lag_bytes < 1) return invalid("The maximum offload lag must be positive.");
  if (options.bookies == 0) {
    if (options.write_quorum == defaults.write_quorum && options.ack_quorum == defaults.ack_quorum &&
        options.max_offload_lag_bytes == defaults.max_offload_lag_bytes)
      return ok_status();
    return invalid("Quorums and the offload lag need bookies, and this cluster has none.");
  }
  if (1 <= options.ack_quorum && options.ack_quorum <= options.write_quorum &&
      options.write_quorum <= options.bookies)
    return ok_status();
  return invalid(
      "The quorums must satisfy 1 <= ack quorum <= write quorum <= bookies, but the ack quorum is " +
      std::to_string(options.ack_quorum) + ", the write quorum is " + std::to_string(options.write_quorum) +
      " and the number of bookies is " + std::to_string(options.bookies) + ".");
}

StorageServices::StorageServices(Cluster& cluster) : cluster_(cluster) {
  for (std::int32_t number = 1; number <= cluster.options().bookies; ++number) {
    Bookie& bookie = bookies_.emplace_back();
    bookie.node = cluster.links().add_node("bookie-" + std::to_string(number));
    bookie.store = std::make_unique<objects::ObjectStore>();
    cluster.calls().serve(bookie.node, *bookie.store);
  }
  cluster.kernel().add_check([this] { check(); });
}

void StorageServices::complete(stream::StorageOptions& options) const {
  options.ledgers.first_bookie = bookies_.empty() ? 0 : bookies_.front().node;
  options.ledgers.bookies = cluster_.options().bookies;
  options.ledgers.write_quorum = cluster_.options().write_quorum;
  options.ledgers.ack_quorum = cluster_.options().ack_quorum;
  options.limits.tail_cache_entries = cluster_.options().cache_entries;
  options.limits.index_page = options.limits.recovery_page_commits = cluster_.options().page_entries;
  options.limits.max_offload_lag_bytes = cluster_.options().max_offload_lag_bytes;
}

// The barrier waits for the brokers that were started and can register.
std::size_t StorageServices::expected_brokers() const {
  std::size_t count = 0;
  for (const auto& [id, process] : brokers_) {
    const BrokerOverrides& overrides = process.overrides;
    const bool is_member = overrides.cluster_id.empty() || overrides.cluster_id == cluster_.cluster_id();
    if (cluster_.broker(id) != nullptr && is_member && !overrides.local_log) ++count;
  }
  return count;
}

void StorageServices::start_activator(Process& process, controller::Controller& controller,
                                      const stream::StorageOptions& options) {
  if (!has_barrier(cluster_.options())) return;
  auto& started = process.emplace<controller::Activator>(
      process, cluster_.calls(), cluster_.rules(), controller, options, [this] { return expected_brokers(); },
      cluster_.options().broker_session_timeout_ns);
  controller.set_activator(&started);
  started.start();
}

void StorageServices::prepare_broker(broker::BrokerOptions& options) {
  BrokerProcess& process = brokers_[options.id];
  process.barrier = nullptr;
  process.overrides = std::exchange(next_overrides_[options.id], BrokerOverrides());
  if (!process.overrides.cluster_id.empty())
    options.cluster_id = options.follower.cluster_id = options.storage.cluster_id =
        process.overrides.cluster_id;
  controller::BrokerProfile& capabilities = options.follower.profile.change();
  capabilities.erase("storage.profile");
  capabilities["storage.profiles"] = stream::supported_profiles(!bookies_.empty());
  if (!bookies_.empty()) {
    capabilities["ledgers.bookies"] = std::to_string(bookies_.size());
    capabilities["ledgers.write.quorum"] = std::to_string(cluster_.options().write_quorum);
    capabilities["ledgers.ack.quorum"] = std::to_string(cluster_.options().ack_quorum);
  }
  for (const auto& [field, value] : process.overrides.capabilities) capabilities[field] = value;
  options.storage.activation = process.digest = controller::capability_digest(capabilities);
}

void StorageServices::start_barrier(broker::Broker& broker, const broker::BrokerOptions& options) {
  if (!has_barrier(cluster_.options())) return broker.start();
  BrokerProcess& process = brokers_[options.id];
  process.barrier = &broker.process().emplace<broker::Barrier>(broker, cluster_.calls(), options,
                                                               process.overrides.local_log);
  process.barrier->start();
}

void StorageServices::broker_ended() {
  if (activator() != nullptr) activator()->members_changed();
}

void StorageServices::controller_restarted() {
  for (const auto& [id, process] : brokers_) {
    if (barrier(id) != nullptr) process.barrier->reconnect();
  }
}

void StorageServices::override_next_start(std::int32_t broker, BrokerOverrides overrides) {
  next_overrides_[broker] = std::move(overrides);
}

bool StorageServices::runs_with_overrides(std::int32_t broker) const {
  if (barrier(broker) == nullptr) return false;
  const BrokerOverrides& overrides = brokers_.at(broker).overrides;
  return !overrides.cluster_id.empty() || !overrides.capabilities.empty() || overrides.local_log;
}

const broker::Barrier* StorageServices::barrier(std::int32_t broker) const {
  const auto found = brokers_.find(broker);
  return found == brokers_.end() || cluster_.broker(broker) == nullptr ? nullptr : found->second.barrier;
}

controller::Activator* StorageServices::activator() const {
  return cluster_.controller() == nullptr ? nullptr : cluster_.controller()->activator();
}

std::optional<controller::Activation> StorageServices::activation() const {
  const auto stored = cluster_.metadata_store().find(controller::activation_key(cluster_.cluster_id()));
  if (!stored) return std::nullopt;
  StatusOr<controller::Activation> record = controller::decode_activation(stored->value.text());
  if (!record.ok()) return std::nullopt;
  return std::move(*record);
}

void StorageServices::check() const {
  for (const auto& [id, process] : brokers_) {
    if (!runs_with_overrides(id) || !cluster_.broker(id)->follower().ready()) continue;
    const std::optional<controller::Activation> record = activation();
    WT_INVARIANT(
        record && record->active && controller::capability_digest(record->capabilities) == process.digest,
        "cluster.activation",
        "broker " + std::to_string(id) + " may lead, although its capabilities were not activated");
  }
}

void StorageServices::crash_bookie(std::size_t index, bool lose_data) {
  Bookie& bookie = bookies_[index];
  bookie.running = false;
  cluster_.calls().stop_serving(bookie.node);
  if (!lose_data) return;
  bookie.store = std::make_unique<objects::ObjectStore>();
  bookie.lost_data = true;
}

void StorageServices::restart_bookie(std::size_t index) {
  Bookie& bookie = bookies_[index];
  bookie.running = true;
  cluster_.calls().serve(bookie.node, *bookie.store);
}

void StorageServices::heal() {
  for (; !repairs_.empty(); repairs_.pop_back()) repairs_.back()();
}

}  // namespace wt::cluster
