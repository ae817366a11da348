// Learns what has become of the calls of a run's simulated clients. A client cannot know whether its failed
// call has had its effect, so that comes from what the brokers have done with its requests.
#pragma once

#include <array>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/campaign/call_table.h"
#include "sim/cluster/cluster.h"
#include "sim/kafka/events.h"
#include "sim/pulsar/events.h"
#include "wavetank/campaign.h"

namespace wt::harness::calls {

using Outcome = wavetank::sim::Coverage::Outcome;

// The outcomes that each row of kCalls has had in one run, with a bit for each.
using OutcomeBits = std::array<std::uint8_t, kCalls.size()>;
constexpr std::uint8_t bit_of(Outcome outcome) {
  return static_cast<std::uint8_t>(1U << static_cast<unsigned>(outcome));
}

class CallWatch final : public Observer {
 public:
  // How far the requests of a call had come when it returned.
  struct Progress {
    bool was_handled = false;
    bool has_effect = false;
  };

  // The cluster must outlive it.
  explicit CallWatch(cluster::Cluster& cluster) : cluster_(cluster) {}
  CallWatch(const CallWatch&) = delete;
  CallWatch& operator=(const CallWatch&) = delete;

  void begin(Call call, const std::string& client);
  Progress end(bool has_succeeded);
  // Ask at the end of the run, because a paused broker can carry a request out long after its call.
  OutcomeBits outcomes() const;

  void on_kafka_request(const events::KafkaRequest& event) override;
  void on_kafka_handled(const events::KafkaHandled& event) override;
  void on_append(const events::Append& event) override;
  void on_pulsar_request(const events::PulsarRequest& event) override;
  void on_pulsar_result(const events::PulsarResult& event) override;

 private:
  // A SEND has no request id, and neither has a Kafka request here: its connection handles one at a time.
  using RequestKey = std::pair<std::uint64_t, std::optional<std::uint64_t>>;
  enum class Result : std::uint8_t { carried_out, refused, doubtful };
  struct Watched {
    Call call;
    std::string client;
    Progress progress{};
    bool is_in_doubt = false;
    bool has_append = false;  // A leader has handed the records of its Produce to the log.
    // Those of a call that has failed. What the client sends over later ones is a new attempt.
    std::optional<std::vector<ConnectionId>> connections{};
    std::vector<RequestKey> open{};  // A broker is handling these, or has died over them.
  };

  static Outcome outcome_of_failed(const Watched& watched);
  // Returns the latest call that can have made this request, or null.
  Watched* find_sender(std::uint64_t connection, std::string_view request);
  Watched* find_open(const RequestKey& key);
  static void take_result(Watched& watched, const RequestKey& key, Result result);

  cluster::Cluster& cluster_;
  std::list<Watched> watched_;  // The call in progress comes first, and then the latest that have failed.
  bool is_in_call_ = false;
  OutcomeBits settled_{};
  Observation observation_{cluster_.kernel().observers(), *this};
};

}  // namespace wt::harness::calls
