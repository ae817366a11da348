// Clocks, sleeps and timers.
#include <sys/time.h>
#include <sys/timerfd.h>

#include "descriptors.h"

static const int64_t kFarthest_s = 4000000000;

int64_t now_ns = 1000L * kSecond_ns;
int64_t wall_offset_ns;

static Object alarm_timer = {.due_ns = kNever_ns};
static int64_t next_timer_ns = kNever_ns;

static int64_t to_ns(const struct timespec* time) {
  return smaller(time->tv_sec, kFarthest_s) * kSecond_ns + time->tv_nsec;
}

static struct timespec to_timespec(int64_t time_ns) {
  return (struct timespec){time_ns / kSecond_ns, time_ns % kSecond_ns};
}

static int64_t offset_of(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI ? wall_offset_ns : 0;
}

// A wait ends a little late, as on a real machine. Otherwise a program that rounds its timeouts down to
// milliseconds, as librdkafka does, would spin through the rest of each.
int64_t deadline_in(int64_t duration_ns) {
  if (duration_ns <= 0) return now_ns;
  return now_ns + duration_ns + (duration_ns > kMillisecond_ns / 2 ? kMillisecond_ns : 50 * kMicrosecond_ns);
}

int64_t deadline_after(const struct timespec* duration) {
  return duration == NULL ? kNever_ns : deadline_in(to_ns(duration));
}

int64_t deadline_at(int clock, const struct timespec* time) {
  return time == NULL ? kNever_ns : deadline_in(to_ns(time) - offset_of(clock) - now_ns);
}

struct timespec time_until(int64_t deadline_ns) {
  return to_timespec(deadline_ns == kNever_ns || deadline_ns < now_ns ? 0 : deadline_ns - now_ns);
}

struct timespec wall_time(void) {
  return to_timespec(now_ns + wall_offset_ns);
}

// --- the functions of the vDSO ---

static long read_clock(int clock, struct timespec* time) {
  spend(effort_call);
  if ((pending_signals() & ~self->blocked_signals) != 0) {  // Only a trapped call runs handlers.
    long number = SYS_getpid;
    __asm__ volatile("syscall" : "+a"(number) : : "rcx", "r11", "memory");
  }
  now_ns += kMicrosecond_ns;
  *time = to_timespec(now_ns + offset_of(clock));
  return 0;
}

static long read_resolution(int clock, struct timespec* resolution) {
  if (resolution != NULL) *resolution = to_timespec(1);
  return 0;
}

static long read_time_of_day(struct timeval* out, struct timezone* zone) {
  struct timespec time;
  read_clock(CLOCK_REALTIME, &time);
  if (out != NULL) TIMESPEC_TO_TIMEVAL(out, &time);
  if (zone != NULL) *zone = (struct timezone){0, 0};
  return 0;
}

static long read_seconds(time_t* out) {
  struct timespec time;
  read_clock(CLOCK_REALTIME, &time);
  if (out != NULL) *out = time.tv_sec;
  return time.tv_sec;
}

static long read_processor(unsigned* processor, unsigned* node) {
  if (processor != NULL) *processor = 0;
  if (node != NULL) *node = 0;
  return 0;
}

static long read_random(void* bytes, long size, long flags, void* state, long state_size) {
  const bool asks_for_parameters = state_size == -1;
  return asks_for_parameters ? -ENOSYS
                             : on_getrandom(&(Call){.a = {{.p = bytes}, {.n = size}, {.n = flags}}});
}

static uintptr_t replacement_of(const char* name) {
  if (is_same_text(name, "__vdso_clock_gettime")) return (uintptr_t)read_clock;
  if (is_same_text(name, "__vdso_clock_getres")) return (uintptr_t)read_resolution;
  if (is_same_text(name, "__vdso_gettimeofday")) return (uintptr_t)read_time_of_day;
  if (is_same_text(name, "__vdso_time")) return (uintptr_t)read_seconds;
  if (is_same_text(name, "__vdso_getcpu")) return (uintptr_t)read_processor;
  return is_same_text(name, "__vdso_getrandom") ? (uintptr_t)read_random : 0;
}

// Interposed symbols would miss Go, static programs and the calls inside glibc.
void redirect_vdso(const Elf64_Ehdr* vdso) {
  const char* base = (const char*)vdso;
  const Elf64_Shdr* sections = (const Elf64_Shdr*)(base + vdso->e_shoff);
  const Elf64_Shdr* table = sections;
  while (table->sh_type != SHT_DYNSYM) ++table;
  const Elf64_Sym* symbols = (const Elf64_Sym*)(base + table->sh_offset);
  for (size_t i = 0; i < table->sh_size / sizeof *symbols; ++i) {
    const uintptr_t target = replacement_of(base + sections[table->sh_link].sh_offset + symbols[i].st_name);
    if (target == 0) continue;
    unsigned char jump[] = {0x48, 0xb8, [10] = 0xff, 0xe0};  // movabs $target, %rax; jmp *%rax
    memcpy(jump + 2, &target, sizeof target);
    if (!overwrite_code(base + symbols[i].st_value, jump, sizeof jump))
      give_up(problem_machine, 0, "a process cannot replace its own clock through /proc/self/mem");
  }
}

