// TCP between the processes of a test command. They are all one tree, so a connection is a plain pair of
// sockets.
#include <netinet/in.h>

#include "descriptors.h"

// These are Linux's ephemeral ports.
enum { kFirstFreePort = 32768, kFreePorts = 28232 };

static bool covers(const Object* socket, uint32_t address, int port) {
  return socket->kind == kind_tcp && socket->port == port &&
         (socket->address == INADDR_ANY || address == INADDR_ANY || socket->address == address);
}

static bool both_have(const Object* one, const Object* other, int option) {
  return option_of(one, SOL_SOCKET, option, 0) != 0 && option_of(other, SOL_SOCKET, option, 0) != 0;
}

// A port is not given out again soon, or the leftover clients of one case would reach the next one's cluster.
static int take_free_port(void) {
  for (;;) {
    const int port = (int)(kFirstFreePort + tree->test.ports_taken++ % kFreePorts);
    bool is_used = false;
    FOR_OBJECTS(other) is_used |= covers(other, INADDR_ANY, port);
    if (!is_used) return port;
  }
}

bool bind_on_loopback(Object* socket, int port) {
  if (port == 0) port = take_free_port();
  FOR_OBJECTS(other) {
    if (other == socket || !other->is_bound || !covers(other, socket->address, port)) continue;
    if (!both_have(socket, other, SO_REUSEPORT) &&
        (other->is_listening || !both_have(socket, other, SO_REUSEADDR)))
      return false;
  }
  socket->port = port;
  return socket->is_bound = true;
}

bool connect_on_loopback(Object* socket) {
  Object* listener = NULL;
  uint64_t listeners = 0;
  FOR_OBJECTS(other) {
    if (!other->is_listening || !covers(other, socket->peer_address, socket->peer_port)) continue;
    if (++listeners == 1 || draw_for_running_thread() % listeners == 0) listener = other;
  }
  // The supervisor refuses it too, but can tell the user why.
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
