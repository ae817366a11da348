// The interface between libwavetank.so and libwavetank-rdkafka.so: the run of a campaign as a place where
// clients connect and time passes. Only bytes and numbers cross it, because each library has its own hidden
// copy of the wire codec. It is not public, so both libraries must come from the same build.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "wavetank/cluster.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

// The clients of one run. The three notifications come from inside the simulation and must not call the port.
class PortUser {
 public:
  enum class Signal : std::uint8_t { kill, pause, resume };

  virtual ~PortUser() = default;
  virtual void on_bytes(std::uint64_t connection, std::string_view bytes) = 0;
  virtual void on_closed(std::uint64_t connection) = 0;
  // A fault rule acts on the process behind a connection.
  virtual void on_signal(std::uint64_t connection, Signal signal, bool restart) = 0;
  // Does everything that is due at this instant.
  virtual void run() = 0;
  virtual std::int64_t next_due_ns() const = 0;
};

class ClientPort {
 public:
  virtual ~ClientPort() = default;

  // The port keeps its user until the run ends.
  virtual void attach(std::unique_ptr<PortUser> user) = 0;
  virtual PortUser* user() const = 0;
  virtual std::uint64_t seed() const = 0;
  virtual std::vector<int> brokers() const = 0;
  virtual bool requires_sasl() const = 0;

  // --- time ---
  virtual std::int64_t now_ns() const = 0;
  virtual std::int64_t began_ns() const = 0;
  // Returns the time for the user's code. It creeps ahead of now_ns() for a loop that only reads the clock.
  virtual std::int64_t read_clock_ns() = 0;
  // Runs the cluster and the user until `done` holds, the run has failed or the limit is reached.
  virtual void run_until(const std::function<bool()>& done, std::int64_t limit_ns) = 0;

  // --- connections ---
  // Returns 0 if the broker refuses the connection.
  virtual std::uint64_t connect(int broker) = 0;
  virtual void write(std::uint64_t connection, std::string_view bytes) = 0;
  // The broker still reads what was written before.
  virtual void close(std::uint64_t connection) = 0;

  // --- faults and failures ---
  virtual void begin_faults() = 0;
  // Counts a pass of a fault of the program's own, and returns whether it strikes. None does after heal().
  virtual bool fault(const std::string& name) = 0;
  // Returns false if the cluster is strict, and the caller must refuse the setting.
  virtual bool warn(const std::string& name, const std::string& message) = 0;
  // Adds a line to the timeline of a failure.
  virtual void note_event(const std::string& who, const std::string& what) = 0;
  virtual void note_failure(const std::string& check, const std::string& what) = 0;
  virtual bool failed() const = 0;
  // Throws the exception that ends the program of a failed run.
  [[noreturn]] virtual void end_program() = 0;
};

// Returns the port of the run on this thread, or null.
WAVETANK_API ClientPort* current_port() noexcept;

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
