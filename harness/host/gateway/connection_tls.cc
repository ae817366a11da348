// A connection whose peer speaks TLS.

#include <array>

#include "harness/host/gateway/connection.h"
#include "harness/host/system/sockets.h"

namespace wt::harness {
namespace {

// Encrypted and not sent: no more than this is made ahead.
constexpr std::size_t kMostAhead_bytes = 256 * 1024;
constexpr int kMaxTlsRounds = 1;  // of encrypting and sending before the others have their turn
// The longest record, with its head: less at a time could not be decrypted.
constexpr std::size_t kRecord_bytes = 17 * 1024;

}  // namespace

void Connection::take_tls_output() {
  Slice bytes = tls_->output();
  if (bytes.empty()) return;
  wire_bytes_ += bytes.size();
  wire_.push_back(std::move(bytes));
}

// Reads once and decrypts all of it, so that nothing is left where the poller cannot see it.
Connection::ReadEnd Connection::decrypt(ReadBuffer& buffer, std::size_t limit_bytes) {
  std::array<std::uint8_t, 64 * 1024> encrypted;
  const std::size_t most_bytes = std::clamp(limit_bytes, kRecord_bytes, encrypted.size());
  const std::ptrdiff_t got = receive_some(descriptor_, {encrypted.data(), most_bytes});
  if (got < 0) return got == kWouldBlock ? ReadEnd::open : ReadEnd::reset;
  if (got == 0) return ReadEnd::end_of_stream;
  const auto size_bytes = static_cast<std::size_t>(got);
  // Nothing is sent after the end of a handshake, and a client without TCP_NODELAY keeps its first request
  // back until that end is acknowledged.
  if (!spoken_) acknowledge_at_once(descriptor_);
  more_to_read_ = size_bytes == most_bytes;
  std::vector<Slice> pieces;
  const TlsEngine::End end = tls_->take(std::span(encrypted.data(), size_bytes), buffer, pieces);
  spoken_ |= !pieces.empty();
  for (Slice& piece : pieces) plain_.push_back(std::move(piece));
  take_tls_output();
  if (end == TlsEngine::End::end_of_stream) return ReadEnd::end_of_stream;
  if (end != TlsEngine::End::failed) return ReadEnd::open;
  (void)send_from(wire_, wire_bytes_);  // the alert that says why, if the socket takes it
  return ReadEnd::reset;
}

Connection::ReadEnd Connection::read_tls(ReadBuffer& buffer, std::size_t limit_bytes,
                                         std::vector<Slice>& pieces) {
  if (plain_.empty() && plain_end_ == ReadEnd::open) plain_end_ = decrypt(buffer, limit_bytes);
  while (!plain_.empty() && limit_bytes > 0) {
    Slice& first = plain_.front();
    const std::size_t size_bytes = std::min(first.size(), limit_bytes);
    pieces.push_back(first.sub(0, size_bytes));
    limit_bytes -= size_bytes;
    first = first.from(size_bytes);
    if (first.empty()) plain_.pop_front();
  }
  if (!plain_.empty()) {
    more_to_read_ = true;
    return ReadEnd::open;
  }
  const ReadEnd end = std::exchange(plain_end_, ReadEnd::open);
  if (end == ReadEnd::end_of_stream) read_ended_ = true;
  if (end == ReadEnd::reset) gone();
  if (end != ReadEnd::open) more_to_read_ = false;
  return end;
}

bool Connection::send_tls() {
  for (int round = 0;; ++round) {
    if (round == kMaxTlsRounds) {
      more_to_send_ = true;
      return true;
    }
    while (!queued_.empty() && wire_bytes_ < kMostAhead_bytes && tls_->established()) {
      const Slice next = queued_.front();
      if (!tls_->encrypt(next.bytes())) return gone();
      queued_bytes_ -= next.size();
      queued_.pop_front();
      take_tls_output();
    }
    if (queued_.empty() && (ending_ || over_) && !std::exchange(end_told_, true)) {
      tls_->end();
      take_tls_output();
    }
    const SendEnd end = send_from(wire_, wire_bytes_);
    if (end == SendEnd::broken) return gone();
    waits_to_write_ = end == SendEnd::blocked;
    more_to_send_ = end == SendEnd::enough;
    if (end != SendEnd::all) return true;
    if (queued_.empty() || !tls_->established()) break;
  }
  if (queued_.empty()) after_sending();
  return true;
}

}  // namespace wt::harness
