// The machine that a service sees: four idle processors, 4 GiB of memory and seeded random numbers.
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

#include "shim.h"

long fill_random(void* bytes, long size) {
  uint64_t* state = is_test() ? entropy_for(size) : &tree->entropy;
  for (long i = 0; i < size; ++i) ((unsigned char*)bytes)[i] = (unsigned char)next_random(state);
  return size;
}

// A library in Rust, such as pydantic, seeds its hash tables while Python imports it. The standard ones
// accept insecure bytes. Those of the crate ahash follow a call that only tests for the system call.
static bool seeds_rust_hashes(const Call* call) {
  enum { kInsecure = 4, kAhashSeed_bytes = 64 };
  static bool has_tested;
  const bool follows_test = has_tested;
  has_tested = call->a[1].n == 0;
  return me->traits.runtime == runtime_python &&
         (call->a[2].i == kInsecure || has_tested || (follows_test && call->a[1].n == kAhashSeed_bytes));
}

// Runtimes draw for their own start without blocking. What else is drawn, such as a UUID, depends on the
// seed.
long on_getrandom(Call* call) {
  enum { kWithoutBlocking = 1 };
  if (!seeds_rust_hashes(call) && call->a[2].i != kWithoutBlocking && me->traits.runtime != runtime_shell &&
      me->traits.runtime < runtime_java)
    become_instance();
  fill_random(call->a[0].p, call->a[1].n);
  if (me->traits.runtime == runtime_python) note_python_seed(call->a[0].p, call->a[1].n);
  return call->a[1].n;
}

long on_uname(Call* call) {
  struct utsname* names = call->a[0].p;
  const long result = pass(call);
  if (result != 0) return result;
  join_text(names->nodename, sizeof names->nodename, "localhost", "");
  join_text(names->release, sizeof names->release, WT_KERNEL_RELEASE, "");
  join_text(names->version, sizeof names->version, "#1 SMP", "");
  return 0;
}

long on_sysinfo(Call* call) {
  *(struct sysinfo*)call->a[0].p = (struct sysinfo){
      .uptime = read_now() / kSecond_ns, .totalram = 4L << 30, .freeram = 2L << 30, .mem_unit = 1};
  return 0;
}

long on_scheduling(Call* call) {
  enum { kProcessors = 0xf, kTimeSlice_ns = 100 * kMillisecond_ns };
  const Argument* a = call->a;
  const Thread* thread = a[0].i == 0 ? self : find_thread(a[0].i);
  const bool is_of_affinity = call->number == SYS_sched_getaffinity || call->number == SYS_sched_setaffinity;
  if (thread == NULL && a[0].i != kShimFirstPid - 1) return a[0].i < 0 && !is_of_affinity ? -EINVAL : -ESRCH;
  Process* process = thread == NULL ? first_process : thread->process;
  switch (call->number) {
    case SYS_sched_getaffinity:
      if (a[1].i < (int)sizeof(uint64_t)) return -EINVAL;
      hide_go_environment(call);
      *(uint64_t*)a[2].p = kProcessors & ~process->excluded_processors;
      return sizeof(uint64_t);
    case SYS_sched_setaffinity:
      if (a[1].i == 0 || (*(const char*)a[2].p & kProcessors) == 0) return -EINVAL;
      process->excluded_processors = kProcessors & ~*(const char*)a[2].p;
      return 0;
    case SYS_sched_setscheduler:
      process->policy = a[1].i;
      process->priority = *(const int*)a[2].p;
      return 0;
    case SYS_sched_setparam:
      process->priority = *(const int*)a[1].p;
      return 0;
    case SYS_sched_getparam:
      *(int*)a[1].p = process->priority;
      return 0;
    case SYS_sched_rr_get_interval:
      *(struct timespec*)a[1].p = to_timespec(kTimeSlice_ns);
      return 0;
    default:
      return process->policy;
  }
}

long on_priority(Call* call) {
  const Thread* thread = call->a[0].i != PRIO_PROCESS || call->a[1].i == 0 ? self : find_thread(call->a[1].i);
  if (thread == NULL)
    return call->number == SYS_getpriority && call->a[1].i == kShimFirstPid - 1 ? PRIO_MAX : -ESRCH;
  if (call->number == SYS_getpriority)
    return PRIO_MAX - thread->process->niceness;  // The kernel encodes it so.
  thread->process->niceness = (int)larger(PRIO_MIN, smaller(call->a[2].i, PRIO_MAX - 1));
  return 0;
}

