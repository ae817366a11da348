// A frozen tree runs no code of its program. Its first process forks the whole tree for the supervisor, and
// passes the baton to each other process so that this forks itself.
#include <linux/limits.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include "descriptors.h"

enum { kMaxWipedRanges = 32 };

// A fork of the tree has a channel, a copy of the tree's memory and a courier of its own.
typedef struct {
  int channel, memory, courier_in, courier_out;
} Fittings;

// --- what the kernel keeps for one process ---

static struct iovec wiped_ranges[kMaxWipedRanges];
static int wiped_count;
static char folder_in_run[PATH_MAX];  // The working folder below the run's, with which it moves.
static bool is_in_run;

void note_wiped_range(void* begin, long size) {
  if (wiped_count < kMaxWipedRanges) wiped_ranges[wiped_count++] = (struct iovec){begin, size};
  tree->resists_freezing = tree->resists_freezing || wiped_count == kMaxWipedRanges;
}

// A library that notices a fork seeds its generator anew. That suits a new instance, but not one that goes
// on.
static void advise_wiped_ranges(int advice) {
  for (int i = 0; i < wiped_count && tree->is_resumed; ++i)
    REAL(madvise, wiped_ranges[i].iov_base, wiped_ranges[i].iov_len, advice);
}

static void prepare_to_fork(void) {
  start_watchdog(0);
  const char* rest = below(target_of("/proc/self/cwd"), tree->paths.folder);
  is_in_run = rest != NULL;
  if (is_in_run) join_text(folder_in_run, sizeof folder_in_run, rest, "");
  release_files();
  advise_wiped_ranges(MADV_KEEPONFORK);
  REAL(prctl, PR_SET_CHILD_SUBREAPER, 1);
}

// Gives a new fork what the kernel has not copied for it.
static void settle_process(void) {
  static char folder[PATH_MAX];
  uint64_t processors[16];
  control_process();
  const long size = REAL(sched_getaffinity, first_process->real_pid, sizeof processors, processors);
  if (size > 0 && me != first_process) REAL(sched_setaffinity, 0, size, processors);
  if (is_in_run) REAL(chdir, join_text(folder, sizeof folder, tree->paths.folder, folder_in_run));
  reopen_files();
  advise_wiped_ranges(MADV_WIPEONFORK);
  if (!tree->is_resumed) begin_instance_of_process();
}

static bool is_other_real_process(const Process* process) {
  return process != me && !process->is_zombie;
}

void settle_in(void) {
  settle_process();
  FOR_PROCESSES(process) {
    if (is_other_real_process(process)) visit_process(process);
  }
  tree->freezer = NULL;
}

// --- forking ---

static long pass_descriptors(int socket, bool sends, void* bytes, long size, int* descriptors, long count) {
  _Alignas(struct cmsghdr) char rights[CMSG_SPACE(sizeof(Fittings))] = {0};
  const long rights_bytes = count * (long)sizeof(int);
  *(struct cmsghdr*)rights = (struct cmsghdr){CMSG_LEN(rights_bytes), SOL_SOCKET, SCM_RIGHTS};
  memcpy(rights + CMSG_LEN(0), descriptors, rights_bytes);
  struct iovec part = {bytes, size};
  struct msghdr header = {
      .msg_iov = &part, .msg_iovlen = 1, .msg_control = rights, .msg_controllen = CMSG_SPACE(rights_bytes)};
  const long result = sends ? REAL(sendmsg, socket, &header) : REAL(recvmsg, socket, &header, MSG_WAITALL);
  if (header.msg_controllen > 0) memcpy(descriptors, rights + CMSG_LEN(0), rights_bytes);
  return result;
}

static void close_fittings(const Fittings* fittings) {
  REAL(close, fittings->channel);
  REAL(close, fittings->memory);
  REAL(close, fittings->courier_in);
  REAL(close, fittings->courier_out);
}

