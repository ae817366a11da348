// The lives of threads, and futexes.
#include <linux/futex.h>
#include <linux/sched.h>
#include <sys/prctl.h>

#include "descriptors.h"

// --- futexes ---

// Processes may map shared memory at different addresses, but never at different offsets in a page. A futex
// may wake spuriously, so all waiters of other processes at that offset wake.
static long release_other_processes(const int* futex) {
  long count = 0;
  for (int i = 0; i < tree->thread_count; ++i) {
    Thread* thread = tree->threads[i];
    if (thread->wait != wait_futex || thread->process == me || !thread->futex_is_shared ||
        ((uintptr_t)thread->futex ^ (uintptr_t)futex) % kBlock_bytes != 0)
      continue;
    wake(thread, 0);
    ++count;
  }
  return count;
}

static bool awaits_futex(const Thread* thread, const int* futex, int bits) {
  return thread->wait == wait_futex && thread->process == me && thread->futex == futex &&
         (thread->futex_bits & bits) != 0;
}

// Returns an index in the table of threads. In a test, the longest waiter goes first, as in Linux.
static int first_waiter(const int* futex, int bits) {
  if (!is_test()) return (int)(next_random(&tree->schedule_random) % kMaxThreads);
  int first = 0;
  for (int i = 1; i < tree->thread_count; ++i) {
    const Thread *thread = tree->threads[i], *known = tree->threads[first];
    if (awaits_futex(thread, futex, bits) &&
        (!awaits_futex(known, futex, bits) || thread->wait_serial < known->wait_serial))
      first = i;
  }
  return first;
}

// A compiler that ran only when the test waits would leave its code interpreted.
static void follow_wake_up(void) {
  for (int i = 0; i < tree->thread_count && !self->is_of_runtime; ++i) {
    Thread* thread = tree->threads[i];
    if (!thread->is_of_runtime || thread->process != me || thread->wait != wait_none) continue;
    switch_to(thread);
    return;
  }
  maybe_lose_processor();
}

// Moves the waiters to `target` if there is one, and else wakes them.
static long release_waiters(const int* futex, int most, int bits, const int* target) {
  const int first = first_waiter(futex, bits);
  long count = 0;
  for (int i = 0; i < tree->thread_count && count < most; ++i) {
    Thread* thread = tree->threads[(first + i) % tree->thread_count];
    if (!awaits_futex(thread, futex, bits)) continue;
    thread->futex = target;
    thread->is_woken_by_client = self->is_of_client;
    if (target == NULL) wake(thread, 0);
    ++count;
  }
  return count;
}

static long await_futex(const Argument* a, int bits, int64_t deadline_ns) {
  if (!is_valid_time(a[3].p)) return -EINVAL;
  if (*(const int*)a[0].p != a[2].i) return -EAGAIN;
  self->futex = a[0].p;
  self->futex_bits = bits;
  self->futex_is_shared = (a[1].i & FUTEX_PRIVATE_FLAG) == 0;
  const int64_t began_ns = tree->now_ns;
  if (deadline_ns == kNever_ns) begin_blocking();
  const long result = wait_for(wait_futex, deadline_ns);
  if (deadline_ns == kNever_ns) end_blocking();
  if (result == -ETIMEDOUT && is_test() && me->traits.runtime == runtime_python)
    note_python_timeout(deadline_ns - began_ns);
  return result == -EINTR && deadline_ns == kNever_ns ? -kRestartable : result;
}

