// Tells the supervisor about new connections and name lookups, and keeps the kernel from delaying data.
#include "harness/frozen/skip/preload/runtime.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

static void note_connection(void) {
  __atomic_fetch_add(&page()->connections, 1, __ATOMIC_SEQ_CST);
}

// Nagle's algorithm holds data back for 40 ms of real time, during which both ends would look idle.
static int send_at_once(int descriptor) {
  const int on = 1;
  return next()->setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

static void send_at_once_if_tcp(int descriptor) {
  const int error = errno;
  send_at_once(descriptor);
  errno = error;
}

WT_EXPORT int setsockopt(int descriptor, int level, int name, const void* value, socklen_t size_bytes) {
  if (level == IPPROTO_TCP && name == TCP_NODELAY) return send_at_once(descriptor);
  return next()->setsockopt(descriptor, level, name, value, size_bytes);
}

WT_EXPORT int bind(int descriptor, __CONST_SOCKADDR_ARG address, socklen_t size_bytes) {
  const int result = next()->bind(descriptor, address, size_bytes);
  if (result == 0) publish_bound_address(descriptor);
  return result;
}

// Accepted sockets inherit the option.
WT_EXPORT int listen(int descriptor, int backlog) {
  send_at_once_if_tcp(descriptor);
  return next()->listen(descriptor, backlog);
}

// The note comes first, because the call may block.
WT_EXPORT int connect(int descriptor, __CONST_SOCKADDR_ARG address, socklen_t size_bytes) {
  send_at_once_if_tcp(descriptor);
  publish_contact(descriptor, address.__sockaddr__, size_bytes);
  note_connection();
  return next()->connect(descriptor, address, size_bytes);
}

WT_EXPORT int accept(int descriptor, __SOCKADDR_ARG address, socklen_t* size_bytes) {
  const int accepted = next()->accept(descriptor, address, size_bytes);
  if (accepted >= 0) note_connection();
  return accepted;
}

WT_EXPORT int accept4(int descriptor, __SOCKADDR_ARG address, socklen_t* size_bytes, int flags) {
  const int accepted = next()->accept4(descriptor, address, size_bytes, flags);
  if (accepted >= 0) note_connection();
  return accepted;
}

// --- name lookups, whose sockets libc opens without passing the functions above ---

WT_EXPORT int getaddrinfo(const char* name, const char* service, const struct addrinfo* hints,
                          struct addrinfo** found) {
  begin_resolving();
  const int result = next()->getaddrinfo(name, service, hints, found);
  end_resolving();
  return result;
}

WT_EXPORT int getnameinfo(const struct sockaddr* address, socklen_t address_bytes, char* name,
                          socklen_t name_bytes, char* service, socklen_t service_bytes, int flags) {
  begin_resolving();
  const int result =
      next()->getnameinfo(address, address_bytes, name, name_bytes, service, service_bytes, flags);
  end_resolving();
  return result;
}

WT_EXPORT struct hostent* gethostbyname(const char* name) {
  begin_resolving();
  struct hostent* const found = next()->gethostbyname(name);
  end_resolving();
  return found;
}

WT_EXPORT int gethostbyname_r(const char* name, struct hostent* host, char* buffer, size_t buffer_bytes,
                              struct hostent** found, int* error) {
  begin_resolving();
  const int result = next()->gethostbyname_r(name, host, buffer, buffer_bytes, found, error);
  end_resolving();
  return result;
}

WT_EXPORT int gethostbyaddr_r(const void* address, socklen_t address_bytes, int family, struct hostent* host,
                              char* buffer, size_t buffer_bytes, struct hostent** found, int* error) {
  begin_resolving();
  const int result =
      next()->gethostbyaddr_r(address, address_bytes, family, host, buffer, buffer_bytes, found, error);
  end_resolving();
  return result;
}
