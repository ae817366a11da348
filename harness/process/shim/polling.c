// Readiness, and the calls that wait for it.
#include <limits.h>
#include <poll.h>
#include <sys/select.h>

#include "descriptors.h"

// --- readiness ---

static bool has_ready_watch(const Object* epoll);

long room_of(const Object* object) {
  const long pending =
      object->peer != NULL ? unread(object->peer) : larger(0, object->sent_bytes - kShimWindow_bytes);
  return larger(0, object->capacity_bytes - pending);
}

static uint32_t stream_events(const Object* object) {
  const bool has_room = object->output_ended || room_of(object) >= smaller(PIPE_BUF, object->capacity_bytes);
  uint32_t events = (unread(object) > 0 || object->parcels != NULL ? POLLIN : 0) | (has_room ? POLLOUT : 0);
  if (object->kind == kind_pipe) {
    if ((object->flags & O_ACCMODE) == O_WRONLY) return events | (object->output_ended ? POLLERR : 0);
    return (events & POLLIN) | (object->input_ended ? POLLHUP : 0);
  }
  if (object->timer.due_ns != 0) return events & POLLOUT;  // See delay_response().
  if (object->input_ended) events |= POLLIN | POLLRDHUP | (object->output_ended ? POLLHUP : 0);
  if (!object->is_connected && (object->type == SOCK_STREAM || object->type == SOCK_SEQPACKET))
    events |= POLLHUP;
  return events | (object->error != 0 ? POLLERR : 0);
}

uint32_t events_of(const Object* object) {
  switch (object->kind) {
    case kind_pipe:
    case kind_unix:
    case kind_tcp:
    case kind_netlink:
      if (!object->is_listening) return stream_events(object);
      return next_incoming(object) != NULL ? POLLIN : 0;
    case kind_counter:
      return (object->value < UINT64_MAX - 1 ? POLLOUT : 0) | (object->value > 0 ? POLLIN : 0);
    case kind_timer:
      return object->timer.expirations > 0 ? POLLIN : 0;
    case kind_signals:
      return (pending_signals() & object->value) != 0 ? POLLIN : 0;
    case kind_epoll:
      return has_ready_watch(object) ? POLLIN : 0;
    case kind_watcher:
      return unread(object) > 0 ? POLLIN : 0;
    case kind_udp:
      return POLLOUT | (object->parcels != NULL || object->input_ended ? POLLIN : 0);
    case kind_output:
      return POLLOUT;
    default:
      return POLLIN | POLLOUT;
  }
}

// --- waiting ---

static uint64_t* word_of(Thread* thread, const Object* object) {
  return &thread->awaited_objects[(object - tree->objects) / 64 % COUNT_OF(thread->awaited_objects)];
}

static uint64_t bit_of_object(const Object* object) {
  return (uint64_t)1 << (object - tree->objects) % 64;
}

// The thread's next wait for input or output ends when the object changes.
static uint32_t look_at(const Object* object) {
  *word_of(self, object) |= bit_of_object(object);
  self->awaits_input |= object == tree->test.input;
  ++self->awaited_count;
  return events_of(object);
}

static void forget_looks(void) {
  memset(self->awaited_objects, 0, sizeof self->awaited_objects);
  self->awaits_input = false;
  self->awaited_count = 0;
}

static bool awaits_object(Thread* thread, const Object* object) {
  return thread->wait == wait_io && (*word_of(thread, object) & bit_of_object(object)) != 0;
}

void mark_changed(Object* object) {
  ++object->edges;
  for (int i = 0; i < tree->thread_count; ++i) {
    if (awaits_object(tree->threads[i], object)) wake(tree->threads[i], 0);
  }
  for (int i = 0; object->watches > 0 && i < tree->watch_count; ++i) {
    if (tree->watches[i].target == object) mark_changed(tree->watches[i].epoll);
  }
}

long await_event(Object* object, uint32_t event, int flags) {
  const int64_t timeout_ns =
      event == POLLIN ? object->options.receive_timeout_ns : object->options.send_timeout_ns;
  const int64_t deadline_ns = timeout_ns > 0 ? read_now() + timeout_ns : kNever_ns;
  for (;;) {
    forget_looks();
    if ((look_at(object) & (event | POLLHUP | POLLERR)) != 0) return 0;
    if ((object->flags & O_NONBLOCK) != 0 || (flags & MSG_DONTWAIT) != 0) {
      spend(effort_vain_call);
      return (events_of(object) & (event | POLLHUP | POLLERR)) != 0 ? 0 : -EAGAIN;
    }
    const long result = wait_for(wait_io, deadline_ns);
    if (result == -EINTR) return timeout_ns > 0 ? -EINTR : -kRestartable;
    if (result != 0) return -EAGAIN;
  }
}

// --- poll ---

static int64_t deadline_in_ms(int timeout_ms) {
  return timeout_ms < 0 ? kNever_ns : deadline_in((int64_t)timeout_ms * kMillisecond_ns);
}

static long repeat_until_ready(Call* call, Handler* collect, int64_t deadline_ns) {
  for (;;) {
    fire_timers();
    forget_looks();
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
    uint32_t events = object == NULL ? POLLNVAL : look_at(object);
    events |= ((events & POLLIN) != 0 ? POLLRDNORM : 0) | ((events & POLLOUT) != 0 ? POLLWRNORM : 0);
    entry->revents = (short)(entry->fd < 0 ? 0 : events & (entry->events | POLLHUP | POLLERR | POLLNVAL));
    count += entry->revents != 0;
  }
  return count;
}

