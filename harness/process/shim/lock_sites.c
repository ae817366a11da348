// The locks of Rust, Go, Java and static C make no call unless they are contended. Each begins with a
// compare-and-swap, which becomes an instruction that faults, so that the thread may be switched there.
#include <dlfcn.h>
#include <sys/mman.h>

#include "shim.h"

enum { kMaxSites = 1 << 14 };
// A fault costs microseconds, so a site gets its instruction back after so many.
enum { kMostPasses = 5000, kMostPassesInJava = 50000 };
enum { kGoRarity = 32, kMostGoPreemptions = 40, kGoPreemption_ns = 40 * kMillisecond_ns };

static const char *code_begin, *code_end;
static const Code* sites[kMaxSites];  // They are in ascending order.
static Code originals[kMaxSites];
static int passes[kMaxSites];
static int site_count, go_preemptions;
static bool has_searched, is_armed;

void add_code(const void* begin, long size) {
  if (size <= code_end - code_begin) return;
  code_begin = begin;
  code_end = code_begin + size;
}

bool is_main_code(const void* instruction) {
  return (const char*)instruction >= code_begin && (const char*)instruction < code_end;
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
  code_begin = *(const char* const*)(stubs + begin->offset);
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
  const int count = scan_for_locks((const Code*)code_begin, (const Code*)code_end, sites, kMaxSites);
  for (; site_count < count; ++site_count) originals[site_count] = *sites[site_count];
  // A program in C may well have no lock of its own.
  if (count == 0 && runtime != runtime_native)
    warn(problem_no_locks, 0, is_java ? "Java's interpreter" : "Go");
}

static void patch_sites(int first, int count, Code instruction) {
  const int protection = PROT_READ | PROT_EXEC | (me->traits.runtime == runtime_java ? PROT_WRITE : 0);
  const long error =
      patch_code((Patch){.places = sites + first, count, &instruction, sizeof instruction, protection});
  if (error != 0)
    warn(problem_patch, -error, "its threads do not switch at locks, and races can stay hidden");
}

void arm_lock_sites(void) {
  if (is_armed || site_count == 0) return;
  if (me->traits.runtime == runtime_java && !(tree->is_instance && tree->searches_locks)) return;
  is_armed = true;
  patch_sites(0, site_count, kLockTrap);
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
  const Code* site = (const Code*)INSTRUCTION_POINTER(context);
  int index = 0;
  for (int step = kMaxSites / 2; step > 0; step /= 2) {
    if (index + step < site_count && sites[index + step] <= site) index += step;
  }
  if (sites[index] != site) return false;
  const enum ShimRuntime runtime = me->traits.runtime;
  const bool is_wanted =
      runtime != runtime_go || (tree->searches_locks && go_preemptions < kMostGoPreemptions);
  if (!is_wanted || ++passes[index] == (runtime == runtime_java ? kMostPassesInJava : kMostPasses))
    patch_sites(index, 1, originals[index]);
  if (is_wanted && runtime == runtime_go) await_go_preemption();
  if (is_wanted && runtime != runtime_go) maybe_switch();
  if (!step_over_lock(context, originals[index])) patch_sites(index, 1, originals[index]);
  return true;
}
