// An instance is a tree of processes with one scheduler. All that a kernel would know about them lies in one
// Tree, which has the same address in each. Only one thread of one process runs, so nothing needs a lock.
#pragma once

#include <signal.h>
#include <sys/epoll.h>
#include <sys/resource.h>

#include "harness/host/system/clock_link.h"
#include "harness/process/shim/protocol.h"
#include "processor.h"

#define kNever_ns INT64_MAX
enum { kMicrosecond_ns = 1000, kMillisecond_ns = 1000000, kSecond_ns = 1000000000 };
enum { kMaxThreads = 1024, kMaxProcesses = 256, kMaxObjects = 4096, kMaxWatches = 4096, kMaxSegments = 64 };
enum { kSignals = 64, kMaxTimers = 32, kMaxOptions = 24, kName_bytes = 112, kBlockClasses = 32 };

// --- what descriptors refer to ---

enum Kind {
  kind_free,
  kind_file,
  kind_entropy,
  kind_output,
  kind_pipe,
  kind_counter,
  kind_timer,
  kind_signals,
  kind_watcher,
  kind_epoll,
  // These are the sockets.
  kind_unix,
  kind_tcp,
  kind_udp,
  kind_netlink,
};

enum Place { place_outside, place_machine, place_scratch, place_folder };

typedef struct {
  char* bytes;
  long begin, end, capacity;
} Buffer;

typedef struct {
  int clock;
  int64_t due_ns;  // It is 0 while the timer is off.
  int64_t interval_ns;
  uint64_t expirations;
  bool is_background;  // See Thread::is_background.
} Timer;

// An address is one of IPv4, or one of these, which IPv4 reserves. The first is "::" without IPV6_V6ONLY.
#define kAnyOfBothFamilies 0xf0000000U
#define kAnyOfIpv6 0xf0000001U
#define kLoopbackOfIpv6 0xf0000002U
#define kOtherHostOfIpv6 0xf0000003U

// A part of a socket's input that is a packet, or that descriptors came with.
typedef struct Parcel {
  struct Parcel* next;
  long position, size;  // The position counts all bytes that the socket has ever received.
  char sender[kName_bytes];
  uint32_t sender_address;
  int sender_port;
  long count;
  struct Object* objects[];
} Parcel;

typedef struct {
  int64_t receive_timeout_ns, send_timeout_ns;
  int count;
  struct {
    int16_t level, name;
    int value;
  } entries[kMaxOptions];
} Options;

typedef struct Object {
  enum Kind kind;
  int references, watches;
  int flags;       // These are those of F_GETFL.
  uint64_t edges;  // It counts the changes, for EPOLLET.
  // The count of an eventfd, the mask of a signalfd, the hash of a Unix socket's name, a file's
  // ShimClaim::log, a watcher's position in the journal, or the number of an output.
  uint64_t value;
  Timer timer;
  Buffer input;    // For a folder, it holds the sorted listing.
  Buffer watched;  // The watches of an inotify descriptor.
  long consumed_bytes;
  long capacity_bytes;  // A writer waits once so much of its output is unread.
  long sent_bytes;      // What the other end of a link between instances has yet to read.
  Parcel *parcels, *last_parcel;
  long parcel_count;
  struct Object* peer;      // The other end of a pipe or a socket, unless it has a link.
  struct Object* listener;  // It has yet to accept this connection.
  long serial;              // It grows with each bind and each incoming connection.
  bool input_ended, output_ended, is_connected, is_bound, is_listening, is_semaphore, is_between_instances;
  int type, error, peer_pid, peer_user;
  long link;
  int port, peer_port;
  uint32_t address, peer_address;
  bool is_ipv6;
  Options options;
  enum Place place;
  bool is_written;               // The file is open for writing.
  bool is_side_file, is_sought;  // See ShimChange.
  int64_t failed_ns;             // A write of so many bytes has found the disk full at this time.
  long failed_bytes;
  char name[kName_bytes], peer_name[kName_bytes];  // An abstract socket's name begins with an @.
} Object;

typedef struct {
  Object *epoll, *target;
  int descriptor;
  struct epoll_event event;
  uint64_t reported_edges;
} Watch;

// --- processes and threads ---

typedef struct {
  uintptr_t handler, flags, restorer;
  uint64_t mask;
} Action;

// What siginfo_t says about a pending signal.
typedef struct {
  int code, pid;
  long value;
} Origin;

typedef struct {
  Timer timer;
  bool exists;
  int signal, thread_id;
  long value;
} SignalTimer;

