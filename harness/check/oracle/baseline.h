// What the runs without faults teach about one cluster: the roles, the inputs, and the output that every
// other run must also have.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/check/oracle/observation.h"
#include "harness/check/oracle/promises.h"
#include "harness/check/oracle/roles.h"

namespace wt::harness::oracle {

class ExpectedOutput;
struct BaselineWrites;

// Only `variants` needs an entry. Baseline::limits says what fewer than six runs cannot show. Leave out a
// schedule run that the test did not pass.
struct BaselineRuns {
  // They differ in seed, process id, start delay and date. The first one has those of the runs with faults.
  std::vector<Observation> variants;
  // The first variant with the partitions in reverse order, and with slowly delivered input.
  std::vector<Observation> schedules{};
  std::optional<Observation> idle{};  // The first variant, with a much longer time after its work.

  std::vector<const Observation*> all() const;
};

// A reason why exit code 0 would say too much.
struct Doubt {
  enum class Kind : std::uint8_t {
    unstable,          // The runs without faults disagree about a topic, so it is not compared.
    blind,             // Every part of a topic's values is masked.
    nothing_compared,  // There is no check and no topic. `allow: blind-check` removes it.
    check_fails,       // in a variant
    check_varies,      // between the variants
    check_unstable,    // It differs only in a schedule run, and is not compared.
    harm,              // The brokers see it without faults. `allow: unexplained` removes it.
  };
  Kind kind = Kind::unstable;
  std::string topic;
  std::string sentence;
  std::vector<std::string> lines{};  // the differences, or the output of the failed check
  std::optional<Proposal> proposal{};
};

// A topic that the service reads.
struct Input {
  std::size_t received = 0;   // the lowest number of different records that it received
  std::size_t given = 0;      // the highest number of records that the test wrote
  std::size_t left_open = 0;  // the highest number of records that it had not committed at the end
  bool is_internal = false;   // The test does not fill it.
  bool is_committed = false;  // The service commits or acknowledges it.
  bool is_read_in_group = false;
  bool is_drained = false;      // A group consumes and commits whatever the service writes there.
  bool is_retry_topic = false;  // Its own writer consumes and commits all of it.
  std::string group;            // It is empty unless it has one name in all runs.
};

struct Baseline {
  std::shared_ptr<const BaselineRuns> runs;  // Their topics have been generalized.
  Promises promises;
  Roles roles;  // of the first variant
  std::map<std::string, Input> inputs;
  // The topics that the service writes and that are compared. A topic in neither of these must stay empty.
  std::map<std::string, std::shared_ptr<const ExpectedOutput>> outputs;
  std::set<std::string> uncompared;
  std::shared_ptr<const BaselineWrites> writes;  // It points into `runs`.
  std::optional<CheckOutput> check;
  std::vector<std::string> topic_patterns;  // for topics that have another name in each run: "orders-*"
  std::set<std::string> fixed_topics;
  bool has_unmatched_topic = false;
  bool has_order = true;  // The input has one, unlike that of a Shared subscription or a share group.
  bool has_work = false;  // The service has received or written a record.
  bool commits_late =
      false;  // A member of a group commits nothing while it works, as with automatic commits.
  bool has_aborted_read = false;  // It happens without faults too, so no fault is to blame.
  bool has_foreign_commit = false;
  DurationNs reaction_ns = 0;      // The time from its first delivery to its next write or commit.
  DurationNs longest_step_ns = 0;  // The longest time that it took for a write or a commit of its own.

  // The lines of a report, without their labels. Every report prints all of the first three.
  std::vector<std::string> mask_lines;        // "invoices: value.id is an id, value.at is a time"
  std::vector<std::string> promise_lines;     // `promise { topic: "invoices" varies: "value.attempt" }`
  std::vector<std::string> uncompared_lines;  // "retries: its own writer consumes it"
  std::vector<std::string> warnings;          // about the habits of clients
  std::vector<std::string> limits;            // what cannot be judged, as sentences, the gravest first
  std::vector<Doubt> doubts;

  const History& first() const { return runs->variants.front().history; }
  // Whether a topic has records that are counted.
  bool compares_records() const;
  bool is_retry_topic(const std::string& topic) const {
    return inputs.contains(topic) && inputs.at(topic).is_retry_topic;
  }
  // Whether no fault could show a loss, because neither a topic nor a check judges.
  bool compares_nothing() const { return !compares_records() && !check && !promises.allows_blind_check; }
  // Whether the service writes the topic, and none of its records is a sign of progress.
  bool is_written_idly(const std::string& topic) const;
};

Baseline measure(BaselineRuns runs, Promises promises = {}, const RoleOverrides& overrides = {});

// Measures one topic again, after a promise has been added.
void learn_output(const std::string& topic, Baseline& baseline);

// Replaces the names of topics that differ from run to run with their patterns. Each history of a run with
// faults needs this before any other function sees it.
void generalize_topics(const Baseline& baseline, History& history);

// Returns a warning for each promise that matches nothing. It returns an error if that promise demands
// something, or if --allow names an unknown topic.
StatusOr<std::vector<std::string>> unmatched_promises(const Baseline& baseline);

}  // namespace wt::harness::oracle
