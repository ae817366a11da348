// Finds the requests that a client has neither completed nor repeated, so that the diagnosis blames its
// library and not the application. The cluster cannot see into a client, so a sentence only says that a
// defect fits.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "harness/core/diagnosis/trouble_history.h"
#include "sim/faults/events.h"
#include "sim/kafka/events.h"
#include "sim/kafka/wire/error_code.h"
#include "sim/pulsar/events.h"
#include "sim/traffic/hidden_errors.h"

namespace wt::harness::diagnosis {

class DefectTraces final : public Observer, Context {
 public:
  explicit DefectTraces(const Context& context) : Context(context) {}

  // Returns a clause about the member's OffsetFetch if that has failed, and else nothing.
  std::string failed_lookup(const std::string& group, const std::string& client) const;
  // Returns a sentence with a leading space if a commit of the group may hang, and else nothing.
  std::string hanging_commit(const std::string& group) const;
  void add(const wt::traffic::HiddenError& hidden);
  void examine(const Patience& patience, Findings& found) const;
  void forget();

  void on_kafka_arrival(const events::KafkaArrival& event) override;
  void on_kafka_response(const events::KafkaResponse& event) override;
  void on_pulsar_setup(const events::PulsarSetup& event) override;
  void on_fault_hit(const events::FaultHit& event) override;

 private:
  // A request that has failed or has had no response.
  struct Call {
    std::string client;
    TimeNs time_ns = 0;
    bool is_of_librdkafka = true;
    kafka::ErrorCode error = kafka::ErrorCode::kNone;
  };
  struct OffsetsInTransaction {
    std::string client;
    std::string group;
    TimeNs time_ns = 0;
  };
  using Names = std::pair<std::string, std::string>;

  void follow_transaction(const kafka::RequestContext& request);
  std::string outcome_of(const Call& call) const;
  bool has_lasted(TimeNs since_ns) const;
  Trouble trouble_of(Trouble::Kind kind, const std::string& evidence, const char* defect,
                     TimeNs time_ns) const;

  std::map<Names, Call> lookups_;                             // by group and client
  std::map<std::string, TimeNs> fetched_ns_;                  // by client, while a lookup is open
  std::map<Names, Call> commits_;                             // by group and client
  std::map<std::string, OffsetsInTransaction> transactions_;  // by transactional id
  std::map<std::uint64_t, bool> pulsar_cpp_;                  // the connections of Pulsar's C++ client
  std::map<Names, Trouble> sentences_;                        // by the defect's subject and the client
};

}  // namespace wt::harness::diagnosis
