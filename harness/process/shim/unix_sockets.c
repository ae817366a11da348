// Unix sockets. Within a tree they are plain pairs, which carry packets and descriptors too. A stream socket
// of another instance is reached through a link.
#include <linux/limits.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "descriptors.h"

enum { kMostRights = 253, kPath_offset = offsetof(struct sockaddr_un, sun_path) };

// --- names ---

// An abstract name gets an @ for each NUL.
static long read_name(const void* address, socklen_t size, char* name) {
  const struct sockaddr_un* given = address;
  if (size < kPath_offset || size > sizeof *given || given->sun_family != AF_UNIX) return -EINVAL;
  memset(name, 0, kName_bytes);
  memcpy(name, given->sun_path, size - kPath_offset);
  for (long i = (long)size - kPath_offset - 1; given->sun_path[0] == 0 && i >= 0; --i) {
    if (name[i] == 0) name[i] = '@';
  }
  return 0;
}

void store_unix_address(const char* name, void* out, socklen_t* capacity) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  const long length = smaller((long)strlen(name), sizeof address.sun_path);
  for (long i = 0; i < length; ++i)
    address.sun_path[i] = (char)(name[0] == '@' && name[i] == '@' ? 0 : name[i]);
  const socklen_t size = kPath_offset + length + (length > 0 && name[0] != '@');
  memcpy(out, &address, smaller(*capacity, smaller(size, sizeof address)));
  *capacity = size;
}

// Gives the one name that all paths to the socket's file share.
static long resolve_name(const char* name, const char** full_name) {
  *full_name = name;
  if (name[0] == '@') return 0;
  const Location location = visit(AT_FDCWD, name, 0);
  const long file = location.is_settled ? location.result : REAL(openat, AT_FDCWD, location.path, O_PATH);
  if (file < 0) return file;
  *full_name = virtual_path(target_of(link_of(file)));
  REAL(close, file);
  return 0;
}

// A test's socket is known by its file, which may get another name. A service's files are copied for each
// run.
static uint64_t key_of_name(const char* full_name) {
  struct stat status;
  const char* in_run = below(full_name, WT_RUN_FOLDER);
  const char* path = in_run != NULL && is_test()
                         ? join_text(next_buffer(), PATH_MAX, tree->paths.folder, in_run)
                         : full_name;
  if (is_test() && full_name[0] != '@') path = overlay(locate(AT_FDCWD, path), AT_FDCWD, 0).path;
  if (!is_test() || full_name[0] == '@' || REAL(newfstatat, AT_FDCWD, path, &status) != 0)
    return hash_of_text(full_name);
  return hash_of_file(&status);
}

// The latest socket has replaced the file of any earlier one.
static Object* find_bound(const char* full_name) {
  const uint64_t hash = key_of_name(full_name);
  Object* latest = NULL;
  FOR_OBJECTS(socket) {
    if (socket->kind != kind_unix || !socket->is_bound || socket->value != hash) continue;
    if (latest == NULL || socket->serial > latest->serial) latest = socket;
  }
  return latest;
}

static long create_socket_file(const char* name) {
  const Location location = visit(AT_FDCWD, name, use_change | use_link_itself | use_new_entry);
  const long result =
      location.is_settled ? location.result : REAL(mknodat, AT_FDCWD, location.path, S_IFSOCK | 0777);
  if (result != 0) return result == -EEXIST ? -EADDRINUSE : result;
  if (location.place == place_outside) note_real_change(AT_FDCWD, name, true);
  if (has_virtual_times(location.place)) stamp_parent(AT_FDCWD, location.path);
  return 0;
}

long bind_unix(Object* socket, const void* address, socklen_t size) {
  char name[kName_bytes];
  const char* full_name = NULL;
  become_instance();
  long result = read_name(address, size, name);
  if (result == 0 && name[0] == 0) format_text(name, sizeof name, "@%d", 10000 + tree->last_serial % 90000);
  if (result == 0)
    result = name[0] != '@' ? create_socket_file(name) : (find_bound(name) != NULL ? -EADDRINUSE : 0);
  if (result == 0) result = resolve_name(name, &full_name);
  if (result != 0) return result;
  memcpy(socket->name, name, sizeof name);
  socket->value = key_of_name(full_name);
  socket->serial = ++tree->last_serial;
  if (socket->type == SOCK_STREAM) bind_port(socket, 0, full_name);
  socket->is_bound = true;
  return 0;
}

// libc tries the sockets of some daemons, and does without them.
static bool is_of_optional_daemon(const char* name) {
  return after_prefix(name, "/var/run/nscd/") != NULL || after_prefix(name, "/run/systemd/") != NULL ||
         after_prefix(name, "/dev/log") != NULL;
}

