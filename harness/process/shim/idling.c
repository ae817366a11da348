// A test command in which no thread can run may want its standard input, or may be stuck.
#include "descriptors.h"
#include "harness/host/system/clock_link.h"

// --- whose thread it is ---

static bool has_any_prefix(const char* name, const char* const* prefixes) {
  while (*prefixes != NULL && after_prefix(name, *prefixes) == NULL) ++prefixes;
  return *prefixes != NULL;
}

void classify_thread(void) {
  static const char* const kOfJvm[] = {"VM ",
                                       "G1 ",
                                       "GC Thread",
                                       "C1 Compiler",
                                       "C2 Compiler",
                                       "Sweeper thread",
                                       "Monitor Deflat",
                                       "Service Thread",
                                       "Notification Th",
                                       "Signal Dispatch",
                                       NULL};
  static const char* const kOfBackground[] = {
      WT_CLUSTER_THREAD, "rdk:",        "kafka-",    "pulsar-",         "surefire-",
      "Common-Cleaner",  "Cleaner-",    "Finalizer", "Reference Handl", "process reaper",
      "HttpClient-",     "Keep-Alive-", NULL};
  memset(&self->sites, 0, sizeof self->sites);
  self->is_of_cluster = is_same_text(self->name, WT_CLUSTER_THREAD);
  self->is_of_runtime = me->traits.runtime == runtime_java && has_any_prefix(self->name, kOfJvm);
  self->is_background = self->is_of_runtime || has_any_prefix(self->name, kOfBackground);
}

bool is_foreground(const Thread* thread) {
  return !thread->is_background && !thread->process->only_serves;
}

// A cluster ends with its test, whose runner may first want its timeline.
void signal_foreground(int signal) {
  FOR_PROCESSES(process) {
    if (!process->only_serves || is_alone()) raise_signal(process, NULL, signal, (Origin){.code = SI_KERNEL});
  }
}

// --- standard input ---

void receive_input(long size) {
  Object* input = tree->test.input;
  if (size > 0) receive_bytes(extend_buffer(&input->input, size), size);
  input->input_ended = size == 0;
  mark_changed(input);
}

// Input comes in real time, so the clock stands still for it. It must not do so for a thread that only
// listens in the background, as Surefire's does.
static bool ask_for_input(bool is_stuck) {
  const Object* input = tree->test.input;
  bool is_awaited = false, is_needed = is_stuck;
  for (int i = 0; i < tree->thread_count && !input->input_ended && unread(input) == 0; ++i) {
    const Thread* thread = tree->threads[i];
    if (thread->wait != wait_io || !thread->awaits_input) continue;
    is_awaited = true;
    is_needed |= thread->deadline_ns == kNever_ns && thread->awaited_count == 1 &&
                 (thread->id == thread->process->pid || thread->process->traits.runtime == runtime_go);
  }
  if (!is_needed) is_awaited &= tree->test.has_printed;
  if (is_stuck) is_awaited |= input->watches > 0 && !input->input_ended && unread(input) == 0;
  if (!is_awaited) return false;
  tree->test.has_printed = false;
  ASK(ShimRead, is_needed);
  return input->input_ended || unread(input) > 0;
}

// --- waiting for ever ---

static bool has_foreground_deadline(void) {
  for (int i = 0; i < tree->thread_count; ++i) {
    const Thread* thread = tree->threads[i];
    if (thread->is_in_blocking_call && thread->deadline_ns - tree->now_ns < kSecond_ns) continue;
    if (is_foreground(thread) && !thread->process->is_stopped &&
        (thread->wait == wait_none || thread->deadline_ns != kNever_ns))
      return true;
  }
  return has_foreground_timer();
}

static void report_stuck_threads(bool has_background) {
  enum { kMostLines = 20, kLine_bytes = 128 };
  static const char* const kAwaited[] = {
      [wait_none] = "SIGCONT",          [wait_pause] = "a child process",
      [wait_sleep] = "a signal",        [wait_futex] = "a lock, a condition or another thread",
      [wait_io] = "a socket or a pipe", [wait_child] = "a child process"};
  static char text[(kMostLines + 1) * kLine_bytes];
  text[0] = 0;
  for (int i = 0, lines = 0; i < tree->thread_count && lines <= kMostLines; ++i) {
    const Thread* thread = tree->threads[i];
    const Process* process = thread->process;
    if (!is_foreground(thread)) continue;
    format_text(
        text + strlen(text), kLine_bytes, ++lines > kMostLines ? "\n  and more" : "\n  %s of %s waits for %s",
        thread->id == process->pid ? "the main thread"
                                   : (is_same_text(thread->name, process->name) ? "a thread" : thread->name),
        process->name,
        kAwaited[process->is_stopped ? wait_none
                                     : (thread->is_in_blocking_call ? wait_futex : thread->wait)]);
  }
  post_text(kShimStuck, &(struct ShimStuck){has_background}, text);
  await_resume();
}

bool attend_idle_test(int64_t due_ns) {
  // The run of a campaign has this limit too, and knows more about what it waits for.
  const int64_t limit_s = tree->setup.wait_limit_s + (tree->test.open_runs > 0 ? 24L * 3600 * 7 : 0);
  const bool has_waited = tree->now_ns - tree->test.foreground_ran_ns > limit_s * kSecond_ns;
  if (has_waited) tree->test.foreground_ran_ns = tree->now_ns;
  const bool is_stuck = due_ns == kNever_ns || (has_waited && !has_foreground_deadline());
  if (ask_for_input(is_stuck)) return true;
  if (is_stuck) report_stuck_threads(due_ns != kNever_ns);
  return is_stuck;
}
