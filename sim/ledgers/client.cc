#include "sim/ledgers/client.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/faults/points.h"
#include "sim/kernel/sync.h"
#include "sim/ledgers/invariants.h"

namespace wt::ledgers {

struct LedgerClient::Write {
  explicit Write(Process& process) : changed(process) {}

  objects::PutRequest request;
  std::set<NodeId> tried;
  std::vector<NodeId> acks;
  std::int32_t running = 0;
  WaitQueue changed;
};

LedgerClient::LedgerClient(Process& process, Calls& calls, const CallOptions& base,
                           const LedgerOptions& options, std::uint32_t ledger)
    : process_(process), calls_(calls), base_(base), topic_(base.topic), options_(options) {
  const auto count = static_cast<std::uint32_t>(options.bookies);
  order_.reserve(count);
  for (std::uint32_t i = 0; i < count; ++i)
    order_.push_back(static_cast<NodeId>(options.first_bookie + (ledger - 1 + i) % count));
  check_bookie_order(options_, order_);
}

CallOptions LedgerClient::call_to(NodeId bookie, const FaultPoint& point) const {
  CallOptions call = base_;
  call.to = bookie;
  call.point = &point;
  call.topic = topic_;
  return call;
}

void LedgerClient::avoid(NodeId bookie) {
  std::erase(order_, bookie);
  order_.push_back(bookie);
  check_bookie_order(options_, order_);
}

Task<Status> LedgerClient::put(std::string key, SliceList bytes, std::uint32_t checksum) {
  const auto write = std::make_shared<Write>(process_);
  write->request.key = std::move(key);
  write->request.bytes = std::move(bytes);
  write->request.checksum = checksum;
  write->running = options_.write_quorum;
  for (std::int32_t copy = 0; copy < options_.write_quorum; ++copy)
    process_.spawn(write_copy(shared_from_this(), write));
  const std::int32_t needed = options_.ack_quorum;
  while (std::ssize(write->acks) < needed && std::ssize(write->acks) + write->running >= needed)
    co_await write->changed.wait();
  if (std::ssize(write->acks) < needed)
    co_return make_status(StatusCode::kUnavailable, "too few bookies are available for the ack quorum");
  check_durable_entry(options_, write->acks);
  co_return ok_status();
}

Task<void> LedgerClient::write_copy(std::shared_ptr<LedgerClient> client, std::shared_ptr<Write> write) {
  for (;;) {
    NodeId bookie = 0;
    for (const NodeId candidate : client->order_) {
      if (bookie == 0 && write->tried.insert(candidate).second) bookie = candidate;
    }
    if (bookie == 0) break;
    const CallOptions call = client->call_to(bookie, "ledgers.add"_point);
    auto message = std::make_unique<Message<objects::PutRequest>>(write->request);
    auto response = co_await typed_call(client->calls_, client->process_, call, std::move(message));
    if (response.ok()) {
      write->acks.push_back(bookie);
      break;
    }
    client->avoid(bookie);
  }
  --write->running;
  write->changed.notify_all();
}

Task<StatusOr<objects::GetResponse>> LedgerClient::get(std::string key, const CopyCheck& is_sound) {
  const std::vector<NodeId> order = order_;
  objects::GetRequest request;
  request.key = std::move(key);
  Status failure = make_status(StatusCode::kDataLoss, "no bookie has a sound copy of a committed entry");
  for (const NodeId bookie : order) {
    const CallOptions call = call_to(bookie, "ledgers.read"_point);
    auto message = std::make_unique<Message<objects::GetRequest>>(request);
    auto response = co_await typed_call(calls_, process_, call, std::move(message));
    if (response.ok() && is_sound(*response)) co_return std::move(*response);
    if (response.ok() || response.status().code() == StatusCode::kNotFound) continue;
    avoid(bookie);
    failure = make_status(StatusCode::kUnavailable, "a bookie that may have the entry is unavailable");
  }
  co_return failure;
}

Task<StatusOr<objects::DeleteRangeResponse>> LedgerClient::erase_range(std::string from, std::string to,
                                                                       std::int32_t limit) {
  const std::vector<NodeId> order = order_;
  objects::DeleteRangeRequest request;
  request.from = std::move(from);
  request.to = std::move(to);
  request.limit = limit;
  objects::DeleteRangeResponse total;
  Status failure;
  for (const NodeId bookie : order) {
    const CallOptions call = call_to(bookie, "ledgers.delete"_point);
    auto message = std::make_unique<Message<objects::DeleteRangeRequest>>(request);
    auto response = co_await typed_call(calls_, process_, call, std::move(message));
    if (response.ok()) {
      total.deleted += response->deleted;
      total.more = total.more || response->more;
    } else {
      failure = response.status();
    }
  }
  if (!failure.ok() && !total.more) co_return failure;
  co_return total;
}

}  // namespace wt::ledgers
