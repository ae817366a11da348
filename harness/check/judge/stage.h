// Where a story is played: in the simulation alone, or behind sockets, with clients from outside taking part.
#pragma once

#include <functional>
#include <string>

#include "harness/host/session/session.h"
#include "sim/clients/history.h"
#include "sim/cluster/commands.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness::scenario {

class Stage {
 public:
  virtual ~Stage() = default;

  virtual cluster::Cluster& cluster() = 0;
  // Until clients can be served.
  virtual void begin() = 0;
  // Calls of Commands.
  virtual std::string execute(const cluster::json::object& call) = 0;
  virtual std::string query(const cluster::json::object& question) const = 0;
  virtual bool answered(std::uint64_t operation) const = 0;
  virtual const cluster::Clients& clients() const = 0;

  // Time passes, for everybody.
  virtual void pass(DurationNs by_ns) = 0;
  // The same at once, wherever that is possible.
  virtual void jump(DurationNs by_ns) = 0;
  // Until `done` holds, somebody has found a mistake, or the clock is there.
  virtual void wait(const std::function<bool()>& done, TimeNs limit_ns) = 0;

  // Everything is prepared: clients from outside may come. False: they cannot.
  virtual bool let_in() { return true; }
  // Whether none of them is at work any more.
  virtual bool outsiders_done() { return true; }
};

// As behind sockets, calls come when nothing is left to run at an instant: so a recording can repeat them.
class SimulatedStage final : public Stage {
 public:
  // Clients write into `history` until the stage is gone. Who gives a recorder finishes it.
  SimulatedStage(const cluster::ClusterOptions& options, clients::History& history,
                 Recorder* recorder = nullptr)
      : cluster_(options), commands_(cluster_, &history), recorder_(recorder) {}

  cluster::Cluster& cluster() override { return cluster_; }
  void begin() override;
  std::string execute(const cluster::json::object& call) override;
  std::string query(const cluster::json::object& question) const override {
    return commands_.query(question);
  }
  bool answered(std::uint64_t operation) const override { return commands_.answered(operation); }
  const cluster::Clients& clients() const override { return commands_.clients(); }
  void pass(DurationNs by_ns) override;
  void jump(DurationNs by_ns) override { pass(by_ns); }
  void wait(const std::function<bool()>& done, TimeNs limit_ns) override;

 private:
  cluster::Cluster cluster_;
  cluster::Commands commands_;
  Recorder* recorder_;
};

// The clients from outside that take part. Without `done` there are none.
struct Outsiders {
  std::function<bool()> let_in;
  std::function<bool()> done;
};

// On the thread that has started the session, which nobody else drives (Drive::caller).
class SocketStage final : public Stage {
 public:
  SocketStage(Session& session, Outsiders outsiders) : session_(session), outsiders_(std::move(outsiders)) {}

  cluster::Cluster& cluster() override { return session_.simulated().cluster(); }
  void begin() override {}  // it has
  std::string execute(const cluster::json::object& call) override;
  std::string query(const cluster::json::object& question) const override;
  bool answered(std::uint64_t operation) const override { return session_.simulated().answered(operation); }
  const cluster::Clients& clients() const override { return session_.simulated().clients(); }
  void pass(DurationNs by_ns) override;
  void jump(DurationNs by_ns) override { (void)session_.advance(by_ns); }
  void wait(const std::function<bool()>& done, TimeNs limit_ns) override;
  bool let_in() override { return outsiders_.let_in(); }
  bool outsiders_done() override { return !outsiders_.done || outsiders_.done(); }

 private:
  Session& session_;
  Outsiders outsiders_;
};

}  // namespace wt::harness::scenario
