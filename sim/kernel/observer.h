// The typed events from which the harness learns what happens inside a cluster. An observer must not
// schedule, draw or trace, so a run takes the same course without one. An event and all that it refers to are
// valid only during the call.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <vector>

namespace wt {

namespace events {

#define WT_EVENT(Type, function) struct Type;
#include "sim/kernel/events.inc"

enum class Id : std::uint8_t {
#define WT_EVENT(Type, function) Type,
#include "sim/kernel/events.inc"
  count
};

}  // namespace events

// An observer overrides the events that it needs, in its public part, and is called for no others.
class Observer {
 public:
  Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;
  virtual ~Observer() = default;

  // Whether it must get the Kafka events of each Produce too, which turns the fast path off.
  virtual bool needs_every_request() const { return false; }

#define WT_EVENT(Type, function) \
  virtual void function(const events::Type&) {}
#include "sim/kernel/events.inc"
};

namespace events {

template <class Event>
struct Traits;
#define WT_EVENT(Type, function)                           \
  template <>                                              \
  struct Traits<Type> {                                    \
    static constexpr Id kId = Id::Type;                    \
    static constexpr auto kFunction = &Observer::function; \
  };
#include "sim/kernel/events.inc"

}  // namespace events

// The observers of one kernel. They get an event in the order in which they were attached.
class Observers {
 public:
  template <class Event>
  bool want() const noexcept {
    return !of(events::Traits<Event>::kId).empty();
  }
  bool need_every_request() const noexcept { return request_followers_ > 0; }
  template <class Event>
  void report(const Event& event) const {
    for (Observer* const one : of(events::Traits<Event>::kId))
      (one->*events::Traits<Event>::kFunction)(event);
  }
  // Returns a number by which two events of one call find each other.
  std::uint64_t new_call() noexcept { return ++last_call_; }

 private:
  friend class Observation;

  const std::vector<Observer*>& of(events::Id id) const noexcept {
    return by_event_[static_cast<std::size_t>(id)];
  }

  std::array<std::vector<Observer*>, static_cast<std::size_t>(events::Id::count)> by_event_;
  int request_followers_ = 0;
  std::uint64_t last_call_ = 0;
};

// Attaches an observer for as long as this exists, and both must outlive it. It must not begin or end while
// an event is being reported.
class Observation {
 public:
  // The observer's own type says which functions it overrides, so that type must be final.
  template <class Concrete>
  requires std::is_final_v<Concrete> Observation(Observers& all, Concrete& observer)
      : all_(all), observer_(observer), follows_requests_(observer_.needs_every_request()) {
#define WT_EVENT(Type, function)                                                               \
  if constexpr (!std::is_same_v<decltype(&Concrete::function), decltype(&Observer::function)>) \
    subscribe(events::Id::Type);
#include "sim/kernel/events.inc"
    all_.request_followers_ += follows_requests_ ? 1 : 0;
  }
  Observation(const Observation&) = delete;
  Observation& operator=(const Observation&) = delete;
  ~Observation();

 private:
  void subscribe(events::Id id);

  Observers& all_;
  Observer& observer_;
  bool follows_requests_;
};

}  // namespace wt
