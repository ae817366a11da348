// Reading, writing and copying.
#include <limits.h>
#include <poll.h>
#include <sys/signalfd.h>
#include <sys/stat.h>

#include "descriptors.h"

// --- the arguments ---

// For recvfrom and sendto, `header` takes the address.
static Transfer transfer_of(const Call* call, struct msghdr* header) {
  const Argument* a = call->a;
  // A pointer and a size in a row have the layout of an iovec.
  Transfer transfer = {.parts = (const struct iovec*)&a[1], .count = 1, .header = header};
  if (call->number == SYS_readv || call->number == SYS_writev) {
    transfer.parts = a[1].p;
    transfer.count = a[2].i;
  } else if (call->number == SYS_recvfrom || call->number == SYS_sendto) {
    transfer.flags = a[3].i;
    header->msg_name = a[4].p;
    if (a[4].p != NULL)
      header->msg_namelen = call->number == SYS_sendto ? (socklen_t)a[5].i : *(socklen_t*)a[5].p;
  } else if (call->number == SYS_recvmsg || call->number == SYS_sendmsg) {
    header = a[1].p;
    transfer = (Transfer){a[2].i, header->msg_iov, (long)header->msg_iovlen, 0, header};
  }
  for (long i = 0; i < transfer.count; ++i) transfer.size += (long)transfer.parts[i].iov_len;
  return transfer;
}

// Returns the contiguous bytes from an offset below the transfer's size.
static struct iovec piece_at(const Transfer* transfer, long offset, long most) {
  const struct iovec* part = transfer->parts;
  for (; offset >= (long)part->iov_len; ++part) offset -= (long)part->iov_len;
  return (struct iovec){(char*)part->iov_base + offset, smaller((long)part->iov_len - offset, most)};
}

void gather(const Transfer* transfer, long offset, char* block, long size) {
  for (long done = 0; done < size;) {
    const struct iovec piece = piece_at(transfer, offset + done, size - done);
    memcpy(block + done, piece.iov_base, piece.iov_len);
    done += (long)piece.iov_len;
  }
}

void scatter(const Transfer* transfer, long offset, const char* block, long size) {
  for (long done = 0; done < size;) {
    const struct iovec piece = piece_at(transfer, offset + done, size - done);
    memcpy(piece.iov_base, block + done, piece.iov_len);
    done += (long)piece.iov_len;
  }
}

static bool is_socket_call(const Call* call) {
  const long number = call->number;
  return number == SYS_recvfrom || number == SYS_recvmsg || number == SYS_sendto || number == SYS_sendmsg;
}

static bool has_packets(const Object* object) {
  return object->kind >= kind_unix && object->type != SOCK_STREAM;
}

static long take_error(Object* object) {
  const int error = object->error;
  object->error = 0;
  return -error;
}

// --- reading ---

void consume(Object* object, long size) {
  Object* writer = object->peer;
  if (writer != NULL && (events_of(writer) & POLLOUT) == 0) mark_changed(writer);
  if (object->is_between_instances) POST(ShimConsumed, object->link, size);
  object->input.begin += size;
  object->consumed_bytes += size;
}

// A read ends behind the bytes that descriptors came with.
static long read_stream(Object* object, const Transfer* transfer, long offset, bool* has_rights) {
  if (unread(object) == 0) return object->error != 0 || object->input_ended ? take_error(object) : -ENOTCONN;
  const Parcel* parcel = object->parcels;
  long size = smaller(transfer->size - offset, unread(object));
  if (parcel != NULL) size = smaller(size, parcel->position + parcel->size - object->consumed_bytes);
  if ((transfer->flags & MSG_TRUNC) == 0)
    scatter(transfer, offset, object->input.bytes + object->input.begin, size);
  if ((transfer->flags & MSG_PEEK) != 0) return size;
  consume(object, size);
  *has_rights = parcel != NULL && parcel->position < object->consumed_bytes;
  if (*has_rights) open_parcel(object, transfer->header, transfer->flags);
  return size;
}

