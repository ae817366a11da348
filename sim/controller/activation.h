// The controller's side of the activation barrier. sim/broker/barrier.h has the brokers' side.
//
// Before the first partition gets a leader, all live brokers must have registered the same capabilities. The
// decision is one record in the metadata store, which is written first as PREPARED and then as ACTIVE.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/controller/image.h"
#include "sim/kernel/sync.h"
#include "sim/stream/storage.h"

namespace wt::controller {

class Controller;

struct Activation {
  bool active = false;  // The record is PREPARED until this is set.
  BrokerProfile capabilities;
  std::map<BrokerId, std::int64_t> broker_epochs;
  // The proof names the metadata on which the decision was made. Its digest covers the cluster id, the
  // feature levels and the registrations of the brokers.
  MetadataOffset proof_offset = 0;
  std::uint64_t proof_digest = 0;
};

std::string activation_key(std::string_view cluster_id);
Slice encode_activation(const Activation& record);
StatusOr<Activation> decode_activation(std::string_view bytes);

// Returns the digest of capabilities as 16 hexadecimal digits.
std::string capability_digest(const BrokerProfile& capabilities);
// Names each field that differs, as in "log.kind is 'local', expected 'shared'". It is empty if none does.
std::string capability_differences(const BrokerProfile& found, const BrokerProfile& expected);

// A broker's call to the controller, which is answered once the record is ACTIVE.
struct AwaitActivation {
  struct Response {};
  BrokerId broker = kNoBroker;
};

class Activator final : public ProcessPart {
 public:
  // `expected` returns how many brokers to wait for. The wait ends `patience_ns` after the latest one came,
  // because a controller cannot tell a broker that is cut off from a dead one.
  Activator(Process& process, Calls& calls, FaultRules& rules, const Controller& controller,
            stream::StorageOptions storage, std::function<std::size_t()> expected, DurationNs patience_ns);

  void start();
  void members_changed();
  // Returns false for any request but AwaitActivation.
  bool take_call(CallId id, const MessageBody& request);
  // Returns why the live brokers cannot be activated, or an empty string if nothing is in the way.
  std::string obstacle() const;

 private:
  Task<void> run();
  Task<Status> try_to_activate();
  Task<StatusOr<std::int64_t>> write(const Activation& record, std::int64_t version);
  bool is_patient() const;
  Activation snapshot() const;
  bool proof_holds(const Activation& record) const;
  CallOptions call_at(const FaultPoint& point) const;
  void release(CallId id);

  Process& process_;
  Calls& calls_;
  FaultRules& rules_;
  const Controller& controller_;
  stream::StorageOptions storage_;
  std::function<std::size_t()> expected_;
  DurationNs patience_ns_;
  std::size_t live_count_ = 0;
  TimeNs joined_ns_;  // The latest broker joined the live ones at this time.
  bool active_ = false;
  std::map<BrokerId, CallId> waiting_;
  WaitQueue changed_;
};

}  // namespace wt::controller
