// Signals. Masks and handlers exist only here, and a handler runs at the end of a system call.
#include <sys/wait.h>

#include "descriptors.h"

enum { kSmallestSignalStack_bytes = 32 << 10 };

static void* installed_stack;
static bool holds_watchdog;

static uint64_t bit_of(int signal) {
  return (uint64_t)1 << (signal - 1);
}

static bool has_handler(const Process* process, int signal) {
  return process->actions[signal].handler > (uintptr_t)SIG_IGN;
}

static bool is_ignored(const Process* process, int signal) {
  if (process->actions[signal].handler != (uintptr_t)SIG_DFL) return !has_handler(process, signal);
  return signal == SIGCHLD || signal == SIGURG || signal == SIGWINCH || signal == SIGCONT;
}

// --- default actions ---

static void set_stopped(Process* process, int signal) {
  if (process->is_stopped == (signal != 0)) return;
  process->is_stopped = signal != 0;
  process->status = signal != 0 ? W_STOPCODE(signal) : kContinued;
  notify_parent(process);
}

// A process can only end itself, so it is doomed until it next runs.
static void act_by_default(Process* process, int signal) {
  if (signal >= SIGSTOP && signal <= SIGTTOU) {
    set_stopped(process, signal);
  } else if (process->fatal_signal == 0) {
    process->fatal_signal = signal;
  }
}

void die_if_doomed(void) {
  const int signal = me->fatal_signal;
  if (signal != 0) end_process(signal, me->origins[signal].pid == me->pid ? cause_own : cause_signal);
}

// --- delivery ---

void raise_signal(Process* process, Thread* thread, int signal, Origin origin) {
  const uint64_t bit = bit_of(signal);
  if (process->is_zombie) return;
  if (signal == SIGCONT) set_stopped(process, 0);
  process->origins[signal] = origin;
  bool is_blocked = false;
  for (int i = 0; i < tree->thread_count; ++i) {
    Thread* taker = tree->threads[i];
    if (taker->process != process || (thread != NULL && taker != thread)) continue;
    const bool awaits = (taker->awaited_signals & bit) != 0;
    if (!awaits && (taker->blocked_signals & bit) != 0 && signal != SIGKILL && signal != SIGSTOP) {
      is_blocked = true;
    } else if (awaits || has_handler(process, signal)) {
      // As in Linux, the main thread is the first choice, and no other takes the signal from it.
      taker->pending_signals |= bit;
      if (taker->wait > wait_pause) wake(taker, -EINTR);
      return;
    } else if (!is_ignored(process, signal)) {
      act_by_default(process, signal);
      return;
    }
  }
  // A blocked signal stays pending even if it is ignored, as PostgreSQL's latches need.
  if (!is_blocked) return;
  *(thread == NULL ? &process->pending_signals : &thread->pending_signals) |= bit;
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) {
    Object* object = process->objects[descriptor];
    if (object != NULL && object->kind == kind_signals) mark_changed(object);
  }
}

uint64_t pending_signals(void) {
  return me->pending_signals | self->pending_signals;
}

bool has_due_signal(void) {
  return (pending_signals() & ~self->blocked_signals) != 0 || me->fatal_signal != 0 || me->is_stopped;
}

int take_signal(uint64_t set) {
  const int signal = __builtin_ffsl((long)(pending_signals() & set));
  if (signal == 0) return 0;
  const uint64_t bit = bit_of(signal);
  *((self->pending_signals & bit) != 0 ? &self->pending_signals : &me->pending_signals) &= ~bit;
  return signal;
}

siginfo_t describe_signal(int signal, Origin origin) {
  siginfo_t info;
  memset(&info, 0, sizeof info);
  info.si_signo = signal;
  info.si_code = origin.code;
  info.si_pid = origin.pid;
  info.si_uid = origin.code == SI_TIMER ? 0 : me->user;
  info.si_value.sival_ptr = (void*)origin.value;  // A child's status lies in the same place.
  return info;
}

static void run_handler(int signal, siginfo_t* info, void* context) {
  const Action action = me->actions[signal];
  const uint64_t blocked = self->blocked_signals;
  self->blocked_signals |= action.mask | ((action.flags & SA_NODEFER) != 0 ? 0 : bit_of(signal));
  if ((action.flags & SA_RESETHAND) != 0) me->actions[signal].handler = (uintptr_t)SIG_DFL;
  ((void (*)(int, siginfo_t*, void*))action.handler)(signal, info, context);
  self->blocked_signals = blocked;
}

