// Sockets. The machine has only loopback, and each TCP connection of a service is a link through the
// supervisor.
#include <linux/netlink.h>
#include <netinet/in.h>
#include <poll.h>

#include "descriptors.h"

enum { kFirstClientPort = 50000, kClientPorts = 15000 };
// These are about what Linux takes by default from a writer whose peer does not read.
enum { kTcpCapacity_bytes = 2560 << 10, kUnixCapacity_bytes = 208 << 10 };

Object* socket_of(const Call* call) {
  Object* object = object_of(call->a[0].i);
  return object != NULL && object->kind >= kind_unix ? object : NULL;
}

long no_socket(const Call* call) {
  return object_of(call->a[0].i) == NULL ? -EBADF : -ENOTSOCK;
}

Object* new_socket(enum Kind kind, int type) {
  Object* socket = new_object(kind, O_RDWR);
  socket->type = type;
  socket->capacity_bytes = kind == kind_tcp ? kTcpCapacity_bytes : kUnixCapacity_bytes;
  socket->peer_user = me->effective_user;
  socket->serial = ++tree->last_serial;
  return socket;
}

// --- links ---

Object* new_incoming(Object* listener) {
  Object* socket = new_socket(listener->kind, listener->type);
  socket->listener = listener;
  socket->is_connected = true;
  socket->options = listener->options;
  socket->capacity_bytes = listener->capacity_bytes;
  socket->port = listener->port;
  socket->is_ipv6 = listener->is_ipv6;
  socket->address = listener->address == INADDR_ANY ? INADDR_LOOPBACK : listener->address;
  socket->peer_address = INADDR_LOOPBACK;
  memcpy(socket->name, listener->name, sizeof socket->name);
  mark_changed(listener);
  return socket;
}

// With SO_REUSEPORT, the seed chooses among the listeners.
static void add_incoming(const struct ShimIncoming* incoming) {
  Object* listener = NULL;
  uint64_t listeners = 0;
  FOR_OBJECTS(object) {
    if (object->kind == kind_free || !object->is_listening || object->port != incoming->port) continue;
    if (++listeners == 1 || next_random(&tree->schedule_random) % listeners == 0) listener = object;
  }
  if (listener == NULL) {
    POST(ShimClose, incoming->link, true);
    return;
  }
  Object* socket = new_incoming(listener);
  socket->link = incoming->link;
  socket->is_between_instances = true;
  socket->peer_port =
      (int)(kFirstClientPort + (incoming->link - 1) % kClientPorts);  // The other end is the previous link.
}

// The struct of each of these messages begins with its link.
void on_link_message(const Message* message) {
  const enum ShimKind kind = message->header.kind;
  const long size = message->header.payload_bytes;
  if (kind == kShimIncoming) add_incoming(&message->ShimIncoming);
  FOR_OBJECTS(socket) {
    if (socket->kind == kind_free || socket->link != message->ShimData.link) continue;
    if (size > 0) receive_bytes(extend_buffer(&socket->input, size), size);
    if (kind == kShimConsumed) socket->sent_bytes -= message->ShimConsumed.bytes;
    if (kind == kShimClose) {
      if (!socket->input_ended) socket->error = ECONNRESET;
      socket->output_ended = true;
    }
    if (kind == kShimClose || kind == kShimShutdown) socket->input_ended = true;
    mark_changed(socket);
    return;
  }
  receive_bytes(NULL, size);
}

Object* next_incoming(const Object* listener) {
  Object* oldest = NULL;
  FOR_OBJECTS(socket) {
    if (socket->kind == kind_free || socket->listener != listener) continue;
    if (oldest == NULL || socket->serial < oldest->serial) oldest = socket;
  }
  return oldest;
}

void close_socket(Object* socket) {
  const bool is_abort = socket->listener != NULL || option_of(socket, SOL_SOCKET, SO_LINGER, -1) == 0;
  if (socket->link != 0) POST(ShimClose, socket->link, is_abort);
  if (is_test() && socket->kind == kind_tcp) close_on_loopback(socket, is_abort);
  if (!is_test() && socket->is_bound && socket->port != 0 && socket->kind != kind_udp)
    POST(ShimUnbind, socket->port);
  while (socket->is_listening && next_incoming(socket) != NULL) release_object(next_incoming(socket));
}

