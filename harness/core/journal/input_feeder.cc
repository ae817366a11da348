#include "harness/core/journal/input_feeder.h"

#include <algorithm>

#include "harness/core/journal/output_hash.h"
#include "harness/core/journal/payloads.h"
#include "harness/core/journal/response_hash.h"

namespace wt::harness {
namespace {

ConnectionId counterpart(const std::map<ConnectionId, ConnectionId>& ids, ConnectionId id) {
  const auto found = ids.find(id);
  return found == ids.end() ? 0 : found->second;
}

}  // namespace

void InputFeeder::set_addresses(const std::vector<ListenerAddress>& recorded) {
  if (recorded.empty()) return;
  for (std::size_t i = 0; i < recorded.size(); ++i) listener_names_[i] = recorded[i].name;
  std::uint16_t spare_port = 0;
  const auto is_taken = [&spare_port](const ListenerAddress& address) { return address.port == spare_port; };
  for (std::size_t i = 0; i < boundary_.listeners().size(); ++i) {
    const auto found = std::ranges::find(recorded, boundary_.listeners()[i].name, &ListenerAddress::name);
    if (found != recorded.end()) {
      if (found->port != 0) boundary_.simulated().set_address(i, found->host, found->port);
      continue;
    }
    do {
      ++spare_port;
    } while (spare_port != UINT16_MAX && std::ranges::any_of(recorded, is_taken));
    boundary_.simulated().set_address(i, recorded.front().host, spare_port);
  }
}

ConnectionId InputFeeder::recorded_id(ConnectionId now) const {
  return counterpart(recorded_ids_, now);
}

ConnectionId InputFeeder::id_now(ConnectionId recorded) const {
  return exact_ ? recorded : counterpart(ids_now_, recorded);
}

std::optional<std::size_t> InputFeeder::listener_now(std::uint64_t recorded) const {
  const std::vector<ListenerSpec>& listeners = boundary_.listeners();
  const auto name = listener_names_.find(recorded);
  // A run without sockets has no addresses, and so no names.
  const std::size_t index =
      name == listener_names_.end()
          ? static_cast<std::size_t>(recorded)
          : static_cast<std::size_t>(std::ranges::find(listeners, name->second, &ListenerSpec::name) -
                                     listeners.begin());
  return index < listeners.size() ? std::optional(index) : std::nullopt;
}

InputFeeder::Fed InputFeeder::feed(const Entry& entry) {
  switch (entry.kind) {
    case EntryKind::accept:
      return accept(entry);
    case EntryKind::execute:
      return execute(entry);
    case EntryKind::park_expired:
      return release_timer(entry);
    case EntryKind::address:
      return add_address(entry);
    case EntryKind::advance: {
      AdvancePayload advance;
      if (!decode(entry.payload.bytes(), advance) || boundary_.jumping()) return Fed::broken;
      boundary_.begin_jump(advance.by_ns, advance.silence_counts);
      return Fed::done;
    }
    case EntryKind::jump_ended:
      boundary_.end_jump();
      return Fed::done;
    default:
      return to_connection(entry);
  }
}

InputFeeder::Fed InputFeeder::accept(const Entry& entry) {
  AcceptPayload payload;
  if (!decode(entry.payload.bytes(), payload)) return Fed::broken;
  const std::optional<std::size_t> listener = listener_now(payload.listener);
  if (!listener) return exact_ && index_ == nullptr ? Fed::done : Fed::no_connection;
  const StatusOr<ConnectionId> now = boundary_.accept(*listener);
  // A refused connection is the simulation's response. If it was accepted then, its inputs show that.
  if (!now.ok() || index_ == nullptr) return Fed::done;
  const ListenerSpec& spec = boundary_.listeners()[*listener];
  if (translator_ != nullptr) translator_->on_accept(*now, spec.service);
  const ConnectionId recorded = exact_ ? *now : counterpart(index_->accepted, entry.sequence);
  if (recorded == 0) return Fed::done;
  ids_now_[recorded] = *now;
  recorded_ids_[*now] = recorded;
  on_accept_(recorded, spec.name);
  return Fed::done;
}

InputFeeder::Fed InputFeeder::to_connection(const Entry& entry) {
  const ConnectionId connection = id_now(entry.connection);
  if (connection == 0 || !boundary_.simulated().streams().exists(connection)) return Fed::no_connection;
  if (entry.kind == EntryKind::half_close) boundary_.half_close(connection);
  if (entry.kind == EntryKind::output_unblocked) boundary_.unblocked(connection);
  if (entry.kind == EntryKind::reset) {
    boundary_.reset(connection);
    if (translator_ != nullptr) translator_->on_close(connection);
  }
  if (entry.kind == EntryKind::bytes) {
    Slice bytes = translator_ == nullptr ? entry.payload : translator_->translate(connection, entry.payload);
    if (!bytes.empty() || entry.payload.empty()) boundary_.bytes(connection, std::move(bytes));
  }
  return Fed::done;
}

InputFeeder::Fed InputFeeder::execute(const Entry& entry) {
  if (index_ != nullptr && index_->unknown_points.contains(entry.sequence)) {
    const RecordingIndex::UnknownPoint& rejected = index_->unknown_points.at(entry.sequence);
    boundary_.execute(rejected.call);
    response_hash_ = rejected.response_hash;
    return Fed::done;
  }
  std::string call(entry.payload.text());
  if (!exact_ && translator_ != nullptr)
    call = translator_->translate_call(call, [this](ConnectionId recorded) { return id_now(recorded); });
  response_hash_ = hash_response(boundary_.execute(call), format_);
  return Fed::done;
}

InputFeeder::Fed InputFeeder::release_timer(const Entry& entry) {
  ParkExpiredPayload payload;
  if (!decode(entry.payload.bytes(), payload)) return Fed::broken;
  if (exact_) return boundary_.park_expired(payload.id) ? Fed::done : Fed::no_timer;

  // The timer is the oldest one of a connection that got a response from the release. Otherwise it is the
  // oldest that belongs to no connection, such as a group's initial rebalance delay. Releasing any other one
  // would send a client a response that it never got, so that is the last resort.
  const std::vector<Kernel::Parked> parked = boundary_.kernel().parked();
  const auto woken = index_->woken.find(entry.sequence);
  auto chosen = parked.end();
  if (woken != index_->woken.end()) {
    chosen = std::ranges::find_if(parked, [&](const Kernel::Parked& timer) {
      return std::ranges::find(woken->second, recorded_id(timer.tag)) != woken->second.end();
    });
  }
  if (chosen == parked.end()) chosen = std::ranges::find(parked, std::uint64_t{0}, &Kernel::Parked::tag);
  if (chosen == parked.end() && woken == index_->woken.end()) chosen = parked.begin();
  return chosen != parked.end() && boundary_.park_expired(chosen->id) ? Fed::done : Fed::no_timer;
}

InputFeeder::Fed InputFeeder::add_address(const Entry& entry) {
  AddressPayload payload;
  if (!decode(entry.payload.bytes(), payload)) return Fed::broken;
  listener_names_[payload.listener] = payload.address.name;
  const std::optional<std::size_t> listener = listener_now(payload.listener);
  if (!listener) return Fed::no_connection;
  boundary_.simulated().set_address(*listener, payload.address.host, payload.address.port);
  return Fed::done;
}

}  // namespace wt::harness
