// The timeline's events about Pulsar: the commands of clients with their responses, deliveries, and what
// happens to transactions and compactions.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "harness/core/timeline/event.h"
#include "harness/core/timeline/traced_texts.h"
#include "sim/cluster/cluster.h"
#include "sim/faults/observer.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/pulsar/handlers/command_watcher.h"

namespace wt::harness {

// Adds an event if the record is about a Pulsar transaction or compaction. Returns whether its label is.
bool add_pulsar_event(const Kernel& kernel, const TraceRecord& record, const TracedTexts& texts,
                      EventList& events);

class PulsarEvents final : public pulsar::CommandWatcher, public Observer {
 public:
  // For `in_full` see TimelineOptions. Without it, routine commands such as FLOW are listed only if they
  // fail or a rule strikes them.
  PulsarEvents(cluster::Cluster& cluster, EventList& events, bool in_full)
      : cluster_(cluster), events_(events), in_full_(in_full) {}

  void on_command(const pulsar::CommandSubject& subject, const pulsar::Frame& frame) override;
  void on_sent(std::int32_t broker, std::uint64_t connection, const SliceList& frame) override;
  void on_fault(const FaultSite& site, const FaultDecision& fault) override;
  // Completes the commands whose connection is gone, since they will get no response.
  void give_up_lost();

 private:
  // A producer or consumer.
  struct Client {
    std::string name;
    std::string place;  // "orders-0, subscription billing"
    // Consecutive deliveries to a consumer share one event.
    std::uint64_t delivery_event = 0;
    std::uint64_t first_entry = 0;
    std::uint64_t last_entry = 0;
  };
  // The connection, whether it is a producer, and its id.
  using ClientKey = std::tuple<std::uint64_t, bool, std::uint64_t>;
  // The connection, whether it is a SEND, its producer or the request id, and its sequence id.
  using RequestKey = std::tuple<std::uint64_t, bool, std::uint64_t, std::uint64_t>;

  static ClientKey client_key(std::uint64_t connection, const pulsar::CommandFields& command);
  static RequestKey request_key(std::uint64_t connection, const pulsar::CommandFields& command);
  void complete(std::uint64_t connection, const pulsar::Frame& response);
  void give_up(const TimelineEvent& waiting);
  void add_notice(std::int32_t broker, std::uint64_t connection, const pulsar::Frame& notice);

  cluster::Cluster& cluster_;
  EventList& events_;
  bool in_full_;
  std::multimap<RequestKey, TimelineEvent> waiting_;  // An event has an id if it is in the list already.
  std::map<ClientKey, Client> clients_;
  std::size_t next_sweep_at_ = 1000;
};

}  // namespace wt::harness
