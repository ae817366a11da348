// The HTTP calls that a test makes to the services, read from its links.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/process/readers/http_reader.h"
#include "harness/process/services/call.h"
#include "harness/process/supervisor/channel.h"

namespace wt::harness::process {

class CallTap {
 public:
  struct Passage {
    std::string bytes{};               // The service gets these.
    bool is_input = false;             // These bytes begin a call that may have effects.
    std::vector<Message> responses{};  // The test gets these at once.
  };

  explicit CallTap(CallScript script = {}) : script_(std::move(script)) {}

  // Takes the test's end of a link to a service.
  void watch(std::int64_t link, std::int64_t port = 0) { links_[link] = {.port = port}; }
  void forget(std::int64_t link) { links_.erase(link); }
  bool watches(std::int64_t link) const { return links_.contains(link); }

  Passage on_request(std::int64_t link, std::string_view bytes);
  // Returns what the test gets in place of a message for any link.
  std::vector<Message> on_arrival(Message message);

  const std::vector<Call>& calls() const { return calls_; }
  // Returns the name of the call whose response is due, or nothing.
  std::string name_of_open_call(std::int64_t link) const;
  bool has_passed_limit() const { return has_passed_limit_; }

 private:
  struct Open {
    std::size_t call;
    const CallScript::Failure* failure;

    bool arrives() const { return failure == nullptr || failure->arrives; }
  };
  struct Watched {
    std::int64_t port = 0;
    std::string request{};  // the bytes of the current one
    HttpReader requests{HttpReader::Direction::requests};
    HttpReader responses{HttpReader::Direction::responses};
    std::deque<Open> open{};  // the calls that await their response
    std::optional<Open> latest{};
    bool is_http = false;
    bool withholds_request = false;
    bool has_failed = false;  // The test gets nothing more until its next call.
    Call::End end = Call::End::none;
  };

  void begin_call(Watched& watched, const std::string& name);
  void finish_call(std::int64_t link, Watched& watched, std::vector<Message>& messages);
  void fail_withheld(std::int64_t link, Watched& watched, std::vector<Message>& messages);
  void take_response(std::int64_t link, Watched& watched, std::string_view& bytes,
                     std::vector<Message>& messages);

  CallScript script_;
  std::map<std::int64_t, Watched> links_;
  std::vector<Call> calls_;  // The supervisor limits the sends of a run.
  std::map<std::string, std::size_t> counts_;
  std::size_t counted_ = 0;
  bool has_passed_limit_ = false;
  bool has_safe_request_ = false;
  std::size_t kept_bytes_ = 0;
};

}  // namespace wt::harness::process
