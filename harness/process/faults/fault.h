// One fault, its name and its rule.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/host/system/clock_link.h"
#include "harness/process/faults/table.h"
#include "sim/cluster/json_fields.h"
#include "sim/kernel/time.h"

namespace wt::harness::faults {

// A kind of request. The names are the filters of a rule, and an empty one matches all.
struct Site {
  std::string api{};
  std::string client_id{};
  std::string topic{};
  std::string group{};
  std::string transactional_id{};
  friend bool operator==(const Site&, const Site&) = default;
};

// The client behind a site.
struct Target {
  bool is_service = false;   // Otherwise the fault strikes any client.
  bool restartable = false;  // Its process can be killed and started again.
  int main_pid = 0;          // of its service in the first run without faults
  std::string group{};       // A rebalance concerns this group, or else those with the site's client id.
  DurationNs wait_ns = 0;    // A kill while processing comes so long after the delivery.
  std::string service{};     // Its name. A job's process does not get it.
};

enum class Effect : std::uint8_t { request, delivery, file, peer, job, slowness, registry, load };
enum class Side : std::uint8_t { before, after, during };

// What a message to a peer is for. A login has no purpose of its own.
enum class Purpose : std::uint8_t { work, poll, none };

// A place in the life of a process at which it can have a fault.
struct Moment {
  std::string service{};
  Side side = Side::during;
  Effect effect = Effect::request;
  std::string what{};  // "Produce", "write to ledger", "in a job"
  // The other members concern one pass of a write to a peer.
  std::size_t exchange = 0;  // See process::Exchanges.
  bool is_covered = false;   // The same fault at another moment has the same result.
  // The names of the step by what it does, such as "INSERT orders". The first one replaces `what` in reports.
  std::vector<std::string> steps{};
  std::uint64_t send = 0;    // See RunEvent.
  bool is_in_place = false;  // A write to a file names its position, as databases do.

  static Moment while_slow(const std::string& service) {
    return {service, Side::during, Effect::slowness, "while a thread is slow"};
  }
  static Moment under_load(const std::string& service) {
    return {service, Side::during, Effect::load, "meanwhile"};
  }
  std::string text() const;  // "before write to ledger"
};

// Where a pause of `wavetank test --max-delay` strikes.
struct PausePlace {
  std::string section{};  // a test, or the time between two
  PauseSite site = site_request;
  std::string subject{};  // a request, a thread or a process
};

// Before the number of a step, these words say that every pass counts.
inline constexpr std::string_view kAtPass = " at pass";

struct Fault {
  Kind kind = Kind::own;
  std::string stem{};     // It is the name without the number.
  std::uint64_t nth = 1;  // The occurrences count from 1, and 0 stands for all.
  // These are empty unless a rule injects the fault.
  std::string point{};
  std::string action{};
  std::string error{};
  std::int64_t delay_ms = 0;
  Site site{};
  Target target{};
  Moment moment{};
  // The number of a step among those of the work, as " #2". Unlike `nth`, it counts neither polls nor the
  // start.
  std::string work_number{};
  std::vector<std::string> other_names{};  // of the same occurrence
  // While a pause shrinks: its list does not fail with this delay instead. With 0, it needs the pause.
  std::optional<std::int64_t> harmless_ms{};
  PausePlace place{};  // Only a pause has one.

  Subject subject() const { return row_of(kind).subject; }
  bool has_rule() const { return !action.empty(); }
  bool is_deploy() const { return moment.effect == Effect::load; }
  const std::string& service() const {
    return subject() == Subject::process ? moment.service : target.service;
  }
  // How long the failure lasts unless retries prolong it, or 0 if it strikes only once.
  DurationNs outage_ns() const;
  // "kill before Produce invoices by billing #1"
  std::string name() const;
  Fault at(std::uint64_t occurrence) const;
};

// "Produce invoices by billing"
std::string site_name(const Site& site);

// The site's request must have a row in the table.
Fault request_fault(Kind kind, const Site& site);
Fault process_fault(Kind kind, Moment moment);
// Returns the fault under each name that the moment has, first under that for reports.
std::vector<Fault> process_faults(Kind kind, const Moment& moment);
Fault input_fault(Kind kind, const std::string& topic);
Fault own_fault(std::string name);

// The body for POST /v1/rules.
cluster::json::object rule_of(const Fault& fault);
// What a test must do besides arming the rule, as sentences. It is empty when the rule does everything.
std::string steps_after_rule(const Fault& fault);

// These pass a fault to another process of the same program.
cluster::json::array to_json(const std::vector<Fault>& faults);
std::vector<Fault> faults_from_json(const cluster::json::value& value);

}  // namespace wt::harness::faults