long on_disk_priority(Call* call) {
  enum { kOfProcess = 1, kOfUser = 3, kClass_shift = 13, kLastClass = 3 };
  const Argument* a = call->a;
  if (a[0].i < kOfProcess || a[0].i > kOfUser) return -EINVAL;
  const Thread* thread = a[0].i != kOfProcess || a[1].i == 0 ? self : find_thread(a[1].i);
  if (thread == NULL) return a[1].i == kShimFirstPid - 1 ? 0 : -ESRCH;
  if (call->number == SYS_ioprio_get) return thread->process->disk_priority;
  if ((unsigned)a[2].i >> kClass_shift > kLastClass) return -EINVAL;
  thread->process->disk_priority = a[2].i;
  return 0;
}

void fill_usage(struct rusage* usage, int64_t cpu_ns) {
  enum { kResident_kib = 65536 };
  if (usage == NULL) return;
  *usage = (struct rusage){.ru_utime = {cpu_ns / kSecond_ns, cpu_ns % kSecond_ns / kMicrosecond_ns}};
  usage->ru_maxrss = kResident_kib;
}

long on_getrusage(Call* call) {
  const int who = call->a[0].i;
  if (who != RUSAGE_SELF && who != RUSAGE_THREAD && who != RUSAGE_CHILDREN) return -EINVAL;
  charge(kMicrosecond_ns);
  fill_usage(call->a[1].p,
             who == RUSAGE_SELF ? me->cpu_ns : (who == RUSAGE_THREAD ? self->cpu_ns : me->children_cpu_ns));
  return 0;
}

long on_times(Call* call) {
  enum { kTick_ns = 10 * kMillisecond_ns };
  struct tms* times = call->a[0].p;
  if (times != NULL) *times = (struct tms){me->cpu_ns / kTick_ns, 0, me->children_cpu_ns / kTick_ns, 0};
  return read_now() / kTick_ns;
}

// The real limit of descriptors must stay above the channel.
long on_rlimit(Call* call) {
  const bool has_both = call->number == SYS_prlimit64;
  Process* process = has_both && call->a[0].i != 0 ? find_process(call->a[0].i) : me;
  if (process == NULL || process->is_zombie) return -ESRCH;
  if (has_both) call->a[0].n = process == me ? 0 : process->real_pid;
  if (call->a[has_both ? 1 : 0].i != RLIMIT_NOFILE) return pass(call);
  const struct rlimit* in = call->number == SYS_getrlimit ? NULL : call->a[has_both ? 2 : 1].p;
  struct rlimit* out = call->number == SYS_setrlimit ? NULL : call->a[has_both ? 3 : 1].p;
  const struct rlimit previous = process->descriptor_limit;
  if (in != NULL && in->rlim_cur > in->rlim_max) return -EINVAL;
  if (in != NULL) process->descriptor_limit = *in;
  if (out != NULL) *out = previous;
  return 0;
}

static void name_thread(const char* name) {
  join_text(self->name, sizeof self->name, name, "");
  if (self->id == me->pid) memcpy(me->name, self->name, sizeof me->name);
  self->is_of_client = after_prefix(name, "rdk:") != NULL;
  if (is_test()) classify_thread();
  // Java gives these names to the threads of a service, whose order the seed must decide.
  if (after_prefix(name, "Thread-") != NULL || after_prefix(name, "pool-") != NULL ||
      after_prefix(name, "ForkJoinPool") != NULL)
    become_instance();
}

long on_prctl(Call* call) {
  const Argument value = call->a[1];
  switch (call->a[0].i) {
    case PR_SET_NAME:
      name_thread(value.p);
      return 0;
    case PR_GET_NAME:
      memcpy(value.p, self->name, sizeof self->name);
      return 0;
    case PR_SET_PDEATHSIG:
      if (value.i < 0 || value.i > kSignals) return -EINVAL;
      me->parent_death_signal = value.i;
      return 0;
    case PR_GET_PDEATHSIG:
      *(int*)value.p = me->parent_death_signal;
      return 0;
    case PR_SET_CHILD_SUBREAPER:
      me->is_subreaper = value.n != 0;
      return 0;
    case PR_GET_CHILD_SUBREAPER:
      *(int*)value.p = me->is_subreaper;
      return 0;
    case PR_SET_SECCOMP:
    case PR_SET_TSC:
    case PR_SET_SYSCALL_USER_DISPATCH:
      give_up(problem_operation, call->a[0].i, "the prctl option");
    default:
      return pass(call);
  }
}

long on_capget(Call* call) {
  ((cap_user_header_t)call->a[0].p)->pid = 0;
  return pass(call);
}

// With one thread at a time, every barrier has been passed.
long on_membarrier(Call* call) {
  enum { kCommandsOfLinux5 = 0x7f };
  return call->a[0].i == 0 ? kCommandsOfLinux5 : 0;
}
