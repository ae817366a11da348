// Applies fault rules to the responses of one Pulsar connection.
//
// Topics and subscriptions send responses from many places, often long after the command. So the connection
// announces each command here, and its response is recognised on the way out by the ids that it repeats.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "sim/faults/rules.h"
#include "sim/kernel/sync.h"
#include "sim/network/byte_stream.h"
#include "sim/pulsar/handlers/command_fields.h"
#include "sim/pulsar/handlers/command_order.h"

namespace wt::pulsar {

// What the filters of rules compare.
struct CommandSubject {
  CommandFields command;
  std::int32_t broker = -1;
  std::uint64_t connection = 0;
  std::string topic;  // It is empty if the command names none.
  std::int32_t partition = -1;
  std::string subscription;
  std::string name;  // of the producer or consumer
  FaultNames names;  // They hold the id of the command's transaction.

  // The site refers to this subject's strings.
  FaultSite site(const FaultPoint& point) const;
};

class ResponseFaults : public std::enable_shared_from_this<ResponseFaults> {
 public:
  using Writer = std::function<void(SliceList frame)>;
  // Frames leave through `write`. It and the stream are used until end() is called.
  ResponseFaults(Process& process, FaultRules& rules, ByteStream& stream, Writer write)
      : process_(process), rules_(rules), stream_(&stream), write_(std::move(write)), sent_(process) {}

  // The command is about to be handled. `before` is the decision at its arrival.
  void expect(const CommandSubject& subject, const FaultDecision& before);
  // Writes one frame, or queues it behind a response on which a rule acts.
  void send(SliceList frame);
  bool has_postponed() const noexcept { return !postponed_.empty(); }
  bool has_unsent() const noexcept { return is_sending_ || has_postponed(); }
  // Returns when every frame is written or postponed. False if a rule has closed the connection.
  Task<bool> until_sent();
  void end();

 private:
  enum class Kind : std::uint8_t { request, send, ping };
  using Key = std::pair<Kind, std::uint64_t>;
  struct Expected {
    std::uint64_t number = 0;  // in the order of arrival
    CommandSubject subject;
    FaultDecision before;
    FaultDecision after;
  };
  struct Queued {
    SliceList frame;
    std::optional<Expected> request;  // Present for the response to an announced command.
  };

  static Key key_of(const CommandFields& command);
  std::optional<Expected> take_request_of(const SliceList& frame);
  Task<void> send_queue(std::shared_ptr<ResponseFaults> self);
  OrderKey order_of(const Queued& queued);
  Task<void> send_postponed(std::shared_ptr<ResponseFaults> self, OrderKey key);
  Task<void> send_with_rules(Queued& queued);
  void finish(const Expected& request, SliceList frame);

  Process& process_;
  FaultRules& rules_;
  ByteStream* stream_;  // It is null once the connection has ended.
  Writer write_;
  std::multimap<Key, Expected> expected_;
  std::uint64_t last_number_ = 0;
  std::deque<Queued> queue_;
  std::map<OrderKey, std::deque<Queued>> postponed_;  // Each has a task that sends it.
  std::size_t unsent_ = 0;                            // The frames in all queues.
  std::uint64_t last_serial_ = 0;
  bool is_sending_ = false;
  WaitQueue sent_;
};

}  // namespace wt::pulsar
