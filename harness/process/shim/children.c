// Child processes. Each is a real process, and really a child of the first one or of a frozen one, with which
// it dies. Only the process that holds the baton runs, and kinship exists only in the tree.
#include <linux/futex.h>
#include <linux/sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "descriptors.h"

// --- the end of a process ---

void release_vfork_caller(Process* child) {
  Thread* caller = child->vfork_caller;
  child->vfork_caller = NULL;
  if (caller == NULL) return;
  caller->process->is_lent = false;
  wake(caller, 0);
}

static Origin origin_of_change(const Process* child) {
  const int status = child->status;
  if (status == kContinued) return (Origin){CLD_CONTINUED, child->pid, SIGCONT};
  if (WIFSTOPPED(status)) return (Origin){CLD_STOPPED, child->pid, WSTOPSIG(status)};
  if (WIFEXITED(status)) return (Origin){CLD_EXITED, child->pid, WEXITSTATUS(status)};
  return (Origin){CLD_KILLED, child->pid, WTERMSIG(status)};
}

void notify_parent(Process* process) {
  Process* parent = process->parent;
  const Origin origin = origin_of_change(process);
  const Action* action = parent == NULL ? NULL : &parent->actions[SIGCHLD];
  if (process->is_zombie &&
      (parent == NULL || action->handler == (uintptr_t)SIG_IGN || (action->flags & SA_NOCLDWAIT) != 0))
    process->pid = 0;
  if (parent == NULL) return;
  for (int i = 0; i < tree->thread_count; ++i) {
    if (tree->threads[i]->process == parent && tree->threads[i]->wait == wait_child)
      wake(tree->threads[i], 0);
  }
  if (process->is_zombie || (action->flags & SA_NOCLDSTOP) == 0) raise_signal(parent, NULL, SIGCHLD, origin);
}

static void leave_orphans(const Process* process) {
  Process* reaper = process->parent;
  while (reaper != NULL && !reaper->is_subreaper) reaper = reaper->parent;
  FOR_PROCESSES(child) {
    if (child->parent != process) continue;
    child->parent = reaper;
    if (child->parent_death_signal != 0)
      raise_signal(child, NULL, child->parent_death_signal, (Origin){SI_USER, process->pid, 0});
    if (child->is_zombie) notify_parent(child);
  }
}

static void report_end(const Process* process, int status, enum ShimCause cause) {
  if (process == first_process || WIFSIGNALED(status) || cause != cause_own)
    post_text(kShimEnded, &(struct ShimEnded){process == first_process, status, cause}, process->name);
}

static bool has_living_child(const Process* process) {
  FOR_PROCESSES(child) {
    if (child->parent == process && !child->is_zombie) return true;
  }
  return false;
}

// A shell without a trap would die at once, and take the instance along before its commands could shut down.
void signal_commands(Process* process, int signal) {
  if (process->has_own_program || process->actions[signal].handler != (uintptr_t)SIG_DFL ||
      !has_living_child(process)) {
    raise_signal(process, NULL, signal, (Origin){.code = SI_USER});
    return;
  }
  process->signal_after_children = signal;
  process->is_stopped = true;  // It must start no further command.
  FOR_PROCESSES(child) {
    if (child->parent == process) signal_commands(child, signal);
  }
}

static void bury(Process* process, int status) {
  trace(process->pid + status);
  process->is_zombie = true;
  process->is_lost = false;
  process->real_pid = 0;
  process->status = status;
  memset(process->timers, 0, sizeof process->timers);
  remove_threads(process, NULL);
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) set_descriptor(process, descriptor, NULL);
  detach_segments(process);
  release_vfork_caller(process);
  leave_orphans(process);
  Process* parent = process->parent;
  if (parent != NULL && parent->signal_after_children != 0 && !has_living_child(parent))
    parent->fatal_signal = parent->signal_after_children;
  notify_parent(process);
}

void give_baton(Process* taker, Thread* next) {
  tree->running = next;
  __atomic_store_n(&tree->holder, taker, __ATOMIC_RELEASE);
  __atomic_store_n(&taker->baton, 1, __ATOMIC_RELEASE);
  REAL(futex, &taker->baton, FUTEX_WAKE, 1);
}

