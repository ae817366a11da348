// The requests of real clients as they were sent, with their responses and the faults that struck them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/replay/convert/transcript.h"
#include "sim/clients/request_traits.h"

namespace wt::harness::convert {

using requests::Purpose;

// A request has lain unread at a paused broker.
struct Wait {
  Moment arrived;
  Moment before_pause;
};

// A Kafka connection, or the part of a Pulsar connection that serves one producer, consumer or coordinator.
struct Link {
  std::string name{};                   // The client id, or the name of the producer or consumer.
  std::size_t first_of_connection = 0;  // The index of that link.
  bool is_pulsar = false;
  std::int32_t broker = -1;
  std::string topic{};                  // The broker was to own this Pulsar topic.
  std::int64_t session_timeout_ms = 0;  // It is 0 unless a JoinGroup has said it.
  std::optional<Moment> closed{};
};

struct Exchange {
  std::size_t link = 0;
  std::string api{};  // It is empty for a frame that a Pulsar broker has sent unasked.
  Purpose purpose = Purpose::change;
  std::int16_t version = 0;
  json::object
      role{};  // The fields that address the leader or coordinator for which a Kafka request is meant.
  json::object body{};
  std::string awaited{};  // As `receive` in `pulsar_request`. It is empty for a command without a response.
  std::optional<json::object> response{};  // Only one that has left the broker counts.
  std::string error{};
  Moment asked{};
  Moment ended{};                    // The response has come, or the client has stopped waiting for it.
  std::optional<Moment> appended{};  // That of a SEND tells its place in the log even without a receipt.
  Place log{};                       // It is set for a write.
  std::uint64_t batch = 0;           // So many batches of inputs had come when the broker read it.
  TimeNs read_ns = 0;
  std::uint64_t step = 0;                // The broker has read it then, and in this step of the kernel.
  std::optional<Moment> before_pause{};  // It is set if the request has waited for the end of that pause.
  bool meets_pause = false;  // Some broker was paused, which a search for the addressee might ask.
  bool is_idle = false;      // It is a Fetch that got nothing through a pause, or a repeat in idle time.
  bool is_struck = false;
  bool meets_fence = false;     // This write has reached a former leader, which the storage has fenced.
  bool is_plain_write = false;  // A simulated producer without transactions can stand in for it.

  bool only_reads() const { return purpose == Purpose::lookup; }
};

struct Hit {
  RuleId rule = 0;
  json::object call{};  // It adds a rule that acts once.
  std::optional<std::size_t> exchange{};
  Moment at{};
};

struct TopicId {
  std::string topic;
  std::string id;
  Moment at;
};

// An `expire_member` for a real member, which has another id in a scenario.
struct Expiry {
  json::object call;
  Moment at;
  std::string error{};
};

// The clock has advanced, and the silence of clients has not counted.
struct Jump {
  TimeNs begin_ns = 0;
  TimeNs end_ns = 0;
};

struct Wire {
  std::vector<Link> links;
  std::vector<Exchange> exchanges;
  std::vector<Hit> hits;
  std::vector<TopicId> topic_ids;
  std::vector<Expiry> expiries;
  std::vector<Jump> jumps;
  std::vector<TimeNs> timeouts_ns;  // A group has removed a member for its silence at each.
  std::set<std::string> notes;      // Each sentence names something that raw steps leave out too.
};

}  // namespace wt::harness::convert
