// A lock begins with the `cas` of Armv8.1, which the trap replaces and this file emulates. The older pair of
// an exclusive load and store cannot be a site, because real interrupts decide how often it is repeated.
#include <asm/hwcap.h>

#include "../shim.h"

enum { kLookAround = 6 };

const Code kLockTrap = 0xd53be05f;  // mrs xzr, cntvct_el0

// --- instructions ---

typedef struct {
  int size_bytes;
  Code expected, address, wanted;  // These are numbers of registers.
} Swap;

static bool is_acquiring_swap(Code code) {
  return (code & 0x3fe07c00) == 0x08e07c00;  // casa or casal
}

static bool is_exclusive_load(Code code) {
  return (code & 0xfffffc00) == 0x885ffc00;  // ldaxr of 32 bits
}

static Swap decode_swap(Code code) {
  return (Swap){1 << (code >> 30), code >> 16 & 31, code >> 5 & 31, code & 31};
}

static bool branches_if_false(Code code) {
  return (code & 0xfff80000) == 0x36000000;  // tbz of bit 0
}

static bool clears(Code code, Code target) {
  return (code & INT32_MAX) == (0x2a1f03e0 | target) || (code & INT32_MAX) == (0x52800000 | target);
}

// cbz, cbnz, or cmp with 0 or a register
static bool tests(Code code, Code source) {
  return (code & 0x7e00001f) == (0x34000000 | source) || (code & INT32_MAX) == (0x7100001f | source << 5) ||
         (code & 0x7fe0ffff) == (0x6b00001f | source << 5);
}

// --- recognising a lock. Constants share the segment with the code, so the whole idiom must be there. ---

// Compilers call these helpers unless they build for Armv8.1: cbz w16, 1f; cas; ret; 1:
static bool is_in_outlined_helper(const Code* site) {
  return site[-1] == 0x34000070 && site[1] == 0xd65f03c0;
}

// Go accepts no preemption at its `cas`. So the site is the branch before it, which only a processor without
// `cas` takes.
static bool acquires_lock_of_go(const Code* site, const Code* begin, const Code* end) {
  if (!branches_if_false(*site)) return false;
  const long target = site - begin + ((int32_t)(*site << 13) >> 18);
  bool has_fallback = false;
  for (long index = larger(0, target); index < smaller(target + kLookAround, end - begin); ++index)
    has_fallback |= is_exclusive_load(begin[index]);
  if (!has_fallback) return false;
  for (const Code* next = site + 1; next <= site + kLookAround && !branches_if_false(*next); ++next) {
    if (is_acquiring_swap(*next)) return clears(next[-1], decode_swap(*next).expected);
  }
  return false;
}

static bool acquires_lock(const Code* site) {
  if (!is_acquiring_swap(*site)) return false;
  const Swap swap = decode_swap(*site);
  // Java's interpreter exchanges whole words, and only for `synchronized`.
  if (me->traits.runtime == runtime_java) return swap.size_bytes == sizeof(long);
  bool is_cleared = false, is_tested = false;
  for (int distance = 1; distance <= kLookAround; ++distance) {
    is_cleared |= clears(site[-distance], swap.expected);
    is_tested |= tests(site[distance], swap.expected);
  }
  return is_in_outlined_helper(site) || (is_cleared && is_tested);
}

// An exclusive load, a test of the result, and stxr or stlxr at the same address
static bool acquires_lock_exclusively(const Code* site) {
  if (!is_exclusive_load(*site) || is_in_outlined_helper(site - 3) || !tests(site[1], *site & 31))
    return false;
  for (int distance = 2; distance <= kLookAround; ++distance) {
    if ((site[distance] & 0xffe07fe0) == (0x88007c00 | (*site & 0x3e0))) return true;
  }
  return false;
}

int scan_for_locks(const Code* begin, const Code* end, const Code** sites, int capacity) {
  const enum ShimRuntime runtime = me->traits.runtime;
  int count = 0;
  bool has_exclusive_lock = false;
  for (long index = kLookAround; index + kLookAround < end - begin && count < capacity; ++index) {
    const Code* site = begin + index;
    if (runtime == runtime_go ? acquires_lock_of_go(site, begin, end) : acquires_lock(site))
      sites[count++] = site;
    has_exclusive_lock |= runtime == runtime_native && acquires_lock_exclusively(site);
  }
  if (has_exclusive_lock) warn(problem_exclusive_locks, 0, "it was built without them");
  if ((*auxiliary(AT_HWCAP) & HWCAP_ATOMICS) != 0 || (count == 0 && runtime == runtime_native)) return count;
  warn(problem_exclusive_locks, 0, "this processor lacks them");
  return -1;
}

// --- passing ---

static Register value_of(const ucontext_t* context, Code number) {
  return number == kZeroRegister ? 0 : context->uc_mcontext.regs[number];
}

bool step_over_lock(ucontext_t* context, Code original) {
  enum { kLowestAddress = 1 << 16 };
  if (has_due_signal())
    return true;  // Its handler runs before the lock is taken, and then the trap comes again.
  if (branches_if_false(original)) {
    const bool has_swap = (value_of(context, original & 31) & 1) != 0;
    if (has_swap) INSTRUCTION_POINTER(context) += sizeof original;
    return has_swap;
  }
  const Swap swap = decode_swap(original);
  const Register address =
      swap.address == kZeroRegister ? STACK_POINTER(context) : value_of(context, swap.address);
  if (address < kLowestAddress)
    return false;  // The fault of a null pointer must come from the program's code.
  const Register wanted = value_of(context, swap.wanted), mask = ~(Register)0 >> (64 - 8 * swap.size_bytes);
  Register found = 0;
  memcpy(&found, (void*)address, swap.size_bytes);
  if (found == (value_of(context, swap.expected) & mask)) memcpy((void*)address, &wanted, swap.size_bytes);
  if (swap.expected != kZeroRegister) context->uc_mcontext.regs[swap.expected] = found;
  INSTRUCTION_POINTER(context) += sizeof original;
  return true;
}
