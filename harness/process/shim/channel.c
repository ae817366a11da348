// The shim's end of the channel to the supervisor, which all processes of the tree share.
#include <poll.h>

#include "descriptors.h"

#define WT_SHIM_SIZE(Body) [k##Body] = sizeof(struct Body),
static const long kBodySizes[] = {WT_SHIM_MESSAGES(WT_SHIM_SIZE)};

static _Noreturn void leave(void) {
  for (;;) REAL(exit_group, 1);
}

// --- sending ---

static void send_queued(void) {
  for (long sent = 0; sent < tree->outgoing_size;) {
    const long size =
        REAL(sendto, kShimChannel, tree->outgoing + sent, tree->outgoing_size - sent, MSG_NOSIGNAL);
    if (size <= 0) leave();
    sent += size;
  }
  tree->outgoing_size = 0;
}

static void queue_bytes(const char* bytes, long size) {
  while (size > 0) {
    if (tree->outgoing_size == sizeof tree->outgoing) send_queued();
    const long piece = smaller(size, COUNT_OF(tree->outgoing) - tree->outgoing_size);
    memcpy(tree->outgoing + tree->outgoing_size, bytes, piece);
    tree->outgoing_size += piece;
    bytes += piece;
    size -= piece;
  }
}

bool run_ahead(int64_t time_ns) {
  if (time_ns == kNever_ns || time_ns + tree->setup.boot_ns >= tree->horizon_ns) return false;
  tree->ahead_ns = time_ns + tree->setup.boot_ns;
  tree->now_ns = time_ns;
  return true;
}

static void stop_running_ahead(void) {
  const int64_t time_ns = tree->ahead_ns;
  tree->ahead_ns = tree->horizon_ns = 0;
  if (time_ns != 0) POST(ShimAhead, time_ns);
}

void flush_channel(void) {
  stop_running_ahead();
  send_queued();
}

void post_parts(enum ShimKind kind, const void* body, const struct iovec* parts, long count) {
  if (kind == kShimIdle) tree->ahead_ns = 0;  // That message has a later time.
  stop_running_ahead();
  struct ShimHeader header = {kind, 0};
  for (long i = 0; i < count; ++i) header.payload_bytes += parts[i].iov_len;
  queue_bytes((const char*)&header, sizeof header);
  queue_bytes(body, kBodySizes[kind]);
  for (long i = 0; i < count; ++i) queue_bytes(parts[i].iov_base, (long)parts[i].iov_len);
}

void post_text(enum ShimKind kind, const void* body, const char* text) {
  post_parts(kind, body, &(struct iovec){(void*)text, strlen(text)}, 1);
}

void warn(enum ShimProblemKind problem, long number, const char* text) {
  char named[128];
  if (problem == problem_limit)
    text = format_text(named, sizeof named, "%s (in the process '%s')", text, me->name);
  post_text(kShimProblem, &(struct ShimProblem){problem, me->pid, number}, text);
}

void give_up(enum ShimProblemKind problem, long number, const char* text) {
  warn(problem, number, text);
  flush_channel();
  leave();
}

// --- receiving ---

void receive_bytes(void* bytes, size_t size) {
  for (long done = 0; done < (long)size;) {
    if (tree->incoming_begin == tree->incoming_end) {
      tree->incoming_begin = 0;
      // A blocking read would also be woken when the other side takes our message.
      REAL(ppoll, (&(struct pollfd){kShimChannel, POLLIN, 0}), 1);
      tree->incoming_end = REAL(read, kShimChannel, tree->incoming, sizeof tree->incoming);
      if (tree->incoming_end <= 0) leave();
    }
    const long piece = smaller((long)size - done, tree->incoming_end - tree->incoming_begin);
    if (bytes != NULL) memcpy((char*)bytes + done, tree->incoming + tree->incoming_begin, piece);
    tree->incoming_begin += piece;
    done += piece;
  }
}

static void deliver_signal(const struct ShimSignal* signal) {
  if (signal->pid == kShimCommands) signal_commands(first_process, signal->number);
  if (signal->pid == kShimStackDumps) request_stack_dumps();
  if (signal->pid == kShimForeground) signal_foreground(signal->number);
  Process* process = signal->pid == 0 ? first_process : find_process(signal->pid);
  if (process != NULL) raise_signal(process, NULL, signal->number, (Origin){.code = SI_USER});
}

Message await_resume(void) {
  flush_channel();
  for (Message response = {.ShimSetup = {0}};;) {
    Message message;
    receive_bytes(&message.header, sizeof message.header);
    const enum ShimKind kind = message.header.kind;
    receive_bytes(&message.ShimSetup, kBodySizes[kind]);
    if (kind == kShimResume) {
      tree->now_ns = larger(tree->now_ns, message.ShimResume.now_ns - tree->setup.boot_ns);
      return response;
    }
    if (kind == kShimHorizon) {
      tree->horizon_ns = tree->outgoing_size == 0 ? message.ShimHorizon.time_ns : 0;
    } else if (kind == kShimSaveCoverage) {
      save_all_coverage();
    } else if (kind == kShimFreeze) {
      take_checkpoint();
    } else if (kind == kShimMove) {
      receive_bytes(tree->paths.folder, sizeof tree->paths.folder);
      settle_in();
      POST(ShimFrozen, false);
      flush_channel();
    } else if (kind == kShimCopied) {
      follow_copies_everywhere();
    } else if (kind == kShimInput) {
      receive_input(message.header.payload_bytes);
    } else if (kind == kShimSignal) {
      deliver_signal(&message.ShimSignal);
    } else if (kind >= kShimSetup && kind <= kShimRetry) {
      response = message;
      if (message.header.payload_bytes > 0) return response;
    } else {
      on_link_message(&message);
    }
  }
}

// A shell only passes the end of its command on, so killing that is a crash of the instance.
static bool is_worker(void) {
  return me->parent != NULL && me->parent->traits.runtime != runtime_shell &&
         me->traits.runtime != runtime_shell;
}

int announce(enum ShimKind kind, struct ShimActor* body, const struct iovec* parts, long count) {
  body->worker = is_worker() ? me->pid : 0;
  for (;;) {
    post_parts(kind, body, parts, count);
    const Message response = await_resume();
    die_if_doomed();
    if (response.header.kind != kShimRetry) return 0;
    if (response.ShimRetry.error != 0) return response.ShimRetry.error;
    body->attempt = response.ShimRetry.attempt;
    // After a stall this thread goes first, which is the dangerous order.
    if (response.ShimRetry.delay_ns > 0) wait_for(wait_pause, tree->now_ns + response.ShimRetry.delay_ns);
  }
}
