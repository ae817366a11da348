// An event of the timeline, and the bounded list that holds them.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/json_fields.h"
#include "sim/kernel/kernel.h"

namespace wt::harness {

struct TimelineEvent {
  // Reports store these as numbers together with their names; `replay` must stay the last one.
  enum class Kind : std::uint8_t {
    request,
    call,
    rule,
    broker,
    leader,
    topic,
    group,
    transaction,
    time,
    schema,
    warning,
    replay,
  };
  // With `kind`, `api` and `partition`, it finds the same event in a run with another seed. That has other
  // servers in each role, and its test may have drawn other names.
  struct Key {
    std::uint64_t what = 0;                 // a hash of what has happened, without names and servers
    std::optional<std::uint64_t> result{};  // the same, unless the text of the result has none
    std::uint64_t subject = 0;              // a hash of the names besides `who` and `topic`
    bool is_by_server = false;              // Otherwise `who` is a name too.
  };
  std::uint64_t id = 0;       // from 1, in the order of the list
  std::uint64_t changed = 0;  // the number of the list's change that last touched it
  Kind kind = Kind::request;
  TimeNs time_ns = 0;
  DurationNs took_ns = -1;   // from a request to its response, or -1 if there is none
  std::int32_t broker = -1;  // the one that was asked, or that the event is about
  std::string_view api;      // the Kafka API or Pulsar command of a request, from the tables of the protocols
  std::string topic;         // Of several, it is the first that a request names.
  std::int32_t partition = -1;
  // These three are for people, and never contain control characters.
  std::string who;     // a client's name, "broker 3", "rule 1"
  std::string what;    // "Produce orders-0, 2 records"
  std::string result;  // "offsets 0 to 1"
  bool failed = false;
  bool routine = false;          // It changed nothing, like an empty Fetch.
  bool finds_way = false;        // The request only tells its client where to send others.
  bool rare = false;             // It is important, although it is no failure and its kind is frequent.
  bool by_response = false;      // It is listed at its response, because nobody cares when a long poll began.
  bool client_had_left = false;  // The broker had its response only then, so the client never got it.
  bool resets = false;           // The command has reset the cluster.
  std::uint64_t times = 1;       // Equal events are counted in one, which then lasts until `last_ns`.
  TimeNs last_ns = 0;
  std::string request;  // Both are JSON, and only kept with TimelineOptions::in_full.
  std::string response;
  Key key;
  std::int64_t lost_first = 0;  // The partition has lost the offsets from here to before `lost_end`.
  std::int64_t lost_end = 0;

  TimelineEvent& concerns(std::string_view its_topic, std::int32_t its_partition);
  // Sets the key of an event whose `what` has a name or a server in it.
  TimelineEvent& means(std::string_view gist, std::string_view subject = {});
};

std::string_view kind_name(TimelineEvent::Kind kind);
// Whether it is a fault, a failure or a change of the cluster, and so must not drown in ordinary traffic.
bool is_important(const TimelineEvent& event);
// The time that decides the event's place in a listing.
TimeNs listed_at(const TimelineEvent& event);
// The result, with what its line's time does not show: "offset 0 after 4.000 s, when the client had left"
std::string outcome_text(const TimelineEvent& event);
// "rdkafka          Produce orders-0, 1 record at broker 3: offset 0"
std::string to_sentence(const TimelineEvent& event, TimeNs start_ns);
// The same behind the seconds since `start_ns`.
std::string to_text(const TimelineEvent& event, TimeNs start_ns);

// Counts the routine requests with which clients find their way, so that a failure's text can leave them out.
class FoldedRequests {
 public:
  // Returns whether the event is such a request.
  bool take(const TimelineEvent& event);
  // Returns the line that stands for them, or nothing.
  std::string line() const;

 private:
  std::map<std::string_view, std::uint64_t> counts_;  // by API
};

// The newest events. Their ids have no gaps.
class EventList {
 public:
  EventList(const Kernel& kernel, std::size_t most_events) : kernel_(kernel), most_events_(most_events) {}

  // The reference is valid until the next event is added.
  TimelineEvent& add(TimelineEvent event);
  // Adds an event that happens now.
  TimelineEvent& add(TimelineEvent::Kind kind, std::string_view who, std::string_view what);
  // Returns the event for changing it, or null if it has been dropped.
  TimelineEvent* change(std::uint64_t id);

  const std::deque<TimelineEvent>& all() const noexcept { return events_; }
  // Returns the newest `most` important events before the event `id`, oldest first. Some may have been
  // dropped from all(). Of events that read the same, only the first is returned.
  std::vector<const TimelineEvent*> important_before(std::uint64_t id, std::size_t most) const;
  std::uint64_t last_change() const noexcept { return changes_; }
  // How many of the oldest events have been dropped to make room.
  std::uint64_t dropped() const noexcept { return last_id_ - events_.size(); }
  // The id of the latest event that is not routine.
  std::uint64_t last_notable() const noexcept { return last_notable_; }

 private:
  void drop_oldest();

  const Kernel& kernel_;
  std::size_t most_events_;
  std::deque<TimelineEvent> events_;
  std::deque<TimelineEvent> kept_;  // the newest important ones that have been dropped
  std::uint64_t last_id_ = 0;
  std::uint64_t last_notable_ = 0;
  std::uint64_t changes_ = 0;
};

// The newest `most` events that were added or changed since the change `after`, as the control API returns
// them, behind the important ones that came earlier. Times are milliseconds since `start_ns`.
cluster::json::array describe_events(const EventList& events, TimeNs start_ns, std::uint64_t after,
                                     std::size_t most);

}  // namespace wt::harness
