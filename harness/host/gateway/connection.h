// The real socket of one connection: non-blocking reads into shared blocks, gathered sends.
//
// Knows nothing about the simulation; the driver carries bytes between the two.
#pragma once

#include <deque>
#include <memory>

#include "harness/host/gateway/frame_scanner.h"
#include "harness/host/gateway/large_frames.h"
#include "harness/host/gateway/portion.h"
#include "harness/host/gateway/read_buffer.h"
#include "harness/host/gateway/tls.h"
#include "harness/host/system/poller.h"
#include "harness/host/system/test_run.h"
#include "sim/network/byte_stream.h"

namespace wt::harness {

class Connection final : public PollSource {
 public:
  // Takes the socket over. With `tls` the peer has to speak it; null: plain text.
  Connection(ConnectionId id, int descriptor, const TlsContext* tls = nullptr)
      : PollSource(Kind::connection), id_(id), descriptor_(descriptor) {
    if (tls != nullptr) tls_ = std::make_unique<TlsEngine>(*tls);
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  ConnectionId id() const noexcept { return id_; }
  bool closed() const noexcept { return descriptor_ < 0; }

  // --- readiness ---
  // Tells the poller what this connection waits for; call after anything here has changed.
  void update_interest(Poller& poller);
  // Before it is closed: a child that was forked a moment ago still has a copy of the socket, and the poller
  // would go on telling of it.
  void leave(Poller& poller);

  // --- reading ---
  enum class ReadEnd : std::uint8_t { open, end_of_stream, reset };
  // Reads until nothing is left or `limit_bytes` came.
  ReadEnd read(ReadBuffer& buffer, std::size_t limit_bytes, std::vector<Slice>& pieces);
  bool has_client_closed() const noexcept { return read_ended_ || broken_; }
  // Whether the last read stopped at its limit: the rest need not be where the poller can see it.
  std::size_t frame_bytes() const noexcept { return frames_.frame_bytes(); }
  bool more_to_read() const noexcept { return more_to_read_; }
  // Something to send has come of reading: TLS answers by itself.
  bool wants_to_send() const noexcept { return !wire_.empty(); }
  // Why the peer's bytes made no sense, after a reset for that reason; else empty.
  std::string refusal() const { return tls_ == nullptr ? std::string() : tls_->failure(); }
  std::string peer_subject() const { return tls_ == nullptr ? std::string() : tls_->peer_subject(); }
  bool reading() const noexcept { return !read_paused_ && !held_back_ && !read_ended_ && !broken_; }
  // The simulation is behind.
  void pause_reading(bool paused) noexcept { read_paused_ = paused; }
  bool reading_paused() const noexcept { return read_paused_; }
  // The peer does not take its answers.
  void hold_back(bool held) noexcept { held_back_ = held; }
  bool held_back() const noexcept { return held_back_; }
  // After an event that says "broken": true when the peer has reset the connection; otherwise both
  // directions have ended in good order, and the poller is not asked about that again.
  bool broken_by_peer();

  // --- writing ---
  void queue(SliceList bytes);
  // No more bytes will be queued; when all are sent, the peer is told the end.
  void end_writing() noexcept { ending_ = true; }
  // The simulation has let go: when all is sent, the socket can be closed.
  void set_over() noexcept { over_ = true; }
  // Sends what the socket takes, but not everything at once to a peer that reads quickly. False when the peer
  // is gone.
  bool send_queued();
  // Whether more could be sent at once.
  bool more_to_send() const noexcept { return more_to_send_; }
  std::size_t queued_bytes() const noexcept { return queued_bytes_; }
  bool finished() const noexcept { return over_ && queued_.empty() && wire_.empty(); }
  // Drops what is queued and closes with a reset.
  void abort() noexcept;
  // Closes in good order.
  void close() noexcept;

  // Marks of the driver.
  bool output_blocked = false;
  bool introduced = false;  // The simulation has been told who the client is.
  bool caught_up = false;   // on its list of those that are to be unblocked
  bool dirty = false;       // on the driver's list for sending
  bool hungry = false;      // on its list of those that send more than their portion
  bool sends_long = false;  // on its list of those that have more to send than one turn takes
  Portion portion;
  const bool counts_requests = is_in_test_run();
  FrameScanner requests;
  std::size_t counted_bytes = 0;  // of the queue, in the driver's sum of all
  std::size_t listener = 0;

 private:
  enum class SendEnd : std::uint8_t { all, enough, blocked, broken };
  SendEnd send_from(std::deque<Slice>& from, std::size_t& size_bytes) noexcept;
  ReadEnd read_tls(ReadBuffer& buffer, std::size_t limit_bytes, std::vector<Slice>& pieces);
  ReadEnd decrypt(ReadBuffer& buffer, std::size_t limit_bytes);
  bool send_tls();
  void take_tls_output();
  bool gone() noexcept;
  void after_sending() noexcept;

  ConnectionId id_;
  int descriptor_;
  std::uint32_t watched_ = 0;  // events that the poller knows
  bool in_poller_ = false;
  bool read_paused_ = false;
  bool held_back_ = false;
  bool more_to_read_ = false;
  bool more_to_send_ = false;
  bool read_ended_ = false;
  bool write_shut_ = false;
  bool waits_to_write_ = false;
  bool ending_ = false;
  bool over_ = false;
  bool broken_ = false;
  bool hung_up_ = false;
  LargeFrames frames_;
  std::deque<Slice> queued_;
  std::size_t queued_bytes_ = 0;
  // With TLS: what is queued goes through the engine, some of it at a time, and then waits here.
  std::unique_ptr<TlsEngine> tls_;
  std::deque<Slice> wire_;
  std::size_t wire_bytes_ = 0;
  bool end_told_ = false;
  // Decrypted and not given out: records are decrypted whole. Behind it comes this end.
  std::deque<Slice> plain_;
  ReadEnd plain_end_ = ReadEnd::open;
  bool spoken_ = false;  // something plain has come
};

}  // namespace wt::harness
