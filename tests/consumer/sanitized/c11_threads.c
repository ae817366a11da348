// Debian's librdkafka uses C11's threads, which ThreadSanitizer does not know: every program with both
// crashes. These functions make it use POSIX threads, as a librdkafka that is built with --disable-c11threads
// does.
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <threads.h>

struct Start {
  thrd_start_t function;
  void* argument;
};

static void* run(void* allocated) {
  const struct Start start = *(struct Start*)allocated;
  free(allocated);
  return (void*)(intptr_t)start.function(start.argument);
}

int thrd_create(thrd_t* thread, thrd_start_t function, void* argument) {
  struct Start* const start = malloc(sizeof *start);
  *start = (struct Start){function, argument};
  return pthread_create(thread, NULL, run, start) == 0 ? thrd_success : thrd_error;
}

int thrd_join(thrd_t thread, int* code) {
  void* returned = NULL;
  if (pthread_join(thread, &returned) != 0) return thrd_error;
  if (code != NULL) *code = (int)(intptr_t)returned;
  return thrd_success;
}
