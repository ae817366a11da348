// Shows where the threads of a service wait, which tells a hung client library from a service that gave up.
#include "shim.h"

// A request that succeeds at once returns sooner than the first, and one that is retried sooner than the
// second.
static const int64_t kSlowCall_ns = 3L * kMillisecond_ns, kBlocked_ns = 20L * kSecond_ns;

void begin_blocking(void) {
  if (!is_test() && tree->is_instance && !self->is_of_client) self->blocked_since_ns = tree->now_ns;
  self->is_reported_blocked = self->is_woken_by_client = false;
}

void end_blocking(void) {
  const int64_t began_ns = self->blocked_since_ns, boot_ns = tree->setup.boot_ns;
  self->blocked_since_ns = 0;
  if (self->is_reported_blocked ||
      (began_ns != 0 && self->is_woken_by_client && tree->now_ns - began_ns >= kSlowCall_ns))
    POST(ShimWait, began_ns + boot_ns, tree->now_ns + boot_ns, self->id, self->is_woken_by_client);
}

void report_blocked_threads(void) {
  for (int i = 0; i < tree->thread_count; ++i) {
    Thread* thread = tree->threads[i];
    if (thread->blocked_since_ns == 0 || thread->is_reported_blocked ||
        tree->now_ns - thread->blocked_since_ns < kBlocked_ns)
      continue;
    thread->is_reported_blocked = true;
    POST(ShimWait, thread->blocked_since_ns + tree->setup.boot_ns, kNever_ns, thread->id, false);
  }
}

// Python answers SIGABRT because of PYTHONFAULTHANDLER.
void request_stack_dumps(void) {
  FOR_PROCESSES(process) {
    const enum ShimRuntime runtime = process->traits.runtime;
    if (runtime == runtime_go || runtime == runtime_java || runtime == runtime_python)
      raise_signal(process, NULL, runtime == runtime_python ? SIGABRT : SIGQUIT, (Origin){.code = SI_USER});
  }
}
