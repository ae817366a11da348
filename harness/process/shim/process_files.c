// The files in /proc that depend on the run.
#include <netinet/in.h>
#include <netinet/tcp.h>

#include "descriptors.h"

enum { kTick_ns = 10 * kMillisecond_ns, kRow_bytes = 256 };

// --- processes ---

Process launcher = {
    .pid = kShimFirstPid - 1, .group = kShimFirstPid - 1, .session = kShimFirstPid - 1, .name = "wavetank"};

static long parent_of(const Process* process) {
  if (process->parent != NULL) return process->parent->pid;
  return process == first_process ? launcher.pid : process != &launcher;
}

const Object* object_at(const Location* location, const char* folder) {
  long descriptor = 0;
  const char* rest = location->subject == NULL ? NULL : after_prefix(location->entry, folder);
  if (rest == NULL || (rest = after_number(rest, &descriptor)) == NULL || *rest != 0) return NULL;
  return descriptor < kShimChannel ? location->subject->objects[descriptor] : NULL;
}

// Takes the number of digits.
static const char* in_base(char* out, int base, int width, unsigned long number) {
  out[width] = 0;
  for (; width > 0; number /= base) out[--width] = "0123456789ABCDEF"[number % base];
  return out;
}

// Only the first two lines of the real file do not depend on the host.
static const char* describe_descriptor(char* text, size_t capacity, const Location* location) {
  const Object* object = object_at(location, "/fdinfo/");
  char flags[9];
  if (object == NULL) return NULL;
  if (object->kind != kind_file)
    return format_text(text, capacity, "pos:\t0\nflags:\t%s\n", in_base(flags, 8, 8, object->flags));
  const long file = REAL(openat, AT_FDCWD, location->path, O_RDONLY);
  const long size = REAL(read, file, text, capacity - 1);
  REAL(close, file);
  long end = 0;
  for (int lines = 0; end < size && lines < 2; ++end) lines += text[end] == '\n';
  text[end] = 0;
  return text;
}

static const char* describe_process(char* text, size_t capacity, const Process* process, const char* entry) {
  long threads = process == &launcher;
  for (int i = 0; i < tree->thread_count; ++i) threads += tree->threads[i]->process == process;
  const long pid = process->pid, parent = parent_of(process);
  const long user = process->user, user_group = process->user_group;
  const char* state = process->is_zombie ? "Z" : (process->is_stopped ? "T" : (process == me ? "R" : "S"));
  if (is_same_text(entry, "/comm")) return format_text(text, capacity, "%s\n", process->name);
  if (is_same_text(entry, "/stat")) {
    read_now();
    return format_text(
        text, capacity,
        "%d (%s) %s %d %d %d 0 -1 0 0 0 0 0 %d 0 %d 0 20 0 %d 0 %d 67108864 16384 0 0 0 0 0 0 0 0 0 0 0 0 0 "
        "17 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n",
        pid, process->name, state, parent, (long)process->group, (long)process->session,
        process->cpu_ns / kTick_ns, process->children_cpu_ns / kTick_ns, threads,
        process->began_ns / kTick_ns);
  }
  if (!is_same_text(entry, "/status")) return NULL;
  uint64_t ignored = 0, caught = 0;
  char masks[2][17];
  for (int signal = 1; signal <= kSignals; ++signal) {
    const uintptr_t handler = process->actions[signal].handler;
    if (handler != (uintptr_t)SIG_DFL)
      *(handler == (uintptr_t)SIG_IGN ? &ignored : &caught) |= 1UL << (signal - 1);
  }
  return format_text(
      text, capacity,
      "Name:\t%s\nState:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\nUid:\t%d\t%d\t%d\t%d\n"
      "Gid:\t%d\t%d\t%d\t%d\nFDSize:\t1024\nVmPeak:\t65536 kB\nVmSize:\t65536 kB\nVmHWM:\t65536 kB\n"
      "VmRSS:\t65536 kB\nVmSwap:\t0 kB\nThreads:\t%d\nCpus_allowed:\tf\nCpus_allowed_list:\t0-3\n"
      "voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\nSigIgn:\t%s\nSigCgt:\t%s\n",
      process->name, state, pid, pid, parent, user, user, user, user, user_group, user_group, user_group,
      user_group, threads, in_base(masks[0], 16, 16, ignored), in_base(masks[1], 16, 16, caught));
}

