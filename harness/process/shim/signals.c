// Signals. Masks and handlers exist only here, and a handler runs at the end of a system call.
#include <sys/prctl.h>

#include "descriptors.h"

enum { kSignals = 64, kSmallestSignalStack_bytes = 32 << 10 };

typedef struct {
  uintptr_t handler, flags, restorer;
  uint64_t mask;
} Action;

static Action actions[kSignals + 1];
static uint64_t pending_for_process;
static void* installed_stack;

static uint64_t bit_of(int signal) {
  return (uint64_t)1 << (signal - 1);
}

static bool has_handler(int signal) {
  return actions[signal].handler > (uintptr_t)SIG_IGN;
}

static bool is_ignored(int signal) {
  if (actions[signal].handler != (uintptr_t)SIG_DFL) return !has_handler(signal);
  return signal == SIGCHLD || signal == SIGURG || signal == SIGWINCH || signal == SIGCONT;
}

static void die_of(int signal) {
  if (signal >= SIGSTOP && signal <= SIGTTOU) give_up(problem_operation, signal, "the stop signal");
  become_instance();
  flush_channel();
  set_real_handler(signal, (uintptr_t)SIG_DFL);
  REAL(kill, REAL(getpid, 0), signal);
}

// --- delivery ---

void raise_signal(Thread* thread, int signal) {
  const uint64_t bit = bit_of(signal);
  if (signal == SIGKILL) die_of(signal);
  if (is_ignored(signal)) return;
  *(thread == NULL ? &pending_for_process : &thread->pending_signals) |= bit;
  for (int i = 0; i < thread_count; ++i) {
    Thread* taker = threads[i];
    if ((thread != NULL && taker != thread) || (taker->blocked_signals & ~taker->awaited_signals & bit) != 0)
      continue;
    if (!has_handler(signal) && (taker->awaited_signals & bit) == 0) die_of(signal);
    // As in Linux, the main thread is the first choice, and no other takes the signal from it.
    if (thread == NULL) pending_for_process &= ~bit;
    taker->pending_signals |= bit;
    if (taker->wait > wait_pause) wake(taker, -EINTR);
    return;
  }
  for (int i = 0; i < object_count; ++i) {
    if (objects[i].kind == kind_signals) mark_changed(&objects[i]);
  }
}

uint64_t pending_signals(void) {
  return pending_for_process | self->pending_signals;
}

int take_signal(uint64_t set) {
  const int signal = __builtin_ffsl((long)(pending_signals() & set));
  if (signal == 0) return 0;
  const uint64_t bit = bit_of(signal);
  *((self->pending_signals & bit) != 0 ? &self->pending_signals : &pending_for_process) &= ~bit;
  return signal;
}

// glibc accepts its own signals, such as that of pthread_cancel, only from tgkill.
static siginfo_t describe_signal(int signal) {
  siginfo_t info = {.si_signo = signal, .si_code = signal >= __SIGRTMIN ? SI_TKILL : SI_USER};
  info.si_pid = setup.pid;
  return info;
}

static void run_handler(int signal, siginfo_t* info, void* context) {
  if (!has_handler(signal)) die_of(signal);
  const Action action = actions[signal];
  const uint64_t blocked = self->blocked_signals;
  self->blocked_signals |= action.mask | ((action.flags & SA_NODEFER) != 0 ? 0 : bit_of(signal));
  if ((action.flags & SA_RESETHAND) != 0) actions[signal].handler = (uintptr_t)SIG_DFL;
  ((void (*)(int, siginfo_t*, void*))action.handler)(signal, info, context);
  self->blocked_signals = blocked;
}

void mask_during_call(Call* call, const uint64_t* mask) {
  if (mask == NULL) return;
  call->restores_mask = true;
  call->mask = self->blocked_signals;
  self->blocked_signals = *mask;
}