long on_futex(Call* call) {
  const Argument* a = call->a;
  const int* futex = a[0].p;
  const int operation = a[1].i & FUTEX_CMD_MASK;
  const int clock = (a[1].i & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  if (operation == FUTEX_WAIT) return await_futex(a, ~0, deadline_after(a[3].p));
  if (operation == FUTEX_WAIT_BITSET) {  // glibc uses it for condition variables, but not for mutexes.
    const long result = await_futex(a, a[5].i, deadline_at(clock, a[3].p));
    self->was_woken = result == 0;
    return result;
  }
  const bool requeues = operation == FUTEX_REQUEUE || operation == FUTEX_CMP_REQUEUE;
  if (!requeues && operation != FUTEX_WAKE && operation != FUTEX_WAKE_BITSET)
    give_up(problem_operation, operation, "the futex operation");
  if (operation == FUTEX_CMP_REQUEUE && *futex != a[5].i) return -EAGAIN;
  long count = release_waiters(futex, a[2].i, operation == FUTEX_WAKE_BITSET ? a[5].i : ~0, NULL);
  if ((a[1].i & FUTEX_PRIVATE_FLAG) == 0) count = smaller(a[2].i, count + release_other_processes(futex));
  if (count > 0 && !requeues && is_test()) follow_wake_up();
  return requeues ? count + release_waiters(futex, a[3].i, ~0, a[4].p) : count;
}

void abandon_mutexes(const Thread* thread) {
  const struct robust_list_head* head = thread->robust_list;
  if (head == NULL) return;
  const struct robust_list* entry = head->list.next;
  for (int i = 0; i < ROBUST_LIST_LIMIT && entry != &head->list && entry != NULL; ++i) {
    entry = (const struct robust_list*)((uintptr_t)entry & ~(uintptr_t)1);
    int* futex = (int*)((char*)entry + head->futex_offset);
    entry = entry->next;
    if ((*futex & FUTEX_TID_MASK) != thread->id) continue;
    *futex = (int)((*futex & FUTEX_WAITERS) | FUTEX_OWNER_DIED);
    release_waiters(futex, 1, ~0, NULL);
    release_other_processes(futex);
  }
}

long on_set_robust_list(Call* call) {
  self->robust_list = call->a[0].p;
  return 0;
}

// --- the table of threads ---

Thread* find_thread(int id) {
  for (int i = 0; i < tree->thread_count; ++i) {
    if (tree->threads[i]->id == id) return tree->threads[i];
  }
  return NULL;
}

int next_id(void) {
  for (;;) {
    tree->last_id = (tree->last_id + 1) % kShimIds;
    const int id = tree->setup.pid + tree->last_id;
    bool is_used = find_thread(id) != NULL;
    FOR_PROCESSES(process) is_used |= process->pid == id || process->group == id || process->session == id;
    if (!is_used) return id;
  }
}

Thread* new_thread(Process* process, int id) {
  if (tree->thread_count == kMaxThreads) give_up(problem_limit, kMaxThreads, "threads");
  Thread* thread = tree->thread_slots;
  while (thread->id != 0) ++thread;
  *thread = (Thread){.id = id, .process = process};
  if (self != NULL) {
    thread->blocked_signals = self->blocked_signals;
    memcpy(thread->name, self->name, sizeof thread->name);
    if (is_test()) delay_start(thread);
  }
  return tree->threads[tree->thread_count++] = thread;
}

static void remove_thread(int index) {
  Thread* thread = tree->threads[index];
  tree->threads[index] = tree->threads[--tree->thread_count];
  release_held(thread);
  thread->id = 0;
}

void remove_threads(const Process* process, const Thread* spared) {
  for (int i = tree->thread_count - 1; i >= 0; --i) {
    if (tree->threads[i]->process == process && tree->threads[i] != spared) remove_thread(i);
  }
}

// The dynamic linker has told the real kernel about the thread. glibc keeps its copy of the id at that
// address.
void adopt_main_thread(void) {
  size_t size = 0;
  REAL(get_robust_list, 0, &self->robust_list, &size);
  REAL(prctl, PR_GET_TID_ADDRESS, &self->clear_on_exit);
  if (self->clear_on_exit != NULL) *self->clear_on_exit = self->id;
}

// --- calls ---

static void enter_thread(void) {
  install_signal_stack();
  load_registers(&self->first_registers);
}

// A thread that Go starts without libc calls gettid while its arguments lie below its stack pointer.
static void enter_thread_of_go(void) {
  install_signal_stack();
  lend_signal_stack();
  load_registers(&self->first_registers);
}

static Cloning cloning_of(const Call* call) {
  const Argument* a = call->a;
  if (call->number == SYS_clone)
    return (Cloning){a[0].n, a[1].p, a[2].p, a[kCloneChildId_index].p, (uintptr_t)a[kCloneTls_index].p};
  if (call->number == SYS_fork) return (Cloning){.flags = SIGCHLD};
  if (call->number == SYS_vfork) return (Cloning){.flags = CLONE_VM | CLONE_VFORK | SIGCHLD};
  const struct clone_args* wish = a[0].p;
  return (Cloning){(long)(wish->flags | wish->exit_signal), (char*)(wish->stack + wish->stack_size),
                   (int*)wish->parent_tid, (int*)wish->child_tid, wish->tls};
}

long on_clone(Call* call) {
  const Cloning cloning = cloning_of(call);
  if ((cloning.flags & CLONE_THREAD) == 0) return start_child(call, &cloning);
  reveal_go_environment();
  find_lock_sites();
  // Java and Node start threads of their own long before the service does anything.
  if (me->traits.runtime < runtime_java) become_instance();
  if (me->traits.runtime == runtime_java) wrap_java_locks();
  arm_lock_sites();
  Thread* thread = new_thread(me, next_id());
  number_thread(thread);
  thread->first_registers = registers_of_child(call->context, cloning.stack);
  const uintptr_t tls = (cloning.flags & CLONE_SETTLS) != 0 ? cloning.tls : current_tls();
  const bool is_of_go =
      kRedZone_bytes == 0 && me->traits.runtime == runtime_go && (cloning.flags & CLONE_SETTLS) == 0;
  thread->stack_pointer = prepare_stack(cloning.stack, tls, is_of_go ? enter_thread_of_go : enter_thread);
  if ((cloning.flags & CLONE_PARENT_SETTID) != 0) *cloning.parent_id = thread->id;
  if ((cloning.flags & CLONE_CHILD_SETTID) != 0) *cloning.child_id = thread->id;
  if ((cloning.flags & CLONE_CHILD_CLEARTID) != 0) thread->clear_on_exit = cloning.child_id;
  const int id = thread->id;
  if (is_test()) maybe_lose_processor();
  return id;
}

long on_thread_exit(Call* call) {
  int index = 0, others = 0;
  for (int i = 0; i < tree->thread_count; ++i) {
    if (tree->threads[i] == self) index = i;
    others += tree->threads[i] != self && tree->threads[i]->process == me;
  }
  if (others == 0) return on_exit_group(call);
  abandon_mutexes(self);
  if (self->clear_on_exit != NULL) {
    *self->clear_on_exit = 0;
    release_waiters(self->clear_on_exit, kMaxThreads, ~0, NULL);
  }
  remove_thread(index);
  // Another process may reuse the slot before this one has left the stack.
  static Thread departed;
  self = &departed;
  switch_to(NULL);
  __builtin_unreachable();
}

long on_gettid(Call* call) {
  return self->id;
}

long on_set_tid_address(Call* call) {
  self->clear_on_exit = call->a[0].p;
  return self->id;
}
