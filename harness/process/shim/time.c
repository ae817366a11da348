// Clocks and sleeps.
#include <sys/mman.h>
#include <sys/time.h>

#include "shim.h"

static const int64_t kFarthest_s = 4000000000;

int64_t read_now(void) {
  tree->has_read_clock = true;
  return tree->now_ns;
}

int64_t to_ns(const struct timespec* time) {
  return smaller(time->tv_sec, kFarthest_s) * kSecond_ns + time->tv_nsec;
}

struct timespec to_timespec(int64_t time_ns) {
  return (struct timespec){time_ns / kSecond_ns, time_ns % kSecond_ns};
}

bool is_valid_time(const struct timespec* time) {
  return time == NULL || (time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < kSecond_ns);
}

int64_t origin_of(int clock) {
  const bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI ||
                       clock == CLOCK_REALTIME_ALARM;
  return is_wall ? tree->setup.boot_ns + me->date_shift_ns : 0;
}

// A wait ends a little late, as on a real machine. Otherwise a program that rounds its timeouts down to
// milliseconds, as librdkafka does, would spin through the rest of each.
int64_t deadline_in(int64_t duration_ns) {
  if (duration_ns <= 0) return tree->now_ns;
  return read_now() + duration_ns +
         (duration_ns > kMillisecond_ns / 2 ? kMillisecond_ns : 50 * kMicrosecond_ns);
}

int64_t deadline_after(const struct timespec* duration) {
  return duration == NULL ? kNever_ns : deadline_in(to_ns(duration));
}

int64_t deadline_at(int clock, const struct timespec* time) {
  return time == NULL ? kNever_ns : deadline_in(to_ns(time) - origin_of(clock) - read_now());
}

struct timespec time_until(int64_t deadline_ns) {
  return to_timespec(deadline_ns == kNever_ns || deadline_ns < tree->now_ns ? 0 : deadline_ns - tree->now_ns);
}

struct timespec wall_time(void) {
  return to_timespec(read_now() + tree->setup.boot_ns);
}

int64_t read_counter(void) {
  spend(is_test() ? effort_clock : effort_call);
  if (!is_test()) charge(kMicrosecond_ns);
  return read_now();
}

// --- the functions of the vDSO ---

// A negative id is the CPU clock of a process or a thread. Returns -1 if there is no such clock.
static int64_t time_of(int clock) {
  enum { kOfThread = 4, kUnusedClock = 10 };
  if (clock == CLOCK_PROCESS_CPUTIME_ID) return me->cpu_ns;
  if (clock == CLOCK_THREAD_CPUTIME_ID) return self->cpu_ns;
  if (clock >= 0) return clock > CLOCK_TAI || clock == kUnusedClock ? -1 : read_now() + origin_of(clock);
  const int id = ~(clock >> 3);
  const Thread* thread = id == 0 ? self : find_thread(id);
  if (thread == NULL) return -1;
  return (clock & kOfThread) != 0 ? thread->cpu_ns : thread->process->cpu_ns;
}

static long read_clock(int clock, struct timespec* time) {
  spend(effort_clock);
  if (is_test()) {
    const int64_t work_ns = work_before_reading(clock);
    if (work_ns > 0) work_for(work_ns);
    offer_pause(site_work);
  }
  // Python's dates have microseconds, and tests expect two of them to differ. time() and gettimeofday() stay
  // free, because a library's initialisation would shift the first case.
  if (is_test() && clock == CLOCK_REALTIME && me->traits.runtime == runtime_python && !self->is_of_client)
    charge(kMicrosecond_ns);
  if (has_due_signal()) raise_trap();  // Only a trapped call runs handlers.
  const int64_t time_ns = time_of(clock);
  if (time_ns < 0) return -EINVAL;
  *time = to_timespec(time_ns);
  return 0;
}

static long read_resolution(int clock, struct timespec* resolution) {
  if (time_of(clock) < 0) return -EINVAL;
  if (resolution != NULL) *resolution = to_timespec(1);
  return 0;
}

