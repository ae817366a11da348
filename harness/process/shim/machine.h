// What the shim has in place of libc. It cannot call libc: sanitizers intercept those functions, and the
// threads of a static program have no TLS for them.
#pragma once

#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/syscall.h>
#include <ucontext.h>

#define WT_INTERPOSE __attribute__((visibility("default")))
#define COUNT_OF(array) ((int)(sizeof(array) / sizeof *(array)))
// Makes a real system call, which returns an error as a negative number.
#define REAL(name, ...) REAL_PADDED(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)
#define REAL_PADDED(number, a, b, c, d, e, f, ...) \
  real_call((long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f), number)

enum { kPage_bytes = 4096 };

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

long real_call(long a, long b, long c, long d, long e, long f, long number);
Handler pass;
// From now on every system call but those of real_call() raises SIGSYS. A fork and an exec end that.
bool trap_system_calls(void);
// The handler may also be SIG_DFL.
void set_real_handler(int signal, uintptr_t handler);

// The same bytes for each of some places, which lie in one mapping and in ascending order.
typedef struct {
  const unsigned char* const* places;
  int count;
  const void* bytes;
  long size;
  int protection;           // That of the mapping.
  const void *begin, *end;  // The whole mapping, if the kernel cannot split it.
} Patch;
// Returns 0, or an error.
long patch_code(Patch patch);

// Keeps the watchdog's real signal away, or admits it again.
void hold_watchdog(bool holds);

void switch_stack(void** from, void* to);
// Returns a stack pointer for switch_stack() that calls `entry` with this TLS.
void* prepare_stack(char* top, uintptr_t tls, void (*entry)(void));
uintptr_t current_tls(void);
// Continues behind a system call that has returned 0.
_Noreturn void load_registers(const greg_t* registers);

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
