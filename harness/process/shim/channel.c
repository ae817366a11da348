// The shim's end of the channel to the campaign.
#include <poll.h>
#include <sys/socket.h>

#include "descriptors.h"

struct ShimSetup setup;

static char outgoing[1 << 14], incoming[1 << 14];
static long outgoing_size, incoming_begin, incoming_end;
static int64_t horizon_ns;  // See shim_horizon. Any message may have consequences, and so ends it.
static int64_t ahead_ns;    // The campaign has yet to learn of this time, unless it is 0.

static _Noreturn void leave(void) {
  for (;;) REAL(exit_group, 1);
}

static void send_queued(void) {
  for (long sent = 0; sent < outgoing_size;) {
    const long size = REAL(sendto, kShimChannel, outgoing + sent, outgoing_size - sent, MSG_NOSIGNAL);
    if (size <= 0) leave();
    sent += size;
  }
  outgoing_size = 0;
}

static void queue_bytes(const char* bytes, long size) {
  while (size > 0) {
    if (outgoing_size == sizeof outgoing) send_queued();
    const long piece = smaller(size, COUNT_OF(outgoing) - outgoing_size);
    memcpy(outgoing + outgoing_size, bytes, piece);
    outgoing_size += piece;
    bytes += piece;
    size -= piece;
  }
}

bool run_ahead(int64_t time_ns) {
  if (time_ns == kNever_ns || time_ns + wall_offset_ns >= horizon_ns) return false;
  ahead_ns = time_ns + wall_offset_ns;
  now_ns = time_ns;
  return true;
}

static void stop_running_ahead(void) {
  const struct ShimMessage message = {shim_ahead, 0, ahead_ns, 0};
  if (ahead_ns != 0) queue_bytes((const char*)&message, sizeof message);
  ahead_ns = horizon_ns = 0;
}

void flush_channel(void) {
  stop_running_ahead();
  send_queued();
}

void post_parts(enum ShimKind kind, long a, long b, const struct iovec* parts, long count) {
  if (kind == shim_idle) ahead_ns = 0;  // That message has a later time.
  stop_running_ahead();
  struct ShimMessage message = {kind, 0, a, b};
  for (long i = 0; i < count; ++i) message.size_bytes += parts[i].iov_len;
  queue_bytes((const char*)&message, sizeof message);
  for (long i = 0; i < count; ++i) queue_bytes(parts[i].iov_base, (long)parts[i].iov_len);
}

void post(enum ShimKind kind, long a, long b, const char* text) {
  post_parts(kind, a, b, &(struct iovec){(void*)text, strlen(text)}, 1);
}

// Without a destination the bytes are dropped.
void receive_bytes(void* bytes, size_t size) {
  for (long done = 0; done < (long)size;) {
    if (incoming_begin == incoming_end) {
      incoming_begin = 0;
      // A blocking read would also be woken when the other side takes our message.
      REAL(poll, (&(struct pollfd){kShimChannel, POLLIN, 0}), 1, -1);
      incoming_end = REAL(read, kShimChannel, incoming, sizeof incoming);
      if (incoming_end <= 0) leave();
    }
    const long piece = smaller((long)size - done, incoming_end - incoming_begin);
    if (bytes != NULL) memcpy((char*)bytes + done, incoming + incoming_begin, piece);
    incoming_begin += piece;
    done += piece;
  }
}

struct ShimMessage await_resume(void) {
  flush_channel();
  for (;;) {
    struct ShimMessage message;
    receive_bytes(&message, sizeof message);
    if (message.kind == shim_resume) {
      if (message.b != 0 && message.b - wall_offset_ns > now_ns) now_ns = message.b - wall_offset_ns;
      return message;
    }
    if (message.kind == shim_horizon) {
      horizon_ns = outgoing_size == 0 ? message.a : 0;
    } else if (message.kind == shim_signal) {
      raise_signal(NULL, (int)message.a);
    } else {
      on_link_message(&message);
    }
  }
}

long ask(enum ShimKind kind, long a, long b) {
  post(kind, a, b, "");
  return await_resume().a;
}

void announce(enum ShimKind kind, long a, const struct iovec* parts, long count) {
  for (long delay_ns = 0;;) {
    post_parts(kind, a, delay_ns, parts, count);
    delay_ns = await_resume().a;
    if (delay_ns == 0) return;
    // After a stall this thread goes first, which is the dangerous order.
    if (delay_ns > 0) wait_for(wait_pause, now_ns + delay_ns);
  }
}

void receive_setup(void) {
  ask(shim_hello, 0, 0);
  receive_bytes(&setup, sizeof setup);
}

void give_up(enum ShimProblem problem, long number, const char* text) {
  post(shim_problem, problem, number, text);
  flush_channel();
  leave();
}
