// The options of sockets. A link loses no packet, so most of them are only remembered.
#include <netinet/in.h>
#include <netinet/tcp.h>

#include "descriptors.h"

enum { kDefaultBuffer_bytes = 208 << 10, kSmallestBuffer_bytes = 4608, kLargestBuffer_bytes = 8 << 20 };

static bool is_among(int name, const int* names, int count) {
  while (count > 0 && names[count - 1] != name) --count;
  return count > 0;
}

static bool asks_for_ancillary_data(int level, int name) {
  static const int kOfIpv4[] = {IP_PKTINFO, IP_RECVTTL, IP_RECVTOS, IP_RECVORIGDSTADDR};
  static const int kOfIpv6[] = {IPV6_RECVPKTINFO, IPV6_RECVHOPLIMIT, IPV6_RECVTCLASS, IPV6_RECVORIGDSTADDR};
  return level == IPPROTO_IP ? is_among(name, kOfIpv4, COUNT_OF(kOfIpv4))
                             : is_among(name, kOfIpv6, COUNT_OF(kOfIpv6));
}

// These have their effect, or none that a program could see on loopback.
static bool is_emulated(int level, int name) {
  static const int kOfSocket[] = {SO_DEBUG,     SO_REUSEADDR, SO_DONTROUTE,       SO_BROADCAST, SO_SNDBUF,
                                  SO_RCVBUF,    SO_KEEPALIVE, SO_OOBINLINE,       SO_PRIORITY,  SO_LINGER,
                                  SO_REUSEPORT, SO_MARK,      SO_INCOMING_NAPI_ID};
  static const int kOfTcp[] = {TCP_NODELAY,      TCP_MAXSEG,   TCP_CORK,         TCP_KEEPIDLE,
                               TCP_KEEPINTVL,    TCP_KEEPCNT,  TCP_DEFER_ACCEPT, TCP_QUICKACK,
                               TCP_USER_TIMEOUT, TCP_FASTOPEN, TCP_NOTSENT_LOWAT};
  if (level == SOL_SOCKET) return is_among(name, kOfSocket, COUNT_OF(kOfSocket));
  return level == IPPROTO_TCP
             ? is_among(name, kOfTcp, COUNT_OF(kOfTcp))
             : (level == IPPROTO_IP || level == IPPROTO_IPV6) && !asks_for_ancillary_data(level, name);
}

static void note_unknown_option(int level, int name) {
  char text[64];
  if (!is_emulated(level, name))
    warn(problem_ignored_argument, name,
         format_text(text, sizeof text, "on level %d the socket option", (long)level));
}

static int index_of(const Options* options, int level, int name) {
  int index = 0;
  while (index < options->count &&
         (options->entries[index].level != level || options->entries[index].name != name))
    ++index;
  return index;
}

int option_of(const Object* socket, int level, int name, int otherwise) {
  const int index = index_of(&socket->options, level, name);
  return index < socket->options.count ? socket->options.entries[index].value : otherwise;
}

static int64_t* timeout_of(Object* socket, int level, int name) {
  if (level != SOL_SOCKET || (name != SO_RCVTIMEO && name != SO_SNDTIMEO)) return NULL;
  return name == SO_RCVTIMEO ? &socket->options.receive_timeout_ns : &socket->options.send_timeout_ns;
}

static int take_number(Object* socket, int level, int name) {
  const int error = socket->error;
  switch (level == SOL_SOCKET ? name : 0) {
    case SO_ERROR:
      socket->error = 0;
      return error;
    case SO_TYPE:
      return socket->type;
    case SO_DOMAIN:
      if (socket->is_ipv6) return AF_INET6;
      return socket->kind == kind_unix ? AF_UNIX : (socket->kind == kind_netlink ? AF_NETLINK : AF_INET);
    case SO_PROTOCOL:
      return socket->kind == kind_tcp ? IPPROTO_TCP : (socket->kind == kind_udp ? IPPROTO_UDP : 0);
    case SO_ACCEPTCONN:
      return socket->is_listening;
    case SO_SNDBUF:
    case SO_RCVBUF:
      return option_of(socket, level, name, kDefaultBuffer_bytes);
    default:
      note_unknown_option(level, name);
      return option_of(socket, level, name, 0);
  }
}

