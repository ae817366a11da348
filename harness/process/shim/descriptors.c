// The tables of descriptors, and the calls that create, copy and close them.
#include "descriptors.h"

#include <linux/close_range.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>

enum { kPipe_bytes = 1 << 16, kLargestPipe_bytes = 1 << 20 };

// --- objects ---

Object* object_of(int descriptor) {
  return descriptor >= 0 && descriptor < kShimChannel ? me->objects[descriptor] : NULL;
}

Object* new_object(enum Kind kind, int flags) {
  int index = 0;
  while (index < tree->object_count && tree->objects[index].kind != kind_free) ++index;
  if (index == kMaxObjects) give_up(problem_limit, index, "open files and sockets");
  if (index == tree->object_count) ++tree->object_count;
  tree->objects[index] = (Object){.kind = kind, .flags = flags, .edges = 1, .capacity_bytes = kPipe_bytes};
  return &tree->objects[index];
}

void join_objects(Object* one, Object* other) {
  one->peer = other;
  other->peer = one;
  one->is_connected = other->is_connected = true;
}

// A datagram socket's peer need not point back to it.
static void leave_peers(const Object* object) {
  FOR_OBJECTS(other) {
    if (other->kind == kind_free || other->peer != object) continue;
    other->peer = NULL;
    if (object->type != SOCK_DGRAM) other->input_ended = other->output_ended = true;
    if (object->kind == kind_unix && object->type != SOCK_DGRAM && unread(object) > 0)
      other->error = ECONNRESET;
    mark_changed(other);
  }
}

void release_object(Object* object) {
  if (object == NULL || --object->references > 0) return;
  if (object->kind >= kind_unix) close_socket(object);
  if (object->kind == kind_pipe || object->kind == kind_unix) leave_peers(object);
  while (object->parcels != NULL) open_parcel(object, NULL, 0);
  forget_watches(object);
  free_buffer(&object->input);
  free_buffer(&object->watched);
  object->kind = kind_free;
}

Object* hold(Object* object) {
  if (object == NULL) return NULL;
  ++object->references;
  return self->held_objects[self->held_objects[0] == NULL ? 0 : 1] = object;
}

void release_held(Thread* thread) {
  for (int i = 0; i < COUNT_OF(thread->held_objects); ++i) {
    release_object(thread->held_objects[i]);
    thread->held_objects[i] = NULL;
  }
}

// --- descriptors ---

void set_descriptor(Process* process, int descriptor, Object* object) {
  Object* previous = process->objects[descriptor];
  if (object != NULL) ++object->references;
  process->objects[descriptor] = object;
  release_object(previous);
}

// Only a limit that the program has lowered is an error that it would get on Linux too.
long attach_object(long descriptor, Object* object) {
  const rlim_t limit = me->descriptor_limit.rlim_cur;
  if (limit < kShimChannel && descriptor >= (long)limit) {
    REAL(close, descriptor);
    if (object->references == 0) release_object(object);
    return -EMFILE;
  }
  if (descriptor >= kShimChannel || descriptor == -EMFILE)
    give_up(problem_limit, kShimChannel, "descriptors");
  if (descriptor >= 0) set_descriptor(me, (int)descriptor, object);
  return descriptor;
}

int open_object(Object* object, int flags) {
  object->flags |= flags & O_NONBLOCK;
  return (int)attach_object(REAL(openat, AT_FDCWD, "/dev/null", O_RDWR | (flags & O_CLOEXEC)), object);
}

void report_close(int descriptor) {
  const Object* file = object_of(descriptor);
  if (file != NULL && file->is_written && file->references == 1)
    report_file_event(descriptor, "", IN_CLOSE_WRITE);
}

static long close_descriptor(int descriptor) {
  if (object_of(descriptor) == NULL) return -EBADF;
  report_close(descriptor);
  set_descriptor(me, descriptor, NULL);
  return REAL(close, descriptor);
}

long on_close(Call* call) {
  self->spun_ns = 0;  // A daemon closes every possible descriptor, which is no spinning.
  return close_descriptor(call->a[0].i);
}

long on_close_range(Call* call) {
  if ((unsigned)call->a[0].i > (unsigned)call->a[1].i) return -EINVAL;
  for (long i = (unsigned)call->a[0].i; i <= smaller((unsigned)call->a[1].i, kShimChannel - 1); ++i) {
    if ((call->a[2].i & CLOSE_RANGE_CLOEXEC) == 0) {
      close_descriptor((int)i);
    } else if (object_of((int)i) != NULL) {
      REAL(fcntl, i, F_SETFD, FD_CLOEXEC);
    }
  }
  return 0;
}

long on_dup(Call* call) {
  Object* object = object_of(call->a[0].i);
  const bool has_target = call->number == SYS_dup2 || call->number == SYS_dup3;
  if (object == NULL || (has_target && (rlim_t)call->a[1].i >= me->descriptor_limit.rlim_cur)) return -EBADF;
  if (has_target && call->a[1].i >= kShimChannel) give_up(problem_limit, kShimChannel, "descriptors");
  if (has_target && call->a[1].i != call->a[0].i) report_close(call->a[1].i);
  const long copy = pass(call);
  // PostgreSQL measures its room by calling dup() up to its limit, which a parent such as a JVM has raised.
  if (call->number == SYS_dup && (copy >= kShimChannel || copy == -EMFILE)) {
    if (copy >= 0) REAL(close, copy);
    return -EMFILE;
  }
  return attach_object(copy, object);
}