long connect_unix(Object* socket, const void* address, socklen_t size) {
  char name[kName_bytes];
  const char* full_name = NULL;
  if (socket->is_connected && socket->type != SOCK_DGRAM) return -EISCONN;
  long result = read_name(address, size, name);
  if (result == 0) result = is_of_optional_daemon(name) ? -ENOENT : resolve_name(name, &full_name);
  if (result == -ENOENT && is_test() && is_same_text(base_name(name), "docker.sock"))
    warn(problem_absent_docker, 0, "");
  if (result != 0) return result;
  Object* server = find_bound(full_name);
  memcpy(socket->peer_name, server != NULL ? server->name : name, sizeof name);
  if (server == NULL)
    return socket->type == SOCK_STREAM && connect_link(socket, 0, full_name) ? 0 : -ECONNREFUSED;
  if (server->type != socket->type) return -EPROTOTYPE;
  if (socket->type == SOCK_DGRAM) {
    socket->peer = server;
    socket->is_connected = true;
    return 0;
  }
  if (!server->is_listening) return -ECONNREFUSED;
  Object* other = new_incoming(server);
  join_objects(socket, other);
  memcpy(other->peer_name, socket->name, sizeof name);
  other->peer_pid = me->pid;
  socket->peer_pid = server->peer_pid;
  socket->peer_user = server->peer_user;
  mark_changed(socket);
  return 0;
}

long on_socketpair(Call* call) {
  int* descriptors = call->a[3].p;
  if (call->a[0].i != AF_UNIX) return -EOPNOTSUPP;
  for (int i = 0; i < 2; ++i) {
    descriptors[i] = (int)on_socket(call);
    if (descriptors[i] < 0 && i == 1) on_close(&(Call){.a = {{descriptors[0]}}});
    if (descriptors[i] < 0) return descriptors[i];
    object_of(descriptors[i])->peer_pid = me->pid;
  }
  join_objects(object_of(descriptors[0]), object_of(descriptors[1]));
  return 0;
}

// --- real files on their way, each of which waits in the courier with the address of its object ---