// The others die with the first process. In a test they get a moment, as for a cluster to end its recording.
static void outlive_children(void) {
  enum { kLooks = 100, kLook_ns = 10 * kMillisecond_ns };
  me->is_zombie = true;
  me->fatal_signal = 0;
  remove_threads(me, self);
  release_held(self);
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) set_descriptor(me, descriptor, NULL);
  leave_orphans(me);
  for (int look = 0; look < kLooks && !is_alone(); ++look) wait_for(wait_pause, tree->now_ns + kLook_ns);
}

void end_process(int status, enum ShimCause cause) {
  if (me == first_process) become_instance();
  if (status != 0) offer_halt(halt_failure);
  if (status == SIGTERM || status == SIGINT) save_own_coverage();
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) report_close(descriptor);
  if (me == first_process && is_test() && self->id != 0) outlive_children();
  if (me == first_process && is_test()) {
    report_passes();
    POST(ShimCounts, tree->test.counts.clusters, tree->test.counts.requests, tree->test.counts.simulated_calls);
  }
  report_end(me, status, cause);
  if (me == first_process) {
    flush_channel();
    for (;;) REAL(exit_group, WEXITSTATUS(status));
  }
  for (int i = 0; i < tree->thread_count; ++i) {
    if (tree->threads[i]->process == me) abandon_mutexes(tree->threads[i]);
  }
  REAL(close_range, 0,
       kShimChannel - 1);  // The real end would release the locks on files at a random moment.
  bury(me, status);
  // Choosing may take the snapshot, which a process that has ended cannot.
  Thread* next = tree->is_instance || first_process->is_lent ? choose_thread() : NULL;
  give_baton(next == NULL ? first_process : next->process, next);
  for (;;) REAL(exit_group, 0);
}

long on_exit_group(Call* call) {
  const int code = call->a[0].i & 0xff;
  end_process(W_EXITCODE(code, 0),
              me->traits.is_sanitized && code == kShimSanitizerExitCode ? cause_sanitizer : cause_own);
}

// --- the baton ---

// Only a frozen process can reap its forks, but the kernel shows their end to all.
static void look_for_lost_fork(Process* process) {
  enum { kStatusField = 52 };
  static char text[1024];
  const long file =
      REAL(openat, AT_FDCWD, format_text(text, sizeof text, "/proc/%d/stat", (long)process->real_pid));
  const long size = REAL(read, file, text, sizeof text - 1);
  REAL(close, file);
  const char* state = text + larger(0, size);
  while (state > text && state[-1] != ')') --state;
  if (size <= 0 || state[1] != 'Z' || __atomic_load_n(&tree->holder, __ATOMIC_ACQUIRE) != process) return;
  long status = SIGKILL;
  text[size] = 0;
  for (int field = 2; *state != 0 && field < kStatusField; ++state) field += *state == ' ';
  after_number(state, &status);
  process->status = (int)status;
  process->is_lost = true;
}

// The dynamic linker, an overflow of the stack and the kernel end a process without the shim. Returns whether
// the baton was lost in that way.
static bool reap_real_children(void) {
  int status = 0;
  for (long real_pid = 0; (real_pid = REAL(wait4, -1, &status, WNOHANG)) > 0;) {
    FOR_PROCESSES(process) {
      if (process->real_pid != real_pid) continue;
      process->status = status;
      process->is_lost = true;
    }
  }
  Process* holder = __atomic_load_n(&tree->holder, __ATOMIC_ACQUIRE);
  if (holder != NULL && holder != me && !holder->is_lost) look_for_lost_fork(holder);
  if (holder == NULL || !holder->is_lost) return false;
  report_end(holder, holder->status, cause_unseen);
  bury(holder, holder->status);
  return true;
}

// Returns false if the baton was lost. A shell waits here for as long as its service lives, so it looks ever
// more rarely.
static bool take_baton(bool watches) {
  enum { kFirstPatience_ns = 10 * kMillisecond_ns, kLongestPatience_ns = 160 * kMillisecond_ns };
  struct timespec patience = {0, kFirstPatience_ns};
  while (__atomic_exchange_n(&me->baton, 0, __ATOMIC_ACQUIRE) == 0) {
    const long result = REAL(futex, &me->baton, FUTEX_WAIT, 0, watches ? &patience : NULL);
    if (result == -ETIMEDOUT && reap_real_children()) return false;
    patience.tv_nsec = smaller(2 * patience.tv_nsec, kLongestPatience_ns);
  }
  return true;
}

