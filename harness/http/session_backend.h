// A session behind the control API.
#pragma once

#include "harness/control/api.h"
#include "harness/session/session.h"
#include "harness/timeline/timeline.h"

namespace wt::harness {

class SessionBackend final : public ControlBackend {
 public:
  explicit SessionBackend(Session& session);
  SessionBackend(const SessionBackend&) = delete;
  SessionBackend& operator=(const SessionBackend&) = delete;
  ~SessionBackend() override;

  std::string execute(std::string request) override { return session_.execute(std::move(request)); }
  void carry_out(std::string request, const std::function<void(std::string)>& told) override {
    session_.execute(std::move(request), told);
  }
  std::string query(std::string request) override { return session_.query(std::move(request)); }
  std::string advance(DurationNs by_ns, bool silence_counts) override;
  std::string end_advance() override;
  void wait_rule(const RuleWait& wait, std::function<void(std::string)> told) override;
  void wait_state(const StateWait& wait, std::function<void(std::string)> told) override;
  std::string story() override;
  std::string addresses() override;
  std::string overview(std::uint64_t after) override;
  // Begins to follow requests; `told` gets the lines of what is over since the last time, on the driver's
  // thread. After the session's end: of all that is left, at once.
  void follow(const std::function<void(std::string)>& told);
  std::string flush_recording() override;
  // The timeline lists the requests of clients from now on.
  void follow_requests();
  // The timeline cannot see by itself that a clock advance begins.
  void announce_advance(DurationNs by_ns);

 private:
  std::string moved_clock(const Status& status);
  std::string new_lines(bool all);
  std::string after_wait(const RuleWait& wait, const std::optional<FaultRules::RuleState>& state);

  Session& session_;
  // Belongs to the driver's thread. Null when the session had ended before.
  std::unique_ptr<Timeline> timeline_;
  std::uint64_t followed_ = 0;  // the last event that follow() has told
};

}  // namespace wt::harness
