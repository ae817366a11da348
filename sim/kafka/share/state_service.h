// How the leader of a partition reads and writes a share group's state, which the group's coordinator keeps.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/broker/peers.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/share/records.h"

namespace wt::kafka {

// A read fences earlier leaders. Both a read and a write may be repeated.
struct ShareStateCall {
  struct Response {
    ErrorCode code = ErrorCode::kNone;
    ShareStateValue state;
    std::int64_t high_watermark = -1;
  };
  enum class Kind : std::uint8_t {
    read,
    write,
    high_watermark,  // It goes to the partition's leader, and gives the lag of a group.
  };
  Kind kind = Kind::read;
  ShareStateKey key;
  ShareStateValue state;  // A read gives only the leader epoch.
};

class ShareStateService final : public broker::PeerService<ShareStateCall> {
 public:
  ShareStateService(broker::Broker& broker, broker::Peers& peers, GroupCoordinator& groups);

  // Asks the broker that is responsible, and retries for a few seconds while there is none.
  Task<ShareStateCall::Response> ask(const ShareStateCall& call);
  Task<ShareStateCall::Response> answer(const ShareStateCall& call) override;

 private:
  std::int32_t responsible_broker(const ShareStateCall& call) const;

  broker::Broker& broker_;
  broker::Peers& peers_;
  GroupCoordinator& groups_;
};

}  // namespace wt::kafka
