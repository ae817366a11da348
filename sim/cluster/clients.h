// Clients that live in the simulation: those words of Commands (commands.h) that start them and say what to
// do.
//
//   {"do":"add_client","name":"shop","kafka_producer":{"idempotent":true,"transactional_id":"billing",
//       "transaction_timeout_ms":60000,"request_timeout_ms":30000,"delivery_timeout_ms":120000}}
//   {"do":"add_client","name":"audit","kafka_consumer":{"group":"g","topics":["orders"],"instance_id":"a",
//       "protocol":"classic","isolation":"read_committed","auto_offset_reset":"earliest",
//       "session_timeout_ms":45000,"request_timeout_ms":30000}}
//       without topics it reads the partitions that `poll` names
//   {"do":"add_client","name":"till","pulsar_producer":{"topic":"orders","access_mode":"Shared"}}
//   {"do":"add_client","name":"mail","pulsar_consumer":{"topic":"orders","subscription":"s","type":"Shared"}}
//   {"do":"add_client","name":"ops","kafka_admin":{}}     for create_topic, delete_topic, delete_records
//   {"do":"request","client":"ops","api":"ListGroups","version":4,"broker":1,"body":{}}
//   {"do":"remove_client","client":"shop"}    it dies as a process does; also pause_client, resume_client
//   {"do":"send","client":"shop","topic":"orders","partition":0,"key":"k","value":["a","b"]}   one batch
//   {"do":"begin_transaction","client":"shop"}   also commit_transaction, abort_transaction
//   {"do":"send_offset","client":"shop","group":"g","topic":"orders","partition":0,"offset":7}
//   {"do":"poll","client":"audit","topic":"orders","partition":0,"count":2,"wait_ms":30000}
//       waits for so many records and takes no more; without a count: all that can be read now
//   {"do":"seek","client":"audit","topic":"orders","partition":0,"offset":0}
//   {"do":"commit","client":"audit"}             also leave: it leaves its group
//   {"do":"acknowledge","client":"mail","value":["a"],"cumulative":false}     also negative_acknowledge
//   {"do":"run_program","client":"shop","rounds":12,"every_ms":100,"operations":[{"do":"send",…}]}
//       repeats operations as an application does: what fails is done anew; '%' in values is a running number
//
// A client does one thing after the other. What it is refused is answered with the name of its protocol's
// error as the code, such as PRODUCER_FENCED or ConsumerBusy.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "sim/cluster/cluster.h"
#include "sim/cluster/operations.h"

namespace wt::clients {
class Actor;
class History;
struct Job;
struct Surroundings;
}  // namespace wt::clients

namespace wt::cluster {

class Fields;

class Clients {
 public:
  // `history` may be null: then nobody writes down what clients do and see.
  Clients(Cluster& cluster, Operations& operations, clients::History* history)
      : cluster_(cluster), operations_(operations), history_(history) {}
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  static bool knows(std::string_view command);
  std::string execute(const std::string& command, Fields& fields);
  // All names, with how much each has left to do.
  std::string list(Fields& fields) const;
  // One: how much it has to do, and a member's place in its group.
  std::string describe(Fields& fields) const;

 private:
  friend struct ClientWords;
  struct Client {
    ProcessId process = 0;
    clients::Actor* actor = nullptr;  // part of the process
    std::set<std::uint64_t> waiting;  // operations that it has not answered
  };

  clients::Surroundings surroundings(const std::string& name);
  std::string begin(const std::string& name, clients::Job job);

  Cluster& cluster_;
  Operations& operations_;
  clients::History* history_;
  std::map<std::string, Client> clients_;
  std::map<std::string, NodeId> nodes_;  // by client, also of those that are gone
};

}  // namespace wt::cluster
