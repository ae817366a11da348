// What the processes of a run have done and printed, in its order.
#pragma once

#include "harness/process/faults/fault.h"
#include "harness/process/supervisor/calls.h"
#include "harness/process/supervisor/exchanges.h"

namespace wt::harness::process {

class EventLog {
 public:
  void add(RunEvent event);
  // The event gets the name and the result of the test's next call.
  void add_call(RunEvent event);
  std::size_t calls() const { return calls_.size(); }

  // The next faults concern these steps.
  void focus(std::vector<PeerStep> steps) { focus_ = std::move(steps); }
  // Adds the steps in focus, unless a fault has stopped them.
  void add_sent_steps(TimeNs time_ns);
  // Marks the steps in focus, or else adds the event.
  void add_fault(RunEvent event, faults::Kind kind, const faults::Moment& moment);
  // The connections of each instance to each peer count from 1.
  int number_of_connection(const std::string& ends, std::int64_t link);

  // The times count from `start_ns`.
  std::vector<RunEvent> events(const Exchanges& exchanges, const std::vector<Call>& calls,
                               TimeNs start_ns) const;

 private:
  void keep(const std::shared_ptr<RunEvent>& event);
  void add_steps(TimeNs time_ns, bool do_arrive);

  std::vector<std::shared_ptr<RunEvent>> events_;
  std::vector<std::shared_ptr<RunEvent>> calls_;
  std::vector<PeerStep> focus_;
  std::map<std::string, std::map<std::int64_t, int>>
      connections_;  // The supervisor limits the sends of a run.
  std::size_t output_bytes_ = 0;
  std::size_t other_bytes_ = 0;
};

}  // namespace wt::harness::process
