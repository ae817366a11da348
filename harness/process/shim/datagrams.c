// UDP. A service reaches only the name server, and a test command also its own sockets.
#include "descriptors.h"

// Computing takes no time, so a reader falls further behind than on Linux, and needs a larger buffer.
enum { kLargestDatagram_bytes = 65507, kReceiveBuffer_bytes = 8 << 20, kMostUnreadDatagrams = 1 << 16 };

char* add_datagram(Object* receiver, uint32_t address, int port, long size) {
  add_parcel(receiver, receiver, &(struct msghdr){0}, size);
  receiver->last_parcel->sender_address = address;
  receiver->last_parcel->sender_port = port;
  mark_changed(receiver);
  return extend_buffer(&receiver->input, size);
}

static long deliver(const Object* sender, Object* receiver, uint32_t address, const Transfer* transfer) {
  const long size = transfer->size;
  if (size > kLargestDatagram_bytes) return -EMSGSIZE;
  if (unread(receiver) + size <= kReceiveBuffer_bytes && receiver->parcel_count < kMostUnreadDatagrams)
    gather(transfer, 0,
           add_datagram(receiver, without_wildcard(sender->address, address), sender->port, size), size);
  return size;
}

long send_datagram(Object* socket, const Transfer* transfer) {
  const struct msghdr* header = transfer->header;
  uint32_t address = socket->peer_address;
  int port = socket->peer_port;
  if (header->msg_name != NULL && header->msg_namelen != 0) {
    const long result = read_address(socket, header->msg_name, header->msg_namelen, &address, &port);
    if (result != 0) return result;
  }
  if (port == 0) return -EDESTADDRREQ;
  address = without_wildcard(address, address);
  if (is_test() && socket->port == 0) socket->port = take_free_port();
  Object* receiver = is_test() && is_local(address) ? find_on_loopback(socket, address, port) : NULL;
  if (receiver != NULL) return deliver(socket, receiver, address, transfer);
  if (port == kDnsPort) return answer_name_query(socket, transfer, address);
  if (!is_reachable(address, port)) return -ENETUNREACH;
  // Before version 15, PostgreSQL sends itself a datagram, and after an error does without its statistics.
  if (port == socket->port && is_same_text(me->name, "postgres")) return -EPERM;
  // The supervisor knows a build tool's request by its first bytes.
  char first[16];
  const struct iovec part = {first, is_test() ? smaller(transfer->size, sizeof first) : 0};
  gather(transfer, 0, first, (long)part.iov_len);
  post_parts(kShimProblem,
             &(struct ShimProblem){is_test() ? problem_lost_datagram : problem_datagram, me->pid, port},
             &part, 1);
  return transfer->size;
}
