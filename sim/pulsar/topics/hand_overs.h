// Lets the next owner of a topic wait until the former one has stored its cursors.
//
// Pulsar releases a topic only after it has closed the cursors. Here the controller moves the leadership, so
// the former owner tells its successor that it is still writing. One that is dead or cut off delays nobody.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "sim/broker/broker.h"
#include "sim/broker/peers.h"
#include "sim/kernel/sync.h"
#include "sim/pulsar/cursors/cursor.h"

namespace wt::pulsar {

struct HandOverNotice {
  struct Response {};

  Uuid topic_id;
  std::int32_t partition = 0;
  bool is_done = false;
};

class HandOvers final : public ProcessPart, public broker::PeerService<HandOverNotice> {
 public:
  HandOvers(Process& process, broker::Broker& broker, broker::Peers& peers);

  // This broker has lost the partition, and these cursors are being written.
  void announce(const broker::PartitionIdentity& partition, std::vector<std::shared_ptr<Cursor>> cursors);
  Task<void> until_done(const broker::PartitionIdentity& partition);

  Task<HandOverNotice::Response> answer(const HandOverNotice& notice) override;

 private:
  using Key = std::pair<Uuid, std::int32_t>;

  Task<void> notify(std::int32_t successor, Key key, bool is_done);
  Task<void> notify_when_stored(std::int32_t successor, Key key,
                                std::vector<std::shared_ptr<Cursor>> cursors);

  Process& process_;
  broker::Broker& broker_;
  broker::Peers& peers_;
  std::map<Key, TimeNs> deadlines_ns_;  // of the hand-overs to this broker
  WaitQueue ended_{process_};
};

}  // namespace wt::pulsar
