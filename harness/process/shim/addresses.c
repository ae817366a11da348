// The addresses of TCP and UDP sockets. Only a test command has IPv6.
#include <linux/netlink.h>
#include <netinet/in.h>

#include "descriptors.h"

enum { kMappedPrefix = 0xffff };

static bool is_of_ipv6(uint32_t address) {
  return address >= kAnyOfBothFamilies && address <= kOtherHostOfIpv6;
}

static bool is_wildcard(uint32_t address) {
  return address == INADDR_ANY || address == kAnyOfIpv6 || address == kAnyOfBothFamilies;
}

bool is_local(uint32_t address) {
  return is_wildcard(address) || address == kLoopbackOfIpv6 || address >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

// A test may well expect the error.
bool is_reachable(uint32_t address, int port) {
  if (is_local(address)) return true;
  if (!is_test()) give_up(problem_address, (long)address << 16 | port, "");
  warn(problem_unreachable_host, (long)address << 16 | port,
       is_of_ipv6(address) ? "another host over IPv6" : "");
  return false;
}

bool addresses_overlap(uint32_t one, uint32_t other) {
  if (one == other || one == kAnyOfBothFamilies || other == kAnyOfBothFamilies) return true;
  return is_of_ipv6(one) == is_of_ipv6(other) && (is_wildcard(one) || is_wildcard(other));
}

uint32_t without_wildcard(uint32_t address, uint32_t other) {
  if (!is_wildcard(address)) return address;
  return is_of_ipv6(other) ? kLoopbackOfIpv6 : INADDR_LOOPBACK;
}

static uint32_t from_ipv6(const Object* socket, const uint32_t* words) {
  if (words[0] != 0 || words[1] != 0) return kOtherHostOfIpv6;
  if (ntohl(words[2]) == kMappedPrefix) return ntohl(words[3]);
  if (words[2] != 0 || ntohl(words[3]) > 1) return kOtherHostOfIpv6;
  if (words[3] != 0) return kLoopbackOfIpv6;
  return option_of(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0) != 0 ? kAnyOfIpv6 : kAnyOfBothFamilies;
}

long read_address(const Object* socket, const void* given, socklen_t size, uint32_t* address, int* port) {
  const struct sockaddr_in* ipv4 = given;
  if (size < sizeof *ipv4) return -EINVAL;
  *port = ntohs(ipv4->sin_port);
  // glibc sorts the results of a lookup by connecting one UDP socket to the addresses of both families.
  if (ipv4->sin_family == AF_INET && (!socket->is_ipv6 || socket->kind == kind_udp)) {
    *address = ntohl(ipv4->sin_addr.s_addr);
    if (is_of_ipv6(*address)) *address = kOtherHostOfIpv6;
    return 0;
  }
  if (ipv4->sin_family != AF_INET6 || !socket->is_ipv6) return -EAFNOSUPPORT;
  if (size < offsetof(struct sockaddr_in6, sin6_scope_id)) return -EINVAL;
  *address = from_ipv6(socket, ((const struct sockaddr_in6*)given)->sin6_addr.s6_addr32);
  return 0;
}

static void store_bytes(const void* address, socklen_t size, void* out, socklen_t* capacity) {
  if (out == NULL) return;
  memcpy(out, address, smaller(*capacity, size));
  *capacity = size;
}

void store_ip_address(const Object* socket, uint32_t address, int port, void* out, socklen_t* capacity) {
  const struct sockaddr_in ipv4 = {AF_INET, htons(port), {htonl(address)}, {0}};
  struct sockaddr_in6 ipv6 = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
  ipv6.sin6_addr.s6_addr32[2] = is_of_ipv6(address) ? 0 : htonl(kMappedPrefix);
  ipv6.sin6_addr.s6_addr32[3] = htonl(is_of_ipv6(address) ? address == kLoopbackOfIpv6 : address);
  store_bytes(socket->is_ipv6 ? (const void*)&ipv6 : &ipv4, socket->is_ipv6 ? sizeof ipv6 : sizeof ipv4, out,
              capacity);
}

void store_address(const Object* socket, bool is_of_peer, void* out, socklen_t* capacity) {
  if (out == NULL) return;
  if (socket->kind == kind_unix) {
    store_unix_address(is_of_peer ? socket->peer_name : socket->name, out, capacity);
  } else if (socket->kind == kind_netlink) {
    const struct sockaddr_nl kernel = {.nl_family = AF_NETLINK, .nl_pid = is_of_peer ? 0 : me->pid};
    store_bytes(&kernel, sizeof kernel, out, capacity);
  } else {
    store_ip_address(socket, is_of_peer ? socket->peer_address : socket->address,
                     is_of_peer ? socket->peer_port : socket->port, out, capacity);
  }
}
