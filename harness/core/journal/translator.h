// What a replay needs to know about a protocol to follow a recording of another release.
//
// Clients repeat identifiers that the cluster gave them. If this release assigns other ones, the recorded
// requests name things that do not exist, and everything after them would fail for a reason that the recorded
// run never had.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "harness/core/journal/simulated.h"

namespace wt::harness {

class Translator {
 public:
  virtual ~Translator() = default;

  // Connections are named by the ids that they have in the replay.
  virtual void on_accept(ConnectionId connection, Service service) = 0;
  // Sees an output of the replay and returns what to call it, such as "Metadata", or nothing. `as_recorded`
  // says that it is known to be the recorded one, byte for byte.
  virtual std::string on_output(ConnectionId connection, const SliceList& bytes, bool as_recorded) = 0;
  virtual void on_close(ConnectionId connection) = 0;

  // Returns what to feed in place of recorded bytes. The start of a request may be held back until its end
  // arrives. While all outputs are as recorded, the bytes must come back unchanged.
  virtual Slice translate(ConnectionId connection, const Slice& bytes) = 0;
  // The same for a control call. `connection_now` maps a recorded connection id to that of the replay.
  virtual std::string translate_call(std::string_view call,
                                     const std::function<ConnectionId(ConnectionId)>& connection_now) = 0;
  // What to call a control call in messages, such as "create_topic".
  virtual std::string name_of_call(std::string_view call) const = 0;
  // How many identifiers have been replaced by others so far.
  virtual std::uint64_t translated_ids() const = 0;
};

}  // namespace wt::harness
