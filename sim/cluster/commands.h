// Control commands as JSON text: everything that a test or an operator can do to a running cluster.
//
// One interpreter serves the C++ interface, the HTTP API, scenario files and replays, so that a recording
// holds the commands as people would read them. The folder commands/ defines each of them.
//
//   execute({"do":"crash_broker","broker":1})        changes the simulation, and is recorded
//   query({"get":"partition","topic":"orders"})      draws, traces and numbers nothing
//
// Both return {"ok":true,…} or {"error":{"code":"not_found","message":"There is no topic 'x'."}}.
//
// A command that needs a response from a simulated process runs what is ready at this instant. When that is
// not enough, because links or services take time, it returns {"ok":true,"pending":N}. The caller then lets
// time pass and asks with {"get":"operation","id":N}.
#pragma once

#include <boost/json/fwd.hpp>
#include <string>
#include <string_view>

#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/transfers.h"
#include "sim/cluster/operations.h"

namespace wt::cluster {

class Commands {
 public:
  // With a history, clients inside the simulation write down what they do and see. It must outlive the
  // cluster.
  explicit Commands(Cluster& cluster, clients::History* history = nullptr)
      : cluster_(cluster), operations_(cluster.kernel()), clients_(cluster, operations_, history) {}
  Commands(const Commands&) = delete;
  Commands& operator=(const Commands&) = delete;

  std::string execute(std::string_view request);
  std::string execute(const boost::json::object& request);
  std::string query(std::string_view request) const;
  std::string query(const boost::json::object& request) const;
  // Whether a pending call has its answer by now.
  bool answered(std::uint64_t operation) const { return operations_.done(operation); }
  const Clients& clients() const noexcept { return clients_; }

 private:
  Cluster& cluster_;
  // The handlers of commands and of queries share one context, through which a query only reads.
  mutable Operations operations_;
  mutable Clients clients_;
  mutable dump::Transfers transfers_;
};

}  // namespace wt::cluster