static long read_record(Object* object, const Transfer* transfer) {
  if (object->kind == kind_entropy) {
    if (me->traits.runtime != runtime_node) become_instance();
    const struct iovec piece = piece_at(transfer, 0, LONG_MAX);
    return fill_random(piece.iov_base, (long)piece.iov_len);
  }
  if (object->kind == kind_watcher) return read_file_events(object, transfer);
  if (object->kind == kind_signals) {
    if (transfer->size < (long)sizeof(struct signalfd_siginfo)) return -EINVAL;
    const int signal = take_signal(object->value);
    const Origin origin = me->origins[signal];
    const struct signalfd_siginfo info = {.ssi_signo = signal,
                                          .ssi_code = origin.code,
                                          .ssi_pid = origin.pid,
                                          .ssi_uid = me->user,
                                          .ssi_status = (int)origin.value,
                                          .ssi_int = (int)origin.value,
                                          .ssi_ptr = origin.value};
    scatter(transfer, 0, (const char*)&info, sizeof info);
    return sizeof info;
  }
  uint64_t* value = object->kind == kind_timer ? &object->timer.expirations : &object->value;
  const uint64_t count = object->is_semaphore ? 1 : *value;
  if (transfer->size < (long)sizeof count) return -EINVAL;
  *value -= count;
  if (*value + count == UINT64_MAX - 1) mark_changed(object);
  scatter(transfer, 0, (const char*)&count, sizeof count);
  return sizeof count;
}

static long read_object(Object* object, const Transfer* transfer) {
  if (object->is_listening || object->kind == kind_epoll)
    return object->kind == kind_tcp ? -ENOTCONN : -EINVAL;
  if ((transfer->flags & (MSG_OOB | MSG_ERRQUEUE)) != 0)
    return (transfer->flags & MSG_OOB) != 0 ? -EINVAL : -EAGAIN;
  transfer->header->msg_flags = 0;
  if (has_packets(object)) {
    const long result = await_event(object, POLLIN, transfer->flags);
    return result != 0 ? result : receive_packet(object, transfer);
  }
  const bool is_stream = object->kind == kind_pipe || object->kind >= kind_unix;
  bool has_rights = false;
  long done = 0;
  while (done < transfer->size && !has_rights) {
    long result = await_event(object, POLLIN, transfer->flags);
    if (result == 0)
      result = is_stream ? read_stream(object, transfer, done, &has_rights) : read_record(object, transfer);
    if (result < 0 && done == 0) return result;
    if (result > 0) done += result;
    if (result <= 0 || (transfer->flags & (MSG_WAITALL | MSG_PEEK)) != MSG_WAITALL) break;
  }
  if (!has_rights) transfer->header->msg_controllen = 0;
  transfer->header->msg_namelen = 0;
  return done;
}

long on_read(Call* call) {
  Object* object = hold(object_of(call->a[0].i));
  if (object != NULL && is_socket_call(call) && object->kind < kind_unix) return -ENOTSOCK;
  if (object == NULL || (object->flags & O_ACCMODE) == O_WRONLY) return -EBADF;
  if (object->kind == kind_file) {
    const long size = pass(call);
    if (size > 0 && object->place == place_outside) self->spun_ns = 0;  // Loading code is no spinning.
    if (size > 0 && object->place <= place_machine) {
      self->loop = (Loop){0};
      self->is_loading = true;
    }
    return size;
  }
  struct msghdr header = {0};
  const Transfer transfer = transfer_of(call, &header);
  const long result = read_object(object, &transfer);
  if (result >= 0 && call->number == SYS_recvfrom && call->a[5].p != NULL)
    *(socklen_t*)call->a[5].p = header.msg_namelen;
  return result;
}

// --- writing ---

// The cluster and outside peers read at once, so the buffer is empty again when the call returns.
static long send_on_link(Object* socket, const Transfer* transfer, long offset) {
  enum { kMostParts = 64 };
  struct iovec parts[kMostParts];
  const long most = smaller(smaller(transfer->size - offset, room_of(socket)), kShimMaxPayload_bytes);
  long size = 0, count = 0;
  for (; size < most && count < kMostParts; size += (long)parts[count++].iov_len)
    parts[count] = piece_at(transfer, offset + size, most - size);
  if (socket->is_between_instances) socket->sent_bytes += size;
  announce(kShimSend, &(struct ShimSend){.link = socket->link}.actor, parts, count);
  if (offset + size < transfer->size) mark_changed(socket);
  return size;
}

