#include "harness/host/gateway/connection.h"

#include <array>

#include "harness/host/system/sockets.h"

namespace wt::harness {

namespace {

// Of one connection before the others have their turn.
constexpr std::size_t kMostSent_bytes = 64 * 1024;

}  // namespace

// --- readiness ---

Connection::~Connection() {
  if (descriptor_ >= 0) close_socket(descriptor_);
}

void Connection::update_interest(Poller& poller) {
  if (descriptor_ < 0) return;
  // Who is in line is read from without being asked for. With thousands in line the poller would tell of all
  // of them in each turn.
  const std::uint32_t wanted =
      (reading() && !hungry ? Poller::kIn : 0U) | (waits_to_write_ ? Poller::kOut : 0U);
  // The poller reports a closed socket even to those who wait for nothing, again and again.
  if (wanted == 0 && (broken_ || hung_up_)) {
    if (in_poller_) poller.remove(descriptor_);
    in_poller_ = false;
    watched_ = 0;
    return;
  }
  if (!in_poller_) {
    in_poller_ = poller.add(descriptor_, wanted, *this).ok();
  } else if (watched_ != wanted) {
    poller.change(descriptor_, wanted, *this);
  }
  watched_ = wanted;
}

void Connection::leave(Poller& poller) {
  if (in_poller_) poller.remove(descriptor_);
  in_poller_ = false;
}

// --- reading ---

Connection::ReadEnd Connection::read(ReadBuffer& buffer, std::size_t limit_bytes,
                                     std::vector<Slice>& pieces) {
  more_to_read_ = false;
  if (tls_ != nullptr) return read_tls(buffer, limit_bytes, pieces);
  while (limit_bytes > 0) {
    std::span<std::uint8_t> room = frames_.room(buffer);
    room = room.first(std::min(room.size(), limit_bytes));
    const std::ptrdiff_t got = receive_some(descriptor_, room);
    if (got == kWouldBlock) return ReadEnd::open;
    if (got < 0) {
      broken_ = true;
      return ReadEnd::reset;
    }
    if (got == 0) {
      read_ended_ = true;
      return ReadEnd::end_of_stream;
    }
    frames_.take(buffer, static_cast<std::size_t>(got), pieces);
    limit_bytes -= static_cast<std::size_t>(got);
    if (static_cast<std::size_t>(got) < room.size()) return ReadEnd::open;  // nothing more for now
  }
  more_to_read_ = true;
  return ReadEnd::open;
}

bool Connection::broken_by_peer() {
  const bool is_reset = take_socket_error(descriptor_);
  if (is_reset) {
    broken_ = true;
  } else {
    hung_up_ = true;
  }
  return is_reset;
}

// --- writing ---

void Connection::queue(SliceList bytes) {
  if (broken_) return;
  for (Slice& slice : bytes) {
    if (slice.empty()) continue;
    queued_bytes_ += slice.size();
    queued_.push_back(std::move(slice));
  }
}

namespace {

void drop_sent(std::deque<Slice>& from, std::size_t size_bytes) noexcept {
  while (size_bytes > 0) {
    Slice& first = from.front();
    if (size_bytes < first.size()) {
      first = first.from(size_bytes);
      return;
    }
    size_bytes -= first.size();
    from.pop_front();
  }
}

}  // namespace

Connection::SendEnd Connection::send_from(std::deque<Slice>& from, std::size_t& size_bytes) noexcept {
  while (!from.empty()) {
    std::array<SendPiece, kMostSendPieces> gathered;
    std::size_t count = 0;
    std::size_t gathered_bytes = 0;
    for (const Slice& slice : from) {
      if (count == gathered.size() || gathered_bytes == kMostSent_bytes) break;
      const std::size_t part_bytes = std::min(slice.size(), kMostSent_bytes - gathered_bytes);
      gathered[count++] = {slice.data(), part_bytes};
      gathered_bytes += part_bytes;
    }
    const std::ptrdiff_t sent = send_some(descriptor_, {gathered.data(), count});
    if (sent == kWouldBlock) return SendEnd::blocked;
    if (sent < 0) return SendEnd::broken;
    size_bytes -= static_cast<std::size_t>(sent);
    drop_sent(from, static_cast<std::size_t>(sent));
    if (static_cast<std::size_t>(sent) < gathered_bytes) return SendEnd::blocked;
    if (gathered_bytes == kMostSent_bytes && !from.empty()) return SendEnd::enough;
  }
  return SendEnd::all;
}

bool Connection::gone() noexcept {
  broken_ = true;
  queued_.clear();
  queued_bytes_ = 0;
  wire_.clear();
  wire_bytes_ = 0;
  return false;
}

bool Connection::send_queued() {
  if (broken_ || descriptor_ < 0) return false;
  waits_to_write_ = false;
  more_to_send_ = false;
  if (tls_ != nullptr) return send_tls();
  const SendEnd end = send_from(queued_, queued_bytes_);
  if (end == SendEnd::broken) return gone();
  waits_to_write_ = end == SendEnd::blocked;
  more_to_send_ = end == SendEnd::enough;
  if (end == SendEnd::all) after_sending();
  return true;
}

void Connection::after_sending() noexcept {
  if (!ending_ || write_shut_) return;
  write_shut_ = true;
  end_sending(descriptor_);
}

void Connection::abort() noexcept {
  if (descriptor_ < 0) return;
  queued_.clear();
  queued_bytes_ = 0;
  wire_.clear();
  wire_bytes_ = 0;
  reset_socket(descriptor_);
  descriptor_ = -1;
}

void Connection::close() noexcept {
  if (descriptor_ < 0) return;
  // Unread bytes would turn the close into a reset, which can overtake what was just sent.
  std::array<std::uint8_t, 4096> rest;
  for (int i = 0; i < 64 && receive_some(descriptor_, rest) > 0; ++i) {
  }
  close_socket(descriptor_);
  descriptor_ = -1;
}

}  // namespace wt::harness
