// What the shim has in place of libc. It cannot call libc: sanitizers intercept those functions, and the
// threads of a static program have no TLS for them.
#pragma once

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "harness/process/shim/protocol.h"

#ifdef __aarch64__
#include "aarch64/abi.h"
#else
#include "x86_64/abi.h"
#endif

#define WT_INTERPOSE __attribute__((visibility("default")))
#define COUNT_OF(array) ((int)(sizeof(array) / sizeof *(array)))
// Makes a real system call, which returns an error as a negative number. A call that this processor lacks
// does not compile.
#define REAL(name, ...) REAL_PADDED(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)
#define REAL_PADDED(number, a, b, c, d, e, f, ...)    \
  ((void)sizeof(char[kShimRealCalls - 1 - (number)]), \
   gate.call((long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f), number))

// The simulated disk and pipes have this unit. The size of a page is a multiple of it.
enum { kBlock_bytes = 4096 };
extern long page_bytes;

typedef union {
  long n;
  int i;
  void* p;
} Argument;

// A system call of the program.
typedef struct {
  long number;
  Argument a[6];
  ucontext_t* context;
  bool restores_mask;  // The thread gets the signal mask `mask` back after the call.
  uint64_t mask;
} Call;
typedef long Handler(Call* call);

// The only code whose system calls are not trapped. Below the loader, the shim uses the loader's.
typedef struct {
  long (*call)(long a, long b, long c, long d, long e, long f, long number);
  long (*clone)(long flags, void* stack, void (*enter_child)(void));
  const char *signal_return, *begin, *end;
  bool has_filter;  // A seccomp filter traps all other code.
} Gate;
extern Gate gate;

Handler pass;
// The handler may also be SIG_DFL.
void set_real_handler(int signal, uintptr_t handler);

// Keeps the watchdog's real signal away, or admits it again.
void hold_watchdog(bool holds);

// Returns what follows the prefix, or null.
const char* after_prefix(const char* text, const char* prefix);
bool is_same_text(const char* text, const char* other);
bool contains_text(const char* text, const char* word);
const char* base_name(const char* path);
// Cuts the result to the capacity, and returns it.
char* join_text(char* out, size_t capacity, const char* first, const char* second);
// Knows %s, and %d for a long. Cuts the result to the capacity, and returns it.
char* format_text(char* out, size_t capacity, const char* format, ...);
// Returns what follows the digits, or null if there are none.
const char* after_number(const char* text, long* number);
int compare_texts(const char* text, const char* other);
uint64_t hash_of_text(const char* text);
uint64_t next_random(uint64_t* state);

static inline long larger(long a, long b) {
  return a > b ? a : b;
}

static inline long smaller(long a, long b) {
  return a < b ? a : b;
}