bool connect_link(Object* socket, int port, const char* name) {
  become_instance();
  post_text(kShimConnect, &(struct ShimConnect){port, is_test() && was_given_out(port)}, name);
  const struct ShimConnected response = await_resume().ShimConnected;
  socket->link = response.link;
  socket->is_between_instances = response.link >= kShimFirstInnerLink;
  socket->is_connected = response.link != 0;
  mark_changed(socket);
  return socket->is_connected;
}

bool bind_port(Object* socket, int port, const char* name) {
  if (is_test()) return socket->kind == kind_unix || bind_on_loopback(socket, port);
  become_instance();
  const bool reuses_port = name[0] != 0 || option_of(socket, SOL_SOCKET, SO_REUSEPORT, 0) != 0;
  post_text(kShimBind, &(struct ShimBind){port, reuses_port}, name);
  socket->port = (int)await_resume().ShimBound.port;
  socket->is_bound = socket->port != 0;
  return socket->is_bound;
}

// --- calls ---

long on_socket(Call* call) {
  const int family = call->a[0].i, flags = call->a[1].i, protocol = call->a[2].i;
  const int type = flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (family == AF_UNIX) {
    if (type != SOCK_STREAM && type != SOCK_DGRAM && type != SOCK_SEQPACKET) return -ESOCKTNOSUPPORT;
    return open_object(new_socket(kind_unix, type), flags);
  }
  if (family == AF_NETLINK && protocol == NETLINK_ROUTE)
    return open_object(new_socket(kind_netlink, type), flags);
  // Every resolver tries IPv6, which a kernel may lack as well.
  if (family != AF_INET && family != AF_INET6) warn(problem_ignored_argument, family, "the address family");
  if (family != AF_INET && (family != AF_INET6 || !is_test())) return -EAFNOSUPPORT;
  const bool is_tcp = type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP);
  if (is_tcp || (type == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP))) {
    Object* socket = new_socket(is_tcp ? kind_tcp : kind_udp, type);
    socket->is_ipv6 = family == AF_INET6;
    socket->address = socket->is_ipv6 ? kAnyOfBothFamilies : INADDR_ANY;
    return open_object(socket, flags);
  }
  // Go tries multipath TCP first.
  if (protocol != IPPROTO_MPTCP) warn(problem_ignored_argument, protocol, "the socket protocol");
  return -EPROTONOSUPPORT;
}

long on_connect(Call* call) {
  Object* socket = hold(socket_of(call));
  const struct sockaddr_in* address = call->a[1].p;
  if (socket == NULL) return no_socket(call);
  if (socket->kind == kind_unix) return connect_unix(socket, address, call->a[2].i);
  if (socket->kind == kind_udp && address->sin_family == AF_UNSPEC) socket->peer_port = 0;
  if (socket->kind == kind_netlink || address->sin_family == AF_UNSPEC) return 0;
  uint32_t host = 0;
  int port = 0;
  const long result = read_address(socket, address, call->a[2].i, &host, &port);
  if (result != 0) return result;
  if (socket->is_connected || socket->is_listening) return -EISCONN;
  const int error = socket->error;
  socket->error = 0;
  if (error != 0) return -error;
  socket->peer_address = without_wildcard(host, host);
  socket->peer_port = port;
  // A socket that was refused in one family may try the other.
  if (!socket->is_bound) socket->address = INADDR_ANY;
  socket->address = without_wildcard(socket->address, host);
  if (socket->kind == kind_udp && socket->port == 0 && is_test()) socket->port = take_free_port();
  if (socket->kind == kind_udp) return 0;
  if (!is_reachable(socket->peer_address, socket->peer_port)) return -ENETUNREACH;
  socket->input_ended = socket->output_ended = false;
  if (!(is_test() ? connect_on_loopback(socket) : connect_link(socket, socket->peer_port, "")))
    socket->input_ended = socket->output_ended = true;
  if (!socket->is_bound && !is_test()) socket->port = (int)(kFirstClientPort + socket->link % kClientPorts);
  if ((socket->flags & O_NONBLOCK) == 0) return socket->is_connected ? 0 : -ECONNREFUSED;
  if (!socket->is_connected) socket->error = ECONNREFUSED;
  return -EINPROGRESS;
}

