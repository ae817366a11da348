// Python's threads switch where they use a `Lock` or an `RLock`.
#include <dlfcn.h>

#include "shim.h"

enum { kPreemptionRarity = 8 };

static uintptr_t state_begin, state_bytes;

static void find_interpreter_state(void) {
  if (state_begin != 0) return;
  Dl_info unused;
  const Elf64_Sym* symbol = NULL;
  const void* runtime = dlsym(RTLD_DEFAULT, "_PyRuntime");
  state_begin = runtime == NULL ? UINTPTR_MAX : (uintptr_t)runtime;
  if (runtime != NULL && dladdr1(runtime, &unused, (void**)&symbol, RTLD_DL_SYMENT) != 0 && symbol != NULL)
    state_bytes = symbol->st_size;
}

bool is_of_interpreter(const int* futex) {
  return (uintptr_t)futex - state_begin < state_bytes;
}

// The interpreter lock is the only part of the runtime's state on which a thread waits with a timeout.
static bool awaits_interpreter(const Thread* thread) {
  find_interpreter_state();
  return thread->wait == wait_futex && thread->deadline_ns != kNever_ns && is_of_interpreter(thread->futex);
}

// A thread that has waited for the interpreter lock for 5 ms asks its holder to let go. So that wait ends
// early, and the interpreter switches as it otherwise would.
void preempt_python(void) {
  offer_pause(site_work);
  if (is_test() && !interleaves()) return;
  Thread* rival = NULL;
  uint64_t rivals = 0;
  for (int i = 0; i < tree->thread_count; ++i) {
    Thread* thread = tree->threads[i];
    if (thread == self || thread->process != me || thread->is_of_client) continue;
    if (thread->wait != wait_none && !awaits_interpreter(thread)) continue;
    if (++rivals == 1 || draw_switch(&tree->lock_random) % rivals == 0) rival = thread;
  }
  if (rival == NULL || draw_switch(&tree->lock_random) % kPreemptionRarity != 0) return;
  if (rival->wait != wait_none) wake(rival, -ETIMEDOUT);
  switch_to(rival);
}

// --- from 3.13.1 on, where a free lock is taken without any call of libc ---

// It stands for each of Python's calling conventions.
typedef void* Function(void*, void*, void*, void*);

// This is a PyMethodDef.
typedef struct {
  const char* name;
  Function* function;
  long flags;
  const char* help;
} Method;

static Function* originals[8];
static int wrapped_count;

#define WRAPPER(index)                                               \
  static void* wrapper_##index(void* a, void* b, void* c, void* d) { \
    preempt_python();                                                \
    return originals[index](a, b, c, d);                             \
  }
WRAPPER(0)
WRAPPER(1)
WRAPPER(2)
WRAPPER(3)
WRAPPER(4)
WRAPPER(5)
WRAPPER(6)
WRAPPER(7)

static bool is_method(const Image* image, const Method* method) {
  enum { kAllFlags = 0x3ff };
  return (method->flags & ~kAllFlags) == 0 && has_two_pointers(image, method);
}

// The interpreter may switch as soon as the call returns. Only after a release is that outside the lock.
static bool takes_or_frees(const char* name) {
  return is_same_text(name, "acquire") || is_same_text(name, "__enter__") || is_same_text(name, "release") ||
         is_same_text(name, "__exit__");
}

// Only the two locks have `acquire` and, further down, `_at_fork_reinit`.
static void wrap_if_of_lock(const Image* image, void* row) {
  static Function* const kWrappers[COUNT_OF(originals)] = {wrapper_0, wrapper_1, wrapper_2, wrapper_3,
                                                           wrapper_4, wrapper_5, wrapper_6, wrapper_7};
  Method *methods = row, *end = row;
  if (!is_method(image, methods) || !is_same_text(methods->name, "acquire")) return;
  while (is_method(image, end) && !is_same_text(end->name, "_at_fork_reinit")) ++end;
  if (!is_method(image, end)) return;
  for (Method* method = methods; method < end && wrapped_count < COUNT_OF(originals); ++method) {
    if (!takes_or_frees(method->name)) continue;
    originals[wrapped_count] = method->function;
    method->function = kWrappers[wrapped_count++];
  }
}

void wrap_python_locks(void) {
  enum { kFirstVersion = 0x030d0100 };
  const unsigned long* version = dlsym(RTLD_DEFAULT, "Py_Version");
  Image image;
  if (is_test()) find_interpreter_state();
  if (version == NULL || *version < kFirstVersion) return;
  if (find_image(&image, "Py_AddPendingCall")) visit_rows(&image, wrap_if_of_lock);
  if (wrapped_count == 0) warn(problem_no_locks, 0, "Python");
}