// A number that holds only in one section of a test command. See pauses.c.
typedef struct {
  int section, number;
} Ordinal;

typedef struct {
  uint64_t key;
  int64_t passes;
  struct ShimPauses pauses;
} Site;

// The readings of the clock since a thread last waited. See clock_loops.c.
typedef struct {
  int64_t readings, charged_readings, allocations;
  int64_t began_ns, began_cpu_ns;
} Loop;

typedef struct Process {
  int pid;  // A free slot has 0.
  int group, session;
  struct Process* parent;  // An orphan has none.
  int real_pid;
  int baton;     // A real futex, which is 1 once the process may run.
  bool is_lost;  // The real process has ended without a word, with `status`.
  bool is_zombie, is_stopped, is_subreaper;
  bool only_serves;  // It is `wavetank serve` or a peer of a test command.
  bool is_peer;
  bool has_own_program;       // It or an ancestor has replaced the program of the first process.
  int signal_after_children;  // A shell has passed this signal on, and gets it once its children have ended.
  bool is_lent;               // Its kernel thread waits in a real vfork.
  struct Thread* vfork_caller;
  int status;  // What wait() has yet to report: the end, a stop or a continuation.
  int fatal_signal, parent_death_signal;
  int user, effective_user, user_group, effective_user_group;
  int64_t began_ns, cpu_ns, children_cpu_ns;
  int64_t date_shift_ns;    // See RunLink.
  int64_t paused_until_ns;  // Only the thread of a cluster runs before this time.
  Ordinal started_threads;
  struct ShimTraits traits;
  char name[16], static_program[kShimPath_bytes];
  enum Place working_place;
  struct rlimit descriptor_limit;
  // These are only remembered, since the seed alone schedules.
  int niceness, policy, priority, disk_priority;
  uint64_t excluded_processors;
  uint64_t segments;  // A bit for each attached one.
  uint64_t pending_signals;
  Action actions[kSignals + 1];
  Origin origins[kSignals + 1];
  SignalTimer timers[kMaxTimers];  // The first is that of alarm().
  Object* objects[kShimChannel];
} Process;

// No signal interrupts a pause.
enum Wait { wait_none, wait_pause, wait_sleep, wait_futex, wait_io, wait_child };

typedef struct Thread {
  int id;  // A free slot has 0.
  Process* process;
  enum Wait wait;
  int64_t deadline_ns;
  long wait_result;
  const int* futex;
  int futex_bits;
  bool futex_is_shared;
  uint64_t awaited_objects[4];  // A bit for each index in Tree::objects, modulo their number.
  Object* held_objects[2];      // A call that waits keeps its objects open.
  int* clear_on_exit;
  void* robust_list;
  void* stack_pointer;
  int effort, clock_effort, lock_effort, vain_effort;  // See spend().
  int64_t spun_ns;  // The time since the thread last waited or made progress.
  int64_t cpu_ns;
  int64_t ticked_ns;         // See slack_of_tick_ms().
  int64_t blocked_since_ns;  // See ShimWait. It is 0 unless the thread waits in that way.
  bool is_reported_blocked, is_woken_by_client;
  int held_locks;
  bool was_woken, is_of_client, awaits_preemption;
  bool precedes_run;  // See RunLink.
  int lock_depth;
  const void* lock_callers[4];  // They took the locks that it holds in a run, the latest at locked_ns.
  int64_t locked_ns;
  bool has_result;  // A shortcut has made the call, which the next trap only finishes.
  long result;
  uint64_t blocked_signals, pending_signals, awaited_signals;
  stack_t signal_stack;
  char name[16];
  Registers first_registers;

  // Only the threads of a test command use the rest. timing.c explains most of it.
  uint64_t key;
  int children;      // The threads and processes that it has started in this case.
  int64_t ready_ns;  // It does not run before this time, although it waits for nothing.
  struct {
    int64_t tick;
    int wakes, yields, draws, switches;
  } recent;
  long wait_serial;
  int free_effort;
  int awaited_count;
  bool awaits_input;         // The standard input is among the awaited objects.
  bool is_in_blocking_call;  // It has run no code of Python since its last timeout.
  bool has_event_loop, is_of_cluster;
  bool is_of_runtime;  // It compiles or collects garbage.
  bool is_background;  // Its timers run whether or not the test gets anywhere.
  bool is_woken_by_runtime;
  bool is_loading;  // It has read a file of the machine since its last wait.
  Loop loop;
  int64_t paused_until_ns;
  Ordinal ordinal;  // among the threads that its process has started
  struct {
    int section;
    Site* by_kind[kPauseSites];
  } sites;
} Thread;

