// The functions of libraries that matter to the simulation although they make no system call.
#include <dlfcn.h>
#include <pthread.h>

#include "shim.h"

typedef int MutexFunction(pthread_mutex_t*);

static MutexFunction* next_function(MutexFunction** known, const char* name) {
  if (*known == NULL) *(void**)known = dlsym(RTLD_NEXT, name);
  return *known;
}

WT_INTERPOSE int pthread_mutex_lock(pthread_mutex_t* mutex) {
  static MutexFunction* next;
  if (self != NULL) {
    spend(effort_lock);
    if (self->held_locks++ == 0 && setup.runtime == runtime_native) maybe_switch();
  }
  return next_function(&next, "pthread_mutex_lock")(mutex);
}

// A thread that was woken and now lets go of its last lock has probably taken a job from a queue.
WT_INTERPOSE int pthread_mutex_unlock(pthread_mutex_t* mutex) {
  static MutexFunction* next;
  const int result = next_function(&next, "pthread_mutex_unlock")(mutex);
  if (self == NULL || self->held_locks == 0 || --self->held_locks > 0 || !self->was_woken) return result;
  self->was_woken = false;
  if (setup.runtime == runtime_native) offer_slow_worker();
  return result;
}

// libstdc++'s std::random_device would ask the processor.
WT_INTERPOSE unsigned draw_from_device(void) __asm__("_ZNSt13random_device9_M_getvalEv");
unsigned draw_from_device(void) {
  unsigned value = 0;
  if (self == NULL) {
    REAL(getrandom, &value, sizeof value);
  } else {
    fill_random(&value, sizeof value);
  }
  return value;
}