static void run_handlers(ucontext_t* context) {
  while (has_due_signal()) {
    die_if_doomed();
    if (me->is_stopped) switch_to(NULL);
    const int signal = take_signal(~self->blocked_signals);
    if (signal == 0 || is_ignored(me, signal)) continue;
    siginfo_t info = describe_signal(signal, me->origins[signal]);
    if (has_handler(me, signal)) {
      run_handler(signal, &info, context);
    } else {
      act_by_default(me, signal);
    }
  }
}

void mask_during_call(Call* call, const uint64_t* mask) {
  if (mask == NULL) return;
  call->restores_mask = true;
  call->mask = self->blocked_signals;
  self->blocked_signals = *mask;
}

void finish_call(Call* call, long result) {
  const int signal = __builtin_ffsl((long)(pending_signals() & ~self->blocked_signals));
  if (result == -kRestartable &&
      (!has_handler(me, signal) || (me->actions[signal].flags & SA_RESTART) != 0)) {
    restart_call(call);
  } else {
    set_result(call, result == -kRestartable ? -EINTR : result);
  }
  run_handlers(call->context);
  if (!call->restores_mask) return;
  self->blocked_signals = call->mask;
  run_handlers(call->context);
}

// --- faults of the processor ---

static void on_processor_fault(int signal, siginfo_t* info, ucontext_t* context) {
  if (signal == SIGSEGV && info->si_code == SI_KERNEL) {
    if (pass_lock_site(context)) {
      run_handlers(context);
      return;
    }
    if (emulate_counter(context)) return;
  }
  if (!has_handler(me, signal) || (self->blocked_signals & bit_of(signal)) != 0)
    end_process(signal, cause_own);
  run_handler(signal, info, context);
}

void start_signals(void) {
  static const int kFaults[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP};
  for (int i = 0; i < COUNT_OF(kFaults); ++i) set_real_handler(kFaults[i], (uintptr_t)on_processor_fault);
  set_real_handler(SIGSYS, (uintptr_t)on_system_call);
  REAL(rt_sigprocmask, SIG_SETMASK, &(uint64_t){0}, NULL, sizeof(uint64_t));
}

// --- signal stacks ---

// Every system call runs on this stack. Goroutines need that, but the small stack of Rust would overflow.
static stack_t usable_signal_stack(void) {
  if (self->signal_stack.ss_size >= kSmallestSignalStack_bytes) return self->signal_stack;
  return (stack_t){.ss_flags = SS_DISABLE};
}

// The kernel would take the installed stack for unused once another one is in use. A tick of the watchdog
// would then overwrite the frames of the thread that it belongs to.
void leave_signal_stack(void) {
  holds_watchdog = installed_stack != NULL;
  if (holds_watchdog) hold_watchdog(true);
}

void install_signal_stack(void) {
  const stack_t stack = usable_signal_stack();
  if (stack.ss_sp != installed_stack) REAL(sigaltstack, &stack);
  installed_stack = stack.ss_sp;
  if (holds_watchdog) hold_watchdog(false);
}

// One is enough, because no other thread runs before that call returns.
static char lent_stack[kSmallestSignalStack_bytes];

void lend_signal_stack(void) {
  enum { kAutoDisarm = INT32_MIN };  // SS_AUTODISARM, which glibc's headers lack
  REAL(sigaltstack, (&(stack_t){lent_stack, kAutoDisarm, sizeof lent_stack}));
}

void return_signal_stack(ucontext_t* context) {
  if (context->uc_stack.ss_sp == lent_stack) context->uc_stack = usable_signal_stack();
}

static void* stack_of_handler;

static void install_from_aside(void) {
  void* aside = NULL;
  const stack_t stack = usable_signal_stack();
  REAL(sigaltstack, &stack);
  installed_stack = stack.ss_sp;
  switch_stack(&aside, stack_of_handler);
}

// The kernel keeps a stack that is in use. Newer ones do so even at the return from a signal.
long on_sigaltstack(Call* call) {
  static _Alignas(16) char aside[kBlock_bytes];
  const stack_t* wanted = call->a[0].p;
  stack_t previous = self->signal_stack;
  if (previous.ss_size == 0) previous.ss_flags = SS_DISABLE;
  if (wanted != NULL) {
    self->signal_stack = (wanted->ss_flags & SS_DISABLE) != 0 ? (stack_t){.ss_size = 0} : *wanted;
    call->context->uc_stack = usable_signal_stack();  // The return from SIGSYS installs it again.
    hold_watchdog(true);
    switch_stack(&stack_of_handler, prepare_stack(aside + sizeof aside, current_tls(), install_from_aside));
    hold_watchdog(false);
  }
  if (call->a[1].p != NULL) *(stack_t*)call->a[1].p = previous;
  return 0;
}

