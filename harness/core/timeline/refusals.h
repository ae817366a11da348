// Which client has been refused, since when, with which error and why. sim/kernel/refusals.h has the records,
// which are the same for Kafka, Pulsar, the registry and logins.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "harness/core/timeline/traced_texts.h"
#include "harness/core/timeline/trouble_history.h"
#include "sim/cluster/cluster.h"
#include "sim/kernel/refusals.h"

namespace wt::harness {

class Refusals {
 public:
  Refusals(cluster::Cluster& cluster, const TroubleHistory& history) : cluster_(cluster), history_(history) {}

  bool on_record(const TraceRecord& record, const TracedTexts& texts);
  void examine(const Patience& patience, Findings& found) const;
  void forget();

 private:
  // The refusals of one call in a row, with the latest error.
  struct Streak {
    std::string client;
    std::string operation;
    std::string subject;
    std::int32_t partition = -1;
    std::string error;
    std::string reason;
    std::string about;
    Persistence persistence = Persistence::permanent;
    TimeNs first_ns = 0;
    TimeNs last_ns = 0;
    std::int64_t times = 0;

    std::string place() const { return partition < 0 ? subject : subject + "-" + std::to_string(partition); }
  };
  using Call = std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>;  // as "refusal.over" has it

  void name_deletion();
  void add(ProcessId server);
  void end(const Call& call);
  bool is_worth_naming(const Streak& streak, const Patience& patience) const;
  std::string sentence(const Streak& streak) const;

  cluster::Cluster& cluster_;
  const TroubleHistory& history_;
  Streak next_;  // It is put together from three records.
  std::map<std::tuple<ProcessId, std::uint64_t, std::uint64_t>, std::string>
      reasons_;  // by subject and error
  std::map<std::uint64_t, std::string> absences_;
  std::uint64_t connection_ = 0;  // the hash of the connection_name() of the next assignment
  std::map<std::uint64_t, std::uint64_t> connections_;   // the same, by the hash of the member id
  std::map<Call, Streak> open_;                          // A success ends these.
  std::map<std::pair<Call, std::string>, Streak> kept_;  // by call and error
};

}  // namespace wt::harness
