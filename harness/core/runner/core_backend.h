// The control API on a session core: commands, waits, the clock and the timeline.
//
// It belongs to the host's one thread. A host without other threads passes it to serve() directly.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "harness/core/control/api.h"
#include "harness/core/runner/session_core.h"
#include "harness/core/timeline/timeline.h"

namespace wt::harness {

class CoreBackend final : public ControlBackend {
 public:
  // The timeline begins now. Calls that are under way need only `core`, and may outlive the backend.
  explicit CoreBackend(SessionCore& core);
  ~CoreBackend() override;

  void execute(std::string request, Callback<std::string> done) override;
  void query(std::string request, Callback<std::string> done) override;
  void advance(DurationNs by_ns, bool silence_counts, Callback<std::string> done) override;
  std::string end_advance() override;
  void wait_rule(const RuleWait& wait, Callback<std::string> done) override;
  void wait_state(const StateWait& wait, Callback<std::string> done) override;
  std::string story() override;
  std::string addresses() override;
  std::string overview(std::uint64_t after) override;
  std::string flush_recording() override;
  std::string check_options(const std::vector<std::string>& arguments) override;

  // Is like SessionCore::advance(), and lists the advance in the timeline.
  void advance_listed(DurationNs by_ns, bool silence_counts, Callback<Status> done);

  Timeline& timeline() noexcept { return timeline_; }
  // Returns the lines of the timeline that no earlier call has returned. It stops at a recent request that
  // has no response yet and at skipped time that may still grow, unless this is the last call.
  std::string new_lines(bool is_last);

 private:
  void refresh_timeline();

  SessionCore& core_;
  Timeline timeline_;
  // An advance that ends after the backend finds this expired.
  std::shared_ptr<Timeline*> living_timeline_ = std::make_shared<Timeline*>(&timeline_);
  std::uint64_t last_returned_ = 0;  // The id of the last event that new_lines() has passed.
};

}  // namespace wt::harness
