// A host of the session core on one thread, whose ports, connections, wall clock and recording are in memory.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/runner/core_backend.h"
#include "harness/core/simulation/replay_session.h"
#include "tests/catch.h"

namespace wt::harness {

class MemoryHost final : private Host {
 public:
  struct Peer {
    std::string received;
    bool is_closed = false;
    bool is_blocked = false;
  };
  // It holds the response of a control call once that has come.
  using PendingResponse = std::shared_ptr<std::optional<HttpResponse>>;

  explicit MemoryHost(CoreOptions options, std::uint64_t output_window_bytes = kDefaultOutputWindow_bytes)
      : options_(prepared_here(std::move(options))),
        simulated_(options_.cluster),
        recorder_(std::make_unique<StringSink>(recording_), {}),
        runner_(simulated_, runner_options(output_window_bytes), *this, wall_, &recorder_),
        core_(options_, simulated_, runner_) {
    REQUIRE(runner_.start().ok());
    std::optional<Status> ready;
    core_.wait_until_ready([&ready](const Status& status) { ready = status; });
    run_until([&ready] { return ready.has_value(); });
    REQUIRE(ready->ok());
    backend_.emplace(core_);
  }
  MemoryHost(const MemoryHost&) = delete;
  MemoryHost& operator=(const MemoryHost&) = delete;
  ~MemoryHost() override { runner_.finish(); }

  SessionCore& core() { return core_; }
  Kernel& kernel() { return simulated_.kernel(); }
  std::int64_t wall_ns() { return wall_.now_ns; }
  // Each look at the wall clock moves it, as if the work in between had taken that long.
  void set_wall_step(DurationNs step_ns) { wall_.step_ns = step_ns; }

  // Makes turns, and lets the wall time pass for which the runner wants to sleep between them.
  void run_until(const std::function<bool()>& condition) {
    for (int turns = 0; turns < 100'000; ++turns) {
      runner_.turn();
      if (condition()) return;
      const DurationNs sleep_ns = runner_.prepare_sleep(kNever_ns);
      if (sleep_ns == kNever_ns) FAIL("The host would sleep for ever.");
      wall_.now_ns += sleep_ns;
    }
    FAIL("The condition does not come true.");
  }

  PendingResponse begin_http(const std::string& method, const std::string& target,
                             const std::string& body = "") {
    auto response = std::make_shared<std::optional<HttpResponse>>();
    serve({method, target, body}, *backend_, [response](HttpResponse given) {
      CHECK_FALSE(response->has_value());
      *response = std::move(given);
    });
    return response;
  }
  HttpResponse await(const PendingResponse& response) {
    run_until([&response] { return response->has_value(); });
    return **response;
  }
  HttpResponse http(const std::string& method, const std::string& target, const std::string& body = "") {
    return await(begin_http(method, target, body));
  }

  bool is_listening(std::size_t listener) const { return listening_.at(listener); }
  ConnectionId connect(std::size_t listener) {
    connecting_ = listener;
    runner_.turn();
    REQUIRE_FALSE(connecting_.has_value());
    return peers_.rbegin()->first;
  }
  void send(ConnectionId connection, EntryKind kind, Slice bytes = {}) {
    inputs_.push_back({kind, connection, std::move(bytes)});
  }
  void catch_up(ConnectionId connection) { caught_up_.push_back(connection); }
  Peer& peer(ConnectionId connection) { return peers_.at(connection); }

  // Ends the run, and checks that its recording repeats it exactly.
  void check_replay() {
    runner_.finish();
    StatusOr<JournalReader> journal = JournalReader::open(Slice::copy_of(recording_));
    REQUIRE(journal.ok());
    const StatusOr<ReplayResult> result = replay_session(std::move(*journal));
    REQUIRE(result.ok());
    INFO((result->difference ? result->difference->text : result->problem));
    CHECK(result->complete);
    CHECK(result->exact);
    CHECK(result->trace_hash == kernel().trace().hash());
  }

 private:
  struct ManualWall final : WallClock {
    std::int64_t monotonic_ns() override { return now_ns += step_ns; }
    TimeNs unix_ns() override { return 1'700'000'000 * kSecond_ns + now_ns; }
    std::int64_t now_ns = 0;
    DurationNs step_ns = 0;
  };
  class StringSink final : public JournalSink {
   public:
    explicit StringSink(std::string& out) : out_(out) {}
    Status write(std::span<const std::uint8_t> bytes) override {
      out_.append(bytes.begin(), bytes.end());
      return ok_status();
    }

   private:
    std::string& out_;
  };

  CoreOptions prepared_here(CoreOptions options) {
    REQUIRE(validate(options).ok());
    prepare(options, wall_);
    return options;
  }
  RunnerOptions runner_options(std::uint64_t output_window_bytes) const {
    RunnerOptions runner;
    runner.output_window_bytes = output_window_bytes;
    REQUIRE(configure_runner(options_, simulated_, runner).ok());
    return runner;
  }

  StatusOr<ListenerAddress> open_listener(std::size_t index, const ListenerSpec& listener) override {
    listening_.push_back(true);
    return ListenerAddress{listener.name, "memory", static_cast<std::uint16_t>(9000 + index)};
  }
  bool set_listening(std::size_t index, bool listening) override {
    listening_.at(index) = listening;
    return true;
  }
  void run_calls() override {}
  void read_connections() override {
    if (connecting_ && runner_.accept(*connecting_, "", [this](ConnectionId id) { peers_.try_emplace(id); }))
      connecting_.reset();
    runner_.deliver(inputs_);
    inputs_.clear();
  }
  void write_connections() override {
    for (const ConnectionId connection : caught_up_) peers_.at(connection).is_blocked = false;
    runner_.unblock(std::exchange(caught_up_, {}));
  }
  void on_outputs(std::vector<Output>& outputs) override {
    for (const Output& output : outputs) {
      Peer& to = peers_.at(output.connection);
      for (const Slice& bytes : output.bytes) to.received += bytes.text();
      to.is_closed = to.is_closed || output.ended || output.reset || output.over;
      to.is_blocked = to.is_blocked || output.blocked;
    }
  }
  void on_finding() override {
    for (auto& [connection, to] : peers_) to.is_closed = true;
  }

  ManualWall wall_;
  std::string recording_;
  std::vector<bool> listening_;
  std::optional<std::size_t> connecting_;
  std::vector<ConnectionInput> inputs_;
  std::vector<ConnectionId> caught_up_;
  std::map<ConnectionId, Peer> peers_;

  CoreOptions options_;
  SimulatedCluster simulated_;
  Recorder recorder_;
  Runner runner_;
  SessionCore core_;
  std::optional<CoreBackend> backend_;
};

}  // namespace wt::harness
