// The messages between the supervisor and the shim in a service's process. Only one side runs at a time. Both
// come from the same build, and this header is read as C and as C++. All times are those of the cluster.
#pragma once

#include <stdint.h>

#include "harness/host/system/clock_link.h"

// A service sees the folder of its run under this name, so that no path differs between runs.
#define WT_RUN_FOLDER "/wavetank"
#define WT_SCRATCH_FOLDER ".tmp"
#define WT_SHARED_MEMORY_FOLDER ".shm"
// overlay.h describes these.
#define WT_OVERLAY_COPIES ".overlay/copies"
#define WT_OVERLAY_CLAIMS ".overlay/claims"
#define WT_OVERLAY_INODES ".overlay/inodes"
// With the value 1, shim/loading.c loads the program again at fixed addresses. The value 0 forbids that.
#define WT_RELOAD_VARIABLE "WAVETANK_RELOAD"
// The memory that the processes of an instance share. The sanitizers leave this address to the program.
#define WT_TREE_ADDRESS 0x7e9000000000
// The loader lies behind that memory. shim.cmake reads this line.
#define WT_LOADER_ADDRESS 0x7e9080000000
// Outside the simulation, a program that has the shim preloaded gives its command line to this launcher.
#define WT_LAUNCHER_VARIABLE "WAVETANK_LAUNCHER"
// access() to the first path makes a process and its later children peers of the test command. The second
// exists once a server listens that is younger than the last such call.
#define WT_TEST_PEER_PATH "/proc/wavetank/peer"
#define WT_TEST_LISTENER_PATH "/proc/wavetank/listener"
#define WT_KERNEL_RELEASE "6.1.0"

enum {
  kShimChannel = 1000,  // The descriptors below this one belong to the service.
  kShimLibrary = 1001,
  kShimLoader = 1002,
  kShimProgramFile = 1003,  // Below the loader, each process keeps the file of its program open.
  kShimRealCalls = 600,     // No system call that the shim knows has such a high number.
  kShimFirstPid = 5000000,  // No real process has such an id.
  kShimIds = 10000,  // An instance's processes and threads have so many ids, from that of the first one.
  kShimFirstUnixPort =
      1 << 16,  // Between instances, the name of a Unix socket has a number from this one on.
  kShimPath_bytes = 1024,
  kShimMaxPayload_bytes = 1 << 20,
  kShimWindow_bytes =
      1 << 16,  // The receiver of a link takes this much besides what the sender's buffer holds.
  kShimFirstInnerLink = 1 << 30,  // The links between instances count from here.
  kShimSanitizerExitCode = 86,
  kShimPausesOfSite = 4,
};

enum ShimRuntime {
  runtime_shell,
  runtime_native,
  runtime_go,
  runtime_python,
  runtime_dotnet,
  runtime_java,
  runtime_node
};

// How busy the machine is on which a test command runs. A service of a search has no load.
enum ShimLoad { load_none, load_idle, load_light, load_busy, load_overloaded };

// What the shim must know about a program.
struct ShimTraits {
  enum ShimRuntime runtime;
  uint8_t is_sanitized;
  uint8_t hides_user;   // The program refuses the real user, who is root or has no name.
  uint8_t checks_code;  // The shim must not change its instructions.
  uint8_t has_coverage;
};

// A program with one of these functions has coverage. Each writes the counters of its program or library.
#define WT_GCC_GCOV_WRITER "__gcov_exit"
#define WT_CLANG_GCOV_WRITER "llvm_writeout_files"
#define WT_LLVM_COV_WRITER "__llvm_profile_write_file"

// A message is this header, the struct of its kind, and a payload. No struct has padding.
struct ShimHeader {
  uint32_t kind;
  uint32_t payload_bytes;
};

// --- requests: the shim sends one and waits for ShimResume, which a response may precede ---

// The response is a ShimSetup.
struct ShimHello {
  int32_t unused;
};

// The payload has the real folder, the program's real path, its path as given, the arguments and the
// environment, each with a NUL. The response is a ShimProgram.
struct ShimExec {
  int32_t arguments;
  int32_t is_first_process;
};

