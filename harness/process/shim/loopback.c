// The ports of a test command. Its processes are all one tree, so a connection is a plain pair of
// sockets.
#include <netinet/in.h>

#include "descriptors.h"

// These are Linux's ephemeral ports.
enum { kFirstFreePort = 32768, kFreePorts = 28232 };

static bool covers(const Object* socket, enum Kind kind, uint32_t address, int port) {
  return socket->kind == kind && socket->port == port && addresses_overlap(socket->address, address);
}

static bool both_have(const Object* one, const Object* other, int option) {
  return option_of(one, SOL_SOCKET, option, 0) != 0 && option_of(other, SOL_SOCKET, option, 0) != 0;
}

// A port is not given out again soon, or the leftover clients of one case would reach the next one's cluster.
int take_free_port(void) {
  for (;;) {
    const int port = (int)(kFirstFreePort + tree->test.ports_taken++ % kFreePorts);
    bool is_used = false;
    FOR_OBJECTS(other) is_used |= other->kind != kind_free && other->port == port;
    if (!is_used) return port;
  }
}

bool was_given_out(int port) {
  const int index = port - kFirstFreePort;
  return index >= 0 && index < kFreePorts && index < tree->test.ports_taken;
}

bool bind_on_loopback(Object* socket, int port) {
  if (port == 0) port = take_free_port();
  FOR_OBJECTS(other) {
    if (other == socket || !other->is_bound || !covers(other, socket->kind, socket->address, port)) continue;
    if (!both_have(socket, other, SO_REUSEPORT) &&
        (other->is_listening || !both_have(socket, other, SO_REUSEADDR)))
      return false;
  }
  socket->port = port;
  return socket->is_bound = true;
}

Object* find_on_loopback(const Object* sender, uint32_t address, int port) {
  Object* found = NULL;
  uint64_t count = 0;
  FOR_OBJECTS(other) {
    if (!covers(other, sender->kind, address, port)) continue;
    const bool admits = other->kind == kind_tcp ? other->is_listening
                                                : other->peer_port == 0 || other->peer_port == sender->port;
    if (admits && (++count == 1 || draw_for_running_thread() % count == 0)) found = other;
  }
  return found;
}

bool connect_on_loopback(Object* socket) {
  Object* listener = find_on_loopback(socket, socket->peer_address, socket->peer_port);
  // The supervisor lets only a build tool's link out, but can tell the user why it refuses the others.
  if (listener == NULL) return connect_link(socket, socket->peer_port, "");
  if (!socket->is_bound) socket->port = take_free_port();
  Object* other = new_incoming(listener);
  join_objects(socket, other);
  other->address = socket->peer_address;
  other->peer_address = socket->address;
  other->peer_port = socket->port;
  mark_changed(socket);
  return true;
}

void close_on_loopback(Object* socket, bool is_abort) {
  Object* other = socket->peer;
  if (other == NULL) return;
  if (is_abort || unread(socket) > 0) {
    if (!other->input_ended) other->error = ECONNRESET;
    other->output_ended = true;
  }
  other->input_ended = true;
  other->peer = NULL;
  mark_changed(other);
}
