// The locks of Rust, Go, Java and static C make no call unless they are contended. Each begins with a `lock
// cmpxchg`, whose prefix is idle while one thread runs at a time. So the prefix becomes an instruction that
// faults, at which the thread may be switched, and the rest runs unchanged.
#include <dlfcn.h>
#include <emmintrin.h>
#include <sys/mman.h>

#include "shim.h"

enum { kLockPrefix = 0xf0, kHalt = 0xf4, kMaxSites = 1 << 14, kLookBack_bytes = 20, kLookAhead_bytes = 16 };
// A fault costs microseconds, so a site gets its prefix back after so many.
enum { kMostPasses = 5000, kMostPassesInJava = 50000 };
enum { kGoRarity = 32, kMostGoPreemptions = 40, kGoPreemption_ns = 40 * kMillisecond_ns };

static const unsigned char *code_begin, *code_end;
static const unsigned char* sites[kMaxSites];  // They are in ascending order.
static int passes[kMaxSites];
static int site_count, go_preemptions;
static bool has_searched, is_armed;

void add_code(const unsigned char* begin, long size) {
  if (size <= code_end - code_begin) return;
  code_begin = begin;
  code_end = begin + size;
}

bool is_main_code(const unsigned char* instruction) {
  return instruction >= code_begin && instruction < code_end;
}

// --- recognising a lock ---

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

// --- searching ---

// An entry of the table in which HotSpot describes itself to debuggers.
typedef struct {
  const char *type, *name, *type_of_value;
  int32_t is_static;
  uint64_t offset;
  void* address;
} JavaField;

static const JavaField* find_java_field(const char* type, const char* name) {
  const JavaField* const* table = dlsym(RTLD_DEFAULT, "gHotSpotVMStructs");
  for (const JavaField* field = table == NULL ? NULL : *table; field != NULL && field->type != NULL;
       ++field) {
    if (is_same_text(field->type, type) && field->name != NULL && is_same_text(field->name, name))
      return field;
  }
  return NULL;
}

// Returns false until the interpreter has been generated. That of an unknown runtime counts as empty.
static bool find_java_interpreter(void) {
  const JavaField* queue = find_java_field("AbstractInterpreter", "_code");
  const JavaField* begin = find_java_field("StubQueue", "_stub_buffer");
  const JavaField* size = find_java_field("StubQueue", "_queue_end");
  code_begin = code_end = NULL;
  if (queue == NULL || begin == NULL || size == NULL) return true;
  const char* stubs = *(const char**)queue->address;
  if (stubs == NULL || *(const int*)(stubs + size->offset) == 0) return false;
  code_begin = *(const unsigned char* const*)(stubs + begin->offset);
  code_end = code_begin + *(const int*)(stubs + size->offset);
  return true;
}

void find_lock_sites(void) {
  const enum ShimRuntime runtime = me->traits.runtime;
  const bool is_java = runtime == runtime_java;
  if (is_test() && !tree->searches_locks) return;
  if (has_searched || me->traits.is_sanitized || me->traits.checks_code) return;
  if (is_java ? !find_java_interpreter() : runtime != runtime_native && runtime != runtime_go) return;
  has_searched = true;
  const __m128i prefixes = _mm_set1_epi8((char)kLockPrefix);
  for (long offset = kLookBack_bytes; offset + 16 + kLookAhead_bytes <= code_end - code_begin; offset += 16) {
    const __m128i bytes = _mm_loadu_si128((const __m128i*)(code_begin + offset));
    for (int found = _mm_movemask_epi8(_mm_cmpeq_epi8(bytes, prefixes)); found != 0; found &= found - 1) {
      const unsigned char* site = code_begin + offset + __builtin_ctz(found);
      if (site_count < kMaxSites && (is_java ? enters_monitor(site) : acquires_lock(site)))
        sites[site_count++] = site;
    }
  }
  // A program in C may well have no lock of its own.
  if (site_count == 0 && runtime != runtime_native)
    warn(problem_no_locks, 0, is_java ? "Java's interpreter" : "Go");
}

static void patch_sites(int first, int count, unsigned char prefix) {
  const int protection = PROT_READ | PROT_EXEC | (me->traits.runtime == runtime_java ? PROT_WRITE : 0);
  const long error = patch_code((Patch){.places = sites + first, count, &prefix, 1, protection});
  if (error != 0)
    warn(problem_patch, -error, "its threads do not switch at locks, and races can stay hidden");
}

void arm_lock_sites(void) {
  if (is_armed || site_count == 0) return;
  if (me->traits.runtime == runtime_java && !(tree->is_instance && tree->searches_locks)) return;
  is_armed = true;
  patch_sites(0, site_count, kHalt);
}

// --- passing ---

// All goroutines share one thread. If that stands still, Go's monitor preempts the running one after 10 to 20
// ms.
static void await_go_preemption(void) {
  if (next_random(&tree->lock_random) % kGoRarity != 0) return;
  ++go_preemptions;
  self->awaits_preemption = true;
  wait_for(wait_sleep, tree->now_ns + kGoPreemption_ns);
  self->awaits_preemption = false;
}

bool pass_lock_site(ucontext_t* context) {
  const unsigned char* site = (const unsigned char*)context->uc_mcontext.gregs[REG_RIP];
  int index = 0;
  for (int step = kMaxSites / 2; step > 0; step /= 2) {
    if (index + step < site_count && sites[index + step] <= site) index += step;
  }
  if (sites[index] != site) return false;
  const enum ShimRuntime runtime = me->traits.runtime;
  const bool is_wanted =
      runtime != runtime_go || (tree->searches_locks && go_preemptions < kMostGoPreemptions);
  ++context->uc_mcontext.gregs[REG_RIP];
  if (!is_wanted || ++passes[index] == (runtime == runtime_java ? kMostPassesInJava : kMostPasses))
    patch_sites(index, 1, kLockPrefix);
  if (!is_wanted) return true;
  if (runtime == runtime_go) {
    await_go_preemption();
  } else {
    maybe_switch();
  }
  return true;
}
