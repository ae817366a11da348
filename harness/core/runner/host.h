// What a Runner needs from the program around it: ports, connections and a source of calls.
//
// The gateway's Driver is a host with sockets and a thread. A host needs neither. It calls Runner::turn()
// whenever something has arrived or the time from Runner::prepare_sleep() is over.
#pragma once

#include <cstddef>

#include "harness/core/journal/boundary.h"
#include "harness/core/journal/entry.h"

namespace wt::harness {

// The runner calls on_outputs() at the end of each virtual instant in which connections were written to.
class Host : public OutputReceiver {
 public:
  // Opens the port of a listener, and returns the address that clients are told. Indexes come in order.
  virtual StatusOr<ListenerAddress> open_listener(std::size_t index, const ListenerSpec& listener) = 0;
  // The port of a crashed broker refuses connections. After false, the next turn tries again.
  virtual bool set_listening(std::size_t index, bool listening) = 0;

  // A turn calls these three in this order, and leaves out the last two during an advance and after a
  // finding. The first is the place for control calls, because the clock has just caught up with the wall.
  virtual void run_calls() = 0;
  // Passes on what clients have done, with Runner::accept() and Runner::deliver().
  virtual void read_connections() = 0;
  // Sends what on_outputs() has queued, and reports with Runner::unblock() who has caught up.
  virtual void write_connections() = 0;

  // A finding has ended the run. The host closes all connections, because no response will come.
  virtual void on_finding() = 0;
};

}  // namespace wt::harness
