// What keeps Python's runs apart by their seeds, and by nothing else.
#include <dlfcn.h>
#include <malloc.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "shim.h"

// --- the module `random`, which seeds itself on import ---

enum { kKey_bytes = 2496 };
static char key_in_hex[2 * kKey_bytes + 1];

void note_python_seed(const unsigned char* key, long size) {
  if (size != kKey_bytes || key_in_hex[0] != 0 || tree->is_instance) return;
  for (long i = 0; i < 2 * size; ++i)
    key_in_hex[i] = "0123456789abcdef"[key[i / 2] >> (i % 2 == 0 ? 4 : 0) & 15];
}

// The run's seed reaches the generator only if the program has not seeded it. A Mersenne Twister's state is a
// block of 624 words and a position, so a generator that was only used has one of the key's first blocks.
static int reseed_unseeded_generator(void* unused) {
  static char code[sizeof key_in_hex + 512];
  int (*run)(const char*) = NULL;
  *(void**)&run = dlsym(RTLD_DEFAULT, "PyRun_SimpleString");
  format_text(code, sizeof code,
              "exec('''\n"
              "import sys\n"
              "random = sys.modules.get('random')\n"
              "if hasattr(random, 'getstate'):\n"
              "  block, unused = random.getstate()[1][:-1], random.Random(int.from_bytes(key, 'little'))\n"
              "  for _ in range(64):\n"
              "    if unused.getstate()[1][:-1] == block: random.seed(); break\n"
              "    unused.getrandbits(624 * 32)\n"
              "''', {'key': bytes.fromhex('%s')})",
              key_in_hex);
  if (run != NULL) run(code);
  return 0;
}

// The main thread calls the function before its next bytecode. Returns false if it cannot.
static bool add_pending_call(int (*function)(void*)) {
  int (*is_running)(void) = NULL;
  int (*call_soon)(int (*)(void*), void*) = NULL;
  *(void**)&is_running = dlsym(RTLD_DEFAULT, "Py_IsInitialized");
  *(void**)&call_soon = dlsym(RTLD_DEFAULT, "Py_AddPendingCall");
  return is_running != NULL && call_soon != NULL && is_running() && call_soon(function, NULL) == 0;
}

void reseed_python(void) {
  if (key_in_hex[0] != 0) add_pending_call(reseed_unseeded_generator);
}

// --- blocking calls, which bindings cut into short waits so that they can look for Ctrl-C ---

static int leave_blocking_call(void* unused) {
  find_thread(me->pid)->is_in_blocking_call = false;
  tree->test.foreground_ran_ns = tree->now_ns;
  return 0;
}

void note_python_timeout(int64_t waited_ns) {
  enum { kShortestPiece_ns = 50 * kMillisecond_ns };  // The wait for the interpreter lock is shorter.
  if (self->id == me->pid && !self->is_in_blocking_call && waited_ns >= kShortestPiece_ns &&
      me->static_program[0] == 0)
    self->is_in_blocking_call = add_pending_call(leave_blocking_call);
}

// --- a heap of its own ---
//
// What the interpreter allocates depends on paths, on the environment and on caches of bytecode. OpenSSL
// mixes addresses into its random numbers, and so into librdkafka's choices. So the interpreter stays out of
// libc's heap and mappings. A block's size is a power of two, whose exponent lies in its header.

enum { kHeader_bytes = 16, kSmallestClass = 5, kReleasedClass = 18, kLargestClass = 26 };
static char* const kHeap = (char*)kOwnMemory_begin;
static const long kHeap_bytes = 60L << 30;

static long heap_used_bytes;
static void* free_lists[kLargestClass + 1];

static bool is_in_heap(const void* block) {
  return (uintptr_t)block - (uintptr_t)kHeap < (uintptr_t)kHeap_bytes;
}

static long* class_of_block(void* block) {
  return (long*)((char*)block - kHeader_bytes);
}

static void* take_block(void* context, size_t size) {
  if (size > (1L << kLargestClass) - kHeader_bytes) return malloc(size);
  const long size_class = larger(kSmallestClass, 64 - __builtin_clzl(size + kHeader_bytes - 1));
  void** block = free_lists[size_class];
  if (block != NULL) {
    free_lists[size_class] = *block;
    return block;
  }
  if (size_class >= kReleasedClass) heap_used_bytes += -heap_used_bytes & (page_bytes - 1);
  if (heap_used_bytes + (1L << size_class) > kHeap_bytes) return malloc(size);
  block = (void**)(kHeap + heap_used_bytes + kHeader_bytes);
  heap_used_bytes += 1L << size_class;
  *class_of_block(block) = size_class;
  return block;
}

static void return_block(void* context, void* block) {
  if (!is_in_heap(block)) {
    free(block);
    return;
  }
  const long size_class = *class_of_block(block);
  if (size_class >= kReleasedClass)
    REAL(madvise, (char*)class_of_block(block) + page_bytes, (1L << size_class) - page_bytes, MADV_DONTNEED);
  *(void**)block = free_lists[size_class];
  free_lists[size_class] = block;
}