// --- sockets ---

static void describe_socket(char* row, const Object* socket) {
  enum { kAccepts = 0x10000, kUnconnected = 1, kConnected = 3 };
  char hex[5][9];
  if (socket->kind == kind_unix) {
    format_text(row, kRow_bytes, "0: 2 0 %s 000%d 0%d %d%s%s\n",
                in_base(hex[0], 16, 8, socket->is_listening ? kAccepts : 0), (long)socket->type,
                (long)(socket->is_connected ? kConnected : kUnconnected), socket->serial,
                socket->name[0] != 0 ? " " : "", socket->name);
    return;
  }
  const int state =
      socket->is_listening ? TCP_LISTEN : (socket->peer_port != 0 ? TCP_ESTABLISHED : TCP_CLOSE);
  format_text(row, kRow_bytes, "0: %s:%s %s:%s %s 00000000:00000000 00:00000000 00000000 %d 0 %d\n",
              in_base(hex[0], 16, 8, htonl(socket->address)), in_base(hex[1], 16, 4, socket->port),
              in_base(hex[2], 16, 8, htonl(socket->peer_address)), in_base(hex[3], 16, 4, socket->peer_port),
              in_base(hex[4], 16, 2, state), (long)me->effective_user, socket->serial);
}

// An instance sees only its own sockets, as in a container.
static const char* list_sockets(enum Kind kind) {
  static char table[(kMaxObjects + 1) * kRow_bytes];
  char* row = join_text(
      table, kRow_bytes,
      kind == kind_unix
          ? "Num RefCount Protocol Flags Type St Inode Path"
          : "sl local_address rem_address st tx_queue rx_queue tr tm->when retrnsmt uid timeout inode",
      "\n");
  FOR_OBJECTS(socket) {
    if (socket->kind == kind && (kind == kind_unix || socket->port != 0))
      describe_socket(row += strlen(row), socket);
  }
  return table;
}

// --- the machine ---

static const char* draw_uuid(char* text) {
  become_instance();
  join_text(text, kName_bytes, "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx\n", "");
  for (char* letter = text; *letter != 0; ++letter) {
    if (*letter == 'x') *letter = "0123456789abcdef"[next_random(&tree->entropy) % 16];
  }
  return text;
}

const char* generated_content(const Location* location) {
  static char text[1024];
  const char* entry = location->entry;
  if (entry == NULL) return NULL;
  if (below(entry, "/fdinfo") != NULL) return describe_descriptor(text, sizeof text, location);
  if (location->subject != NULL) return describe_process(text, sizeof text, location->subject, entry);
  if (is_same_text(entry, "/proc/sys/kernel/random/uuid")) return draw_uuid(text);
  if (is_same_text(entry, "/proc/net/tcp")) return list_sockets(kind_tcp);
  if (is_same_text(entry, "/proc/net/udp")) return list_sockets(kind_udp);
  if (is_same_text(entry, "/proc/net/unix")) return list_sockets(kind_unix);
  if (is_same_text(entry, "/proc/uptime"))
    return format_text(text, sizeof text, "%d.%d0 %d.00\n", read_now() / kSecond_ns,
                       read_now() / (kSecond_ns / 10) % 10, 4 * read_now() / kSecond_ns);
  if (!is_same_text(entry, "/proc/stat")) return NULL;
  const long idle = read_now() / kTick_ns;
  return format_text(
      text, sizeof text,
      "cpu  0 0 0 %d 0 0 0 0 0 0\ncpu0 0 0 0 %d 0 0 0 0 0 0\ncpu1 0 0 0 %d 0 0 0 0 0 0\n"
      "cpu2 0 0 0 %d 0 0 0 0 0 0\ncpu3 0 0 0 %d 0 0 0 0 0 0\nintr 0\nctxt 0\nbtime %d\nprocesses 1\n"
      "procs_running 1\nprocs_blocked 0\nsoftirq 0\n",
      4 * idle, idle, idle, idle, idle, tree->setup.boot_ns / kSecond_ns);
}
