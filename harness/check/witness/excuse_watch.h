// Turns the events that void a guarantee into excuses: a forged response, damage, a late request, and
// whatever somebody outside the history does to the state of a simulated client.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/check/witness/append_log.h"
#include "harness/check/witness/request_watch.h"
#include "sim/faults/events.h"
#include "sim/faults/rules.h"
#include "sim/kafka/events.h"
#include "sim/pulsar/events.h"

namespace wt::harness::check {

// Returns the latest simulated client with that name.
std::optional<std::uint32_t> find_simulated(const clients::History& history, std::string_view name);

class ExcuseWatch {
 public:
  using Place = clients::History::Place;

  ExcuseWatch(clients::History& history, RequestWatch& requests) : history_(history), requests_(requests) {}

  void see_fault(const FaultSite& site, const FaultDecision& fault);
  // Whether see_request() can make an excuse of a request with this API key.
  static bool can_interfere(std::int16_t api_key);
  // Takes a request of a real client, or a raw one. It excuses nothing if the broker refuses it.
  // With `knows_offsets`, the history has the offsets that it commits.
  void see_request(const kafka::RequestContext& request, const FaultNames& names, bool is_raw,
                   bool knows_offsets);
  void see_append(const Place& place, const Append& append, bool verifies_transactions);
  void see_stall() { has_stalled_ = true; }
  bool has_stalled() const noexcept { return has_stalled_; }
  // An empty topic or an internal one stands for all.
  void see_damage(clients::Gap gap, std::string reason, const Place& place);
  void see_loaded_offset(const Place& place, const std::string& group);
  // An empty name stands for all subscriptions.
  void see_moved_subscription(clients::Gap gap, const std::string& reason, const Place& place,
                              const std::string& name);
  void add(clients::Excuse excuse);

  std::vector<clients::Excuse> all() const;

 private:
  void see_forgery(const FaultSite& site, const FaultDecision& fault);
  void add_unless_refused(const kafka::RequestContext& request, clients::Excuse excuse);
  void see_marker(const Place& place, const Append& marker);
  void excuse_transactions(const char* reason, std::uint32_t client);
  void add_shared_identities(std::vector<clients::Excuse>& all) const;

  clients::History& history_;
  RequestWatch& requests_;
  std::map<clients::Excuse, clients::History::Moment> first_moments_;
  std::map<clients::History::Moment, clients::Excuse> unanswered_;
  bool has_stalled_ = false;  // A fault, a link or a pause has held something back.
  // The transaction that last wrote with a producer id.
  std::map<std::pair<Place, std::int64_t>, std::uint32_t> last_transactions_;
  // When somebody outside the history first wrote with a producer id or a Pulsar producer's name.
  std::map<std::tuple<Place, std::int64_t, std::string>, clients::History::Moment> foreign_identities_;
};

}  // namespace wt::harness::check
