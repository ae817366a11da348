// One sentence of a diagnosis, and its forms for texts and pages.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/cluster/json_fields.h"
#include "sim/kernel/time.h"

namespace wt::events {
struct Takeover;
}
namespace wt::broker {
struct PartitionIdentity;
}

namespace wt::harness::diagnosis {

struct TroubledPartition {
  TroubledPartition() = default;
  TroubledPartition(std::string its_topic, std::int32_t its_index)
      : topic(std::move(its_topic)), index(its_index) {}
  TroubledPartition(const broker::PartitionIdentity& identity);

  std::string name() const { return topic + "-" + std::to_string(index); }
  auto operator<=>(const TroubledPartition&) const = default;

  std::string topic;
  std::int32_t index = -1;
};

struct Trouble {
  // A diagnosis has this order. What is certainly wrong comes first, and causes stand before their effects.
  enum class Kind : std::uint8_t {
    lost,
    leader,
    fenced,
    refused,
    duplicate,
    reordered,
    lso,
    silent,
    repeated,
    aborted,
    group,
    subscription
  };
  Kind kind = Kind::lost;
  std::string text;
  std::vector<TroubledPartition> partitions{};
  TimeNs time_ns = 0;  // When it began, or 0 if that is unknown. A report opens there.
  // The error that a refused client got, or a word for what has happened to records. Unlike the text, it is
  // the same for other clients.
  std::string error{};
  bool is_flow = false;  // It was found by following the records, and no response or state shows it.
};

// What a trouble of one partition has in common with the same trouble in another run of the program.
struct Condition {
  Trouble::Kind kind = Trouble::Kind::lost;
  std::string subject;
  std::string error;
  TroubledPartition partition;
  std::string extent;  // such as a group's lag
  auto operator<=>(const Condition&) const = default;
};
using Conditions = std::set<Condition>;

// Collects troubles, and gives the partitions that have one cause one sentence.
class Findings {
 public:
  // It leaves out the conditions in `usual`, and adds all others to `seen`. Both may be null.
  Findings(const Conditions* usual, Conditions* seen) : usual_(usual), seen_(seen) {}

  // `subject` tells the trouble from others of its kind, and has no time in it.
  void add(const std::string& subject, Trouble trouble);
  // The sentence describes a user's partition if it can, and of those the first by topic and index. The
  // result is valid until the next trouble is added.
  Trouble& affect(Trouble::Kind kind, const std::string& cause, const TroubledPartition& partition,
                  absl::FunctionRef<std::string()> sentence, TimeNs time_ns = 0,
                  const std::string& error = "");
  Trouble& affect(const Condition& condition, absl::FunctionRef<std::string()> sentence, TimeNs time_ns = 0);
  // Returns the troubles in the order in which they were found.
  std::vector<Trouble> take();

 private:
  bool admits(const Condition& condition);

  const Conditions* usual_;
  Conditions* seen_;
  Trouble left_out_;
  std::vector<Trouble> troubles_;
  std::map<std::pair<Trouble::Kind, std::string>, std::size_t> causes_;  // places in `troubles_`
};

// How long a condition that healthy clusters pass through must have lasted to count as a trouble.
struct Patience {
  DurationNs held_ns = 0;       // an open transaction, a log that is being opened, a blocked subscription
  DurationNs rebalance_ns = 0;  // one rebalance
  DurationNs progress_ns = 0;   // a record that is neither committed nor acknowledged
  DurationNs start_ns = 0;      // a new member that has yet to join or to fetch
  bool spares_finished = true;  // A group or subscription whose consumers have left in order has no trouble.
};
// Kafka Streams commits every 30 s, and a new group waits 3 s for further members.
inline constexpr Patience kWhileRunning{5 * kSecond_ns, 10 * kSecond_ns, 35 * kSecond_ns, 35 * kSecond_ns};
// Whatever is unfinished may explain a failure, except that consumers commit only every 5 s, and hear
// of a rebalance with their next heartbeat.
inline constexpr Patience kAtTheEnd{0, 4 * kSecond_ns, 6 * kSecond_ns, 0};

// "12.4 s", "70 s", "15 min"
std::string rough_duration(DurationNs duration_ns);
// "12.4 s", for a time in a run that began at `start_ns`.
std::string moment_text(TimeNs time_ns, TimeNs start_ns);
// "client shop", but "client 1" for a simulated client that has this name.
std::string client_noun(std::string_view name);
// "The client shop", or "A client" if it has no name.
std::string client_text(std::string_view name);
// "the producer shop", or "a newer producer" if the one that has fenced another is not known.
std::string successor_text(std::string_view name);
// "a JoinGroup of the client shop that had arrived at 1.0 s, …", for a takeover that is late.
std::string late_request_text(const events::Takeover& takeover, TimeNs start_ns);
// Cuts the middle out of a longer text, because a reason stands at its end.
std::string shortened_in_middle(const std::string& text, std::size_t most_bytes);
// The name in the live view, and the words for several troubles of the kind.
const char* name_of(Trouble::Kind kind);
const char* plural_of(Trouble::Kind kind);
// Sorts by kind, and keeps the first sentences of each. The one that counts the rest has their partitions.
std::vector<Trouble> abridged_troubles(std::vector<Trouble> all);
// Returns the paragraph that opens the text below a failure, or nothing if there is no trouble.
std::string diagnosis_text(const std::vector<Trouble>& troubles);
// Returns the troubles as the live view and the report have them.
cluster::json::array describe_troubles(const std::vector<Trouble>& troubles);

}  // namespace wt::harness::diagnosis
