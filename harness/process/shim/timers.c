// Timers: those behind descriptors, and those that raise signals.
#include <sys/time.h>
#include <sys/timerfd.h>

#include "descriptors.h"

static bool expire(Timer* timer) {
  const bool is_due = timer->due_ns != 0 && timer->due_ns <= tree->now_ns;
  if (is_due) {
    const int64_t count =
        timer->interval_ns == 0 ? 1 : 1 + (tree->now_ns - timer->due_ns) / timer->interval_ns;
    timer->expirations += count;
    timer->due_ns = timer->interval_ns == 0 ? 0 : timer->due_ns + count * timer->interval_ns;
  }
  if (timer->due_ns != 0) tree->next_timer_ns = smaller(tree->next_timer_ns, timer->due_ns);
  return is_due;
}

static void fire_signal_timers(Process* process) {
  if (expire(&process->timers[0].timer)) raise_signal(process, NULL, SIGALRM, (Origin){.code = SI_KERNEL});
  for (int id = 1; id < kMaxTimers; ++id) {
    SignalTimer* entry = &process->timers[id];
    if (expire(&entry->timer) && entry->signal != 0)
      raise_signal(process, find_thread(entry->thread_id), entry->signal,
                   (Origin){SI_TIMER, id, entry->value});
  }
}

int64_t fire_timers(void) {
  if (tree->next_timer_ns > tree->now_ns) return tree->next_timer_ns;
  tree->next_timer_ns = kNever_ns;
  FOR_PROCESSES(process) fire_signal_timers(process);
  FOR_OBJECTS(object) {
    if ((object->kind == kind_timer || object->kind == kind_tcp) && expire(&object->timer))
      mark_changed(object);
    if (object->kind == kind_watcher && expire(&object->timer)) collect_file_events(object);
  }
  return tree->next_timer_ns;
}

bool has_foreground_timer(void) {
  bool has_one = false;
  FOR_PROCESSES(process) {
    for (int id = 0; id < kMaxTimers && !process->is_peer; ++id)
      has_one |= process->timers[id].timer.due_ns != 0;
  }
  FOR_OBJECTS(object)
  has_one |= object->kind == kind_timer && object->timer.due_ns != 0 && !object->timer.is_background;
  return has_one;
}

// Without a new setting the old one stays. The previous one goes to `out`, unless that is null.
static long set_timer(Timer* timer, const struct itimerspec* in, bool is_absolute, struct itimerspec* out) {
  if (in != NULL && (!is_valid_time(&in->it_interval) || !is_valid_time(&in->it_value))) return -EINVAL;
  const struct itimerspec previous = {to_timespec(timer->interval_ns), time_until(timer->due_ns)};
  if (in != NULL) {
    const int64_t value_ns = to_ns(&in->it_value);
    timer->expirations = 0;
    timer->interval_ns = to_ns(&in->it_interval);
    timer->due_ns =
        value_ns == 0 ? 0 : larger(1, value_ns + (is_absolute ? -origin_of(timer->clock) : read_now()));
    tree->has_read_clock |= value_ns != 0;
    tree->next_timer_ns = 0;
  }
  if (out != NULL) *out = previous;
  return 0;
}

static void refuse_cpu_clock(int clock) {
  if (clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID)
    give_up(problem_operation, clock, "a timer of the CPU clock");
}

long on_alarm(Call* call) {
  struct itimerspec setting = {{0, 0}, {(unsigned)call->a[0].i, 0}};
  set_timer(&me->timers[0].timer, &setting, false, &setting);
  return setting.it_value.tv_sec + (setting.it_value.tv_nsec > 0);
}

long on_itimer(Call* call) {
  const bool sets = call->number == SYS_setitimer;
  const struct itimerval* in = sets ? call->a[1].p : NULL;
  struct itimerval* out = call->a[sets ? 2 : 1].p;
  if (call->a[0].i < ITIMER_REAL || call->a[0].i > ITIMER_PROF) return -EINVAL;
  struct itimerspec setting = {{0, 0}, {0, 0}};
  if (in != NULL) {
    TIMEVAL_TO_TIMESPEC(&in->it_interval, &setting.it_interval);
    TIMEVAL_TO_TIMESPEC(&in->it_value, &setting.it_value);
  }
  const bool is_real = call->a[0].i == ITIMER_REAL;
  if (!is_real && to_ns(&setting.it_value) > 0) give_up(problem_operation, call->a[0].i, "the CPU timer");
  const long result =
      set_timer(is_real ? &me->timers[0].timer : &(Timer){0}, sets ? &setting : NULL, false, &setting);
  if (result != 0 || out == NULL) return result;
  TIMESPEC_TO_TIMEVAL(&out->it_interval, &setting.it_interval);
  TIMESPEC_TO_TIMEVAL(&out->it_value, &setting.it_value);
  return 0;
}

long on_timerfd_create(Call* call) {
  if (call->a[0].i != CLOCK_REALTIME && call->a[0].i != CLOCK_MONOTONIC && call->a[0].i != CLOCK_BOOTTIME)
    return -EINVAL;
  Object* object = new_object(kind_timer, O_RDONLY);
  object->timer.clock = call->a[0].i;
  return open_object(object, call->a[1].i);
}

static long use_timer(Timer* timer, const Call* call, bool sets) {
  return set_timer(timer, sets ? call->a[2].p : NULL, (call->a[1].i & TIMER_ABSTIME) != 0,
                   call->a[sets ? 3 : 1].p);
}

long on_timerfd_time(Call* call) {
  Object* object = object_of(call->a[0].i);
  if (object == NULL || object->kind != kind_timer) return object == NULL ? -EBADF : -EINVAL;
  if (is_test() && call->number == SYS_timerfd_settime) {
    // The threads of Pulsar's C++ client have no names, but each sets the timer of its event loop.
    const bool is_of_client = is_in_library(return_address(call->context), "pulsar");
    self->is_background |= is_of_client && self->has_event_loop && self->id != me->pid;
    object->timer.is_background = is_of_client || !is_foreground(self);
  }
  return use_timer(&object->timer, call, call->number == SYS_timerfd_settime);
}

long on_timer_create(Call* call) {
  const struct sigevent* event = call->a[1].p;
  refuse_cpu_clock(call->a[0].i);
  int id = 1;
  while (id < kMaxTimers && me->timers[id].exists) ++id;
  if (id == kMaxTimers) give_up(problem_limit, kMaxTimers - 1, "POSIX timers in a process");
  SignalTimer entry = {.timer.clock = call->a[0].i, .exists = true, .signal = SIGALRM, .value = id};
  if (event != NULL) {
    entry.signal = event->sigev_notify == SIGEV_NONE ? 0 : event->sigev_signo;
    entry.thread_id = event->sigev_notify == SIGEV_THREAD_ID ? event->_sigev_un._tid : 0;
    entry.value = (long)event->sigev_value.sival_ptr;
  }
  if (entry.signal < 0 || entry.signal > kSignals) return -EINVAL;
  me->timers[id] = entry;
  *(int*)call->a[2].p = id;
  return 0;
}

long on_timer(Call* call) {
  const int id = call->a[0].i;
  if (id < 1 || id >= kMaxTimers || !me->timers[id].exists) return -EINVAL;
  if (call->number == SYS_timer_settime || call->number == SYS_timer_gettime)
    return use_timer(&me->timers[id].timer, call, call->number == SYS_timer_settime);
  if (call->number == SYS_timer_delete) me->timers[id] = (SignalTimer){.exists = false};
  return 0;
}
