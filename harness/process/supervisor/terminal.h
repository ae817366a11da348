// What the supervisor needs from `wavetank test`.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace wt::harness::process {

inline constexpr std::int64_t kToolLink = 1;

class PauseLedger;

class Terminal {
 public:
  virtual ~Terminal() = default;

  // Takes 1 for standard output, and 2 for standard error.
  virtual void print(int descriptor, std::string_view text) = 0;
  // Waits for standard input if it `is_needed`, or known to be on its way. The text is empty at its end.
  virtual std::optional<std::string> read(bool is_needed) = 0;

  // Returns whether the port is that of the build tool which has started the command. Only this one
  // connection leaves the simulation, as kToolLink.
  virtual bool connect_to_tool(std::int64_t port) = 0;
  virtual void send_to_tool(std::string_view bytes) = 0;

  // See ShimTouched and ShimCounts.
  virtual void note_real_file(const std::string& path, bool is_new) = 0;
  virtual void note_counts(std::int64_t clusters, std::int64_t requests, std::int64_t simulated_calls) = 0;
  virtual void note_cluster_warning(const std::string& text) = 0;
  virtual void note_for_failure(const std::string& text) = 0;
  // A process is in this run of a campaign, or with an empty text in none.
  virtual void note_open_run(int pid, const std::string& description) = 0;
  // The command has chosen this port itself, and nothing listens there, inside or outside.
  virtual void note_refused_port(std::int64_t port) = 0;
  // The command was refused by the simulation where a server listens outside.
  virtual void note_hidden_server() = 0;
  // The user must not have to wait for the end of the run to learn of it.
  virtual void warn_at_once(const std::string& text) = 0;
  // See ShimSection.
  virtual void begin_section(const std::string& name, std::int64_t time_ns) = 0;
  virtual PauseLedger& pauses() = 0;
  // A call of advance() has moved the clock.
  virtual void note_advance(std::int64_t by_ns) = 0;

  // A search goes on from one place with different faults. branch() returns true in a fork of this process
  // for each such run, and false in this one after the last. It calls `restore_files` between them.
  virtual bool wants_branches() const = 0;
  virtual bool branch(const std::function<void()>& restore_files) = 0;
};

}  // namespace wt::harness::process
