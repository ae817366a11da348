// Calls between brokers: each type of request has one object on every broker that answers it.
//
// One target a broker, on the network of the simulation: links can be slow or cut, brokers paused, answers
// lost. What a failed call says is what Calls says.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "sim/network/calls.h"

namespace wt::broker {

// Answers one type of request; `Request` has a member type `Response`. Lives as long as the process.
template <class Request>
class PeerService {
 public:
  virtual ~PeerService() = default;
  virtual Task<typename Request::Response> answer(const Request& request) = 0;
};

struct PeerOptions {
  std::int32_t broker = -1;
  NodeId node = 0;
  std::map<std::int32_t, NodeId> nodes;  // of all brokers, by id
  DurationNs timeout_ns = 30 * kSecond_ns;
};

// What a call is about, for fault rules. Must stay valid until the call ends.
struct PeerCall {
  const FaultPoint* point = nullptr;
  std::string_view topic;
  std::int32_t partition = -1;
  const FaultNames* names = nullptr;
  DurationNs timeout_ns = 0;  // 0 means the timeout of PeerOptions
};

class Peers final : public ProcessPart, public CallTarget {
 public:
  Peers(Process& process, Calls& calls, const PeerOptions& options);

  // Once for each type, before the first call can come.
  template <class Request>
  void serve(PeerService<Request>& service) {
    Served served;
    served.type = &kMessageType<Request>;
    served.begin = [this, &service](CallId id, BodyPtr body) {
      std::unique_ptr<Message<Request>> request(message_cast<Request>(body.release()));
      process_.spawn(answer(service, id, std::move(request)));
    };
    served_.push_back(std::move(served));
  }

  // Asks a broker, which may be this one.
  template <class Request>
  Task<StatusOr<typename Request::Response>> ask(std::int32_t broker, const PeerCall& about,
                                                 std::unique_ptr<Message<Request>> request) {
    const auto node = options_.nodes.find(broker);
    if (node == options_.nodes.end()) co_return make_status(StatusCode::kUnavailable, "no such broker");
    const CallOptions call = call_options(node->second, about);
    auto result = co_await typed_call(calls_, process_, call, std::move(request));
    co_return result;
  }

  void on_call(NodeId from, CallId id, BodyPtr request) override;

 private:
  struct Served {
    const char* type = nullptr;
    std::function<void(CallId, BodyPtr)> begin;
  };

  template <class Request>
  Task<void> answer(PeerService<Request>& service, CallId id, std::unique_ptr<Message<Request>> request) {
    typename Request::Response response = co_await service.answer(request->value);
    BodyPtr body = std::make_unique<Message<typename Request::Response>>(std::move(response));
    calls_.reply(options_.node, id, std::move(body));
  }
  CallOptions call_options(NodeId to, const PeerCall& about) const;

  Process& process_;
  Calls& calls_;
  PeerOptions options_;
  std::vector<Served> served_;
};

}  // namespace wt::broker
