// Reads along on a connection to the cluster, to learn a process's effects and whether it is at work.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/process/services/surroundings.h"
#include "sim/network/frame_buffer.h"

namespace wt::harness::process {

// What the requests of a process have told about it.
struct ClientFacts {
  std::set<std::string> groups;
  std::set<std::string> member_ids;
  std::set<std::pair<std::string, std::string>> subscriptions;  // Each is a topic and a name.
  std::map<std::string, std::int64_t> offsets;                  // The last commits, by group and partition.
  std::uint64_t inquiries = 0;  // These are the requests that an idle client does not repeat.
  std::uint64_t deliveries = 0;
  std::uint64_t commits = 0;
  std::uint64_t peer_writes = 0;
  bool fetches = false;
  bool can_be_replaced = false;  // The cluster hands its work to a successor.
};

class WireTap {
 public:
  enum class News : std::uint8_t { none, effect_answered, records };

  explicit WireTap(Wire wire) : wire_(wire) {}
  // Returns the name of the first request among these bytes that changes state, or nothing.
  std::string on_request(std::string_view bytes, ClientFacts& facts);
  News on_response(std::string_view bytes);
  // Returns whether a request is open that a broker answers promptly.
  bool awaits_response() const;
  // Returns whether the client asks for the same records again and again. They are no news then.
  bool is_spinning() const { return same_fetches_ >= kFetchesOfSpin; }

 private:
  // A consumer that seeks back to retry a record gives up long before.
  static constexpr std::uint64_t kFetchesOfSpin = 200;

  struct OpenRequest {
    std::int16_t key = 0;
    std::int16_t version = 0;
    bool is_effect = false;
    bool is_fetch = false;
  };

  std::string on_kafka_request(const Slice& frame, ClientFacts& facts);
  void note_open(std::int32_t correlation_id, const OpenRequest& request);
  std::string on_pulsar_request(const Slice& frame, ClientFacts& facts);
  News on_kafka_response(const Slice& frame);
  News on_pulsar_response(const Slice& frame);

  Wire wire_;
  FrameBuffer requests_{INT32_MAX};
  FrameBuffer responses_{INT32_MAX};
  std::map<std::int32_t, OpenRequest> open_;  // by Kafka's correlation id
  std::int64_t unanswered_ = 0;               // These are of Pulsar or HTTP.
  std::string last_empty_fetch_;              // An idle consumer gets this response again and again.
  std::uint64_t last_records_hash_ = 0;
  std::uint64_t same_fetches_ = 0;
};

}  // namespace wt::harness::process