long on_bind(Call* call) {
  Object* socket = hold(socket_of(call));
  const struct sockaddr_in* address = call->a[1].p;
  if (socket == NULL) return no_socket(call);
  if (socket->is_bound) return -EINVAL;
  if (socket->kind == kind_unix) return bind_unix(socket, address, call->a[2].i);
  if (socket->kind == kind_netlink) return 0;
  uint32_t host = 0;
  int port = 0;
  const long result = read_address(socket, address, call->a[2].i, &host, &port);
  if (result != 0) return result;
  if (socket->kind == kind_tcp && !is_local(host)) return -EADDRNOTAVAIL;
  socket->address = host;
  if (socket->kind == kind_tcp || is_test()) return bind_port(socket, port, "") ? 0 : -EADDRINUSE;
  socket->port = port != 0 ? port : (int)(kFirstClientPort + socket->serial % kClientPorts);
  socket->is_bound = true;
  return 0;
}

long on_listen(Call* call) {
  Object* socket = hold(socket_of(call));
  if (socket == NULL) return no_socket(call);
  if (socket->type != SOCK_STREAM && socket->type != SOCK_SEQPACKET) return -EOPNOTSUPP;
  if (socket->is_connected || (socket->kind == kind_unix && !socket->is_bound)) return -EINVAL;
  if (!socket->is_bound && !bind_port(socket, 0, "")) return -EADDRINUSE;
  // Another socket may have begun to listen on the port since the bind.
  if (is_test() && !bind_port(socket, socket->port, "")) return -EADDRINUSE;
  socket->is_listening = true;
  socket->peer_pid = me->pid;
  if (socket->port != 0 && !is_test()) POST(ShimListen, socket->port);
  return 0;
}

long on_accept(Call* call) {
  Object* listener = hold(socket_of(call));
  if (listener == NULL) return no_socket(call);
  const long result = listener->is_listening ? await_event(listener, POLLIN, 0) : -EINVAL;
  if (result != 0) return result;
  Object* socket = next_incoming(listener);
  if (socket == NULL) return -EINVAL;
  socket->listener = NULL;
  store_address(socket, true, call->a[1].p, call->a[2].p);
  return open_object(socket, call->number == SYS_accept4 ? call->a[3].i : 0);
}

long on_shutdown(Call* call) {
  Object* socket = socket_of(call);
  const int how = call->a[1].i;
  if (socket == NULL) return no_socket(call);
  if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
  if (socket->kind == kind_tcp && !socket->is_connected && !socket->is_listening) return -ENOTCONN;
  if (socket->is_listening && how != SHUT_WR) {
    close_socket(socket);
    socket->is_listening = false;
    socket->is_bound = is_test();
  }
  if (socket->link != 0 && how != SHUT_RD && !socket->output_ended) POST(ShimShutdown, socket->link);
  socket->input_ended |= how != SHUT_WR;
  socket->output_ended |= how != SHUT_RD;
  mark_changed(socket);
  if (socket->peer == NULL || socket->type == SOCK_DGRAM) return 0;
  socket->peer->input_ended |= how != SHUT_RD;
  socket->peer->output_ended |= how != SHUT_WR && socket->kind == kind_unix;
  mark_changed(socket->peer);
  return 0;
}

long on_socket_name(Call* call) {
  const Object* socket = socket_of(call);
  const bool wants_peer = call->number == SYS_getpeername;
  if (socket == NULL) return no_socket(call);
  if (wants_peer && (socket->kind == kind_udp ? socket->peer_port == 0 : !socket->is_connected))
    return -ENOTCONN;
  store_address(socket, wants_peer, call->a[1].p, call->a[2].p);
  return 0;
}