Thread* await_baton(void) {
  do {
    if (!take_baton(me == first_process)) return NULL;
  } while (serve_visitor());
  return tree->running;
}

void visit_process(Process* process) {
  give_baton(process, tree->running);
  take_baton(false);
}

Thread* hand_over(Thread* next) {
  trace(next->id);
  give_baton(next->process, next);
  return await_baton();
}

// --- fork and vfork ---

static long real_parent;  // That of the child which is being made.

static void enter_child(void) {
  REAL(prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (REAL(getppid, 0) != real_parent) REAL(exit_group, 1);
  admit_debugger();
  control_process();
}

static long clone_flags(void) {
  real_parent = me == first_process ? REAL(getpid, 0) : REAL(getppid, 0);
  return SIGCHLD | (me == first_process ? 0 : CLONE_PARENT);
}

// A child of vfork runs on its caller's stack, and so overwrites the frames of the caller's system call.
typedef struct {
  void *caller_stack, *own_stack;
  const char* frames_end;
  long flags, result;
  _Alignas(16) char child_stack[1 << 14], helper_stack[1 << 14], frames[1 << 17];
} Loan;
static Loan* loan;

static void enter_vfork_child(void) {
  me->real_pid = (int)REAL(getpid, 0);
  enter_child();
  hold_watchdog(false);
  load_registers(&self->first_registers);
}

static void lend_stack(void) {
  Loan* own = loan;
  const long size = smaller(own->frames_end - (char*)own->caller_stack, sizeof own->frames);
  memcpy(own->frames, own->caller_stack, size);
  own->result = gate.clone(own->flags, own->child_stack + sizeof own->child_stack, enter_vfork_child);
  memcpy(own->caller_stack, own->frames, size);
  switch_stack(&own->own_stack, own->caller_stack);
}

static void run_vfork_child(const Call* call, Thread* thread) {
  Thread* caller = self;
  const stack_t alternate = caller->signal_stack;
  Loan* own = loan =
      (Loan*)REAL(mmap, NULL, sizeof(Loan), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1);
  own->frames_end = (uintptr_t)call - (uintptr_t)alternate.ss_sp < alternate.ss_size
                        ? (char*)alternate.ss_sp + alternate.ss_size
                        : (char*)STACK_POINTER(call->context);
  own->flags = clone_flags() | CLONE_VM | CLONE_VFORK;
  thread->process->vfork_caller = caller;
  me->is_lent = true;
  caller->wait = wait_pause;
  caller->deadline_ns = kNever_ns;
  self = thread;
  me = tree->holder = thread->process;
  hold_watchdog(true);
  switch_stack(&own->caller_stack,
               prepare_stack(own->helper_stack + sizeof own->helper_stack, current_tls(), lend_stack));
  hold_watchdog(false);
  self = caller;
  me = caller->process;
  if (own->result < 0) give_up(problem_operation, -own->result, "a vfork that fails with the error");
  REAL(munmap, own, sizeof *own);
  switch_to(await_baton());
}

static Process* copy_process(void) {
  Process* child = tree->processes;
  while (child < tree->processes + tree->process_count && child->pid != 0) ++child;
  if (child == tree->processes + kMaxProcesses) give_up(problem_limit, kMaxProcesses, "processes");
  const int pid = next_id();
  if (child == tree->processes + tree->process_count) ++tree->process_count;
  *child = *me;
  child->pid = pid;
  child->parent = me;
  child->real_pid = child->status = child->parent_death_signal = child->fatal_signal = 0;
  child->is_subreaper = false;
  child->only_serves = me->is_peer;
  child->vfork_caller = NULL;
  child->began_ns = tree->now_ns;
  child->cpu_ns = child->children_cpu_ns = 0;
  child->pending_signals = 0;
  memset(child->timers, 0, sizeof child->timers);
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) {
    if (child->objects[descriptor] != NULL) ++child->objects[descriptor]->references;
  }
  return child;
}