static long write_stream(Object* object, const Transfer* transfer, long offset) {
  if (!object->is_connected && object->kind == kind_unix) return -ENOTCONN;
  if (object->output_ended || !object->is_connected) {
    if ((transfer->flags & MSG_NOSIGNAL) == 0) raise_signal(me, self, SIGPIPE, (Origin){SI_USER, me->pid, 0});
    return -EPIPE;
  }
  if (object->link != 0) {
    if (offset == 0 && object->kind == kind_unix && transfer->header->msg_controllen > 0)
      give_up(problem_operation, SCM_RIGHTS, "on a socket to another service the control message");
    return send_on_link(object, transfer, offset);
  }
  const long size = smaller(transfer->size - offset, room_of(object));
  // TCP learns only from the reset that follows this write that the other end has closed.
  if (object->peer == NULL) {
    object->output_ended = true;
    mark_changed(object);
    return size;
  }
  if (offset == 0 && transfer->header->msg_controllen > 0) {
    const long result = add_parcel(object->peer, object, transfer->header, size);
    if (result != 0) return result;
  }
  if (self->is_of_cluster && object->kind == kind_tcp && unread(object->peer) == 0)
    delay_response(object->peer);
  gather(transfer, offset, extend_buffer(&object->peer->input, size), size);
  if (object->peer->timer.due_ns == 0) mark_changed(object->peer);
  return size;
}

static long write_ready(Object* object, const Transfer* transfer, long offset) {
  if (object->error != 0 && object->kind == kind_tcp) return take_error(object);
  if (object->kind == kind_pipe || object->kind >= kind_unix) return write_stream(object, transfer, offset);
  const struct iovec piece = piece_at(transfer, offset, kShimMaxPayload_bytes);
  if (object->kind == kind_output) {
    if (is_test()) {
      post_parts(kShimPrint, &(struct ShimPrint){(int32_t)object->value}, &piece, 1);
      tree->test.has_printed = true;
    } else {
      post_parts(kShimOutput, &(struct ShimOutput){me->pid}, &piece, 1);
    }
    flush_channel();  // A stack overflow would leave no time for it.
    return (long)piece.iov_len;
  }
  if (piece.iov_len != sizeof object->value || *(const uint64_t*)piece.iov_base == UINT64_MAX) return -EINVAL;
  object->value += *(const uint64_t*)piece.iov_base;
  mark_changed(object);
  return sizeof object->value;
}

static long write_object(Object* object, const Transfer* transfer) {
  if ((transfer->flags & MSG_OOB) != 0) give_up(problem_operation, MSG_OOB, "urgent data, with the flag");
  if (object->is_listening || object->kind == kind_epoll) return object->is_listening ? -ENOTCONN : -EINVAL;
  if (object->kind == kind_netlink) return answer_netlink(object, transfer);
  if (object->kind == kind_udp) return send_datagram(object, transfer);
  if (has_packets(object)) return send_packet(object, transfer);
  long done = 0;
  while (done < transfer->size) {
    // As in Linux, a small write to a pipe needs only its own room, although poll() waits for more.
    const bool fits = object->kind == kind_pipe && room_of(object) >= transfer->size;
    long result = fits ? 0 : await_event(object, POLLOUT, transfer->flags);
    if (result == 0) result = write_ready(object, transfer, done);
    if (result < 0) return done > 0 ? done : result;
    done += result;
    if (object->link != 0 && ((object->flags & O_NONBLOCK) != 0 || (transfer->flags & MSG_DONTWAIT) != 0))
      break;
  }
  return done;
}

