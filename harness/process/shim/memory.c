// The memory of the tree, and the memory that the program's processes share.
#include <sys/mman.h>
#include <sys/shm.h>

#include "descriptors.h"

enum { kHeap_mib = 1024, kSmallestClass = 8, kReadWrite = PROT_READ | PROT_WRITE };
static const long kHeap_offset = (sizeof(Tree) / kBlock_bytes + 1) * kBlock_bytes;
static const long kTree_bytes = (sizeof(Tree) / kBlock_bytes + 1) * kBlock_bytes + ((long)kHeap_mib << 20);

// --- the tree ---

static bool map_at_tree(int flags, int descriptor) {
  return REAL(mmap, tree, kTree_bytes, kReadWrite, flags | MAP_NORESERVE, descriptor) == (long)tree;
}

bool map_tree(void) {
  static const char kComplaint[] = "The simulation cannot reserve its memory. Lift the limit of ulimit -v.\n";
  const bool joins = REAL(fcntl, kTreeDescriptor, F_GETFD) >= 0;
  if (map_at_tree(placement_of_own_memory() | (joins ? MAP_SHARED : MAP_PRIVATE | MAP_ANONYMOUS),
                  joins ? kTreeDescriptor : -1))
    return joins;
  REAL(write, 2, kComplaint, sizeof kComplaint - 1);
  for (;;) REAL(exit_group, 126);
}

static void copy_to_file(int file, const void* begin, const void* end) {
  const long offset = (const char*)begin - (const char*)tree;
  const long size = (const char*)end - (const char*)begin;
  if (REAL(pwrite64, file, begin, size, offset) != size)
    give_up(problem_machine, 0, "the processes of a service get no memory to share");
}

static void move_descriptor(long from, int to) {
  REAL(dup3, from, to);
  REAL(close, from);
}

int copy_tree(void) {
  const int file = (int)REAL(memfd_create, "tree");
  REAL(ftruncate, file, kTree_bytes);
  const Thread* slots_end = tree->thread_slots;
  for (int i = 0; i < tree->thread_count; ++i) {
    if (tree->threads[i] >= slots_end) slots_end = tree->threads[i] + 1;
  }
  copy_to_file(file, tree, slots_end);
  copy_to_file(file, tree->watches, tree->watches + tree->watch_count);
  copy_to_file(file, tree->objects, tree->objects + tree->object_count);
  copy_to_file(file, tree->processes, tree->processes + tree->process_count);
  copy_to_file(file, (char*)tree + kHeap_offset, (char*)tree + kHeap_offset + tree->heap_bytes);
  return file;
}

void join_tree(int copy) {
  REAL(dup3, copy, kTreeDescriptor);
  map_at_tree(MAP_SHARED | MAP_FIXED, kTreeDescriptor);
}

void share_tree(void) {
  if (tree->is_shared) return;
  tree->is_shared = true;
  int courier[2] = {-1, -1};
  REAL(socketpair, AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0, courier);
  move_descriptor(courier[0], kCourierIn);
  move_descriptor(courier[1], kCourierOut);
  const int copy = copy_tree();
  join_tree(copy);
  REAL(close, copy);
}

void unshare_tree(void) {
  if (!tree->is_shared) return;
  tree->is_shared = false;
  map_at_tree(MAP_PRIVATE | MAP_FIXED, kTreeDescriptor);
  REAL(close_range, kTreeDescriptor, kCourierOut);
}

// --- its heap, in which the size of each block is a power of two ---

static int class_of(long size) {
  int size_class = kSmallestClass;
  while (1L << size_class < size) ++size_class;
  return size_class;
}

void* allocate(long size) {
  const int size_class = class_of(size);
  void** block = size_class < kBlockClasses ? tree->free_blocks[size_class] : NULL;
  if (block != NULL) {
    tree->free_blocks[size_class] = *block;
    return block;
  }
  block = (void**)((char*)tree + kHeap_offset + tree->heap_bytes);
  tree->heap_bytes += 1L << size_class;
  if (tree->heap_bytes >> 20 >= kHeap_mib) give_up(problem_limit, kHeap_mib, "MiB for unread input");
  return block;
}

void deallocate(void* block, long size) {
  *(void**)block = tree->free_blocks[class_of(size)];
  tree->free_blocks[class_of(size)] = block;
}

char* extend_buffer(Buffer* buffer, long size) {
  const long used = buffer->end - buffer->begin;
  if (used == 0) buffer->begin = buffer->end = 0;
  if (buffer->end + size > buffer->capacity) {
    const long capacity = 1L << class_of(used + used / 2 + size);
    char* bytes = allocate(capacity);
    if (used > 0) memcpy(bytes, buffer->bytes + buffer->begin, used);
    free_buffer(buffer);
    *buffer = (Buffer){bytes, 0, used, capacity};
  }
  buffer->end += size;
  return buffer->bytes + buffer->end - size;
}

void free_buffer(Buffer* buffer) {
  if (buffer->bytes != NULL) deallocate(buffer->bytes, buffer->capacity);
  *buffer = (Buffer){0};
}

// --- mappings ---

// Instances must not share memory through their snapshot.
long on_mmap(Call* call) {
  const bool is_anonymous = (call->a[3].i & MAP_ANONYMOUS) != 0;
  if (!is_anonymous && (call->a[2].i & PROT_EXEC) != 0) level_libc_heap();
  const Object* file = is_anonymous ? NULL : object_of(call->a[4].i);
  const bool may_change = is_anonymous || (call->a[2].i & PROT_WRITE) != 0 ||
                          (file != NULL && file->kind == kind_file && file->place >= place_scratch);
  if ((call->a[3].i & MAP_SHARED) != 0 && may_change) {
    become_instance();
    tree->resists_freezing = tree->resists_freezing || is_anonymous;
  }
  // On tmpfs a write through the mapping need not change any time, by which a file is restored.
  if ((call->a[3].i & MAP_SHARED) != 0 && (call->a[2].i & PROT_WRITE) != 0 && file != NULL &&
      file->kind == kind_file && file->place == place_folder)
    stamp_file(call->a[4].i, NULL, false);
  return pass(call);
}

