// Three threads read a counter under a lock, and write it under the lock again. The argument chooses the
// lock.
#include <pthread.h>
#include <stdio.h>
#include <string.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_rwlock_t rwlock = PTHREAD_RWLOCK_INITIALIZER;
static pthread_spinlock_t spinlock;
static const char* kind;
static int total;

static void lock(void) {
  if (strcmp(kind, "mutex") == 0) pthread_mutex_lock(&mutex);
  if (strcmp(kind, "rwlock") == 0) pthread_rwlock_wrlock(&rwlock);
  if (strcmp(kind, "spinlock") == 0) pthread_spin_lock(&spinlock);
}

static void unlock(void) {
  if (strcmp(kind, "mutex") == 0) pthread_mutex_unlock(&mutex);
  if (strcmp(kind, "rwlock") == 0) pthread_rwlock_unlock(&rwlock);
  if (strcmp(kind, "spinlock") == 0) pthread_spin_unlock(&spinlock);
}

static void* count(void* unused) {
  for (int i = 0; i < 50; ++i) {
    lock();
    const int seen = total;
    unlock();
    lock();
    total = seen + 1;
    unlock();
  }
  return unused;
}

int main(int argument_count, char** arguments) {
  kind = argument_count > 1 ? arguments[1] : "mutex";
  pthread_spin_init(&spinlock, PTHREAD_PROCESS_PRIVATE);
  pthread_t threads[3];
  for (int i = 0; i < 3; ++i) pthread_create(&threads[i], NULL, count, NULL);
  for (int i = 0; i < 3; ++i) pthread_join(threads[i], NULL);
  printf("%d\n", total);
  return 0;
}