static long read_time_of_day(struct timeval* out, struct timezone* zone) {
  struct timespec time = {0};
  read_clock(CLOCK_REALTIME_COARSE, &time);
  if (out != NULL) TIMESPEC_TO_TIMEVAL(out, &time);
  if (zone != NULL) *zone = (struct timezone){0, 0};
  return 0;
}

static long read_seconds(time_t* out) {
  struct timespec time = {0};
  read_clock(CLOCK_REALTIME_COARSE, &time);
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
  if (is_same_text(name, WT_VDSO_PREFIX "clock_gettime")) return (uintptr_t)read_clock;
  if (is_same_text(name, WT_VDSO_PREFIX "clock_getres")) return (uintptr_t)read_resolution;
  if (is_same_text(name, WT_VDSO_PREFIX "gettimeofday")) return (uintptr_t)read_time_of_day;
  if (is_same_text(name, WT_VDSO_PREFIX "time")) return (uintptr_t)read_seconds;
  if (is_same_text(name, WT_VDSO_PREFIX "getcpu")) return (uintptr_t)read_processor;
  return is_same_text(name, WT_VDSO_PREFIX "getrandom") ? (uintptr_t)read_random : 0;
}

static bool has_room_for_jump(const Elf64_Sym* function, const Elf64_Sym* symbols, size_t count) {
  for (const Elf64_Sym* other = symbols; other < symbols + count; ++other) {
    if (other->st_value > function->st_value && other->st_value < function->st_value + kJump_bytes)
      return false;
  }
  return true;
}

// Interposed symbols would miss Go, static programs and the calls inside glibc.
void redirect_vdso(const Elf64_Ehdr* vdso) {
  const char* base = (const char*)vdso;
  const Elf64_Shdr* sections = (const Elf64_Shdr*)(base + vdso->e_shoff);
  const Elf64_Shdr* table = sections;
  while (table->sh_type != SHT_DYNSYM) ++table;
  const Elf64_Sym* symbols = (const Elf64_Sym*)(base + table->sh_offset);
  const size_t count = table->sh_size / sizeof *symbols;
  for (size_t i = 0; i < count; ++i) {
    const uintptr_t target = replacement_of(base + sections[table->sh_link].sh_offset + symbols[i].st_name);
    if (target == 0) continue;
    if (!has_room_for_jump(symbols + i, symbols, count))
      give_up(problem_machine, 0, "a function of the kernel's vDSO is too short to be replaced");
    unsigned char jump[kJump_bytes];
    encode_jump(jump, target);
    const Code* entry = (const Code*)(base + symbols[i].st_value);
    if (patch_code((Patch){&entry, 1, jump, sizeof jump, PROT_READ | PROT_EXEC, vdso,
                           sections + vdso->e_shnum}) != 0)
      give_up(problem_machine, 0,
              "the kernel lets a process replace its own clock neither with mprotect nor through "
              "/proc/self/mem, which the boot option proc_mem.force_override=always allows");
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

// --- sleeps ---

long on_sleep(Call* call) {
  // The threads of Java and Node sleep while their runtime starts.
  if (me->traits.runtime < runtime_java) become_instance();
  const bool has_clock = call->number == SYS_clock_nanosleep;
  const bool is_absolute = has_clock && (call->a[1].i & TIMER_ABSTIME) != 0;
  const Argument* times = call->a + (has_clock ? 2 : 0);
  if (times[0].p == NULL) return -EFAULT;
  if (!is_valid_time(times[0].p) || (has_clock && time_of(call->a[0].i) < 0)) return -EINVAL;
  const int64_t deadline_ns =
      is_absolute ? deadline_at(call->a[0].i, times[0].p) : deadline_after(times[0].p);
  const bool stands_for_work = deadline_ns - tree->now_ns > kMillisecond_ns;
  if (wait_for(wait_sleep, deadline_ns) == -EINTR) {
    if (!is_absolute && times[1].p != NULL) *(struct timespec*)times[1].p = time_until(deadline_ns);
    return -EINTR;
  }
  if (stands_for_work) offer_slow_worker();
  return 0;
}