// A detached thread of musl unmaps its own stack, on which this handler runs.
long on_munmap(Call* call) {
  return (uintptr_t)call - (uintptr_t)call->a[0].p < (uintptr_t)call->a[1].n ? 0 : pass(call);
}

// V8's heap must be part of the snapshot.
long on_madvise(Call* call) {
  if (call->a[2].i == MADV_WIPEONFORK) note_wiped_range(call->a[0].p, call->a[1].n);
  return call->a[2].i == MADV_DONTFORK ? 0 : pass(call);
}

// --- System V's segments. Real ones would outlive a kill, so each is a file of the run. ---

static long segment_addresses[kMaxSegments];

static const char* file_of(const Segment* segment) {
  static char path[kShimPath_bytes + 64];
  return format_text(path, sizeof path, "%s/" WT_SHARED_MEMORY_FOLDER "/.segment-%d", tree->paths.folder,
                     (long)segment->id);
}

static uint64_t bit_of_segment(const Segment* segment) {
  return (uint64_t)1 << (segment - tree->segments);
}

static Segment* find_segment(int id) {
  for (Segment* segment = tree->segments; segment < tree->segments + kMaxSegments; ++segment) {
    if (segment->id == id) return segment;
  }
  return NULL;
}

static int attachments_of(const Segment* segment) {
  int count = 0;
  FOR_PROCESSES(process) count += (process->segments & bit_of_segment(segment)) != 0;
  return count;
}

static void remove_unused_segments(void) {
  for (Segment* segment = tree->segments; segment < tree->segments + kMaxSegments; ++segment) {
    if (!segment->is_removed || attachments_of(segment) > 0) continue;
    REAL(unlinkat, AT_FDCWD, file_of(segment));
    *segment = (Segment){0};
  }
}

void detach_segments(Process* process) {
  process->segments = 0;
  remove_unused_segments();
}

long on_shmget(Call* call) {
  const int key = call->a[0].i, flags = call->a[2].i;
  const long size = call->a[1].n;
  become_instance();
  tree->resists_freezing = true;
  for (const Segment* old = tree->segments; key != IPC_PRIVATE && old < tree->segments + kMaxSegments;
       ++old) {
    if (old->key != key) continue;
    if ((flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0) return -EEXIST;
    return size > old->size ? -EINVAL : old->id;
  }
  if (key != IPC_PRIVATE && (flags & IPC_CREAT) == 0) return -ENOENT;
  if (size <= 0) return -EINVAL;
  Segment* segment = find_segment(0);
  if (segment == NULL) give_up(problem_limit, kMaxSegments, "segments of shared memory");
  *segment = (Segment){tree->setup.pid + tree->last_segment++, key, flags & 0777, me->pid, size, false};
  const long file = REAL(openat, AT_FDCWD, file_of(segment), O_RDWR | O_CREAT | O_TRUNC, 0600);
  REAL(ftruncate, file, size);
  REAL(close, file);
  return segment->id;
}

long on_shmat(Call* call) {
  const Segment* segment = call->a[0].i == 0 ? NULL : find_segment(call->a[0].i);
  if (segment == NULL) return -EINVAL;
  if ((me->segments & bit_of_segment(segment)) != 0)
    give_up(problem_operation, segment->id, "a second attachment of the segment");
  const long file = REAL(openat, AT_FDCWD, file_of(segment), O_RDWR);
  const long address =
      REAL(mmap, call->a[1].p, segment->size, (call->a[2].i & SHM_RDONLY) != 0 ? PROT_READ : kReadWrite,
           MAP_SHARED | (call->a[1].p != NULL ? MAP_FIXED_NOREPLACE : 0), file);
  REAL(close, file);
  if (address < 0) return -EINVAL;
  me->segments |= bit_of_segment(segment);
  return segment_addresses[segment - tree->segments] = address;
}

long on_shmdt(Call* call) {
  for (const Segment* segment = tree->segments; segment < tree->segments + kMaxSegments; ++segment) {
    if ((me->segments & bit_of_segment(segment)) == 0 ||
        segment_addresses[segment - tree->segments] != call->a[0].n)
      continue;
    REAL(munmap, call->a[0].p, segment->size);
    me->segments &= ~bit_of_segment(segment);
    remove_unused_segments();
    return 0;
  }
  return -EINVAL;
}

long on_shmctl(Call* call) {
  Segment* segment = call->a[0].i == 0 ? NULL : find_segment(call->a[0].i);
  const int command = call->a[1].i;
  if (command != IPC_RMID && command != IPC_STAT) give_up(problem_operation, command, "the shmctl command");
  if (segment == NULL) return -EINVAL;
  if (command == IPC_STAT) {
    *(struct shmid_ds*)call->a[2].p = (struct shmid_ds){
        .shm_perm = {segment->key, me->user, me->user_group, me->user, me->user_group, .mode = segment->mode},
        .shm_segsz = segment->size,
        .shm_cpid = segment->creator,
        .shm_nattch = attachments_of(segment)};
    return 0;
  }
  segment->is_removed = true;
  segment->key = IPC_PRIVATE;
  remove_unused_segments();
  return 0;
}
