#include "sim/kernel/event_queue.h"

#include <algorithm>

namespace wt {
namespace {
constexpr std::size_t kArity = 4;
constexpr std::size_t kSweepFloor = 64;  // below this many tombstones sweeping does not pay
}  // namespace

void EventSlab::grow() {
  nodes_.emplace_back().next_free = kNoSlot;
  first_free_ = static_cast<std::uint32_t>(nodes_.size() - 1);
}

void EventHeap::push(std::uint32_t slot) {
  const EventNode& node = slab_[slot];
  const Entry entry{node.due_ns, node.sequence, slot};
  ++size_;
  if (!entries_.empty() && before(entries_.front(), entry)) return push_heap(entry);
  if (soon_count_ == soon_.size()) {
    if (before(soon_.front(), entry)) return push_heap(entry);
    push_heap(soon_.front());
    std::shift_left(soon_.begin(), soon_.end(), 1);
    --soon_count_;
  }
  std::size_t at = soon_count_++;
  for (; at > 0 && before(soon_[at - 1], entry); --at) soon_[at] = soon_[at - 1];
  soon_[at] = entry;
}

void EventHeap::on_removed() {
  --size_;
  ++tombstones_;
  if (tombstones_ > kSweepFloor && tombstones_ > size_) sweep();
}

void EventHeap::sweep() {
  const auto is_tombstone = [this](const Entry& entry) { return !is_live(entry); };
  Entry* const soon = soon_.data();
  soon_count_ = static_cast<std::size_t>(std::remove_if(soon, soon + soon_count_, is_tombstone) - soon);
  std::erase_if(entries_, is_tombstone);
  tombstones_ = 0;
  for (std::size_t i = entries_.size() / kArity + 1; i-- > 0;) {
    if (i < entries_.size()) sift_down(i, entries_[i]);
  }
}

void EventHeap::push_heap(const Entry& entry) {
  std::size_t at = entries_.size();
  entries_.push_back(entry);
  while (at > 0) {
    const std::size_t parent = (at - 1) / kArity;
    if (!before(entry, entries_[parent])) break;
    entries_[at] = entries_[parent];
    at = parent;
  }
  entries_[at] = entry;
}

void EventHeap::pop_heap() noexcept {
  const Entry last = entries_.back();
  entries_.pop_back();
  if (!entries_.empty()) sift_down(0, last);
}

void EventHeap::sift_down(std::size_t at, Entry moving) noexcept {
  Entry* const entries = entries_.data();
  const std::size_t size = entries_.size();
  for (std::size_t first = at * kArity + 1; first < size; first = at * kArity + 1) {
    const Entry* best = entries + first;
    const Entry* const end = entries + std::min(first + kArity, size);
    for (const Entry* child = best + 1; child != end; ++child) {
      if (before(*child, *best)) best = child;
    }
    if (!before(*best, moving)) break;
    entries[at] = *best;
    at = static_cast<std::size_t>(best - entries);
  }
  entries[at] = moving;
}

}  // namespace wt