// The processes of an instance form one real group, which `leader` leads unless it is 0.
static long fork_process(const Fittings* fittings, long leader) {
  const long own_pid = REAL(getpid, 0);
  const long child = REAL(clone, SIGCHLD);
  if (child >= 0) REAL(setpgid, child, leader);
  if (child != 0) return child;
  REAL(prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (REAL(getppid, 0) != own_pid) REAL(exit_group, 1);
  REAL(dup3, fittings->channel, kShimChannel);
  if (fittings->memory >= 0) {
    REAL(dup3, fittings->courier_in, kCourierIn);
    REAL(dup3, fittings->courier_out, kCourierOut);
    join_tree(fittings->memory);
  }
  close_fittings(fittings);
  me->real_pid = (int)REAL(getpid, 0);
  tree->is_frozen = false;
  admit_debugger();
  return 0;
}

static void reap_group(long leader) {
  while (REAL(wait4, -leader) > 0) {
  }
}

// Returns only in a fork.
static void serve_first_process(void) {
  for (;; visit_process(first_process)) {
    Fittings fittings = {-1, -1, -1, -1};
    long leader = 0;
    if (tree->reaped_leader != 0) {
      reap_group(tree->reaped_leader);
      continue;
    }
    pass_descriptors(kCourierOut, false, &leader, sizeof leader, &fittings.channel, 4);
    const long child = fittings.courier_out < 0 ? -EMFILE : fork_process(&fittings, leader);
    if (child == 0) return;
    if (child < 0) tree->fork_error = (int)child;
    close_fittings(&fittings);
  }
}

static int reap_instance(long leader) {
  int status = 0;
  REAL(kill, -leader, SIGKILL);
  REAL(wait4, leader, &status);
  tree->reaped_leader = (int)leader;
  FOR_PROCESSES(process) {
    if (is_other_real_process(process)) visit_process(process);
  }
  tree->reaped_leader = 0;
  reap_group(leader);
  return status;
}

static long fork_tree(int channel) {
  Fittings fittings = {channel, -1, -1, -1};
  if (tree->is_shared) {
    fittings.memory = copy_tree();
    REAL(socketpair, AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0, &fittings.courier_in);
  }
  long leader = fork_process(&fittings, 0);
  if (leader == 0) return 0;
  tree->fork_error = 0;
  FOR_PROCESSES(process) {
    if (leader < 0 || !is_other_real_process(process)) continue;
    pass_descriptors(kCourierIn, true, &leader, sizeof leader, &fittings.channel, 4);
    visit_process(process);
  }
  close_fittings(&fittings);
  if (tree->fork_error != 0) reap_instance(leader);
  return tree->fork_error != 0 ? tree->fork_error : leader;
}

// Returns only in a fork.
static void serve_supervisor(void) {
  Message command;
  _Static_assert(sizeof command.ShimFork == sizeof command.ShimReap, "One read takes either command.");
  const long size = sizeof command.header + sizeof command.ShimFork;
  for (long result = 0;; POST(ShimResult, result)) {
    flush_channel();
    int channel = -1;
    if (pass_descriptors(kShimChannel, false, &command, size, &channel, 1) != size) REAL(exit_group, 0);
    if (command.header.kind != kShimReap) tree->tracer = (int)command.ShimFork.tracer;
    result = command.header.kind == kShimReap ? reap_instance(command.ShimReap.real_pid) : fork_tree(channel);
    if (command.header.kind != kShimReap && result == 0) return;
  }
}

// --- freezing ---

// Returns in each fork, without the baton unless this is the freezer and the first process.
static void stand_frozen(void) {
  prepare_to_fork();
  if (me != first_process) {
    serve_first_process();
    return;
  }
  serve_supervisor();
  if (tree->freezer != me) give_baton(tree->freezer, tree->running);
}

static void serve_visit(void) {
  tree->saves_coverage ? save_own_coverage() : follow_copies();
}

void visit_every_process(void) {
  tree->visitor = me;
  FOR_PROCESSES(process) {
    if (process == me && !me->is_zombie) serve_visit();
    if (is_other_real_process(process) && !process->is_lent) visit_process(process);
  }
  tree->visitor = NULL;
}

void follow_copies_everywhere(void) {
  visit_every_process();
}

bool serve_visitor(void) {
  if (tree->visitor != NULL) {
    serve_visit();
    give_baton(tree->visitor, tree->running);
    return true;
  }
  if (tree->is_frozen) {
    stand_frozen();
    return true;
  }
  if (tree->freezer == NULL || tree->freezer == me) return false;
  settle_process();
  give_baton(tree->freezer, tree->running);
  return true;
}

static bool has_descriptors_in_flight(void) {
  FOR_OBJECTS(object) {
    for (const Parcel* parcel = object->parcels; parcel != NULL && object->kind != kind_free;
         parcel = parcel->next) {
      if (parcel->count > 0) return true;
    }
  }
  return false;
}

bool can_freeze(void) {
  if (me->is_zombie || (tree->is_instance && (tree->resists_freezing || has_descriptors_in_flight())))
    return false;
  FOR_PROCESSES(process) {
    if (process->is_lent || !can_keep_files(process)) return false;
  }
  return true;
}

void freeze(void) {
  if (is_alone()) {
    while (REAL(wait4, -1) > 0) {
    }
    unshare_tree();
  }
  tree->is_frozen = true;
  tree->freezer = me;
  if (me == first_process) {
    stand_frozen();
  } else {
    give_baton(first_process, tree->running);
    await_baton();
  }
}