long start_child(Call* call, const Cloning* cloning) {
  enum { kFork_ns = 100 * kMicrosecond_ns };
  const long flags = cloning->flags;
  const long known = CLONE_VM | CLONE_VFORK | CLONE_PARENT_SETTID | CLONE_CHILD_SETTID |
                     CLONE_CHILD_CLEARTID | CLONE_CLEAR_SIGHAND;
  const bool is_vfork = (flags & CLONE_VFORK) != 0;
  if ((flags & ~known) != SIGCHLD || is_vfork != ((flags & CLONE_VM) != 0))
    give_up(problem_operation, flags, "a clone with the flags");
  if (!tree->is_instance && is_alone() && ++tree->forks_from_solitude == tree->setup.last_fork)
    become_instance();
  share_tree();
  if (me == first_process) reap_real_children();
  charge(kFork_ns);
  Process* child = copy_process();
  const int pid = child->pid;
  Thread* thread = new_thread(child, pid);
  thread->signal_stack = self->signal_stack;
  thread->held_locks = self->held_locks;
  for (int signal = 1; (flags & CLONE_CLEAR_SIGHAND) != 0 && signal <= kSignals; ++signal) {
    if (child->actions[signal].handler != (uintptr_t)SIG_IGN) child->actions[signal] = (Action){0};
  }
  trace(pid);
  if (is_vfork) {
    thread->first_registers = registers_of_child(call->context, cloning->stack);
    run_vfork_child(call, thread);
    return pid;
  }
  const long real_pid = REAL(clone, clone_flags());
  if (real_pid < 0) give_up(problem_operation, -real_pid, "a fork that fails with the error");
  if (real_pid > 0) {
    child->real_pid = (int)real_pid;
    if ((flags & CLONE_PARENT_SETTID) != 0) *cloning->parent_id = pid;
    maybe_switch();
    return pid;
  }
  me = child;
  self = thread;
  enter_child();
  switch_to(await_baton());
  if ((flags & CLONE_CHILD_SETTID) != 0) *cloning->child_id = pid;
  if ((flags & CLONE_CHILD_CLEARTID) != 0) thread->clear_on_exit = cloning->child_id;
  if (cloning->stack != NULL) STACK_POINTER(call->context) = (Register)cloning->stack;
  return 0;
}

// --- waiting ---

static bool has_news(const Process* child, int options) {
  if (child->is_zombie) return (options & WEXITED) != 0;
  return child->status != 0 && (options & (child->status == kContinued ? WCONTINUED : WSTOPPED)) != 0;
}

static long take_news(Process* child, const Call* call, int options) {
  const bool is_waitid = call->number == SYS_waitid;
  const int pid = child->pid;
  void* out = call->a[is_waitid ? 2 : 1].p;
  if (out != NULL && is_waitid) *(siginfo_t*)out = describe_signal(SIGCHLD, origin_of_change(child));
  if (out != NULL && !is_waitid) *(int*)out = child->status;
  fill_usage(call->a[is_waitid ? 4 : 3].p, child->cpu_ns);
  if ((options & WNOWAIT) == 0) {
    child->status = 0;
    if (child->is_zombie) {
      me->children_cpu_ns += child->cpu_ns + child->children_cpu_ns;
      child->pid = 0;
    }
  }
  return is_waitid ? 0 : pid;
}

long on_wait(Call* call) {
  const Argument* a = call->a;
  const bool is_waitid = call->number == SYS_waitid;
  const int options = is_waitid ? a[3].i : a[2].i | WEXITED;
  int selector = a[0].i;
  if (is_waitid) {
    if (a[0].i > P_PGID || (options & (WEXITED | WSTOPPED | WCONTINUED)) == 0) return -EINVAL;
    selector = a[0].i == P_ALL ? -1 : (a[0].i == P_PID ? a[1].i : -a[1].i);
    if (a[2].p != NULL) memset(a[2].p, 0, sizeof(siginfo_t));
  }
  for (bool is_interrupted = false;;) {
    bool has_child = false;
    FOR_PROCESSES(child) {
      if (child->parent != me || !is_selected(child, selector)) continue;
      if (has_news(child, options)) return take_news(child, call, options);
      has_child = true;
    }
    if (!has_child) return -ECHILD;
    if (is_interrupted) return -kRestartable;
    if ((options & WNOHANG) != 0) {
      spend(effort_vain_call);
      return 0;
    }
    is_interrupted = wait_for(wait_child, kNever_ns) == -EINTR;
  }
}
