// Finds the requests of real clients that have waited at a paused broker. A broker reports a request only
// when it reads it, so the moment of its arrival comes from the recording's inputs.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>

#include "absl/functional/function_ref.h"
#include "harness/replay/convert/draft.h"
#include "harness/replay/convert/wire.h"
#include "sim/network/events.h"
#include "sim/network/frame_buffer.h"

namespace wt::harness::convert {

// It must be constructed before the observers that ask it.
class Arrivals final : public Observer {
 public:
  explicit Arrivals(Draft& draft) : draft_(draft) {}

  void on_input(const Entry& input);
  void on_process_change(const events::ProcessChange& change) override;
  void on_kafka_arrival(const events::KafkaArrival& event) override;
  void on_pulsar_arrival(const events::PulsarArrival& event) override;
  void on_connection_end(const events::ConnectionEnd& end) override { inputs_.erase(end.connection); }

  // That of the request which a broker has read last, if it has waited.
  const std::optional<Wait>& wait() const { return wait_; }
  bool has_resumed_since(std::int32_t broker, const Moment& moment) const;
  bool is_any_paused() const { return !paused_.empty(); }

 private:
  // Every HTTP method reads as a greater length.
  static constexpr std::int64_t kLongestFrame_bytes = std::int64_t{1} << 30;
  struct Input {
    FrameBuffer bytes{kLongestFrame_bytes};
    std::deque<std::pair<Slice, Moment>> unread;
  };
  struct Pause {
    Moment before;
    Moment end;
  };

  void take(ConnectionId connection, std::int32_t broker, absl::FunctionRef<bool(const Slice&)> is_it);
  void report(std::string_view api, std::int32_t broker);

  Draft& draft_;
  std::map<ConnectionId, Input> inputs_;
  std::map<std::int32_t, Pause> pauses_;  // The latest of each broker.
  std::set<ProcessId> paused_;
  Moment latest_input_;
  std::optional<Wait> wait_;
  Observation observation_{draft_.cluster().kernel().observers(), *this};
};

}  // namespace wt::harness::convert
