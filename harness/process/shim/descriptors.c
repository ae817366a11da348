// The table of descriptors, and the calls that create, copy and close them.
#include "descriptors.h"

#include <linux/close_range.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>

enum { kSmallestBuffer_bytes = 1 << 16, kLargestBuffer_mib = 256 };

Object objects[kShimChannel];
int object_count;
static Object* by_descriptor[kShimChannel];

Object* object_of(int descriptor) {
  return descriptor >= 0 && descriptor < kShimChannel ? by_descriptor[descriptor] : NULL;
}

Object* new_object(enum Kind kind, int flags) {
  int index = 0;
  while (index < object_count && objects[index].kind != kind_free) ++index;
  if (index == COUNT_OF(objects)) give_up(problem_limit, index, "descriptors");
  if (index == object_count) ++object_count;
  const Buffer reused = {objects[index].input.bytes, 0, 0, objects[index].input.capacity};
  objects[index] = (Object){.kind = kind, .flags = flags, .edges = 1, .input = reused};
  return &objects[index];
}

void mark_changed(Object* object) {
  ++object->edges;
  wake_io_waiters();
}

void release_object(Object* object) {
  if (object == NULL || --object->references > 0) return;
  if (object->kind == kind_tcp) close_socket(object);
  if (object->peer != NULL) {
    object->peer->peer = NULL;
    object->peer->input_ended = object->peer->output_ended = true;
    mark_changed(object->peer);
  }
  forget_watches(object);
  object->kind = kind_free;
}

long attach_object(long descriptor, Object* object) {
  if (descriptor >= kShimChannel || descriptor == -EMFILE)
    give_up(problem_limit, kShimChannel, "descriptors");
  if (descriptor < 0) return descriptor;
  if (object != NULL) ++object->references;
  release_object(by_descriptor[descriptor]);
  by_descriptor[descriptor] = object;
  return descriptor;
}

int open_object(Object* object, int flags) {
  object->flags |= flags & O_NONBLOCK;
  return (int)attach_object(REAL(open, "/dev/null", O_RDWR | (flags & O_CLOEXEC)), object);
}

char* extend_buffer(Buffer* buffer, long size) {
  const long used = buffer->end - buffer->begin;
  if (buffer->begin >= used) {
    if (used > 0) memcpy(buffer->bytes, buffer->bytes + buffer->begin, used);
    buffer->begin = 0;
    buffer->end = used;
  }
  if (buffer->end + size > buffer->capacity) {
    const long capacity = (2 * (buffer->end + size) / kSmallestBuffer_bytes + 1) * kSmallestBuffer_bytes;
    const long address =
        buffer->bytes == NULL
            ? REAL(mmap, NULL, capacity, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1)
            : REAL(mremap, buffer->bytes, buffer->capacity, capacity, MREMAP_MAYMOVE);
    if (address < 0 || used >> 20 >= kLargestBuffer_mib)
      give_up(problem_limit, kLargestBuffer_mib, "MiB of unread input on a connection");
    buffer->bytes = (char*)address;
    buffer->capacity = capacity;
  }
  buffer->end += size;
  return buffer->bytes + buffer->end - size;
}

static long close_descriptor(int descriptor) {
  if (object_of(descriptor) == NULL) return -EBADF;
  attach_object(descriptor, NULL);
  return REAL(close, descriptor);
}

long on_close(Call* call) {
  self->spun_ns = 0;  // A daemon closes every possible descriptor, which is no spinning.
  return close_descriptor(call->a[0].i);
}

long on_close_range(Call* call) {
  for (long i = (unsigned)call->a[0].i; i <= smaller((unsigned)call->a[1].i, kShimChannel - 1); ++i) {
    if ((call->a[2].i & CLOSE_RANGE_CLOEXEC) != 0) {
      REAL(fcntl, i, F_SETFD, FD_CLOEXEC);
    } else {
      close_descriptor((int)i);
    }
  }
  return 0;
}

long on_dup(Call* call) {
  Object* object = object_of(call->a[0].i);
  if (object == NULL ||
      (call->number != SYS_dup && call->a[1].i >= kShimChannel && call->number != SYS_fcntl))
    return -EBADF;
  return attach_object(pass(call), object);
}

long on_fcntl(Call* call) {
  Object* object = object_of(call->a[0].i);
  const int command = call->a[1].i;
  if (object == NULL) return -EBADF;
  if (command == F_DUPFD || command == F_DUPFD_CLOEXEC) return on_dup(call);
  if (command == F_SETLKW || command == F_OFD_SETLKW) return on_lock(call);
  if (object->kind == kind_file || (command != F_GETFL && command != F_SETFL)) return pass(call);
  if (command == F_GETFL) return object->flags;
  object->flags = (object->flags & ~O_NONBLOCK) | (call->a[2].i & O_NONBLOCK);
  return 0;
}

long on_ioctl(Call* call) {
  Object* object = object_of(call->a[0].i);
  const int request = call->a[1].i;
  int* value = call->a[2].p;
  if (object == NULL) return -EBADF;
  if (object->kind == kind_file || request == FIOCLEX || request == FIONCLEX) return pass(call);
  if (request == FIONBIO) {
    object->flags = (object->flags & ~O_NONBLOCK) | (*value != 0 ? O_NONBLOCK : 0);
  } else if (request == FIONREAD) {
    *value = (int)(object->input.end - object->input.begin);
  } else {
    return object->kind >= kind_unix ? describe_interface(request, value) : -ENOTTY;
  }
  return 0;
}

static long open_pair(enum Kind kind, int flags, int* descriptors) {
  Object* first = new_object(kind, kind == kind_pipe ? O_RDONLY : O_RDWR);
  first->peer = new_object(kind, kind == kind_pipe ? O_WRONLY : O_RDWR);
  first->peer->peer = first;
  descriptors[0] = open_object(first, flags);
  descriptors[1] = open_object(first->peer, flags);
  return 0;
}

long on_pipe(Call* call) {
  return open_pair(kind_pipe, call->number == SYS_pipe2 ? call->a[1].i : 0, call->a[0].p);
}

long on_socketpair(Call* call) {
  const int type = call->a[1].i & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (type != SOCK_STREAM) give_up(problem_operation, type, "a socket pair of the type");
  return open_pair(kind_unix, call->a[1].i, call->a[3].p);
}

long on_eventfd(Call* call) {
  const int flags = call->number == SYS_eventfd2 ? call->a[1].i : 0;
  Object* counter = new_object(kind_counter, O_RDWR);
  counter->value = (unsigned)call->a[0].i;
  counter->is_semaphore = (flags & EFD_SEMAPHORE) != 0;
  return open_object(counter, flags);
}

long on_signalfd(Call* call) {
  const bool is_new = call->a[0].i == -1;
  Object* object = is_new ? new_object(kind_signals, O_RDONLY) : object_of(call->a[0].i);
  if (object == NULL || object->kind != kind_signals) return -EINVAL;
  object->value = *(const uint64_t*)call->a[1].p;
  return is_new ? open_object(object, call->a[3].i) : call->a[0].i;
}