// --- the other calls ---

long on_sigaction(Call* call) {
  const int signal = call->a[0].i;
  const Action* wanted = call->a[1].p;
  if (signal < 1 || signal > kSignals || (wanted != NULL && (signal == SIGKILL || signal == SIGSTOP)))
    return -EINVAL;
  const Action previous = me->actions[signal];
  if (wanted != NULL) me->actions[signal] = *wanted;
  while (wanted != NULL && is_ignored(me, signal) && take_signal(bit_of(signal)) != 0) {
  }
  if (call->a[2].p != NULL) *(Action*)call->a[2].p = previous;
  return 0;
}

long on_sigprocmask(Call* call) {
  const uint64_t previous = self->blocked_signals;
  const uint64_t* set = call->a[1].p;
  const int how = call->a[0].i;
  if (set != NULL) {
    if (how < SIG_BLOCK || how > SIG_SETMASK) return pass(call);  // Unwinders probe addresses in this way.
    self->blocked_signals = how == SIG_UNBLOCK ? previous & ~*set : *set | (how == SIG_BLOCK ? previous : 0);
    self->blocked_signals &= ~(bit_of(SIGKILL) | bit_of(SIGSTOP));
  }
  if (call->a[2].p != NULL) *(uint64_t*)call->a[2].p = previous;
  return 0;
}

long on_sigpending(Call* call) {
  *(uint64_t*)call->a[0].p = pending_signals();
  return 0;
}

long on_sigsuspend(Call* call) {
  if (call->number != SYS_pause) mask_during_call(call, call->a[0].p);
  return wait_for(wait_sleep, kNever_ns);
}

long on_sigtimedwait(Call* call) {
  const uint64_t set = *(const uint64_t*)call->a[0].p & ~(bit_of(SIGKILL) | bit_of(SIGSTOP));
  if (!is_valid_time(call->a[2].p)) return -EINVAL;
  self->awaited_signals = set;
  const long result = (pending_signals() & set) != 0 ? 0 : wait_for(wait_sleep, deadline_after(call->a[2].p));
  self->awaited_signals = 0;
  const int signal = take_signal(set);
  if (signal == 0) return result == -ETIMEDOUT ? -EAGAIN : -EINTR;
  if (call->a[1].p != NULL) *(siginfo_t*)call->a[1].p = describe_signal(signal, me->origins[signal]);
  return signal;
}

static Origin origin_of_call(int code, const siginfo_t* queued) {
  if (queued == NULL) return (Origin){code, me->pid, 0};
  return (Origin){queued->si_code, me->pid, (long)queued->si_value.sival_ptr};
}

long on_kill(Call* call) {
  const Thread* named = call->a[0].i > 0 ? find_thread(call->a[0].i) : NULL;
  const int selector = named == NULL ? call->a[0].i : named->process->pid;
  const int signal = call->a[1].i;
  if (signal < 0 || signal > kSignals) return -EINVAL;
  const Origin origin = origin_of_call(SI_USER, call->number == SYS_kill ? NULL : call->a[2].p);
  // The first process's parent lives, but takes no signal.
  long result = selector == kShimFirstPid - 1 ? 0 : -ESRCH;
  FOR_PROCESSES(process) {
    if (!is_selected(process, selector) || (selector == -1 && process == me)) continue;
    if (signal != 0) raise_signal(process, NULL, signal, origin);
    result = 0;
  }
  return result;
}

long on_thread_kill(Call* call) {
  const Argument* a = call->a + (call->number == SYS_tkill ? 0 : 1);
  const int signal = a[1].i;
  Thread* thread = find_thread(a[0].i);
  if (signal < 0 || signal > kSignals) return -EINVAL;
  if (thread == NULL) return -ESRCH;
  // Go preempts running threads with SIGURG, but all others are in a system call, unless they stand at a
  // lock.
  const bool preempts = signal == SIGURG && me->traits.runtime == runtime_go && thread != self;
  if (signal == 0 || (preempts && !thread->awaits_preemption)) return 0;
  raise_signal(thread->process, thread, signal,
               origin_of_call(SI_TKILL, call->number == SYS_rt_tgsigqueueinfo ? a[2].p : NULL));
  return 0;
}
