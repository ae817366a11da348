// The requests of real clients as they were sent, with their responses and the faults that struck them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/replay/convert/transcript.h"
#include "sim/clients/request_traits.h"

namespace wt::harness::convert {

using requests::Purpose;

struct Moment {
  std::uint64_t sequence = 0;  // As in Action.
  TimeNs time_ns = 0;
};

// A Kafka connection, or the part of a Pulsar connection that serves one producer, consumer or coordinator.
struct Link {
  std::string name{};  // The client id, or the name of the producer or subscription.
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
  Moment ended{};  // The response has come, or the client has stopped waiting for it.
  bool is_struck = false;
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

struct Wire {
  std::vector<Link> links;
  std::vector<Exchange> exchanges;
  std::vector<Hit> hits;
  std::vector<TopicId> topic_ids;
  std::vector<Expiry> expiries;
  std::set<std::string> notes;  // Each sentence names something that raw steps leave out too.
};

}  // namespace wt::harness::convert
