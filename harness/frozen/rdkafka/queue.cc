#include "harness/frozen/rdkafka/queue.h"

#include <utility>

namespace wt::rdkafka {
namespace {

bool is_no_record(const std::unique_ptr<Event>& event) {
  return event->kind != Event::Kind::record && event->kind != Event::Kind::marker;
}

}  // namespace

Queue& Queue::target() {
  return destination_ == nullptr ? *this : destination_->target();
}

void Queue::forward_to(std::shared_ptr<Queue> destination) {
  for (const Queue* link = destination.get(); link != nullptr; link = link->destination_.get()) {
    if (link == this) return;
  }
  destination_ = std::move(destination);
  for (std::unique_ptr<Event>& event : std::exchange(events_, {})) push(std::move(event));
}

// The result of a commit overtakes everything else.
void Queue::push(std::unique_ptr<Event> event) {
  std::deque<std::unique_ptr<Event>>& events = target().events_;
  auto place = events.end();
  if (event->kind == Event::Kind::commit) {
    place = std::find_if(events.begin(), events.end(), [](const std::unique_ptr<Event>& other) {
      return other->kind != Event::Kind::commit;
    });
  }
  events.insert(place, std::move(event));
}

bool Queue::has_event(bool takes_records) {
  const std::deque<std::unique_ptr<Event>>& events = target().events_;
  return takes_records ? !events.empty() : std::any_of(events.begin(), events.end(), is_no_record);
}

std::unique_ptr<Event> Queue::pop(bool takes_records) {
  std::deque<std::unique_ptr<Event>>& events = target().events_;
  const auto found =
      takes_records ? events.begin() : std::find_if(events.begin(), events.end(), is_no_record);
  if (found == events.end()) return nullptr;
  std::unique_ptr<Event> event = std::move(*found);
  events.erase(found);
  return event;
}

void Queue::erase_if(const std::function<bool(const Event&)>& is_unwanted) {
  std::erase_if(target().events_, [&](const std::unique_ptr<Event>& event) { return is_unwanted(*event); });
}

}  // namespace wt::rdkafka
