// poll, select and epoll.
#include <poll.h>
#include <sys/epoll.h>
#include <sys/select.h>

#include "descriptors.h"

typedef struct {
  Object* epoll;
  const Object* target;
  int descriptor;
  struct epoll_event event;
  uint64_t reported_edges;
} Watch;

static Watch watches[4096];
static int watch_count;

static int64_t deadline_in_ms(int timeout_ms) {
  return timeout_ms < 0 ? kNever_ns : deadline_in((int64_t)timeout_ms * kMillisecond_ns);
}

static long repeat_until_ready(Call* call, Handler* collect, int64_t deadline_ns) {
  for (;;) {
    fire_timers();
    const long count = collect(call);
    if (count != 0) return count;
    const long result = wait_for(wait_io, deadline_ns);
    if (result != 0) return result == -EINTR ? result : collect(call);
  }
}

static long collect_polled(Call* call) {
  struct pollfd* list = call->a[0].p;
  long count = 0;
  for (struct pollfd* entry = list; entry < list + call->a[1].i; ++entry) {
    const Object* object = object_of(entry->fd);
    uint32_t events = object == NULL ? POLLNVAL : events_of(object);
    events |= ((events & POLLIN) != 0 ? POLLRDNORM : 0) | ((events & POLLOUT) != 0 ? POLLWRNORM : 0);
    entry->revents = (short)(entry->fd < 0 ? 0 : events & (entry->events | POLLHUP | POLLERR | POLLNVAL));
    count += entry->revents != 0;
  }
  return count;
}

long on_poll(Call* call) {
  if (call->number == SYS_poll) return repeat_until_ready(call, collect_polled, deadline_in_ms(call->a[2].i));
  mask_during_call(call, call->a[3].p);
  return repeat_until_ready(call, collect_polled, deadline_after(call->a[2].p));
}

// --- select ---

static long scan_sets(const Call* call, bool clears) {
  static const uint32_t kEvents[] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  long count = 0;
  for (int i = 0; i < COUNT_OF(kEvents); ++i) {
    fd_set* set = call->a[1 + i].p;
    for (int descriptor = 0; set != NULL && descriptor < smaller(call->a[0].i, FD_SETSIZE); ++descriptor) {
      if (!FD_ISSET(descriptor, set)) continue;
      if (object_of(descriptor) == NULL) return -EBADF;
      const bool is_ready = (events_of(object_of(descriptor)) & kEvents[i]) != 0;
      if (!is_ready && clears) FD_CLR(descriptor, set);
      count += is_ready;
    }
  }
  return count;
}

static long count_selected(Call* call) {
  return scan_sets(call, false);
}

long on_select(Call* call) {
  const long unit_ns = call->number == SYS_select ? kMicrosecond_ns : 1;
  struct timespec* timeout = call->a[4].p;
  if (call->number == SYS_pselect6 && call->a[5].p != NULL) mask_during_call(call, *(uint64_t**)call->a[5].p);
  if (timeout != NULL) timeout->tv_nsec *= unit_ns;
  const int64_t deadline_ns = deadline_after(timeout);
  const long result = repeat_until_ready(call, count_selected, deadline_ns);
  if (timeout != NULL) {
    *timeout = time_until(deadline_ns);
    timeout->tv_nsec /= unit_ns;
  }
  return result < 0 ? result : scan_sets(call, true);
}

// --- epoll ---

static uint32_t due_events(const Watch* watch) {
  const bool needs_edge = (watch->event.events & EPOLLET) != 0 && watch->target->kind != kind_epoll;
  if (needs_edge && watch->reported_edges == watch->target->edges) return 0;
  return events_of(watch->target) & watch->event.events;
}

bool has_ready_watch(const Object* epoll) {
  for (int i = 0; i < watch_count; ++i) {
    if (watches[i].epoll == epoll && due_events(&watches[i]) != 0) return true;
  }
  return false;
}

void forget_watches(const Object* object) {
  for (int i = watch_count - 1; i >= 0; --i) {
    if (watches[i].epoll == object || watches[i].target == object) watches[i] = watches[--watch_count];
  }
}

// Java's clients open a selector before they start timeouts on the wall clock, which jumps at the snapshot.
long on_epoll_create(Call* call) {
  if (setup.runtime == runtime_java) become_instance();
  return open_object(new_object(kind_epoll, O_RDONLY), call->number == SYS_epoll_create1 ? call->a[0].i : 0);
}

long on_epoll_ctl(Call* call) {
  Object* epoll = object_of(call->a[0].i);
  const int operation = call->a[1].i;
  const int descriptor = call->a[2].i;
  const Object* target = object_of(descriptor);
  if (epoll == NULL || target == NULL) return -EBADF;
  if (epoll->kind != kind_epoll || epoll == target) return -EINVAL;
  if (target->kind <= kind_entropy) return -EPERM;
  Watch* watch = watches;
  const Watch* end = watches + watch_count;
  while (watch < end && (watch->epoll != epoll || watch->target != target || watch->descriptor != descriptor))
    ++watch;
  if ((watch == end) != (operation == EPOLL_CTL_ADD)) return watch == end ? -ENOENT : -EEXIST;
  if (operation == EPOLL_CTL_DEL) {
    *watch = watches[--watch_count];
    return 0;
  }
  if (watch == end && watch_count++ == COUNT_OF(watches))
    give_up(problem_limit, COUNT_OF(watches), "entries in epoll sets");
  *watch = (Watch){epoll, target, descriptor, *(struct epoll_event*)call->a[3].p, 0};
  watch->event.events |= EPOLLERR | EPOLLHUP;
  mark_changed(epoll);
  return 0;
}

// The search goes on behind the last reported watch, so that none starves.
static long collect_watched(Call* call) {
  Object* epoll = object_of(call->a[0].i);
  struct epoll_event* out = call->a[1].p;
  if (epoll == NULL) return -EBADF;
  if (epoll->kind != kind_epoll || call->a[2].i <= 0) return -EINVAL;
  const uint64_t first = epoll->value;
  long count = 0;
  for (int i = 0; i < watch_count && count < call->a[2].i; ++i) {
    Watch* watch = &watches[(first + i) % watch_count];
    const uint32_t events = watch->epoll == epoll ? due_events(watch) : 0;
    if (events == 0) continue;
    out[count++] = (struct epoll_event){events, watch->event.data};
    watch->reported_edges = watch->target->edges;
    if ((watch->event.events & EPOLLONESHOT) != 0) watch->event.events = 0;
    epoll->value = watch - watches + 1;
  }
  return count;
}

long on_epoll_wait(Call* call) {
  const Argument timeout = call->a[3];
  if (call->number != SYS_epoll_wait) mask_during_call(call, call->a[4].p);
  return repeat_until_ready(
      call, collect_watched,
      call->number == SYS_epoll_pwait2 ? deadline_after(timeout.p) : deadline_in_ms(timeout.i));
}
