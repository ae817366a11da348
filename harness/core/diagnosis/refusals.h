// Which client has been refused, since when, with which error and why. sim/kernel/refusals.h reports the
// events, which are the same for Kafka, Pulsar, the registry and logins.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "harness/core/diagnosis/trouble_history.h"
#include "sim/kernel/refusals.h"

namespace wt::harness::diagnosis {

class Refusals final : public Observer, Context {
 public:
  explicit Refusals(const Context& context) : Context(context) {}

  void examine(const Patience& patience, Findings& found) const;
  void forget();

  void on_refusal_reason(const events::RefusalReason& event) override;
  void on_absence(const events::Absence& absence) override;
  void on_group_change(const events::GroupChange& change) override;
  void on_assignment(const events::Assignment& assignment) override;
  void on_takeover(const events::Takeover& takeover) override;
  void on_call_refused(const events::CallRefused& event) override;
  void on_call_served(const events::CallServed& event) override;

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
    bool starts_client = false;
    TimeNs first_ns = 0;
    TimeNs last_ns = 0;
    std::int64_t times = 0;

    std::string place() const { return partition < 0 ? subject : subject + "-" + std::to_string(partition); }
  };
  using Call = std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>;  // the hashes of a ClientCall

  void explain(Streak& next, ProcessId server);
  void name_deletion(Streak& next) const;
  bool is_worth_naming(const Streak& streak, const Patience& patience) const;
  std::string sentence(const Streak& streak) const;

  std::map<std::tuple<ProcessId, std::string, std::string>, std::string> reasons_;  // by subject and error
  std::map<std::string, std::string> absences_;
  std::map<std::string, std::string> connections_;  // the connection_name() of each member
  std::map<std::string, std::string> takeovers_;    // why a static member has lost its id, by that member id
  std::map<Call, Streak> open_;                     // A success ends these.
  std::map<std::pair<Call, std::string>, Streak> kept_;  // by call and error
};

}  // namespace wt::harness::diagnosis
