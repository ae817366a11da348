#include "harness/process/supervisor/calls.h"

#include <algorithm>
#include <utility>

namespace wt::harness::process {
namespace {

constexpr int kFirstError = 400;
constexpr int kSwitchingProtocols = 101;
constexpr std::size_t kMostResponse_bytes = 64 << 10;
constexpr std::size_t kMostKeptRequest_bytes = 1 << 20;

std::int64_t link_of(const Message& message) {
  if (const auto* const data = message.as<ShimData>()) return data->link;
  if (const auto* const shutdown = message.as<ShimShutdown>()) return shutdown->link;
  return message.as<ShimClose>() == nullptr ? 0 : message.as<ShimClose>()->link;
}

// The pieces of one message stay together.
void pass_data(std::int64_t link, std::string_view bytes, std::vector<Message>& messages) {
  if (bytes.empty()) return;
  if (messages.empty() || messages.back().as<ShimData>() == nullptr) messages.push_back({ShimData{link}});
  messages.back().payload += bytes;
}

}  // namespace

std::string CallTap::name_of_open_call(std::int64_t link) const {
  const auto found = links_.find(link);
  return found == links_.end() || found->second.open.empty() ? ""
                                                             : calls_[found->second.open.front().call].name;
}

void CallTap::begin_call(Watched& watched, const std::string& name) {
  const Call call{.name = name, .nth = ++counts_[name], .end = watched.end};
  const auto failure = std::ranges::find_if(script_.failures, [&call](const CallScript::Failure& one) {
    return one.call.name == call.name && one.call.nth == call.nth;
  });
  watched.latest = {calls_.size(), failure == script_.failures.end() ? nullptr : &*failure};
  watched.open.push_back(*watched.latest);
  watched.has_failed = false;
  calls_.push_back(call);
}

// Another protocol has one entry for each time that the test writes after a response.
CallTap::Passage CallTap::on_request(std::int64_t link, std::string_view bytes) {
  const auto found = links_.find(link);
  if (found == links_.end()) return {std::string(bytes)};
  Watched& watched = found->second;
  if (!watched.latest && !watched.is_http) watched.is_http = may_begin_request(bytes);
  Passage passage;
  while (!bytes.empty() && !has_passed_limit_) {
    const HttpReader::Piece piece =
        watched.is_http ? watched.requests.read(bytes) : HttpReader::Piece{std::exchange(bytes, "")};
    watched.is_http = watched.is_http && !watched.requests.is_lost();
    if (watched.is_http ? piece.ends_head : watched.open.empty()) {
      const std::string name = watched.is_http ? watched.requests.message().name() : "";
      const bool counts = !name.empty() && (!is_safe_method(name) || script_.counts_safe_calls);
      has_passed_limit_ = counts && ++counted_ > script_.most_calls;
      if (has_passed_limit_) break;
      begin_call(watched, name);
      watched.withholds_request = !watched.latest->arrives();
      passage.is_input = passage.is_input || !is_safe_method(name);
    }
    if (!watched.withholds_request) passage.bytes += piece.bytes;
    if (watched.is_http && watched.request.size() <= kMostKeptRequest_bytes) watched.request += piece.bytes;
    if (!piece.ends_message) continue;
    watched.withholds_request = false;
    Call& call = calls_[watched.latest->call];
    call.data = watched.requests.message().path() + " " + watched.requests.message().body;
    std::string request = std::exchange(watched.request, {});
    if (call.is_safe() && std::exchange(has_safe_request_, true)) continue;
    if (kept_bytes_ + request.size() > kMostKeptRequest_bytes) continue;
    kept_bytes_ += request.size();
    call.request = std::move(request);
    call.port = watched.port;
  }
  fail_withheld(link, watched, passage.responses);
  return passage;
}

void CallTap::finish_call(std::int64_t link, Watched& watched, std::vector<Message>& messages) {
  const Open open = watched.open.front();
  watched.open.pop_front();
  watched.has_failed = open.failure != nullptr;
  if (!watched.has_failed) return;
  const Call& call = calls_[open.call] = open.failure->call;
  pass_data(link, call.response, messages);
  if (call.end == Call::End::closed) messages.push_back({ShimShutdown{link}});
  if (call.end == Call::End::reset) messages.push_back({ShimClose{link, true}});
}

// The failure of a call that does not arrive follows the responses to earlier calls.
void CallTap::fail_withheld(std::int64_t link, Watched& watched, std::vector<Message>& messages) {
  while (!watched.open.empty() && !watched.open.front().arrives()) finish_call(link, watched, messages);
}

// A success counts only once its response is complete (RFC 9112, section 8).
void CallTap::take_response(std::int64_t link, Watched& watched, std::string_view& bytes,
                            std::vector<Message>& messages) {
  Call& call = calls_[watched.open.front().call];
  const HttpReader::Piece piece = call.name.empty() ? HttpReader::Piece{std::exchange(bytes, "")}
                                                    : watched.responses.read(bytes, call.name);
  const HttpMessage& response = watched.responses.message();
  if (watched.responses.is_lost()) call.name.clear();
  const bool is_interim = piece.ends_message && response.is_interim();
  const bool is_whole = call.name.empty() || (piece.ends_message && !is_interim);
  if (watched.open.front().failure == nullptr || is_interim) pass_data(link, piece.bytes, messages);
  if (call.response.size() < kMostResponse_bytes) call.response += piece.bytes;
  if (is_whole || (piece.ends_head && (response.ends_with_connection || response.status >= kFirstError)))
    call.status = call.name.empty() ? kSwitchingProtocols : response.status;
  if (call.status != 0 && call.status < kFirstError) call.response.clear();
  if (call.status == kSwitchingProtocols) watched.is_http = false;
  if (is_whole) finish_call(link, watched, messages);
  fail_withheld(link, watched, messages);
}

std::vector<Message> CallTap::on_arrival(Message message) {
  std::vector<Message> messages;
  const std::int64_t link = link_of(message);
  const auto found = links_.find(link);
  if (found == links_.end()) {
    messages.push_back(std::move(message));
    return messages;
  }
  Watched& watched = found->second;
  if (message.as<ShimData>() != nullptr) {
    std::string_view bytes = message.payload;
    while (!bytes.empty() && !watched.open.empty()) take_response(link, watched, bytes, messages);
    if (!watched.has_failed) pass_data(link, bytes, messages);
    return messages;
  }
  const Call::End end = message.as<ShimClose>() == nullptr ? Call::End::closed : Call::End::reset;
  while (!watched.open.empty()) {
    calls_[watched.open.front().call].end = end;
    finish_call(link, watched, messages);
  }
  if (watched.has_failed) return messages;
  if (watched.end == Call::End::none) watched.end = end;
  if (watched.latest) calls_[watched.latest->call].end = watched.end;
  messages.push_back(std::move(message));
  return messages;
}

}  // namespace wt::harness::process