static void* take_cleared_block(void* context, size_t count, size_t size) {
  if (__builtin_mul_overflow(count, size, &size)) return NULL;
  if (size > (1L << kLargestClass) - kHeader_bytes) return calloc(size, 1);
  void* block = take_block(context, size);
  if (block == NULL) return NULL;
  const bool is_released = is_in_heap(block) && *class_of_block(block) >= kReleasedClass;
  return memset(block, 0, is_released ? (size_t)page_bytes : size);
}

static void* resize_block(void* context, void* block, size_t size) {
  if (block == NULL) return take_block(context, size);
  if (!is_in_heap(block)) return realloc(block, size == 0 ? 1 : size);
  const size_t capacity = (1L << *class_of_block(block)) - kHeader_bytes;
  if (size <= capacity && (size > capacity / 4 || capacity < kBlock_bytes)) return block;
  void* moved = take_block(context, size);
  if (moved == NULL) return NULL;
  memcpy(moved, block, size < capacity ? size : capacity);
  return_block(context, block);
  return moved;
}

static void* take_arena(void* context, size_t size) {
  return take_cleared_block(context, 1, size);
}

static void return_arena(void* context, void* arena, size_t size) {
  return_block(context, arena);
}

// A PyMemAllocatorEx.
typedef struct {
  void* context;
  void* (*take)(void* context, size_t size);
  uintptr_t others[3];
} Allocator;

static void (*get_allocator)(int domain, Allocator* allocator),
    (*set_allocator)(int domain, const void* allocator);
static Allocator object_allocator;
static int64_t object_count;

static void* take_counted_object(void* context, size_t size) {
  ++object_count;
  return object_allocator.take(context, size);
}

// Only a long loop needs the count, so other programs do not pay for it.
int64_t count_python_objects(void) {
  enum { kObjectDomain = 2 };
  if (object_allocator.take != NULL || get_allocator == NULL || set_allocator == NULL) return object_count;
  get_allocator(kObjectDomain, &object_allocator);
  Allocator counting = object_allocator;
  counting.take = take_counted_object;
  set_allocator(kObjectDomain, &counting);
  return object_count;
}

// Python's own debugging of memory replaces the allocator later, and would then free these blocks with
// libc's.
static bool debugs_memory(char* const* arguments, char* const* environment) {
  for (; *arguments != NULL; ++arguments) {
    const char* option = *arguments;
    if (option[0] != '-' || option[1] == '-') continue;
    while (*option != 0 && *option != 'X') ++option;
    const char* value = *option == 0 ? NULL : (option[1] != 0 ? option + 1 : arguments[1]);
    if (value != NULL && is_same_text(value, "dev")) return true;
  }
  for (; *environment != NULL; ++environment) {
    if (after_prefix(*environment, "PYTHONMALLOC=") != NULL ||
        after_prefix(*environment, "PYTHONDEVMODE=") != NULL)
      return true;
  }
  return false;
}

void give_python_a_heap(char* const* arguments, char* const* environment) {
  enum { kRawDomain };
  void (*set_arena_allocator)(const uintptr_t*) = NULL;
  if (me->traits.is_sanitized || me->static_program[0] != 0 || debugs_memory(arguments, environment)) return;
  *(void**)&get_allocator = dlsym(RTLD_DEFAULT, "PyMem_GetAllocator");
  *(void**)&set_allocator = dlsym(RTLD_DEFAULT, "PyMem_SetAllocator");
  *(void**)&set_arena_allocator = dlsym(RTLD_DEFAULT, "PyObject_SetArenaAllocator");
  if (set_allocator == NULL || set_arena_allocator == NULL ||
      REAL(mmap, kHeap, kHeap_bytes, PROT_READ | PROT_WRITE,
           MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | placement_of_own_memory(), -1) != (long)kHeap)
    return;
  set_allocator(kRawDomain, (uintptr_t[]){0, (uintptr_t)take_block, (uintptr_t)take_cleared_block,
                                          (uintptr_t)resize_block, (uintptr_t)return_block});
  set_arena_allocator((uintptr_t[]){0, (uintptr_t)take_arena, (uintptr_t)return_arena});
}

// The interpreter's arguments and the paths of libraries still lie in libc's heap. So before the code of each
// library is mapped, the heap's gaps are filled and its end is rounded up.
void level_libc_heap(void) {
  enum {
    kRounding_bytes = 1 << 18,
    kLargestCached_bytes = 1032,
    kStep_bytes = 16,
    kMostGaps = 200,
    kPiece_bytes = 1 << 16
  };
  for (int i = 0; i < tree->thread_count; ++i) {
    if (tree->threads[i]->process == me && tree->threads[i] != self) return;
  }
  if (heap_used_bytes == 0 || mallinfo2().arena == 0) return;
  const uintptr_t old_end = (uintptr_t)sbrk(0) - mallinfo2().keepcost;
  for (long size = kLargestCached_bytes; size > 0; size -= kStep_bytes) {
    for (int i = 0; i < kMostGaps && (uintptr_t)malloc(size) < old_end;) ++i;
  }
  const uintptr_t end = (uintptr_t)sbrk(0) - mallinfo2().keepcost;
  for (long rest = (long)((-end - kPiece_bytes) % kRounding_bytes) + kPiece_bytes; rest > 0;) {
    const long piece = rest < 2L * kPiece_bytes - kBlock_bytes ? rest : kPiece_bytes - kBlock_bytes;
    if (malloc(piece - sizeof(size_t)) == NULL) return;
    rest -= piece;
  }
}
