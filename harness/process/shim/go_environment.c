// Go's runtime copies the environment to its heap. The heap's state decides when the collector runs, and so
// the order of goroutines. So the runtime starts with only its own variables, and then gets a list of all,
// which has a fixed length and lies outside its heap.
#include "descriptors.h"

// The package `syscall` puts the names into a map, whose size follows their number.
enum { kVariables = 384, kPadding_bytes = 24, kOwnVariables = 5 };
static const char kPaddingPrefix[] = "WAVETANK_PADDING_";

typedef struct {
  const char* bytes;
  long size;
} GoString;

typedef struct {
  const GoString* entries;
  long count, capacity;
} GoSlice;

static char** environment;  // It is null unless the runtime has yet to get its list.
static const char *zeroed_begin, *zeroed_end;
static GoString variables[kVariables];
static long variable_count, own_count;
static bool is_hidden;

bool is_padding(const char* variable) {
  return after_prefix(variable, kPaddingPrefix) != NULL;
}

void note_go_globals(const char* begin, const char* end) {
  zeroed_begin = begin + (-(uintptr_t)begin & (sizeof(long) - 1));
  zeroed_end = end;
}

void note_go_environment(char** first_environment) {
  if (zeroed_begin != NULL) environment = first_environment;
}

static bool is_read_by_runtime(const char* variable) {
  static const char* const kNames[kOwnVariables] = {
      "GODEBUG=", "GOGC=", "GOMAXPROCS=", "GOMEMLIMIT=", "GOTRACEBACK="};
  for (int i = 0; i < kOwnVariables; ++i) {
    if (after_prefix(variable, kNames[i]) != NULL) return true;
  }
  return false;
}

// The runtime counts the processors after it has found the auxiliary vector behind the environment, and
// before it makes its copy. The constructors of C libraries, which need all variables, have run by then.
void hide_go_environment(const Call* call) {
  enum { kMaskOfGo_bytes = 8192 };
  if (environment == NULL || is_hidden || call->a[1].n != kMaskOfGo_bytes ||
      !is_main_code((const void*)INSTRUCTION_POINTER(call->context)))
    return;
  while (environment[variable_count] != NULL) ++variable_count;
  if (variable_count > kVariables) {
    environment = NULL;
    return;
  }
  is_hidden = true;
  for (long i = 0; i < variable_count; ++i) {
    variables[i] = (GoString){environment[i], (long)strlen(environment[i])};
    if (is_read_by_runtime(environment[i])) environment[own_count++] = environment[i];
  }
  environment[own_count] = NULL;
}

// Any three words may look like a slice, so only the kernel follows their pointer.
static bool is_runtimes_copy(const GoSlice* slice, long memory) {
  enum { kCompared_bytes = 64 };
  if (slice->count != own_count || slice->capacity != own_count) return false;
  for (long i = 0; i < own_count; ++i) {
    GoString copy;
    char text[kCompared_bytes + 1] = {0};
    if (REAL(pread64, memory, &copy, sizeof copy, slice->entries + i) != sizeof copy ||
        copy.size != (long)strlen(environment[i]) ||
        REAL(pread64, memory, text, smaller(copy.size, kCompared_bytes), copy.bytes) <= 0 ||
        after_prefix(environment[i], text) == NULL)
      return false;
  }
  return true;
}

// A stripped program has no symbol for it.
static GoSlice* find_runtimes_copy(void) {
  const long memory = REAL(openat, AT_FDCWD, "/proc/self/mem", O_RDONLY);
  const char* place = zeroed_begin;
  while (place + sizeof(GoSlice) <= zeroed_end && !is_runtimes_copy((const GoSlice*)place, memory))
    place += sizeof(long);
  REAL(close, memory);
  if (place + sizeof(GoSlice) > zeroed_end)
    give_up(problem_machine, 0, "this release of Go keeps its environment in an unknown way");
  return (GoSlice*)place;
}

// The runtime starts its first thread before it initialises any package.
void reveal_go_environment(void) {
  static char padding[kVariables][kPadding_bytes];
  if (environment == NULL || !is_hidden) return;
  *find_runtimes_copy() = (GoSlice){variables, kVariables, kVariables};
  for (long i = 0; i < variable_count; ++i) environment[i] = (char*)variables[i].bytes;
  for (long i = variable_count; i < kVariables; ++i) {
    format_text(padding[i], kPadding_bytes, "%s%d=", kPaddingPrefix, i);
    variables[i] = (GoString){padding[i], (long)strlen(padding[i])};
  }
  environment = NULL;
}
