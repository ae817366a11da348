// Reads the HTTP/1 requests of a service to a peer. Headers, queries and bodies may hold a login, so a step
// shows only its method and its path.
#include <absl/strings/str_cat.h>

#include "harness/process/readers/http_reader.h"
#include "harness/process/readers/peer_reader.h"

namespace wt::harness::process {
namespace {

class HttpPeerReader final : public PeerReader {
 public:
  void on_request(std::string_view bytes, Conversation& talk) override {
    while (!bytes.empty()) {
      const HttpReader::Piece piece = requests_.read(bytes);
      const HttpMessage& request = requests_.message();
      if (piece.ends_head) {
        RunEvent step{.text = request.method + " " + request.path()};
        step.set_name(request.method, without_ids(request.path(), '/'));
        awaited_.push_back(talk.begin(std::move(step)));
        talk.add_to_shape(without_digits(request.target));
      }
      if (!is_safe_method(request.method)) talk.add_to_shape(piece.bytes);
      if (piece.ends_message && !awaited_.empty())
        awaited_.back()->data = request.target + " " + request.body;
      talk.is_request_whole = piece.ends_message;
    }
    talk.is_lost = requests_.is_lost() || awaited_.size() > kMostOpenSteps;
  }

  bool on_response(std::string_view bytes, Conversation& talk) override {
    constexpr int kFirstErrorStatus = 400;
    while (!bytes.empty() && !talk.is_lost) {
      const bool ends_head = responses_.read(bytes, awaited_.empty() ? "" : awaited_.front()->name).ends_head;
      const HttpMessage& response = responses_.message();
      talk.is_lost = responses_.is_lost();
      if (!ends_head || response.is_interim() || awaited_.empty()) continue;
      const PeerStep step = awaited_.front();
      awaited_.pop_front();
      // The other headers have dates and ids.
      talk.add_to_shape(absl::StrCat(response.status, " ", response.length.value_or(0)));
      talk.succeed(step, std::to_string(response.status),
                   is_safe_method(step->name) ? Access::read : Access::unknown);
      step->failed = response.status >= kFirstErrorStatus;
      if (step->failed) talk.uncommitted.clear();
      talk.commit(step);
      talk.is_lost = response.switches_protocol() || step->name.starts_with("CONNECT ");
    }
    return awaited_.empty();
  }

 private:
  HttpReader requests_{HttpReader::Direction::requests};
  HttpReader responses_{HttpReader::Direction::responses};
  std::deque<PeerStep> awaited_;
};

}  // namespace

std::unique_ptr<PeerReader> http_peer_reader(std::string_view request) {
  return may_begin_request(request) ? std::make_unique<HttpPeerReader>() : nullptr;
}

}  // namespace wt::harness::process
