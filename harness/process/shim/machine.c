#include "machine.h"

#include <signal.h>
#include <stdarg.h>

// The processor's gate.c defines these.
long gate_call(long a, long b, long c, long d, long e, long f, long number);
long gate_clone(long flags, void* stack, void (*enter_child)(void));
extern const char gate_begin[], gate_end[], signal_return[] __asm__("__restore_rt");
__asm__(".hidden memcpy, memset, strlen");

Gate gate = {gate_call, gate_clone, signal_return, gate_begin, gate_end};
long page_bytes;

long pass(Call* call) {
  const Argument* a = call->a;
  return gate.call(a[0].n, a[1].n, a[2].n, a[3].n, a[4].n, a[5].n, call->number);
}

// Nothing is ever really blocked, because a blocked SIGSYS ends the process.
void set_real_handler(int signal, uintptr_t handler) {
  enum { kHasRestorer = 0x04000000 };
  const uintptr_t action[] = {handler, SA_SIGINFO | SA_NODEFER | SA_ONSTACK | SA_RESTART | kHasRestorer,
                              (uintptr_t)gate.signal_return, 0};
  REAL(rt_sigaction, signal, action, NULL, sizeof(uint64_t));
}

void hold_watchdog(bool holds) {
  const uint64_t set = (uint64_t)1 << (SIGVTALRM - 1);
  REAL(rt_sigprocmask, holds ? SIG_BLOCK : SIG_UNBLOCK, &set, NULL, sizeof set);
}

size_t strlen(const char* text) {
  size_t size = 0;
  while (text[size] != 0) ++size;
  return size;
}

const char* after_prefix(const char* text, const char* prefix) {
  for (; *prefix != 0; ++text, ++prefix) {
    if (*text != *prefix) return NULL;
  }
  return text;
}

bool is_same_text(const char* text, const char* other) {
  const char* rest = after_prefix(text, other);
  return rest != NULL && *rest == 0;
}

bool contains_text(const char* text, const char* word) {
  while (*text != 0 && after_prefix(text, word) == NULL) ++text;
  return *text != 0;
}

const char* base_name(const char* path) {
  const char* name = path;
  for (; *path != 0; ++path) {
    if (path[0] == '/' && path[1] != 0) name = path + 1;
  }
  return name;
}

char* join_text(char* out, size_t capacity, const char* first, const char* second) {
  size_t size = 0;
  while (*first != 0 && size + 1 < capacity) out[size++] = *first++;
  while (*second != 0 && size + 1 < capacity) out[size++] = *second++;
  out[size] = 0;
  return out;
}

char* format_text(char* out, size_t capacity, const char* format, ...) {
  va_list values;
  va_start(values, format);
  size_t size = 0;
  for (; *format != 0; ++format) {
    char letters[24] = {*format};
    const char* piece = letters;
    if (*format == '%' && *++format == 's') {
      piece = va_arg(values, const char*);
    } else if (letters[0] == '%') {
      char* first = letters + sizeof letters - 1;
      for (unsigned long number = va_arg(values, unsigned long); *first == 0 || number > 0; number /= 10)
        *--first = (char)('0' + number % 10);
      piece = first;
    }
    while (*piece != 0 && size + 1 < capacity) out[size++] = *piece++;
  }
  va_end(values);
  out[size] = 0;
  return out;
}

const char* after_number(const char* text, long* number) {
  const char* rest = text;
  for (*number = 0; *rest >= '0' && *rest <= '9' && *number <= INT32_MAX; ++rest)
    *number = *number * 10 + *rest - '0';
  return rest == text ? NULL : rest;
}

int compare_texts(const char* text, const char* other) {
  for (; *text != 0 && *text == *other; ++text) ++other;
  return (unsigned char)*text - (unsigned char)*other;
}

uint64_t hash_of_text(const char* text) {
  uint64_t hash = 0;
  for (; *text != 0; ++text) {
    uint64_t state = hash + (unsigned char)*text;
    hash = next_random(&state);
  }
  return hash;
}

uint64_t next_random(uint64_t* state) {
  *state += 0xa0761d6478bd642f;
  const __uint128_t product = (__uint128_t)*state * (*state ^ 0xe7037ed1a0b428db);
  return (uint64_t)(product >> 64) ^ (uint64_t)product;
}
