// A lock begins with a `lock cmpxchg`, whose prefix is idle while one thread runs at a time. So the trap
// replaces the prefix, and the rest runs unchanged.
#include <emmintrin.h>

#include "../shim.h"

enum { kLockPrefix = 0xf0, kLookBack_bytes = 20, kLookAhead_bytes = 16 };

const Code kLockTrap = 0xf4;  // hlt

// Takes what follows the prefix. Returns the next instruction, or null if this is no cmpxchg on memory.
static const unsigned char* after_exchange(const unsigned char* code) {
  if ((code[0] & 0xf0) == 0x40) ++code;
  if (code[0] != 0x0f || (code[1] & 0xfe) != 0xb0 || code[2] >= 0xc0) return NULL;
  const int mode = code[2] >> 6;
  const bool has_index = (code[2] & 7) == 4;
  const bool has_address = mode == 0 && (code[has_index ? 3 : 2] & 7) == 5;
  return code + 3 + has_index + (mode == 1 ? 1 : 0) + (mode == 2 || has_address ? 4 : 0);
}

// Nothing marks where an instruction begins, so the whole idiom must be there: clear eax, exchange, and test.
static bool acquires_lock(const unsigned char* site) {
  const unsigned char* next = after_exchange(site + 1);
  if (next == NULL) return false;
  // Unoptimised Rust has one function for all exchanges, which ends with `mov %eax, %ecx; sete %al`.
  if (after_prefix((const char*)next, "\x89\xc1\x0f\x94\xc0") != NULL) return true;
  const bool tests = (next[0] & 0xfe) == 0x74 || (next[0] == 0x0f && (next[1] & 0xee) == 0x84) ||
                     ((next[0] & 0xf0) == 0x40 && next[1] == 0x0f && (next[2] & 0xfe) == 0x94);
  const bool may_be_offset = (site[-1] & 0xfe) == 0xe8 || (site[-1] & 0xc7) == 0x05 || site[-2] == 0x0f;
  for (int back = 2; tests && !may_be_offset && back <= kLookBack_bytes; ++back) {
    if (site[-back] == 0x31 && site[1 - back] == 0xc0) return true;
  }
  return false;
}

// Java's interpreter exchanges whole words, and only for `synchronized`.
static bool enters_monitor(const unsigned char* site) {
  return (site[1] & 0xf8) == 0x48 && after_exchange(site + 1) != NULL;
}

int scan_for_locks(const Code* begin, const Code* end, const Code** sites, int capacity) {
  const bool is_java = me->traits.runtime == runtime_java;
  const __m128i prefixes = _mm_set1_epi8((char)kLockPrefix);
  int count = 0;
  for (long offset = kLookBack_bytes; offset + 16 + kLookAhead_bytes <= end - begin; offset += 16) {
    const __m128i bytes = _mm_loadu_si128((const __m128i*)(begin + offset));
    for (int found = _mm_movemask_epi8(_mm_cmpeq_epi8(bytes, prefixes)); found != 0; found &= found - 1) {
      const Code* site = begin + offset + __builtin_ctz(found);
      if (count < capacity && (is_java ? enters_monitor(site) : acquires_lock(site))) sites[count++] = site;
    }
  }
  return count;
}

bool step_over_lock(ucontext_t* context, Code original) {
  ++INSTRUCTION_POINTER(context);
  return true;
}