void finish_call(Call* call, long result) {
  greg_t* registers = call->context->uc_mcontext.gregs;
  int signal = take_signal(~self->blocked_signals);
  registers[REG_RAX] = result == -kRestartable ? -EINTR : result;
  if (result == -kRestartable && (signal == 0 || (actions[signal].flags & SA_RESTART) != 0)) {
    registers[REG_RAX] = call->number;
    registers[REG_RIP] -= kSystemCall_bytes;
  }
  for (; signal != 0; signal = take_signal(~self->blocked_signals)) {
    siginfo_t info = describe_signal(signal);
    if (!is_ignored(signal)) run_handler(signal, &info, call->context);
  }
  if (call->restores_mask) self->blocked_signals = call->mask;
}

// --- faults of the processor ---

static bool emulate_rdtsc(greg_t* registers) {
  const char* code = (const char*)registers[REG_RIP];
  const char* after_rdtscp = after_prefix(code, "\x0f\x01\xf9");
  const char* next = after_rdtscp != NULL ? after_rdtscp : after_prefix(code, "\x0f\x31");
  if (next == NULL) return false;
  spend(effort_call);
  now_ns += kMicrosecond_ns;
  registers[REG_RAX] = now_ns & UINT32_MAX;
  registers[REG_RDX] = now_ns >> 32;
  if (after_rdtscp != NULL) registers[REG_RCX] = 0;
  registers[REG_RIP] = (greg_t)next;
  return true;
}

static void on_processor_fault(int signal, siginfo_t* info, ucontext_t* context) {
  if (signal == SIGSEGV && info->si_code == SI_KERNEL && emulate_rdtsc(context->uc_mcontext.gregs)) return;
  run_handler(signal, info, context);
}

void start_signals(void) {
  static const int kFaults[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP};
  for (int i = 0; i < COUNT_OF(kFaults); ++i) set_real_handler(kFaults[i], (uintptr_t)on_processor_fault);
  set_real_handler(SIGSYS, (uintptr_t)on_system_call);
  REAL(rt_sigprocmask, SIG_SETMASK, &(uint64_t){0}, NULL, sizeof(uint64_t));
  REAL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
}

// --- signal stacks ---

// Every system call runs on this stack. Goroutines need that, but the small stack of Rust would overflow.
static stack_t usable_signal_stack(void) {
  if (self->signal_stack.ss_size >= kSmallestSignalStack_bytes) return self->signal_stack;
  return (stack_t){.ss_flags = SS_DISABLE};
}

void install_signal_stack(void) {
  const stack_t stack = usable_signal_stack();
  if (stack.ss_sp != installed_stack) REAL(sigaltstack, &stack);
  installed_stack = stack.ss_sp;
}

long on_sigaltstack(Call* call) {
  const stack_t* wanted = call->a[0].p;
  stack_t previous = self->signal_stack;
  if (previous.ss_size == 0) previous.ss_flags = SS_DISABLE;
  if (wanted != NULL) {
    self->signal_stack = (wanted->ss_flags & SS_DISABLE) != 0 ? (stack_t){.ss_size = 0} : *wanted;
    call->context->uc_stack = usable_signal_stack();  // The return from SIGSYS installs it.
    installed_stack = call->context->uc_stack.ss_sp;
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
  const Action previous = actions[signal];
  if (wanted != NULL) actions[signal] = *wanted;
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
  const uint64_t set = *(const uint64_t*)call->a[0].p;
  self->awaited_signals = set;
  const long result = (pending_signals() & set) != 0 ? 0 : wait_for(wait_sleep, deadline_after(call->a[2].p));
  self->awaited_signals = 0;
  const int signal = take_signal(set);
  if (signal == 0) return result == -ETIMEDOUT ? -EAGAIN : -EINTR;
  if (call->a[1].p != NULL) *(siginfo_t*)call->a[1].p = describe_signal(signal);
  return signal;
}

long on_kill(Call* call) {
  const Argument* a = call->a + (call->number == SYS_tgkill ? 1 : 0);
  const int signal = a[1].i;
  Thread* thread = a[0].i == 0 ? self : find_thread(a[0].i);
  if (signal < 0 || signal > kSignals) return -EINVAL;
  if (thread == NULL) return -ESRCH;
  // Go preempts running threads with SIGURG, but here all others are in a system call.
  if (signal != 0 && (signal != SIGURG || setup.runtime != runtime_go))
    raise_signal(call->number == SYS_kill ? NULL : thread, signal);
  return 0;
}