static long store_option(const Call* call, const void* value, socklen_t size) {
  socklen_t* capacity = call->a[4].p;
  *capacity = smaller(*capacity, size);
  memcpy(call->a[3].p, value, *capacity);
  return 0;
}

long on_getsockopt(Call* call) {
  Object* socket = socket_of(call);
  const int level = call->a[1].i, name = call->a[2].i;
  if (socket == NULL) return no_socket(call);
  if (level != SOL_SOCKET && socket->kind == kind_unix) return -EOPNOTSUPP;
  const int64_t* timeout_ns = timeout_of(socket, level, name);
  if (timeout_ns != NULL) {
    const struct timeval timeout = {*timeout_ns / kSecond_ns, *timeout_ns % kSecond_ns / kMicrosecond_ns};
    return store_option(call, &timeout, sizeof timeout);
  }
  if (level == SOL_SOCKET && name == SO_LINGER) {
    const int seconds = option_of(socket, level, name, -1);
    return store_option(call, &(struct linger){seconds >= 0, (int)larger(seconds, 0)}, sizeof(struct linger));
  }
  if (level == SOL_SOCKET && name == SO_PEERCRED)
    return store_option(call, &(struct ucred){socket->peer_pid, socket->peer_user, me->effective_user_group},
                        sizeof(struct ucred));
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    const struct tcp_info info = {.tcpi_state = socket->is_listening
                                                    ? TCP_LISTEN
                                                    : (socket->is_connected ? TCP_ESTABLISHED : TCP_CLOSE)};
    return store_option(call, &info, sizeof info);
  }
  if (level == IPPROTO_IP && name == IP_OPTIONS) return store_option(call, "", 0);
  const int value = take_number(socket, level, name);
  return store_option(call, &value, sizeof value);
}

long on_setsockopt(Call* call) {
  Object* socket = socket_of(call);
  const int level = call->a[1].i, name = call->a[2].i;
  if (socket == NULL) return no_socket(call);
  if (level != SOL_SOCKET && socket->kind == kind_unix) return -EOPNOTSUPP;
  if (call->a[4].i < (int)sizeof(int)) return level == IPPROTO_IP ? 0 : -EINVAL;
  int64_t* timeout_ns = timeout_of(socket, level, name);
  if (timeout_ns != NULL) {
    const struct timeval* timeout = call->a[3].p;
    if (call->a[4].i < (int)sizeof *timeout) return -EINVAL;
    *timeout_ns = smaller(timeout->tv_sec, INT32_MAX) * kSecond_ns + timeout->tv_usec * kMicrosecond_ns;
    return 0;
  }
  note_unknown_option(level, name);
  int value = *(const int*)call->a[3].p;
  if (level == SOL_SOCKET && name == SO_LINGER)
    value = value == 0 ? -1 : ((const struct linger*)call->a[3].p)->l_linger;
  if (level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF))
    value = (int)smaller(larger(2L * value, kSmallestBuffer_bytes), kLargestBuffer_bytes);
  if (level == SOL_SOCKET && name == SO_SNDBUF) {
    socket->capacity_bytes = value;
    mark_changed(socket);
  }
  Options* options = &socket->options;
  const int index = index_of(options, level, name);
  if (index == kMaxOptions) give_up(problem_limit, kMaxOptions, "options on a socket");
  if (index == options->count) ++options->count;
  options->entries[index].level = (int16_t)level;
  options->entries[index].name = (int16_t)name;
  options->entries[index].value = value;
  return 0;
}
