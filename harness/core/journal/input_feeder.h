// Gives the inputs of a recording to a simulation.
//
// While a replay is exact, every recorded id means what it meant then. Afterwards the feeder finds listeners
// by name, connections by the order of their accepts, and released timers by the connection that they serve.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/journal/boundary.h"
#include "harness/core/journal/recording_index.h"
#include "harness/core/journal/translator.h"

namespace wt::harness {

class InputFeeder {
 public:
  enum class Fed : std::uint8_t {
    done,
    broken,         // The entry cannot be decoded.
    no_connection,  // Its connection or listener does not exist in this run.
    no_timer,       // No request waits for the timer that it releases.
  };
  using AcceptObserver = std::function<void(ConnectionId recorded, const std::string& listener)>;

  // `index` and `translator` are null for a recording of this release, and must outlive the feeder.
  InputFeeder(Boundary& boundary, int format, const RecordingIndex* index, Translator* translator,
              AcceptObserver on_accept)
      : boundary_(boundary),
        format_(format),
        index_(index),
        translator_(translator),
        on_accept_(std::move(on_accept)) {}

  // Tells the simulation the recorded address of each listener. One that the recording lacks gets a port that
  // no recorded listener has, because a cluster starts only when it knows all its addresses.
  void set_addresses(const std::vector<ListenerAddress>& recorded);
  // From now on recorded ids are no longer taken literally. Requires an index.
  void leave_exact_replay() noexcept { exact_ = false; }
  Fed feed(const Entry& entry);

  // Both return 0 for a connection that has no counterpart.
  ConnectionId recorded_id(ConnectionId now) const;
  ConnectionId id_now(ConnectionId recorded) const;
  // The hash of the response to the latest control call.
  std::uint64_t response_hash() const noexcept { return response_hash_; }

 private:
  Fed accept(const Entry& entry);
  Fed to_connection(const Entry& entry);
  Fed execute(const Entry& entry);
  Fed release_timer(const Entry& entry);
  Fed add_address(const Entry& entry);
  std::optional<std::size_t> listener_now(std::uint64_t recorded) const;

  Boundary& boundary_;
  int format_;
  const RecordingIndex* index_;
  Translator* translator_;
  AcceptObserver on_accept_;
  bool exact_ = true;
  std::map<std::uint64_t, std::string> listener_names_;  // by recorded index
  std::map<ConnectionId, ConnectionId> ids_now_;
  std::map<ConnectionId, ConnectionId> recorded_ids_;
  std::uint64_t response_hash_ = 0;
};

}  // namespace wt::harness
