// The HTTP calls that a test makes to the services, read from its links.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/process/channel.h"
#include "harness/readers/http_reader.h"

namespace wt::harness::process {

struct Call {
  enum class End : std::uint8_t { none, closed, reset };

  // The method and the path, with '#' for each segment that has a digit. It is empty for another protocol.
  std::string name;
  std::size_t nth = 0;     // among the calls of this name
  int status = 0;          // 0: there was no response, or one of success broke off
  std::string response{};  // Only a failure's is kept.
  End end = End::none;     // The service's side has ended the link before the next call.
  std::string data{};      // See RunEvent.
  // With these, a call can be made again. Only the first safe call and the first other one have them.
  std::string request{};
  std::int64_t port = 0;

  bool is_safe() const { return is_safe_method(name); }
  std::string text() const { return name + " #" + std::to_string(nth); }
};

// It makes the calls of a run without faults fail as they did in another run.
struct CallScript {
  struct Failure {
    Call call;
    bool arrives = false;  // The service handles the call, and only its response is replaced.
  };
  std::vector<Failure> failures{};
  std::size_t most_calls = SIZE_MAX;  // The test ends before it makes more.
  bool counts_safe_calls = false;
};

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
  bool has_unsafe_request_ = false;
};

}  // namespace wt::harness::process
