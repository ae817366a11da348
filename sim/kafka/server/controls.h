// What an operator sets for all brokers of a cluster, and what they report together. It lives as long as the
// cluster: brokers come and go.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "sim/kafka/wire/messages/api_versions.h"
#include "sim/kernel/time.h"
#include "sim/network/continuation.h"

namespace wt::kafka {

// A request that reached a broker, as the operator sees it.
struct SeenRequest {
  std::uint64_t number = 0;  // from 1, in the order in which they came
  TimeNs time_ns = 0;
  std::int32_t broker = -1;
  std::uint64_t connection = 0;
  std::int16_t api_key = 0;
  std::int16_t api_version = 0;
  std::int32_t correlation_id = 0;
  std::string client_id;
  // The first one named, where it names any.
  std::string topic;
  std::int32_t partition = -1;
  std::string group;
  std::string transactional_id;
  std::string denials;             // With a response, it says what the authorizer has denied the request.
  std::optional<ErrorCode> error;  // In the log, it is the first one of the response that has left.
};

// Off until somebody asks for it; then the last `limit` requests.
class RequestLog {
 public:
  static constexpr std::size_t kDefaultLimit = 10'000;

  bool on() const noexcept { return limit_ > 0; }
  bool has_started() const noexcept { return has_started_; }
  void start(std::size_t limit);
  // Keeps what was seen.
  void stop() noexcept { limit_ = 0; }
  void clear();
  // Returns the request's number, or 0 while the log is off.
  std::uint64_t add(SeenRequest request);
  void note_response(std::uint64_t number, ErrorCode error);
  const std::deque<SeenRequest>& seen() const noexcept { return seen_; }
  std::uint64_t dropped() const noexcept { return dropped_; }

 private:
  std::size_t limit_ = 0;
  bool has_started_ = false;
  std::uint64_t last_ = 0;
  std::uint64_t dropped_ = 0;  // to make room
  std::deque<SeenRequest> seen_;
};

// A request that was refused by closing its connection.
struct RefusedRequest {
  TimeNs time_ns = 0;
  std::int32_t broker = -1;
  std::string why;  // The name of the check.
  std::uint64_t connection = 0;
  std::int64_t detail = 0;
};

struct RefusalLog {
  static constexpr std::size_t kLimit = 10'000;

  std::deque<RefusedRequest> latest;  // Oldest first.
  std::int64_t dropped = 0;
};

// The connection over which each group member and each transactional producer was last heard. It tells whose
// sessions and transactions belong to a process that has died.
struct Speakers {
  static constexpr std::size_t kMostEntries = 10'000;                    // A full map starts again empty.
  std::map<std::pair<std::string, std::string>, std::uint64_t> members;  // by group and member id
  std::map<std::string, std::uint64_t> transactions;
};

// Versions of APIs that clients may use, narrower than the release's.
class ApiCaps {
 public:
  // An empty range takes the API away.
  void set(std::int16_t api_key, schema::VersionRange versions) { caps_[api_key] = versions; }
  void reset(std::int16_t api_key) { caps_.erase(api_key); }
  void reset_all() { caps_.clear(); }
  bool allows(std::int16_t api_key, schema::Version version) const;
  const std::map<std::int16_t, schema::VersionRange>& all() const noexcept { return caps_; }
  // Narrows what a broker would tell.
  void apply(ApiVersionsResponse& response) const;

 private:
  std::map<std::int16_t, schema::VersionRange> caps_;
};

class MutationQuotas;
class ProducerNames;

struct Controls {
  std::shared_ptr<MutationQuotas>
      mutation_quotas;                            // They apply across brokers, and are created on first use.
  std::shared_ptr<ProducerNames> producer_names;  // See producer_names_of().
  RequestLog requests;
  RefusalLog refusals;
  // Skipped failovers have put the cluster's clock so far ahead of the clocks of real clients.
  DurationNs clock_lead_ns = 0;
  // The subjects of client certificates wait here until a broker handles the connection's first request.
  std::map<std::uint64_t, std::string> certificate_subjects;
  std::string next_client_host;  // The next connection that a broker accepts takes this address.
  ApiCaps api_caps;
  Continuation continuation;
  Speakers speakers;
  std::uint64_t answered_now = 0;  // requests that took the fast path
};

}  // namespace wt::kafka
