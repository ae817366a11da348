// The timeline of a run: requests and their responses, control commands, faults, leader changes, and what
// happens to groups, transactions and schemas. The live page, reports, `inspect --story`, scenario output and
// failed tests all show this one list.
//
// It observes a simulation, live or replayed, and leaves no mark in it. Everything here belongs to the thread
// that drives the simulation.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "harness/core/diagnosis/trouble.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "harness/core/timeline/event.h"

namespace wt::harness {

namespace diagnosis {
class Diagnosis;
}

struct TimelineOptions {
  std::size_t most_events = 10'000;  // Beyond that the oldest are dropped.
  bool requests = false;             // Lists the requests of clients from the start.
  // Lists each routine request by itself, and keeps the fields of every request and response.
  bool in_full = false;
  // Leaves out the diagnosis, topics, groups, transactions and rules that only observe. The steps of a
  // scenario say enough about those, and fuzzing plays scenarios by the thousand.
  bool faults_only = false;
};

class Timeline {
 public:
  // The cluster must outlive the timeline. This one sees the control commands by itself, and a cluster can
  // have only one such timeline at a time.
  explicit Timeline(SimulatedCluster& simulated, const TimelineOptions& options = {});
  // This one must be given the commands through add_command().
  Timeline(cluster::Cluster& cluster, const TimelineOptions& options);
  Timeline(const Timeline&) = delete;
  Timeline& operator=(const Timeline&) = delete;
  ~Timeline();

  // Kafka requests and Pulsar commands are listed from now on.
  void follow_requests();
  bool follows_requests() const noexcept { return follows_requests_; }
  // Marks the requests whose connection is gone as having no response, and adds the results of the commands
  // that have ended. Call it before reading the events.
  void give_up_lost();

  // Lists a command or query and returns the event's id, with which its outcome can be added later.
  std::uint64_t add_command(const cluster::json::object& call);
  void set_outcome(std::uint64_t event, std::string_view outcome, bool failed);
  struct Advance {
    std::uint64_t event = 0;
    TimeNs asked_ns = 0;
    DurationNs by_ns = 0;
  };
  // The timeline cannot see by itself that somebody asks for a clock advance, or that it has ended. If it
  // ends early, its event shows the time that has passed.
  Advance add_advance(DurationNs by_ns);
  void end_advance(const Advance& advance);
  // Whether this event tells of skipped idle time, and will grow if more is skipped before anything happens.
  bool is_growing(const TimelineEvent& event) const noexcept {
    return event.id == skip_event_ && event.id == events_.last_notable();
  }
  // The rule's events show this name instead of its number.
  void name_rule(RuleId rule, std::string_view name);

  EventList& events() noexcept { return events_; }
  const EventList& events() const noexcept { return events_; }
  // Returns the links that are blocked or clogged, as the live view lists them.
  cluster::json::array cut_links() const;

  // A wait for the state that this query returns has timed out, so the diagnosis explains that state too.
  void note_failed_wait(const cluster::json::object& query);
  // Returns what is wrong with the cluster now, and what has gone wrong since the last reset, except for the
  // conditions in `usual`.
  std::vector<diagnosis::Trouble> diagnose(const diagnosis::Patience& patience,
                                           const diagnosis::Conditions& usual = {});
  // The same without any limit on the number of sentences, and in no order.
  std::vector<diagnosis::Trouble> all_troubles(const diagnosis::Patience& patience);
  // Returns the diagnosis as the live view has it. That of a large cluster may be a few seconds old.
  const cluster::json::array& live_diagnosis();
  // Returns the account of deliveries as the live view has it, which may be a little older than the last
  // fetch.
  const std::vector<std::string>& live_deliveries();
  // Returns the diagnosis and the account of deliveries, with which the text below a failure opens.
  std::string failure_summary();

  // What is shown below a failed test: that summary, the latest events, then the state of rules, partitions,
  // groups and subscriptions.
  std::string failure_text();

 private:
  struct Writers;

  void add_skipped_time(std::int64_t skipped_ms);
  void take_note(std::string_view note);
  void on_execute(std::string_view request);
  void on_executed(std::string_view response);
  void complete_commands();

  cluster::Cluster& cluster_;
  SimulatedCluster* simulated_ = nullptr;
  EventList events_;
  std::unique_ptr<diagnosis::Diagnosis> diagnosis_;  // It is null with `faults_only`.
  std::unique_ptr<Writers> writers_;
  std::uint64_t warning_observer_ = 0;
  bool follows_requests_ = false;
  // These hide a campaign's own commands: all until heal() returns, or the next one.
  bool is_healing_ = false;
  bool client_leaves_ = false;
  // The command that is being executed, and its event, or 0 if it is listed only when it is rejected.
  cluster::json::object command_;
  std::uint64_t command_event_ = 0;
  std::map<std::uint64_t, std::uint64_t> pending_events_;  // of the commands that take time, by operation
  TimeNs advance_end_ns_ = 0;  // An advance begins only when the one before it has ended.
  // The latest event for skipped idle time, and the sum that it shows.
  std::uint64_t skip_event_ = 0;
  DurationNs skipped_ns_ = 0;
  // The latest live diagnosis, its time, and how often it may still be returned.
  cluster::json::array live_diagnosis_;
  TimeNs diagnosed_ns_ = 0;
  int diagnosis_reuses_ = 0;
  std::vector<std::string> live_deliveries_;
  int delivery_reuses_ = 0;
};

}  // namespace wt::harness
