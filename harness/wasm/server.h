// `wavetank serve` in the WebAssembly module: a host of the session core whose sockets are outside.
//
// Opening a port takes time out there, so the start has two steps. create() sends the event "listen" with the
// sockets to open, and start() receives their ports and sends "ready".
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/serve_data.h"
#include "harness/cli/serve_messages.h"
#include "harness/cli/serve_resume.h"
#include "harness/host/system/memory_sink.h"
#include "harness/wasm/backend.h"
#include "harness/wasm/connections.h"

namespace wt::harness::wasm {

class Server final : private Host {
 public:
  static StatusOr<std::unique_ptr<Server>> create(cli::ServeArguments arguments, cli::ServedData data);
  Server(cli::ServeArguments prepared, cli::ServedData data, std::optional<cli::Resumption> resumption);

  // `opened` has "ports" by listener, "control_port", and the files "tls_ca" and "tls_client" if they were
  // made.
  Status start(const cluster::json::object& opened);
  // Returns how long the caller may sleep if nothing arrives.
  DurationNs turn();
  // Saves the data, completes the recording, answers the waiting requests, and returns the exit code.
  int stop();

  // `peer` has "socket", "listener", "host", and the "subject" of a certificate.
  void accept(const cluster::json::object& peer);
  void refuse_tls(std::size_t listener, const std::string& why);
  Connections& connections() noexcept { return connections_; }

  // `head` has "id", "method", "target" and "headers", whose names are in lower case.
  void request(const cluster::json::object& head, std::string body);
  // Ends a wait whose client has gone.
  void abandon(RequestId request);

 private:
  Status prepare_run();
  Status open_recording();
  void ask_for_sockets(const std::optional<TlsOptions>& tls);
  // Turns until the operation has called back. No socket is served meanwhile.
  template <class Result, class Operation>
  Result complete(Operation operation);
  ExecuteCommand executor();
  Status announce();
  void handle_last_requests();
  cluster::json::object addresses() const;
  std::string advertised_host() const;
  std::string client_warnings();
  std::string recording_to_keep(const std::string& name);
  void look(bool is_last);

  StatusOr<ListenerAddress> open_listener(std::size_t index, const ListenerSpec& listener) override;
  bool set_listening(std::size_t index, bool listening) override;
  void run_calls() override;
  void read_connections() override { connections_.read(*runner_, backlog_); }
  void write_connections() override { connections_.write(); }
  void on_outputs(std::vector<Output>& outputs) override { connections_.take(outputs); }
  void on_finding() override { connections_.close_all(); }

  const cli::ServeArguments arguments_;
  const SessionOptions& options_ = arguments_.session;
  cli::ServedData data_;
  std::optional<cli::Resumption> resumption_;
  SimulatedCluster simulated_;
  cli::Backlog backlog_{simulated_};
  DriverOptions sockets_;
  PrincipalRules principals_;
  Connections connections_;
  std::shared_ptr<MemorySink::Buffer> recorded_;
  std::unique_ptr<Recorder> recorder_;
  std::optional<Runner> runner_;
  std::optional<SessionCore> core_;
  std::optional<Backend> backend_;

  cluster::json::object opened_;
  bool is_ready_ = false;
  bool has_asked_for_stop_ = false;
  std::vector<std::pair<RequestId, HttpRequest>> requests_;  // These wait for the next turn.
  // The flag says that the client has gone.
  std::map<RequestId, std::shared_ptr<std::atomic<bool>>> unanswered_;
  cli::ProblemTeller teller_;
  std::size_t tls_failures_ = 0;
  std::int64_t next_look_wall_ns_ = 0;
};

}  // namespace wt::harness::wasm