// A segment of System V's shared memory.
typedef struct {
  int id;  // A free slot has 0.
  int key, mode, creator;
  long size;
  bool is_removed;
} Segment;

// The times that the simulation has given a real file.
typedef struct {
  uint64_t file;  // The hash of its device and its inode. A free slot has 0.
  int64_t real_ns;
  struct timespec accessed, modified, changed;  // These are virtual.
} Stamp;

enum { kMaxClusters = 256, kEntropies = 67, kMaxPauseSites = 512 };

// What a tree has only if it is a test command.
typedef struct {
  int64_t case_began_ns;
  int64_t prompt_until_ns;    // No thread is delayed before this time.
  int64_t foreground_ran_ns;  // See Thread::is_background.
  int64_t moved_ns;           // The sum of all advances.
  long waits, ports_taken;
  long peer_serial;  // See WT_TEST_LISTENER_PATH. It is 0 without peers.
  struct TestCounts counts;
  int open_runs;  // See RunLink.
  Object* input;
  bool has_printed;                // This concerns the time since the last ShimRead.
  uint64_t* seen_cases;            // A bit for the hash of each name.
  uint64_t entropies[kEntropies];  // An unused one is 0.
  bool has_named_section, is_known_to_lag;
  int section, site_count;
  Site* sites;
  Stamp* stamps;
  long stamp_count, stamp_slots;
  struct {
    int pid;  // A free slot has 0.
    const void* address;
  } clusters[kMaxClusters];
} TestState;

typedef struct {
  struct ShimSetup setup;
  struct ShimPaths paths;
  bool is_instance, is_shared;
  bool is_frozen;
  bool is_resumed;        // It comes from a checkpoint.
  bool resists_freezing;  // It has had something that a fork cannot have to itself.
  bool has_read_clock;
  bool searches_locks;  // Go and Java switch threads at locks only under some seeds, because it is costly.
  int forks_from_solitude;
  int real_user, real_user_group;

  int64_t now_ns;  // This is the monotonic clock.
  int64_t next_timer_ns, turn_began_ns;
  int64_t window_began_ns, worked_ns, polled_ns;  // See ShimBusy.
  uint64_t schedule_random, lock_random, entropy, trace;
  long written_bytes;  // See ShimGrown.
  long last_serial;
  int last_id, last_segment;
  Process* holder;   // It has the baton.
  Process* freezer;  // It had the baton when the tree was frozen.
  Process* visitor;  // It lends the baton to each other process, for visit_every_process().
  bool saves_coverage;
  int reaped_leader, fork_error;  // With these, the frozen processes talk to each other.
  int tracer;                     // The descendants of this real process may attach a debugger.
  Thread* running;                // The baton's next holder runs it, or chooses a thread if it is null.

  int64_t horizon_ns;  // See ShimHorizon. Any message may have consequences, and so ends it.
  int64_t ahead_ns;    // The supervisor has yet to learn of this time, unless it is 0.
  long outgoing_size, incoming_begin, incoming_end;
  char outgoing[1 << 14], incoming[1 << 14];

  TestState test;
  uint64_t looks[2048];  // See looks.c.

  Buffer exec_text, exec_words;  // The next program frees them.
  long heap_bytes;
  void* free_blocks[kBlockClasses];

  // Some of the counted objects and processes are free.
  int thread_count, object_count, watch_count, process_count;
  Segment segments[kMaxSegments];
  Thread* threads[kMaxThreads];
  Thread thread_slots[kMaxThreads];
  Watch watches[kMaxWatches];
  Object objects[kMaxObjects];
  Process processes[kMaxProcesses];
} Tree;

static Tree* const tree = (Tree*)WT_TREE_ADDRESS;
static Process* const first_process = ((Tree*)WT_TREE_ADDRESS)->processes;

// Whether the tree is the command of `wavetank test`, and no service of a search.
static inline bool is_test(void) {
  return tree->setup.load != load_none;
}

#define FOR_PROCESSES(name)                                                                          \
  for (Process * (name) = tree->processes; (name) < tree->processes + tree->process_count; ++(name)) \
    if ((name)->pid != 0)
#define FOR_OBJECTS(name) \
  for (Object * (name) = tree->objects; (name) < tree->objects + tree->object_count; ++(name))