long on_write(Call* call) {
  Object* object = hold(object_of(call->a[0].i));
  if (object != NULL && is_socket_call(call) && object->kind < kind_unix) return -ENOTSOCK;
  if (object == NULL || (object->flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  if (call->number == SYS_write && object->kind <= kind_pipe && call->a[1].p != NULL && call->a[2].n > 0)
    look_for_start_of_test(call->a[1].p, call->a[2].n);
  if (object->kind == kind_file || object->kind == kind_entropy) return on_file_write(call);
  struct msghdr header = {0};
  const Transfer transfer = transfer_of(call, &header);
  const long result = write_object(object, &transfer);
  if (result <= 0 || !is_test() || object->kind == kind_output) return result;
  object->kind == kind_tcp ? maybe_lose_processor() : offer_pause(site_handover);
  return result;
}

// Either call may take fewer messages than it was given.
long on_many_messages(Call* call) {
  struct mmsghdr* first = call->a[1].p;
  const bool sends = call->number == SYS_sendmmsg;
  if (call->a[2].i == 0) return 0;
  Call one = {.number = sends ? SYS_sendmsg : SYS_recvmsg, .a = {call->a[0], {.p = first}, call->a[3]}};
  const long size = sends ? on_write(&one) : on_read(&one);
  if (size < 0) return size;
  first->msg_len = size;
  return 1;
}

// --- sendfile, splice and copy_file_range ---

// Without an offset the descriptor's own position counts.
typedef struct {
  int descriptor;
  long* offset;
  Object* object;
} End;

static long position_of(const End* end) {
  return end->offset != NULL ? *end->offset : REAL(lseek, end->descriptor, 0, SEEK_CUR);
}

static bool overlap(const End* from, const End* to, long size) {
  struct stat source, target;
  if (REAL(fstat, from->descriptor, &source) != 0 || REAL(fstat, to->descriptor, &target) != 0) return false;
  const long distance = position_of(to) - position_of(from);
  return source.st_dev == target.st_dev && source.st_ino == target.st_ino &&
         larger(distance, -distance) < smaller(size, source.st_size - position_of(from));
}

// Reads without taking anything, since the other end may accept less.
static long peek_at(const End* from, char* block, long size, int flags) {
  if (from->object->kind == kind_file) return REAL(pread64, from->descriptor, block, size, position_of(from));
  if (from->object->kind != kind_pipe && from->object->kind < kind_unix) return -EINVAL;
  return read_object(from->object, &(Transfer){flags | MSG_PEEK, &(struct iovec){block, size}, 1, size,
                                               &(struct msghdr){0}});
}

static long write_to(const End* to, char* block, long size, int flags) {
  if (to->object->kind != kind_file)
    return write_object(to->object,
                        &(Transfer){flags, &(struct iovec){block, size}, 1, size, &(struct msghdr){0}});
  const long written = on_file_write(
      &(Call){.number = to->offset != NULL ? SYS_pwrite64 : SYS_write,
              .a = {{to->descriptor}, {.p = block}, {size}, {to->offset != NULL ? *to->offset : 0}}});
  if (written > 0 && to->offset != NULL) *to->offset += written;
  return written;
}

static long copy_once(const End* from, const End* to, long size, int flags) {
  const bool is_for_pipe = to->object->kind == kind_pipe;
  long result = is_for_pipe ? await_event(to->object, POLLOUT, flags) : 0;
  if (result != 0) return result;
  if (is_for_pipe) size = smaller(size, larger(1, room_of(to->object)));
  char* block = allocate(size);
  result = peek_at(from, block, size, from->object->kind == kind_pipe ? flags : 0);
  if (result > 0) result = write_to(to, block, result, is_for_pipe ? flags : 0);
  deallocate(block, size);
  if (result <= 0) return result;
  if (from->object->kind != kind_file) {
    consume(from->object, smaller(result, unread(from->object)));
  } else if (from->offset != NULL) {
    *from->offset += result;
  } else {
    REAL(lseek, from->descriptor, result, SEEK_CUR);
  }
  return result;
}

long on_copy(Call* call) {
  const Argument* a = call->a;
  const bool is_sendfile = call->number == SYS_sendfile;
  End from = is_sendfile ? (End){a[1].i, a[2].p, NULL} : (End){a[0].i, a[1].p, NULL};
  End to = is_sendfile ? (End){a[0].i, NULL, NULL} : (End){a[2].i, a[3].p, NULL};
  from.object = hold(object_of(from.descriptor));
  to.object = hold(object_of(to.descriptor));
  if (from.object == NULL || to.object == NULL) return -EBADF;
  if ((from.object->flags & O_ACCMODE) == O_WRONLY || (to.object->flags & O_ACCMODE) == O_RDONLY)
    return -EBADF;
  const enum Kind source = from.object->kind, target = to.object->kind;
  if ((from.offset != NULL && source != kind_file) || (to.offset != NULL && target != kind_file))
    return -ESPIPE;
  const bool has_pipe = source == kind_pipe || target == kind_pipe || target == kind_output;
  if (call->number == SYS_splice ? !has_pipe : source != kind_file) return -EINVAL;
  if (call->number == SYS_copy_file_range && target != kind_file) return -EINVAL;
  if (target == kind_file && (REAL(fcntl, to.descriptor, F_GETFL) & O_APPEND) != 0)
    return call->number == SYS_copy_file_range ? -EBADF : -EINVAL;
  const int flags = call->number == SYS_splice && (a[5].i & SPLICE_F_NONBLOCK) != 0 ? MSG_DONTWAIT : 0;
  const long size = a[is_sendfile ? 3 : 4].n < 0 ? LONG_MAX : a[is_sendfile ? 3 : 4].n;
  if (call->number == SYS_copy_file_range && overlap(&from, &to, size)) return -EINVAL;
  long done = 0;
  while (done < size) {
    const long result = copy_once(&from, &to, smaller(size - done, kShimMaxPayload_bytes), flags);
    if (result < 0 && done == 0) return result;
    if (result > 0) done += result;
    if (result < kShimMaxPayload_bytes) break;
  }
  return done;
}
