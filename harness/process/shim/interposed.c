// The functions of libraries that matter to the simulation although they make no system call.
#include <dlfcn.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <stdlib.h>
#include <threads.h>

#include "shim.h"

typedef int LockFunction(void*);

static LockFunction* next_function(LockFunction** known, const char* name) {
  if (*known == NULL) *(void**)known = dlsym(RTLD_NEXT, name);
  return *known;
}

#define CALL_NEXT(name, lock) \
  static LockFunction* next;  \
  const int result = next_function(&next, #name)((void*)(lock))

// clang links its sanitizers' interceptors into the program, where they come first. They keep frame pointers.
static const void* caller_of(void* const* frame) {
  void* const* outer = frame[0];
  const bool is_intercepted =
      me->traits.is_sanitized && is_main_code(frame[1]) && (uintptr_t)outer - (uintptr_t)frame < kBlock_bytes;
  return is_intercepted ? outer[1] : frame[1];
}

// --- the locks of C and C++ ---

// A wait for a condition has its lock held, so this tells in which library a thread waits.
static void note_lock(void* const* frame) {
  if (self == NULL || tree->test.open_runs == 0) return;
  if (self->lock_depth < COUNT_OF(self->lock_callers)) self->lock_callers[self->lock_depth] = caller_of(frame);
  ++self->lock_depth;
  self->locked_ns = tree->now_ns;
}

static void note_unlock(void) {
  if (self != NULL && self->lock_depth > 0) --self->lock_depth;
}

static void before_lock(void) {
  if (self == NULL) return;
  spend(effort_lock);
  if (self->held_locks != 0 || me->traits.runtime != runtime_native) return;
  offer_pause(site_work);
  maybe_switch();
}

WT_INTERPOSE int pthread_mutex_lock(pthread_mutex_t* mutex) {
  before_lock();
  if (self != NULL) ++self->held_locks;
  CALL_NEXT(pthread_mutex_lock, mutex);
  note_lock(__builtin_frame_address(0));
  return result;
}

// A thread that was woken and now lets go of its last lock has probably taken a job from a queue.
WT_INTERPOSE int pthread_mutex_unlock(pthread_mutex_t* mutex) {
  note_unlock();
  CALL_NEXT(pthread_mutex_unlock, mutex);
  if (self == NULL || self->held_locks == 0 || --self->held_locks > 0 || !self->was_woken) return result;
  self->was_woken = false;
  if (me->traits.runtime == runtime_native) offer_slow_worker();
  return result;
}

WT_INTERPOSE int pthread_rwlock_rdlock(pthread_rwlock_t* lock) {
  before_lock();
  CALL_NEXT(pthread_rwlock_rdlock, lock);
  return result;
}

WT_INTERPOSE int pthread_rwlock_wrlock(pthread_rwlock_t* lock) {
  before_lock();
  CALL_NEXT(pthread_rwlock_wrlock, lock);
  return result;
}

WT_INTERPOSE int mtx_lock(mtx_t* mutex) {
  if (self != NULL && !self->is_of_client) before_lock();
  CALL_NEXT(mtx_lock, mutex);
  note_lock(__builtin_frame_address(0));
  return result;
}

WT_INTERPOSE int mtx_unlock(mtx_t* mutex) {
  note_unlock();
  CALL_NEXT(mtx_unlock, mutex);
  return result;
}

// The holder cannot run while glibc's loop does.
WT_INTERPOSE int pthread_spin_lock(pthread_spinlock_t* lock) {
  before_lock();
  while (pthread_spin_trylock(lock) != 0) sched_yield();
  return 0;
}

// --- the locks of Python up to 3.13.0 ---

WT_INTERPOSE int sem_trywait(sem_t* semaphore) {
  if (self != NULL && me->traits.runtime == runtime_python) preempt_python();
  CALL_NEXT(sem_trywait, semaphore);
  return result;
}

// --- random numbers ---

// libstdc++'s std::random_device would ask the processor.
WT_INTERPOSE unsigned draw_from_device(void) __asm__("_ZNSt13random_device9_M_getvalEv");
unsigned draw_from_device(void) {
  unsigned value = 0;
  if (self == NULL) {
    REAL(getrandom, &value, sizeof value);
  } else {
    if (me->traits.runtime == runtime_native) become_instance();
    fill_random(&value, sizeof value);
  }
  return value;
}

// librdkafka seeds its backoffs and its choice of brokers from a thread's address or from OpenSSL, and so
// from all earlier cases of a test command.
WT_INTERPOSE int rand_r(unsigned* seed) {
  if (self != NULL && is_test() &&
      (self->is_of_client || is_in_library(caller_of(__builtin_frame_address(0)), "librdkafka")))
    return (int)(draw_for_running_thread() & RAND_MAX);
  CALL_NEXT(rand_r, seed);
  return result;
}