long on_clock_gettime(Call* call) {
  return read_clock(call->a[0].i, call->a[1].p);
}

long on_clock_getres(Call* call) {
  return read_resolution(call->a[0].i, call->a[1].p);
}

long on_gettimeofday(Call* call) {
  return read_time_of_day(call->a[0].p, call->a[1].p);
}

long on_time(Call* call) {
  return read_seconds(call->a[0].p);
}

long on_getcpu(Call* call) {
  return read_processor(call->a[0].p, call->a[1].p);
}

// --- sleeps and timers ---

long on_sleep(Call* call) {
  if (setup.runtime == runtime_python) become_instance();
  const bool has_clock = call->number == SYS_clock_nanosleep;
  const bool is_absolute = has_clock && (call->a[1].i & TIMER_ABSTIME) != 0;
  const Argument* times = call->a + (has_clock ? 2 : 0);
  const int64_t deadline_ns =
      is_absolute ? deadline_at(call->a[0].i, times[0].p) : deadline_after(times[0].p);
  const bool stands_for_work = deadline_ns - now_ns > kMillisecond_ns;
  if (wait_for(wait_sleep, deadline_ns) == -EINTR) {
    if (!is_absolute && times[1].p != NULL) *(struct timespec*)times[1].p = time_until(deadline_ns);
    return -EINTR;
  }
  if (stands_for_work) offer_slow_worker();
  return 0;
}

static bool expire(Object* timer) {
  const bool is_due = timer->due_ns <= now_ns;
  if (is_due) {
    const int64_t count = timer->interval_ns == 0 ? 1 : 1 + (now_ns - timer->due_ns) / timer->interval_ns;
    timer->value += count;
    timer->due_ns = timer->interval_ns == 0 ? kNever_ns : timer->due_ns + count * timer->interval_ns;
  }
  next_timer_ns = smaller(next_timer_ns, timer->due_ns);
  return is_due;
}

int64_t fire_timers(void) {
  if (next_timer_ns > now_ns) return next_timer_ns;
  next_timer_ns = kNever_ns;
  if (expire(&alarm_timer)) raise_signal(NULL, SIGALRM);
  for (Object* object = objects; object < objects + object_count; ++object) {
    if (object->kind == kind_timer && expire(object)) mark_changed(object);
  }
  return next_timer_ns;
}

// Returns the previous setting, which stays if there is no new one.
static struct itimerspec set_timer(Object* timer, const struct itimerspec* setting, int64_t origin_ns) {
  const struct itimerspec previous = {to_timespec(timer->interval_ns), time_until(timer->due_ns)};
  if (setting == NULL) return previous;
  timer->value = 0;
  timer->interval_ns = to_ns(&setting->it_interval);
  timer->due_ns = to_ns(&setting->it_value) == 0 ? kNever_ns : origin_ns + to_ns(&setting->it_value);
  next_timer_ns = 0;
  return previous;
}

long on_alarm(Call* call) {
  const struct itimerspec setting = {{0, 0}, {(unsigned)call->a[0].i, 0}};
  const struct timespec left = set_timer(&alarm_timer, &setting, now_ns).it_value;
  return left.tv_sec + (left.tv_nsec > 0);
}

long on_itimer(Call* call) {
  const bool sets = call->number == SYS_setitimer;
  const struct itimerval* in = sets ? call->a[1].p : NULL;
  struct itimerval* out = call->a[sets ? 2 : 1].p;
  if (call->a[0].i != ITIMER_REAL) give_up(problem_operation, call->a[0].i, "the CPU timer");
  struct itimerspec setting = {{0, 0}, {0, 0}};
  if (in != NULL) {
    TIMEVAL_TO_TIMESPEC(&in->it_interval, &setting.it_interval);
    TIMEVAL_TO_TIMESPEC(&in->it_value, &setting.it_value);
  }
  setting = set_timer(&alarm_timer, sets ? &setting : NULL, now_ns);
  if (out == NULL) return 0;
  TIMESPEC_TO_TIMEVAL(&out->it_interval, &setting.it_interval);
  TIMESPEC_TO_TIMEVAL(&out->it_value, &setting.it_value);
  return 0;
}

long on_timerfd_create(Call* call) {
  Object* timer = new_object(kind_timer, O_RDONLY);
  timer->clock = call->a[0].i;
  timer->due_ns = kNever_ns;
  return open_object(timer, call->a[1].i);
}

long on_timerfd_time(Call* call) {
  Object* timer = object_of(call->a[0].i);
  if (timer == NULL || timer->kind != kind_timer) return -EBADF;
  const bool sets = call->number == SYS_timerfd_settime;
  const int64_t origin_ns = (call->a[1].i & TFD_TIMER_ABSTIME) != 0 ? -offset_of(timer->clock) : now_ns;
  const struct itimerspec previous = set_timer(timer, sets ? call->a[2].p : NULL, origin_ns);
  struct itimerspec* out = call->a[sets ? 3 : 1].p;
  if (out != NULL) *out = previous;
  return 0;
}