// No thread can run before `due_ns`.
struct ShimIdle {
  int64_t due_ns;
  uint64_t trace;  // The hash of all calls and thread switches.
};

// For a Unix socket the payload has its name. The response is a ShimConnected.
struct ShimConnect {
  int64_t port;
  int64_t was_given_out;  // A test command has got this port from bind(), as for a broker that is now down.
};

// The port 0 asks for any, and for a Unix socket the payload has its name. The response is a ShimBound.
struct ShimBind {
  int32_t port;
  int32_t reuses_port;
};

// A thread announces an effect before it happens, and again after each ShimRetry.
enum ShimAttempt { attempt_first, attempt_after_slowness, attempt_after_stall };

struct ShimActor {
  enum ShimAttempt attempt;
  int32_t worker;  // The id of the thread's process if that is a worker of the instance, or 0.
};

// The payload has the bytes.
struct ShimSend {
  struct ShimActor actor;
  int64_t link;
};

enum ShimChangeKind { change_write, change_removal, change_rename, change_link };

// The payload has the name of the file.
struct ShimChange {
  struct ShimActor actor;
  enum ShimChangeKind kind;
  uint8_t is_side_file;  // It is a log, or lies in TMPDIR.
  uint8_t is_sought;     // The instance has looked for it, as for a checkpoint.
  uint8_t is_in_place;   // The call names a position, as databases do.
  uint8_t unused;
};

// The change that ShimChange announced is done.
struct ShimChanged {
  struct ShimActor actor;
};

// A worker thread has taken a job.
struct ShimWork {
  struct ShimActor actor;
};

// Much has been written to files since the last such request, or is about to be.
struct ShimGrown {
  int64_t file_bytes;  // The size of the file in question.
};

// How much of a folder a claim takes: its attributes, also its place unless the user has entries in it, or
// all.
enum ShimDepth { depth_alone, depth_if_empty, depth_whole };

// The payload has an absolute path without links, which the thread is about to change. The root is empty.
struct ShimClaim {
  enum ShimDepth depth;
  int16_t is_linked;   // The file is about to get another name.
  int16_t is_claimed;  // Only the log is new.
  uint64_t log;        // Unless it is 0, the file is a log, and this is its key.
};

// A thread of a test command waits for its standard input, which may precede ShimResume as a ShimInput.
struct ShimRead {
  int32_t is_needed;  // The command cannot go on without it.
};

enum ShimHaltReason { halt_start, halt_failure, halt_branch };

// A process of a test command stands where a debugger may want it.
struct ShimHalt {
  enum ShimHaltReason reason;
  int32_t real_pid;
};

// None of a test command's own threads has a deadline. The payload has a line for each.
struct ShimStuck {
  int32_t has_background;  // Threads of clusters, clients or runtimes are still at work.
};

// A section of a test command passes a site for the first time. The payload has the site's subject, and the
// response is a ShimPauses.
struct ShimSite {
  enum PauseSite site;
  int32_t is_background;
};

// --- notices: the shim sends one and goes on ---

// A test starts, whose name is the payload. Without one, a cluster starts or is reset. Sites count their
// passes anew.
struct ShimSection {
  int64_t time_ns;
};

// The next two name a site by the order of the ShimSite messages in its section.
struct ShimPaused {
  int64_t site;
  int64_t pass;
};

// It precedes the end of the section.
struct ShimPasses {
  int64_t site;
  int64_t count;
};

// The payload has what was appended to the run's copy of a log.
struct ShimAppend {
  uint64_t log;
};

// The process reads the run's copy of a file, which has this key if it is a log.
struct ShimReadCopy {
  uint64_t log;
};
// A thread of the service has waited without a deadline: for long, or until librdkafka woke it.
struct ShimWait {
  int64_t began_ns;
  int64_t ended_ns;  // INT64_MAX: it is still waiting.
  int32_t thread;
  int32_t is_ended_by_client;
};
struct ShimListen {
  int64_t port;
};

struct ShimUnbind {
  int64_t port;
};

// The payload has the text.
struct ShimOutput {
  int32_t pid;
};

// The same for a test command.
struct ShimPrint {
  int32_t descriptor;
};

