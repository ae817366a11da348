// Events ordered by (time, sequence): a 4-ary heap over a slab of nodes, with O(1) cancel.
//
// A node is referred to by an EventId that carries a generation, so that a stale id is harmless.
// Queues hold (slot, sequence) pairs: a pair whose node has gone, or has moved to another queue, is a
// tombstone; a heap sweeps its tombstones out when they are the majority.
#pragma once

#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/kernel/time.h"

namespace wt {

// Who waits, for what: how a timer behaves when a test skips time (docs/embed/clock.md).
enum class TimerKind : std::uint8_t {
  protocol,  // transaction, retention, lock, …: virtual clock only
  silence,   // session, idle connection, …: an outside client's silence; stands still during a jump
  park,      // somebody outside waits for this answer: fetch wait, time-out of a request
  // These two run like `protocol` timers, but a reset of the cluster may run them early.
  backoff,   // The pause before a retry, or a delay of a rule or a link.
  watchdog,  // A check whether something has failed, which does no harm when nothing has.
};

struct EventId {
  std::uint32_t slot = 0;
  std::uint32_t generation = 0;  // 0 is never a live generation
  explicit operator bool() const noexcept { return generation != 0; }
  friend bool operator==(EventId, EventId) = default;
};

using EventFunction = void (*)(void* context, std::uint64_t argument);

enum class EventState : std::uint8_t { free, timed, silent, ready, paused };

// A place in a queue.
struct EventRef {
  std::uint32_t slot;
  std::uint64_t sequence;
};

struct EventNode {
  TimeNs due_ns = 0;           // in the clock of its queue
  std::uint64_t sequence = 0;  // order of scheduling, unique in a run
  EventFunction run = nullptr;
  void* context = nullptr;
  std::uint64_t argument = 0;
  std::uint32_t process = 0;  // dropped unrun when this process is dead; 0: the world
  std::uint32_t generation = 0;
  EventState state = EventState::free;
  TimerKind kind = TimerKind::protocol;
  std::uint32_t next_free = 0;  // It links the free nodes of the slab.
};

// The slab: stable slots for nodes.
class EventSlab {
 public:
  std::uint32_t allocate() {
    if (first_free_ == kNoSlot) grow();
    const std::uint32_t slot = first_free_;
    EventNode& node = nodes_[slot];
    first_free_ = node.next_free;
    if (++node.generation == 0) node.generation = 1;
    ++live_;
    return slot;
  }
  void release(std::uint32_t slot) noexcept {
    EventNode& node = nodes_[slot];
    node.state = EventState::free;
    node.next_free = std::exchange(first_free_, slot);
    --live_;
  }
  EventNode& operator[](std::uint32_t slot) noexcept { return nodes_[slot]; }
  // The node of a live id, or null.
  EventNode* find(EventId id) noexcept {
    if (id.generation == 0 || id.slot >= nodes_.size()) return nullptr;
    EventNode& node = nodes_[id.slot];
    return node.generation == id.generation && node.state != EventState::free ? &node : nullptr;
  }
  // Whether a queue's pair still stands for a node that waits in that queue.
  bool waits(std::uint32_t slot, std::uint64_t sequence, EventState state) const noexcept {
    return nodes_[slot].sequence == sequence && nodes_[slot].state == state;
  }
  std::uint32_t slot_count() const noexcept { return static_cast<std::uint32_t>(nodes_.size()); }
  std::size_t live() const noexcept { return live_; }

 private:
  static constexpr std::uint32_t kNoSlot = ~0U;

  void grow();

  std::vector<EventNode> nodes_;
  std::uint32_t first_free_ = kNoSlot;
  std::size_t live_ = 0;
};

// Heap of slots by (due, sequence); its nodes are in state `state`.
//
// Most events are due before all timeouts, as the arrival of a message is. Each would climb the whole heap
// and fall through it again, so the earliest few wait in a sorted array in front of it.
class EventHeap {
 public:
  EventHeap(EventSlab& slab, EventState state) : slab_(slab), state_(state) {}

  void push(std::uint32_t slot);
  // Slot of the earliest live event after dropping tombstones, or -1 when there is none.
  std::int64_t peek() {
    if (size_ == 0) return -1;
    while (!is_live(top())) drop_tombstone();
    return top().slot;
  }
  // Takes the event that peek() has found.
  std::uint32_t pop() {
    const std::uint32_t slot = top().slot;
    --size_;
    drop_top();
    return slot;
  }
  TimeNs top_due() const noexcept { return top().due_ns; }
  std::uint64_t top_sequence() const noexcept { return top().sequence; }
  // Called after a node of this heap was released or moved elsewhere.
  void on_removed();
  std::size_t size() const noexcept { return size_; }

 private:
  struct Entry {
    TimeNs due_ns;
    std::uint64_t sequence;
    std::uint32_t slot;
  };
  static bool before(const Entry& a, const Entry& b) noexcept {
    return a.due_ns != b.due_ns ? a.due_ns < b.due_ns : a.sequence < b.sequence;
  }
  const Entry& top() const noexcept { return soon_count_ > 0 ? soon_[soon_count_ - 1] : entries_.front(); }
  bool is_live(const Entry& entry) const noexcept { return slab_.waits(entry.slot, entry.sequence, state_); }
  void drop_top() noexcept {
    if (soon_count_ == 0) return pop_heap();
    --soon_count_;
  }
  void drop_tombstone() noexcept {
    --tombstones_;
    drop_top();
  }
  void push_heap(const Entry& entry);
  void pop_heap() noexcept;
  void sift_down(std::size_t at, Entry moving) noexcept;
  void sweep();

  EventSlab& slab_;
  EventState state_;
  std::array<Entry, 8> soon_{};  // The earliest is the last one, and all are before those of the heap.
  std::size_t soon_count_ = 0;
  std::vector<Entry> entries_;
  std::size_t size_ = 0;  // without tombstones
  std::size_t tombstones_ = 0;
};

}  // namespace wt
