// The client of a simulated BookKeeper cluster, for the write-ahead log of one stream.
//
// A bookie is an object store on a node of its own, and an entry is an object that several bookies hold under
// one key. Ledgers need no fencing and no recovery, because only the stream's head says what is committed.
//
// Its fault points are ledgers.add, ledgers.read and ledgers.delete, which are passed once for each bookie.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/network/calls.h"
#include "sim/objects/messages.h"

namespace wt::ledgers {

struct LedgerOptions {
  NodeId first_bookie = 0;  // The nodes of the other bookies have the following ids.
  std::int32_t bookies = 0;
  std::int32_t write_quorum = 2;
  std::int32_t ack_quorum = 2;
};

class LedgerClient : public std::enable_shared_from_this<LedgerClient> {
 public:
  // A shared pointer must own the client, because the copies beyond the ack quorum outlive put(). Clients
  // with the same `ledger` prefer the same bookies.
  LedgerClient(Process& process, Calls& calls, const CallOptions& base, const LedgerOptions& options,
               std::uint32_t ledger);

  // Writes to a write quorum at once and returns when an ack quorum has the entry. A bookie that fails is
  // replaced by the next one. After an error, some bookies may still have the entry.
  Task<Status> put(std::string key, SliceList bytes, std::uint32_t checksum);

  // Asks the bookies in turn for a copy that `is_sound` accepts. The error is DataLoss only if all of them
  // have responded without one.
  using CopyCheck = std::function<bool(const objects::GetResponse&)>;
  Task<StatusOr<objects::GetResponse>> get(std::string key, const CopyCheck& is_sound);

  // Deletes up to `limit` entries in [from, to) from each bookie. It fails if one of them cannot be reached,
  // but only after the others have nothing left to delete.
  Task<StatusOr<objects::DeleteRangeResponse>> erase_range(std::string from, std::string to,
                                                           std::int32_t limit);

 private:
  struct Write;
  static Task<void> write_copy(std::shared_ptr<LedgerClient> client, std::shared_ptr<Write> write);
  CallOptions call_to(NodeId bookie, const FaultPoint& point) const;
  void avoid(NodeId bookie);

  Process& process_;
  Calls& calls_;
  CallOptions base_;
  std::string topic_;
  LedgerOptions options_;
  std::vector<NodeId> order_;  // Bookies that have failed come last.
};

}  // namespace wt::ledgers
