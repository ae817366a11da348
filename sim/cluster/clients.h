// The clients that live inside the simulation, each in a process and on a node of its own.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "sim/cluster/cluster.h"
#include "sim/cluster/operations.h"

namespace wt::clients {
class Actor;
struct History;
struct ActorOptions;
struct Job;
struct Outcome;
struct Surroundings;
}  // namespace wt::clients

namespace wt::cluster {

class Clients {
 public:
  struct Client {
    ProcessId process = 0;
    clients::Actor* actor = nullptr;  // part of the process
    std::set<std::uint64_t> waiting;  // operations that it has not answered
  };

  // `history` may be null: then nobody writes down what clients do and see.
  Clients(Cluster& cluster, Operations& operations, clients::History* history)
      : cluster_(cluster), operations_(operations), history_(history) {}
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  const std::map<std::string, Client>& all() const noexcept { return clients_; }
  // Returns null for an unknown name.
  const Client* find(const std::string& name) const;
  // Returns the only topic of a Pulsar client, and null for any other name.
  const std::string* topic_of(const std::string& name) const;

  // Tells the history that Pulsar's compaction has covered a partition up to the entry `horizon`.
  void note_compaction(const std::string& topic, std::int32_t partition, std::int64_t horizon);
  clients::History* history() const noexcept { return history_; }  // It may be null.

  // No client may have that name yet.
  void add(const clients::ActorOptions& options);
  // Pauses, resumes or kills an existing client. The open operations of a killed one fail.
  void signal(const std::string& name, void (Kernel::*action)(ProcessId));
  // Queues a job at an existing client. `done` must finish the operation.
  void submit(const std::string& name, std::uint64_t operation, clients::Job job,
              std::function<void(const clients::Job&, const clients::Outcome&)> done);

 private:
  clients::Surroundings surroundings(const std::string& name);

  Cluster& cluster_;
  Operations& operations_;
  clients::History* history_;
  std::map<std::string, Client> clients_;
  std::map<std::string, NodeId> nodes_;  // by client, also of those that are gone
};

}  // namespace wt::cluster