static long use_courier(bool sends, const Object** object, int* descriptor) {
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {0};
  *(struct cmsghdr*)control = (struct cmsghdr){CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
  memcpy(control + CMSG_LEN(0), descriptor, sizeof(int));
  struct iovec part = {object, sizeof(void*)};
  struct msghdr header = {
      .msg_iov = &part, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
  const long result = sends ? REAL(sendmsg, kCourierIn, &header) : REAL(recvmsg, kCourierOut, &header);
  if (result < 0)
    give_up(problem_operation, -result, "files on a Unix socket, whose passing fails with the error");
  memcpy(descriptor, control + CMSG_LEN(0), sizeof(int));
  return result;
}

static int fetch_file(const Object* wanted) {
  for (;;) {
    const Object* object = NULL;
    int descriptor = -1;
    use_courier(false, &object, &descriptor);
    if (object == wanted) return descriptor;
    use_courier(true, &object, &descriptor);
    REAL(close, descriptor);
  }
}

// --- parcels ---

static long size_of_parcel(long count) {
  return (long)(sizeof(Parcel) + count * sizeof(Object*));
}

// Returns their number, or an error.
static long collect_rights(const struct msghdr* header, int* descriptors) {
  long count = 0;
  for (size_t offset = 0; offset + sizeof(struct cmsghdr) <= header->msg_controllen;) {
    const struct cmsghdr* control = (const struct cmsghdr*)((const char*)header->msg_control + offset);
    if (control->cmsg_len < sizeof *control || control->cmsg_len > header->msg_controllen - offset)
      return -EINVAL;
    offset += CMSG_ALIGN(control->cmsg_len);
    if (control->cmsg_level != SOL_SOCKET) continue;
    if (control->cmsg_type != SCM_RIGHTS)
      give_up(problem_operation, control->cmsg_type, "the control message");
    const long more = (long)((control->cmsg_len - sizeof *control) / sizeof(int));
    if (count + more > kMostRights) return -EINVAL;
    memcpy(descriptors + count, control + 1, more * sizeof(int));
    count += more;
  }
  for (long i = 0; i < count; ++i) {
    if (object_of(descriptors[i]) == NULL) return -EBADF;
  }
  return count;
}

long add_parcel(Object* receiver, const Object* sender, const struct msghdr* header, long size) {
  int descriptors[kMostRights];
  const long count = collect_rights(header, descriptors);
  if (count < 0 || (count == 0 && receiver->type == SOCK_STREAM)) return count;
  Parcel* parcel = allocate(size_of_parcel(count));
  *parcel = (Parcel){.position = receiver->consumed_bytes + unread(receiver), .size = size, .count = count};
  memcpy(parcel->sender, sender->name, sizeof parcel->sender);
  for (long i = 0; i < count; ++i) {
    const Object* object = parcel->objects[i] = object_of(descriptors[i]);
    ++parcel->objects[i]->references;
    if (object->kind != kind_file) continue;
    become_instance();
    share_tree();
    use_courier(true, &object, &descriptors[i]);
  }
  *(receiver->parcels == NULL ? &receiver->parcels : &receiver->last_parcel->next) = parcel;
  receiver->last_parcel = parcel;
  ++receiver->parcel_count;
  return 0;
}

void open_parcel(Object* receiver, struct msghdr* header, int flags) {
  Parcel* parcel = receiver->parcels;
  receiver->parcels = parcel->next;
  --receiver->parcel_count;
  const long space = header == NULL ? 0 : (long)header->msg_controllen - (long)sizeof(struct cmsghdr);
  const long count = smaller(parcel->count, larger(0, space) / (long)sizeof(int));
  const int cloexec = (flags & MSG_CMSG_CLOEXEC) != 0 ? O_CLOEXEC : 0;
  for (long i = 0; i < parcel->count; ++i) {
    Object* object = parcel->objects[i];
    const int file = object->kind == kind_file ? fetch_file(object) : -1;
    if (i < count) {
      if (file >= 0 && cloexec != 0) REAL(fcntl, file, F_SETFD, FD_CLOEXEC);
      int* descriptors = (int*)((struct cmsghdr*)header->msg_control + 1);
      descriptors[i] = file >= 0 ? (int)attach_object(file, object) : open_object(object, cloexec);
    } else if (file >= 0) {
      REAL(close, file);
    }
    release_object(object);
  }
  if (count > 0)
    *(struct cmsghdr*)header->msg_control =
        (struct cmsghdr){CMSG_LEN(count * sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
  if (header != NULL) {
    header->msg_controllen =
        count == 0 ? 0 : smaller((long)header->msg_controllen, (long)CMSG_SPACE(count * sizeof(int)));
    if (count < parcel->count) header->msg_flags |= MSG_CTRUNC;
  }
  deallocate(parcel, size_of_parcel(parcel->count));
}

// --- packets ---

static long find_receiver(const Object* socket, const struct msghdr* header, Object** receiver) {
  char name[kName_bytes];
  const char* full_name = NULL;
  *receiver = socket->peer;
  if (socket->output_ended) return -EPIPE;
  if (header->msg_name == NULL || header->msg_namelen == 0 || socket->type != SOCK_DGRAM)
    return *receiver != NULL ? 0 : (socket->is_connected ? -ECONNREFUSED : -ENOTCONN);
  long result = read_name(header->msg_name, header->msg_namelen, name);
  if (result == 0) result = is_of_optional_daemon(name) ? -ENOENT : resolve_name(name, &full_name);
  if (result != 0) return result;
  *receiver = find_bound(full_name);
  return *receiver == NULL ? -ECONNREFUSED : ((*receiver)->type == SOCK_DGRAM ? 0 : -EPROTOTYPE);
}

long send_packet(Object* socket, const Transfer* transfer) {
  Object* receiver = NULL;
  if (transfer->size > socket->capacity_bytes) return -EMSGSIZE;
  long result = await_event(socket, POLLOUT, transfer->flags);
  if (result == 0) result = find_receiver(socket, transfer->header, &receiver);
  if (result == 0) result = add_parcel(receiver, socket, transfer->header, transfer->size);
  if (result != 0) return result;
  gather(transfer, 0, extend_buffer(&receiver->input, transfer->size), transfer->size);
  mark_changed(receiver);
  return transfer->size;
}

long receive_packet(Object* socket, const Transfer* transfer) {
  struct msghdr* header = transfer->header;
  const Parcel* parcel = socket->parcels;
  if (parcel == NULL || (transfer->flags & MSG_PEEK) != 0) header->msg_controllen = 0;
  if (parcel == NULL) return socket->input_ended ? 0 : -ENOTCONN;
  const long size = parcel->size, taken = smaller(size, transfer->size);
  scatter(transfer, 0, socket->input.bytes + socket->input.begin, taken);
  if (taken < size) header->msg_flags |= MSG_TRUNC;
  if (socket->kind == kind_udp) {
    store_ip_address(socket, parcel->sender_address, parcel->sender_port, header->msg_name,
                     &header->msg_namelen);
  } else if (socket->kind != kind_unix) {
    store_address(socket, true, header->msg_name, &header->msg_namelen);
  } else if (header->msg_name != NULL && parcel->sender[0] != 0) {
    store_unix_address(parcel->sender, header->msg_name, &header->msg_namelen);
  } else {
    header->msg_namelen = 0;
  }
  if ((transfer->flags & MSG_PEEK) == 0) {
    FOR_OBJECTS(sender) {
      if (sender->kind == kind_unix && sender->peer == socket) mark_changed(sender);
    }
    consume(socket, size);
    open_parcel(socket, header, transfer->flags);
  }
  return (transfer->flags & MSG_TRUNC) != 0 ? size : taken;
}
