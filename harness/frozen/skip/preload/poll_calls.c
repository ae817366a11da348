// The functions of libc that wait for descriptors.
#include "harness/frozen/skip/preload/runtime.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

// A call without a timeout, with a zero one or with an invalid one needs nothing from the shared clock.
static bool takes_time(const struct timespec* duration) {
  return is_valid_time(duration) && to_ns(duration) > 0;
}

static int64_t deadline_after_ms(int duration_ms) {
  return shared_ns() + duration_ms * kOneMillisecond_ns;
}

// --- poll ---

struct PollCall {
  struct pollfd* descriptors;
  nfds_t count;
};

static int call_poll(void* object, const struct timespec* limit, const sigset_t* mask) {
  const struct PollCall* const call = object;
  return next()->ppoll(call->descriptors, call->count, limit, mask);
}

WT_EXPORT int ppoll(struct pollfd* descriptors, nfds_t count, const struct timespec* duration,
                    const sigset_t* mask) {
  struct PollCall call = {descriptors, count};
  if (!takes_time(duration)) return call_poll(&call, duration, mask);
  return wait_for_descriptors(deadline_after(duration), call_poll, &call, mask);
}

WT_EXPORT int poll(struct pollfd* descriptors, nfds_t count, int duration_ms) {
  struct PollCall call = {descriptors, count};
  if (duration_ms <= 0) return next()->poll(descriptors, count, duration_ms);
  return wait_for_descriptors(deadline_after_ms(duration_ms), call_poll, &call, NULL);
}

// A program that was built with _FORTIFY_SOURCE calls these two.
WT_EXPORT int __poll_chk(struct pollfd* descriptors, nfds_t count, int duration_ms, size_t size_bytes) {
  if (size_bytes / sizeof *descriptors < count) abort();
  return poll(descriptors, count, duration_ms);
}

WT_EXPORT int __ppoll_chk(struct pollfd* descriptors, nfds_t count, const struct timespec* duration,
                          const sigset_t* mask, size_t size_bytes) {
  if (size_bytes / sizeof *descriptors < count) abort();
  return ppoll(descriptors, count, duration, mask);
}

// --- select ---

enum { kSelectSets = 3 };

struct SelectCall {
  int count;
  fd_set* sets[kSelectSets];
  size_t set_bytes;
  char* originals;  // A call that times out empties the sets, and the next call needs them again.
};

static int call_select(void* object, const struct timespec* limit, const sigset_t* mask) {
  const struct SelectCall* const call = object;
  for (size_t i = 0; i < kSelectSets; ++i) {
    if (call->sets[i] != NULL) memcpy(call->sets[i], call->originals + i * call->set_bytes, call->set_bytes);
  }
  return next()->pselect(call->count, call->sets[0], call->sets[1], call->sets[2], limit, mask);
}

static int select_until(int64_t deadline_ns, struct SelectCall call, const sigset_t* mask) {
  // Some programs pass the limit of descriptors as the count, with sets of the usual size.
  if (call.count > FD_SETSIZE && call.count >= getdtablesize()) call.count = FD_SETSIZE;
  call.set_bytes = ((size_t)call.count + NFDBITS - 1) / NFDBITS * sizeof(fd_mask);
  char originals[kSelectSets * call.set_bytes + 1];
  call.originals = originals;
  for (size_t i = 0; i < kSelectSets; ++i) {
    if (call.sets[i] != NULL) memcpy(originals + i * call.set_bytes, call.sets[i], call.set_bytes);
  }
  const int ready = wait_for_descriptors(deadline_ns, call_select, &call, mask);
  for (size_t i = 0; ready == 0 && i < kSelectSets; ++i) {
    if (call.sets[i] != NULL) memset(call.sets[i], 0, call.set_bytes);
  }
  return ready;
}

WT_EXPORT int pselect(int count, fd_set* read, fd_set* write, fd_set* except, const struct timespec* duration,
                      const sigset_t* mask) {
  if (count < 0 || !takes_time(duration)) return next()->pselect(count, read, write, except, duration, mask);
  return select_until(deadline_after(duration), (struct SelectCall){count, {read, write, except}, 0, NULL},
                      mask);
}

WT_EXPORT int select(int count, fd_set* read, fd_set* write, fd_set* except, struct timeval* duration) {
  if (count < 0 || duration == NULL || duration->tv_sec < 0 || duration->tv_usec < 0 || !timerisset(duration))
    return next()->select(count, read, write, except, duration);
  // Linux accepts more than a second in the microseconds.
  const struct timespec seconds = {duration->tv_sec, 0};
  const int64_t deadline_ns = deadline_after(&seconds) + (int64_t)(uint32_t)duration->tv_usec * 1000;
  const int ready =
      select_until(deadline_ns, (struct SelectCall){count, {read, write, except}, 0, NULL}, NULL);
  const struct timespec left = to_timespec(deadline_ns - shared_ns());
  *duration = (struct timeval){left.tv_sec, left.tv_nsec / 1000};
  return ready;
}

// --- epoll ---

struct EpollCall {
  int descriptor;
  struct epoll_event* events;
  int most_events;
};

static int call_epoll(void* object, const struct timespec* limit, const sigset_t* mask) {
  const struct EpollCall* const call = object;
  const int limit_ms = (int)((to_ns(limit) + kOneMillisecond_ns - 1) / kOneMillisecond_ns);
  return next()->epoll_pwait(call->descriptor, call->events, call->most_events, limit_ms, mask);
}

static int epoll_for_ms(struct EpollCall call, int duration_ms, const sigset_t* mask) {
  if (duration_ms > 0) return wait_for_descriptors(deadline_after_ms(duration_ms), call_epoll, &call, mask);
  return next()->epoll_pwait(call.descriptor, call.events, call.most_events, duration_ms, mask);
}

WT_EXPORT int epoll_pwait(int descriptor, struct epoll_event* events, int most_events, int duration_ms,
                          const sigset_t* mask) {
  return epoll_for_ms((struct EpollCall){descriptor, events, most_events}, duration_ms, mask);
}

WT_EXPORT int epoll_wait(int descriptor, struct epoll_event* events, int most_events, int duration_ms) {
  return epoll_for_ms((struct EpollCall){descriptor, events, most_events}, duration_ms, NULL);
}

// The timeout is rounded up to milliseconds, because glibc 2.34 does not have this function.
WT_EXPORT int epoll_pwait2(int descriptor, struct epoll_event* events, int most_events,
                           const struct timespec* duration, const sigset_t* mask) {
  struct EpollCall call = {descriptor, events, most_events};
  if (duration != NULL && (!is_valid_time(duration) || duration->tv_sec < 0)) return to_result(EINVAL);
  if (!takes_time(duration)) return epoll_for_ms(call, duration == NULL ? -1 : 0, mask);
  return wait_for_descriptors(deadline_after(duration), call_epoll, &call, mask);
}