// A test command has changed the real file whose absolute path is the payload, or has opened it for writing.
struct ShimTouched {
  int32_t is_new;
};

// It precedes the end of a test command.
struct ShimCounts {
  int64_t clusters;
  int64_t requests;
  int64_t simulated_calls;
};

// What follows happens at this time, which is before the horizon.
struct ShimAhead {
  int64_t time_ns;
};

enum ShimProblemKind {
  problem_system_call,
  problem_operation,
  problem_address,
  problem_host_name,
  problem_named_pipe,
  problem_device,
  problem_full_disk,
  problem_spin,
  problem_limit,
  problem_private_library,
  problem_machine,
  // The process goes on after these.
  problem_outside_file,
  problem_datagram,
  problem_patch,
  problem_no_locks,
  problem_exclusive_locks,
  problem_absent_call,
  problem_ignored_argument,
  // Only a test command has these.
  problem_unknown_host,
  problem_unreachable_host,
  problem_absent_docker,
  problem_lost_datagram,
  problem_warning_of_cluster,
  problem_note_of_cluster,
  problem_open_run,  // The text describes the run of a campaign, and is empty at its end.
  problem_clock_behind,
  problem_clock_moved,
  problem_clock_kept,
};

// The payload has a text. describe_problem() knows what it and the number mean for each kind.
struct ShimProblem {
  enum ShimProblemKind kind;
  int32_t pid;
  int64_t number;
};

// The threads have computed for much of the time since the last such notice could have come.
struct ShimBusy {
  int32_t may_be_polling;
};

enum ShimCause {
  cause_own,  // The process has exited, faulted or raised the signal itself.
  cause_sanitizer,
  cause_signal,  // Another process of the simulation has sent the signal.
  cause_unseen,  // The kernel or the dynamic linker has ended the process.
};

// The payload has the name of the process. The end of the first process is that of the instance. Of the
// others, only those are reported that end by a signal, by their sanitizer or unseen.
struct ShimEnded {
  int32_t is_first_process;
  int32_t status;
  enum ShimCause cause;
};

// The process is a snapshot now, and waits for ShimFork or ShimReap.
struct ShimSnapshot {
  int64_t time_ns;  // It is 0 if nothing has depended on the clock so far.
};

// The snapshot is due while the tree cannot be frozen, as when two processes share an open file. So it must
// come before the fork that ended the first process's solitude for the `fork`th time.
struct ShimTooLate {
  int32_t fork;
};

// It follows ShimFreeze and ShimMove. A frozen instance waits for ShimFork or ShimReap, and any other one
// goes on.
struct ShimFrozen {
  int32_t is_frozen;
};

// A real process id after ShimFork, and a wait status after ShimReap.
struct ShimResult {
  int64_t value;
};

// --- either side sends these ---

// The sender writes no more on the link.
struct ShimShutdown {
  int64_t link;
};

// The sender has given up the link. From the supervisor, it is always a reset.
struct ShimClose {
  int64_t link;
  int64_t is_abort;
};

// The receiving process has read so many more bytes of a link between instances.
struct ShimConsumed {
  int64_t link;
  int64_t bytes;
};

// --- responses ---

// The payload is a ShimPaths.
struct ShimSetup {
  uint64_t seed;
  int64_t now_ns;
  int64_t boot_ns;     // The monotonic clock counts from this time.
  int64_t warm_up_ns;  // The program may run for so long before its snapshot.
  int64_t spin_limit_ns;
  struct ShimTraits traits;
  int32_t pid;
  int32_t last_fork;  // See ShimTooLate. 0 stands for none.
  enum ShimLoad load;
  int32_t wait_limit_s;    // See ShimStuck.
  int32_t has_real_files;  // Only the peers of the test command use the overlay.
  int32_t has_pauses;
};

struct ShimPaths {
  char folder[kShimPath_bytes];   // The real path of WT_RUN_FOLDER.
  char machine[kShimPath_bytes];  // The folder that stands for the root of /proc, /sys and some of /etc.
  // These three are those of the Sandbox, or empty. Each outside path ends with a NUL.
  char working[kShimPath_bytes];
  char logs[kShimPath_bytes];
  char outside[4 * kShimPath_bytes];
  char static_program[kShimPath_bytes];  // The shim loads it in place of the program that was started.
};

