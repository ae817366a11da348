// The control API of a session for any thread: it takes each call to the CoreBackend on the driver's thread.
#pragma once

#include "harness/core/runner/core_backend.h"
#include "harness/host/session/session.h"

namespace wt::harness {

class SessionBackend final : public ControlBackend {
 public:
  explicit SessionBackend(Session& session);
  SessionBackend(const SessionBackend&) = delete;
  SessionBackend& operator=(const SessionBackend&) = delete;
  ~SessionBackend() override;

  void execute(std::string request, Callback<std::string> done) override;
  void query(std::string request, Callback<std::string> done) override;
  void advance(DurationNs by_ns, bool silence_counts, Callback<std::string> done) override;
  std::string end_advance() override;
  void wait_rule(const RuleWait& wait, Callback<std::string> done) override;
  void wait_state(const StateWait& wait, Callback<std::string> done) override;
  std::string story() override;
  std::string addresses() override;
  std::string overview(std::uint64_t after) override;
  // Begins to follow requests; `told` gets the lines of what is over since the last time, on the driver's
  // thread. After the session's end: of all that is left, at once.
  void follow(const std::function<void(std::string)>& told);
  std::string flush_recording() override;
  std::string check_options(const std::vector<std::string>& arguments) override;
  std::string keep_recording(const std::string& name) override;
  // Returns the whole diagnosis with the patience of a failed test, in no order.
  StatusOr<std::vector<diagnosis::Trouble>> troubles();
  // The timeline lists the requests of clients from now on.
  void follow_requests();
  // Is like Session::advance(), and lists the advance in the timeline.
  Status advance_listed(DurationNs by_ns, bool silence_counts);

 private:
  std::string call(const std::function<std::string()>& work);
  void begin(Driver::Operation<StatusOr<std::string>> operation, Callback<std::string> done);

  Session& session_;
  // Belongs to the driver's thread. Null when the session had ended before.
  std::unique_ptr<CoreBackend> core_;
};

// Serves a request and waits for the response. It must not be called on the thread that drives the backend.
HttpResponse serve(const HttpRequest& request, ControlBackend& backend);

}  // namespace wt::harness
