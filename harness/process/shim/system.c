// The machine that a service sees: four idle processors, 4 GiB of memory and seeded random numbers.
#include <linux/capability.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

#include "shim.h"

uint64_t entropy;
bool has_seeded_python;

long fill_random(void* bytes, long size) {
  for (long i = 0; i < size; ++i) ((unsigned char*)bytes)[i] = (unsigned char)next_random(&entropy);
  return size;
}

// What Python draws for other purposes than its own start, such as a UUID, must differ between instances.
long on_getrandom(Call* call) {
  enum { kTwisterSeed_bytes = 2496, kWithoutBlocking = 1 };
  if (setup.runtime == runtime_python) {
    if (call->a[2].i != kWithoutBlocking) become_instance();
    if (call->a[1].n == kTwisterSeed_bytes) has_seeded_python = true;
  }
  return fill_random(call->a[0].p, call->a[1].n);
}

const char* machine_file(const char* path) {
  static const char* const kFiles[][2] = {
      {"/proc/cpuinfo", "processor\t: 0\n\nprocessor\t: 1\n\nprocessor\t: 2\n\nprocessor\t: 3\n\n"},
      {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
      {"/proc/meminfo", "MemTotal: 4194304 kB\nMemFree: 2097152 kB\nMemAvailable: 2097152 kB\n"},
      {"/proc/self/stat",
       "1 (service) R 1 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 0 67108864 16384 0 0 0 0 0 0 0 0 0 0 0 0 0 17 0 "
       "0 "
       "0 0 0 0 0 0 0 0 0 0 0 0\n"},
      {"/proc/self/statm", "16384 16384 0 0 0 0 0\n"},
      {"/proc/self/status", "Name:\tservice\nTracerPid:\t0\nVmSize:\t65536 kB\nVmRSS:\t65536 kB\n"},
      {"/proc/stat",
       "cpu  0 0 0 4 0 0 0 0 0 0\ncpu0 0 0 0 1 0 0 0 0 0 0\ncpu1 0 0 0 1 0 0 0 0 0 0\n"
       "cpu2 0 0 0 1 0 0 0 0 0 0\ncpu3 0 0 0 1 0 0 0 0 0 0\nbtime 1577835800\n"},
      {"/proc/uptime", "1000.00 4000.00\n"},
      {"/sys/devices/system/cpu/online", "0-3\n"},
      {"/sys/devices/system/cpu/possible", "0-3\n"},
      {"/etc/hosts", "127.0.0.1 localhost\n"},
      {"/etc/resolv.conf", "nameserver 127.0.0.1\n"},
      {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n"},
  };
  for (int i = 0; i < COUNT_OF(kFiles); ++i) {
    if (is_same_text(path, kFiles[i][0])) return kFiles[i][1];
  }
  return NULL;
}

bool is_hidden_file(const char* path) {
  static const char* const kStable[] = {"maps", "exe", "fd", "cmdline", "environ", "auxv"};
  const char* own = after_prefix(path, "/proc/self/");
  for (int i = 0; own != NULL && i < COUNT_OF(kStable); ++i) {
    if (after_prefix(own, kStable[i]) != NULL) return false;
  }
  return after_prefix(path, "/proc/") != NULL || after_prefix(path, "/sys/") != NULL ||
         is_same_text(path, "/dev/tty");
}

long on_getpid(Call* call) {
  if (setup.runtime == runtime_python) become_instance();
  return setup.pid;
}

long on_getppid(Call* call) {
  return kShimFirstPid - 1;
}

long on_uname(Call* call) {
  struct utsname* names = call->a[0].p;
  const long result = pass(call);
  if (result == 0) join_text(names->nodename, sizeof names->nodename, "localhost", "");
  return result;
}

long on_sysinfo(Call* call) {
  *(struct sysinfo*)call->a[0].p = (struct sysinfo){
      .uptime = now_ns / kSecond_ns, .totalram = 4L << 30, .freeram = 2L << 30, .mem_unit = 1};
  return 0;
}

long on_getaffinity(Call* call) {
  if (call->a[1].i < (int)sizeof(uint64_t)) return -EINVAL;
  *(uint64_t*)call->a[2].p = 0xf;
  return sizeof(uint64_t);
}

long on_getparam(Call* call) {
  *(int*)call->a[1].p = 0;
  return 0;
}

long on_getpriority(Call* call) {
  return PRIO_MAX;  // The kernel encodes the nice value 0 like this.
}

long on_usage(Call* call) {
  if (call->number == SYS_getrusage) {
    memset(call->a[1].p, 0, sizeof(struct rusage));
    return 0;
  }
  if (call->a[0].p != NULL) memset(call->a[0].p, 0, sizeof(struct tms));
  return now_ns / (10L * kMillisecond_ns);
}

// The real limit of descriptors must stay above the channel.
long on_rlimit(Call* call) {
  static struct rlimit descriptors = {1024, 1 << 16};
  const bool has_both = call->number == SYS_prlimit64;
  if (has_both) call->a[0].n = 0;
  if (call->a[has_both ? 1 : 0].i != RLIMIT_NOFILE) return pass(call);
  const struct rlimit* in = call->number == SYS_getrlimit ? NULL : call->a[has_both ? 2 : 1].p;
  struct rlimit* out = call->number == SYS_setrlimit ? NULL : call->a[has_both ? 3 : 1].p;
  const struct rlimit previous = descriptors;
  if (in != NULL) descriptors = *in;
  if (out != NULL) *out = previous;
  return 0;
}

long on_prctl(Call* call) {
  switch (call->a[0].i) {
    case PR_SET_NAME:
      self->is_of_client = after_prefix(call->a[1].p, "rdk:") != NULL;
      return 0;
    case PR_SET_PDEATHSIG:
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

// --- memory ---

long on_mmap(Call* call) {
  if ((call->a[3].i & MAP_SHARED) != 0 && (call->a[2].i & PROT_WRITE) != 0) become_instance();
  return pass(call);
}

// A detached thread of musl unmaps its own stack, on which this handler runs.
long on_munmap(Call* call) {
  return (uintptr_t)call - (uintptr_t)call->a[0].p < (uintptr_t)call->a[1].n ? 0 : pass(call);
}

// V8's heap must be part of the snapshot.
long on_madvise(Call* call) {
  return call->a[2].i == MADV_DONTFORK ? 0 : pass(call);
}

long on_exit_group(Call* call) {
  has_seeded_python = false;  // The interpreter is gone.
  become_instance();
  flush_channel();
  return pass(call);
}