// The payload has the static program or an empty text, the path for the real exec, the arguments and the
// environment, each with a NUL.
struct ShimProgram {
  struct ShimTraits traits;
  int32_t arguments;
  int32_t error;  // The exec fails with it, unless it is 0.
};

struct ShimConnected {
  int64_t link;  // 0 is a refusal.
};

struct ShimBound {
  int64_t port;  // 0 says that the port is taken.
};

// The passes count from 1, so an unused entry never applies.
struct ShimPauses {
  int64_t passes[kShimPausesOfSite];
  int64_t delays_ns[kShimPausesOfSite];
};

// The effect has not happened. The thread waits so long, and announces it again as that attempt.
struct ShimRetry {
  enum ShimAttempt attempt;
  int32_t error;  // Unless it is 0, the call fails with it instead.
  int64_t delay_ns;
};

// --- the supervisor sends these at any time before ShimResume ---

struct ShimResume {
  int64_t now_ns;
};

// Nothing else happens before this time, so until then the shim needs no ShimIdle.
struct ShimHorizon {
  int64_t time_ns;
};

// The payload has the bytes.
struct ShimData {
  int64_t link;
};

struct ShimIncoming {
  int64_t link;
  int64_t port;
};

// The first process is a shell that explore has put around the user's commands, and passes the signal on.
enum { kShimCommands = -1 };
// All processes of a test command but its clusters.
enum { kShimForeground = -2 };
// Each process whose runtime can print its stacks gets the signal for that, of which it may die.
enum { kShimStackDumps = -3 };

// The payload has the bytes, and is empty at the end of the input.
struct ShimInput {
  int32_t unused;
};

struct ShimSignal {
  int32_t number;
  int32_t pid;  // 0 stands for the instance's first process. See also kShimCommands.
};

// The run has copied a file of the user's that a process has open.
struct ShimCopied {
  int32_t unused;
};

// The instance is about to be killed. It responds with ShimFrozen.
struct ShimSaveCoverage {
  int32_t unused;
};

struct ShimFreeze {
  int32_t unused;
};

// A fork of a frozen instance gets it first. The payload is ShimPaths::folder.
struct ShimMove {
  int32_t unused;
};

// --- commands to a frozen tree ---

// It passes the instance's channel.
struct ShimFork {
  int32_t tracer;  // Descendants of this real process may debug the instance.
};

// It kills the instance, unless that has ended.
struct ShimReap {
  int32_t real_pid;
};

// clang-format off
#define WT_SHIM_MESSAGES(X) \
  X(ShimHello) X(ShimExec) X(ShimIdle) X(ShimConnect) X(ShimBind) X(ShimSend) X(ShimChange) X(ShimChanged) \
  X(ShimReadCopy) X(ShimWait) X(ShimRead) X(ShimHalt) X(ShimStuck) X(ShimPrint) X(ShimTouched) X(ShimCounts) \
  X(ShimSite) X(ShimSection) X(ShimPaused) X(ShimPasses) \
  X(ShimWork) X(ShimListen) X(ShimUnbind) X(ShimOutput) X(ShimAhead) X(ShimProblem) X(ShimBusy) \
  X(ShimGrown) X(ShimClaim) X(ShimAppend) X(ShimEnded) X(ShimSnapshot) X(ShimTooLate) X(ShimFrozen) X(ShimResult) \
  X(ShimShutdown) X(ShimClose) X(ShimConsumed) X(ShimSetup) X(ShimProgram) X(ShimConnected) X(ShimBound) \
  X(ShimPauses) X(ShimRetry) X(ShimResume) X(ShimHorizon) X(ShimData) X(ShimIncoming) X(ShimSignal) \
  X(ShimInput) X(ShimCopied) X(ShimSaveCoverage) X(ShimFreeze) X(ShimMove) X(ShimFork) X(ShimReap)
// clang-format on

// The kind of a message is the name of its struct after a `k`.
#define WT_SHIM_KIND(Body) k##Body,
enum ShimKind { kShimNothing, WT_SHIM_MESSAGES(WT_SHIM_KIND) kShimKinds };