long on_poll(Call* call) {
  if ((unsigned)call->a[1].i > me->descriptor_limit.rlim_max) return -EINVAL;
  if (call->number == SYS_poll) return repeat_until_ready(call, collect_polled, deadline_in_ms(call->a[2].i));
  if (!is_valid_time(call->a[2].p)) return -EINVAL;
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
      const bool is_ready = (look_at(object_of(descriptor)) & kEvents[i]) != 0;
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
  if (call->a[0].i < 0 || (timeout != NULL && (timeout->tv_sec < 0 || timeout->tv_nsec < 0))) return -EINVAL;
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

static bool has_ready_watch(const Object* epoll) {
  for (int i = 0; i < tree->watch_count; ++i) {
    if (tree->watches[i].epoll == epoll && due_events(&tree->watches[i]) != 0) return true;
  }
  return false;
}

static void remove_watch(Watch* watch) {
  --watch->target->watches;
  *watch = tree->watches[--tree->watch_count];
}

void forget_watches(const Object* object) {
  for (int i = tree->watch_count - 1; i >= 0; --i) {
    if (tree->watches[i].epoll == object || tree->watches[i].target == object)
      remove_watch(&tree->watches[i]);
  }
}

static bool contains(const Object* epoll, const Object* object) {
  for (int i = 0; epoll->kind == kind_epoll && i < tree->watch_count; ++i) {
    if (tree->watches[i].epoll == epoll && contains(tree->watches[i].target, object)) return true;
  }
  return epoll == object;
}

// A selector shows that a Java service has begun its own work.
long on_epoll_create(Call* call) {
  const bool has_flags = call->number == SYS_epoll_create1;
  if (has_flags ? (call->a[0].i & ~EPOLL_CLOEXEC) != 0 : call->a[0].i <= 0) return -EINVAL;
  if (me->traits.runtime == runtime_java) become_instance();
  return open_object(new_object(kind_epoll, O_RDWR), has_flags ? call->a[0].i : 0);
}

long on_epoll_ctl(Call* call) {
  Object* epoll = object_of(call->a[0].i);
  const int operation = call->a[1].i;
  const int descriptor = call->a[2].i;
  Object* target = object_of(descriptor);
  if (epoll == NULL || target == NULL) return -EBADF;
  if (target->kind <= kind_entropy) return -EPERM;
  if (epoll->kind != kind_epoll || epoll == target || operation < EPOLL_CTL_ADD || operation > EPOLL_CTL_MOD)
    return -EINVAL;
  if (contains(target, epoll)) return -ELOOP;
  Watch* watch = tree->watches;
  const Watch* end = tree->watches + tree->watch_count;
  while (watch < end && (watch->epoll != epoll || watch->target != target || watch->descriptor != descriptor))
    ++watch;
  if ((watch == end) != (operation == EPOLL_CTL_ADD)) return watch == end ? -ENOENT : -EEXIST;
  if (operation == EPOLL_CTL_DEL) {
    remove_watch(watch);
    return 0;
  }
  if (watch == end) {
    if (tree->watch_count++ == kMaxWatches) give_up(problem_limit, kMaxWatches, "entries in epoll sets");
    ++target->watches;
  }
  *watch = (Watch){epoll, target, descriptor, *(struct epoll_event*)call->a[3].p, 0};
  watch->event.events |= EPOLLERR | EPOLLHUP;
  mark_changed(epoll);
  return 0;
}

// The search goes on behind the last reported watch, so that none starves.
static long collect_watched(Call* call) {
  Object* epoll = self->held_objects[0];
  struct epoll_event* out = call->a[1].p;
  *word_of(self, epoll) |= bit_of_object(epoll);
  const uint64_t first = epoll->value;
  long count = 0;
  for (int i = 0; i < tree->watch_count && count < call->a[2].i; ++i) {
    Watch* watch = &tree->watches[(first + i) % tree->watch_count];
    const uint32_t events = watch->epoll == epoll ? due_events(watch) : 0;
    if (events == 0) continue;
    out[count++] = (struct epoll_event){events, watch->event.data};
    watch->reported_edges = watch->target->edges;
    if ((watch->event.events & EPOLLONESHOT) != 0) watch->event.events = 0;
    epoll->value = watch - tree->watches + 1;
  }
  return count;
}

// KafkaJS keeps a timer of one millisecond running for as long as it is connected, and its ticks would take
// most of a run. While they find nothing to do, they therefore come a little late, as on a busy machine.
static int slack_of_tick_ms(void) {
  enum { kShare = 16, kMost_ms = 19 };
  return (int)smaller(self->ticked_ns / kShare / kMillisecond_ns, kMost_ms);
}

static long wait_as_node(Call* call, int timeout_ms) {
  const bool is_tick = timeout_ms == 1;
  if (is_tick) timeout_ms += slack_of_tick_ms();
  const long count = repeat_until_ready(call, collect_watched, deadline_in_ms(timeout_ms));
  if (count != 0 || (timeout_ms != 0 && !is_tick)) {
    self->ticked_ns = 0;
  } else {
    self->ticked_ns += (int64_t)timeout_ms * kMillisecond_ns;
  }
  return count;
}

long on_epoll_wait(Call* call) {
  const Object* epoll = hold(object_of(call->a[0].i));
  const Argument timeout = call->a[3];
  if (epoll == NULL) return -EBADF;
  if (epoll->kind != kind_epoll || call->a[2].i <= 0) return -EINVAL;
  self->has_event_loop = true;
  if (call->number != SYS_epoll_wait) mask_during_call(call, call->a[4].p);
  if (call->number == SYS_epoll_pwait2)
    return repeat_until_ready(call, collect_watched, deadline_after(timeout.p));
  if (me->traits.runtime == runtime_node) return wait_as_node(call, timeout.i);
  return repeat_until_ready(call, collect_watched, deadline_in_ms(timeout.i));
}
