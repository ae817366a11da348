// Readiness of sockets: level-triggered, and a way to wake it from another thread.
#pragma once

#include <cstdint>
#include <span>

#include <memory>
#include "sim/kernel/status.h"
#include "sim/kernel/time.h"

namespace wt::harness {

// What an event is for; connections and listeners begin with this.
struct PollSource {
  enum class Kind : std::uint8_t { wake, listener, connection };
  explicit PollSource(Kind source_kind) : kind(source_kind) {}
  Kind kind;
};

class Poller {
 public:
  static constexpr std::uint32_t kIn = 1;
  static constexpr std::uint32_t kOut = 4;
  // An error, or both directions are closed. Without this hint, the next read or write finds that out.
  static constexpr std::uint32_t kBroken = 8 | 16;

  struct Ready {
    PollSource* source;
    std::uint32_t events;
  };

  Poller() = default;
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;
  virtual ~Poller() = default;

  virtual Status open() = 0;
  // From any thread: ends a wait, or keeps the next one from sleeping.
  virtual void wake() noexcept = 0;
  virtual Status add(int descriptor, std::uint32_t events, PollSource& source) = 0;
  virtual void change(int descriptor, std::uint32_t events, PollSource& source) = 0;
  // A socket must be removed before it is closed.
  virtual void remove(int descriptor) = 0;
  // Waits at most so long (negative: without limit) and gives what is ready. Woken: an empty answer is fine.
  virtual std::span<const Ready> wait(DurationNs at_most_ns) = 0;
};

std::unique_ptr<Poller> make_asio_poller();
// Linux has a faster one on epoll. WT_POLLER=asio turns that off, so that one build can test both.
std::unique_ptr<Poller> make_poller();

}  // namespace wt::harness
