// Publishes the addresses that this process binds and connects to, which the kernel forgets with the socket.
#include "harness/frozen/skip/preload/runtime.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/un.h>

union StreamAddress {
  struct sockaddr any;
  struct sockaddr_in internet;  // The port is at the same place for IPv6.
  struct sockaddr_un local;
};
_Static_assert(sizeof(union StreamAddress) <= sizeof((struct ContactSlot*)0)->address,
               "A slot holds any address.");

static bool is_stream_socket(int descriptor, sa_family_t family) {
  int type = 0;
  socklen_t size_bytes = sizeof type;
  return (family == AF_INET || family == AF_INET6 || family == AF_UNIX) &&
         getsockopt(descriptor, SOL_SOCKET, SO_TYPE, &type, &size_bytes) == 0 && type != SOCK_DGRAM;
}

// Only the last part of a path counts, because the two ends may spell its folder differently.
static uint32_t index_of_address(const union StreamAddress* address) {
  if (address->any.sa_family != AF_UNIX) return ntohs(address->internet.sin_port);
  const char* const path = address->local.sun_path;
  uint32_t hash = 0;
  for (size_t i = 0; i < sizeof address->local.sun_path && (i == 0 || path[i] != 0); ++i)
    hash = path[i] == '/' ? 0 : hash * 31 + (unsigned char)path[i];
  return kTcpPorts + hash % (kAddressIndexes - kTcpPorts);
}

void publish_bound_address(int descriptor) {
  const int error = errno;
  union StreamAddress address = {.local = {0, ""}};
  socklen_t size_bytes = sizeof address;
  if (next()->syscall(SYS_getsockname, descriptor, &address, &size_bytes) == 0 &&
      is_stream_socket(descriptor, address.any.sa_family))
    WT_STORE(page()->was_bound[index_of_address(&address)], 1);
  errno = error;
}

// A contact that the supervisor has yet to read is not written twice, so a loop of retries needs one slot.
static void write_contact(const union StreamAddress* address, socklen_t size_bytes) {
  const pid_t pid = getpid();
  for (int i = 0; i < kContactSlots; ++i) {
    struct ContactSlot* const slot = &page()->contacts[i];
    int32_t state = kContactFree;
    if (__atomic_compare_exchange_n(&slot->state, &state, kContactClaimed, false, __ATOMIC_SEQ_CST,
                                    __ATOMIC_ACQUIRE)) {
      slot->pid = pid;
      strncpy(slot->program, program_invocation_short_name, sizeof slot->program - 1);
      slot->address_index = index_of_address(address);
      slot->address_bytes = size_bytes;
      memcpy(slot->address, address, size_bytes);
      WT_STORE(slot->state, kContactWritten);
      return;
    }
    if (state == kContactWritten && slot->pid == pid && slot->address_bytes == size_bytes &&
        memcmp(slot->address, address, size_bytes) == 0)
      return;
  }
  WT_STORE(page()->overflowed_pid, pid);
}

void publish_contact(int descriptor, const struct sockaddr* address, socklen_t size_bytes) {
  if (address == NULL) return;
  const int error = errno;
  union StreamAddress copy = {.local = {0, ""}};
  if (size_bytes > sizeof copy) size_bytes = sizeof copy;
  memcpy(&copy, address, size_bytes);
  if (is_stream_socket(descriptor, copy.any.sa_family)) write_contact(&copy, size_bytes);
  errno = error;
}