// --- controls ---

static long resize_pipe(Object* pipe, int wanted_bytes) {
  long size = kBlock_bytes;
  while (size < wanted_bytes) size *= 2;
  if (size > kLargestPipe_bytes) return -EPERM;
  Object* other = pipe->peer != NULL ? pipe->peer : pipe;
  if (size < unread(pipe) || size < unread(other)) return -EBUSY;
  mark_changed(pipe);
  mark_changed(other);
  return pipe->capacity_bytes = other->capacity_bytes = size;
}

static long name_lock_owner(Call* call) {
  struct flock* lock = call->a[2].p;
  const long result = pass(call);
  if (result != 0 || lock->l_type == F_UNLCK) return result;
  const int real_pid = lock->l_pid;
  lock->l_pid = 0;  // Linux says so of an owner in another container.
  FOR_PROCESSES(process) {
    if (process->real_pid == real_pid) lock->l_pid = process->pid;
  }
  return 0;
}

static void set_flags(Object* object, int flags) {
  const int changeable = O_NONBLOCK | O_APPEND | O_ASYNC;
  if ((flags & ~object->flags & O_ASYNC) != 0)
    warn(problem_ignored_argument, SIGIO, "O_ASYNC, which asks for the signal");
  object->flags = (object->flags & ~changeable) | (flags & changeable);
}

long on_fcntl(Call* call) {
  Object* object = object_of(call->a[0].i);
  const int command = call->a[1].i;
  if (object == NULL) return -EBADF;
  if (command == F_DUPFD || command == F_DUPFD_CLOEXEC) return on_dup(call);
  if (command == F_SETLKW || command == F_OFD_SETLKW) return on_lock(call);
  if (command == F_GETLK) return name_lock_owner(call);
  if (command == F_SETOWN || command == F_GETOWN) return 0;
  if (command == F_NOTIFY || command == F_SETLEASE) give_up(problem_operation, command, "the fcntl command");
  if (object->kind == kind_file || command == F_GETFD || command == F_SETFD) return pass(call);
  if (command == F_GETFL) return object->flags;
  if (command == F_SETFL) {
    set_flags(object, call->a[2].i);
    return 0;
  }
  if (command == F_GET_SEALS || command == F_ADD_SEALS) return -EINVAL;
  if (command != F_GETPIPE_SZ && command != F_SETPIPE_SZ)
    give_up(problem_operation, command, "the fcntl command");
  if (object->kind != kind_pipe && object->kind != kind_output) return -EBADF;
  return command == F_GETPIPE_SZ ? object->capacity_bytes : resize_pipe(object, call->a[2].i);
}

long on_ioctl(Call* call) {
  Object* object = object_of(call->a[0].i);
  const int request = call->a[1].i;
  int* value = call->a[2].p;
  if (object == NULL) return -EBADF;
  // Such a request can change a user's file through a descriptor that is only open for reading.
  if (object->kind == kind_file && object->place == place_outside && !object->is_written && has_overlay() &&
      (_IOC_DIR((unsigned)request) & _IOC_WRITE) != 0)
    return -ENOTTY;
  if (object->kind == kind_file || request == FIOCLEX || request == FIONCLEX) return pass(call);
  if (request == FIONBIO || request == FIOASYNC) {
    const int flag = request == FIONBIO ? O_NONBLOCK : O_ASYNC;
    set_flags(object, *value != 0 ? object->flags | flag : object->flags & ~flag);
  } else if (request == FIONREAD) {
    const bool is_packet = object->parcels != NULL && object->type == SOCK_DGRAM;
    *value = (int)(is_packet ? object->parcels->size : unread(object));
    if (object->kind == kind_tcp && (events_of(object) & POLLIN) == 0) *value = 0;
  } else if (request == TIOCOUTQ && object->kind >= kind_unix) {
    *value = (int)(object->capacity_bytes - room_of(object));
  } else {
    return object->kind >= kind_unix ? describe_interface(request, value) : -ENOTTY;
  }
  return 0;
}

// --- pipes, counters and signals ---

long on_pipe(Call* call) {
  const int flags = call->number == SYS_pipe2 ? call->a[1].i : 0;
  int* descriptors = call->a[0].p;
  if ((flags & O_DIRECT) != 0) give_up(problem_operation, flags, "a pipe with the flags");
  if ((flags & ~(O_CLOEXEC | O_NONBLOCK)) != 0) return -EINVAL;
  Object* reader = new_object(kind_pipe, O_RDONLY);
  if ((descriptors[0] = open_object(reader, flags)) < 0) return descriptors[0];
  join_objects(reader, new_object(kind_pipe, O_WRONLY));
  reader->serial = reader->peer->serial = ++tree->last_serial;
  if ((descriptors[1] = open_object(reader->peer, flags)) >= 0) return 0;
  close_descriptor(descriptors[0]);
  return descriptors[1];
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
  return is_new ? open_object(object, call->number == SYS_signalfd4 ? call->a[3].i : 0) : call->a[0].i;
}
