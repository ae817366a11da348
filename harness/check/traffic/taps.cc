#include "harness/check/traffic/taps.h"

#include <set>
#include <utility>

#include "harness/check/traffic/stored_records.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "sim/controller/configs.h"
#include "sim/faults/points.h"

namespace wt::harness::traffic {
namespace {

void add_loaded_records(SimulatedCluster& simulated, History& history) {
  std::set<RecordPosition> written;
  for (const WrittenRecord& record : history.records) written.insert(record.at);
  std::set<std::string> topics;
  for (const Delivery& delivery : history.deliveries) {
    if (written.contains(delivery.at) || !topics.insert(delivery.at.topic).second) continue;
    for (WrittenRecord& record : read_stored_records(simulated, delivery.at.topic).records) {
      if (!written.contains(record.at)) history.loaded.push_back(std::move(record));
    }
  }
}

}  // namespace

Taps::Taps(SimulatedCluster& simulated, std::size_t planned_rules)
    : simulated_(simulated), planned_rules_(planned_rules) {
  if (simulated_.cluster().options().pulsar) entries_.emplace(simulated_.cluster(), history_);
  Observers& observers = simulated_.kernel().observers();
  observations_.emplace_back(observers, kafka_);
  observations_.emplace_back(observers, pulsar_);
  observations_.emplace_back(observers, *this);
  observations_.emplace_back(observers, hidden_errors_);
}

void Taps::mark(const wt::traffic::HiddenError& hidden) {
  std::vector<std::size_t> latest;
  for (std::size_t index = history_.requests.size(); index-- > 0 && latest.size() <= hidden.later_requests;) {
    if (history_.requests[index].connection == hidden.connection) latest.push_back(index);
  }
  history_.requests[latest.back()].hidden_by = latest.front();
}

// A request passes its fault point in the same step in which a tap sees it or its result.
void Taps::on_fault_hit(const events::FaultHit& hit) {
  const FaultAction action = hit.fault.action;
  const std::uint64_t point = hit.site.point->hash;
  if (action == FaultAction::observe || history_.requests.empty()) return;
  const bool answered =
      point == "kafka.request.answered"_point.hash || point == "kafka.fetch.read"_point.hash;
  if (!answered && point != "kafka.request.received"_point.hash &&
      point != "pulsar.command.received"_point.hash)
    return;
  ClientRequest& request = answered ? history_.requests[kafka_.last_handled()] : history_.requests.back();
  if (!request.hit && (hit.fault.rule <= planned_rules_ || later_rules_.contains(hit.fault.rule))) {
    request.hit = true;
    if (request.writes()) request.pulsar ? pulsar_.on_hit() : kafka_.on_hit(request.connection);
  }
  const bool drops = action == FaultAction::kill_client || action == FaultAction::answer ||
                     action == FaultAction::close || action == FaultAction::crash ||
                     (action == FaultAction::drop_request && !request.pulsar);
  if (drops && !answered) request.handled = false;
}

History& Taps::stop() {
  if (observations_.empty()) return history_;
  observations_.clear();
  Kernel& kernel = simulated_.kernel();
  if (entries_) entries_->mark_foreign_aborts();
  history_.end_ns = kernel.now() - kernel.epoch();
  history_.wall_start_ns = kernel.epoch();
  history_.wall_end_ns = kernel.now();
  return history_;
}

History Taps::finish() {
  stop();
  if (const auto& finding = simulated_.kernel().finding()) {
    history_.violation = finding->check + ": " + finding->message;
    return std::move(history_);
  }
  kafka_.finish();
  if (entries_) pulsar_.finish(*entries_);
  add_loaded_records(simulated_, history_);
  if (const controller::ImagePtr image = simulated_.cluster().image())
    image->for_each_topic([&](const controller::TopicState& topic) {
      history_.topics.insert(topic.name);
      const config::Resolver configs =
          controller::topic_configs(*image, topic.name, simulated_.cluster().broker_ids().front());
      if (config::list_contains(configs.text(config::topic::kCleanupPolicy), "compact"))
        history_.compacted_topics.insert(topic.name);
    });
  return std::move(history_);
}

}  // namespace wt::harness::traffic
