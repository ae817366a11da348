// The shim is preloaded into a service and answers its system calls. All threads of a process are fibers on
// one kernel thread, so a fork copies them all.
#pragma once

#include <elf.h>
#include <sys/uio.h>
#include <time.h>

#include "tree.h"

// A handler returns the negative of this for EINTR, if SA_RESTART applies to its call.
enum { kRestartable = 512 };
// The processes of a tree have its memory, and the two ends of a socket pair that carries real descriptors.
enum { kTreeDescriptor = kShimProgramFile + 1, kCourierIn, kCourierOut };

extern Process* me;
extern Thread* self;  // It is null while the shim is not in control.

// --- channel.c ---

#define WT_SHIM_MEMBER(Body) struct Body Body;
typedef struct {
  struct ShimHeader header;
  union {
    WT_SHIM_MESSAGES(WT_SHIM_MEMBER)
  };
} Message;

void post_parts(enum ShimKind kind, const void* body, const struct iovec* parts, long count);
void post_text(enum ShimKind kind, const void* body, const char* text);
#define POST(Body, ...) post_parts(k##Body, &(struct Body){__VA_ARGS__}, NULL, 0)
void flush_channel(void);
// Without a destination the bytes are dropped.
void receive_bytes(void* bytes, size_t size);
// Applies all that the supervisor sends, until ShimResume or a response with a payload. Returns the response.
Message await_resume(void);
#define ASK(Body, ...) (POST(Body, __VA_ARGS__), await_resume())
// Returns when the supervisor lets the effect happen. Other threads may have run by then. The body begins
// with its actor.
// Returns ShimRetry::error.
int announce(enum ShimKind kind, struct ShimActor* body, const struct iovec* parts, long count);
// Moves the clock to that time without a word to the supervisor, or returns false if it lies beyond the
// horizon.
bool run_ahead(int64_t time_ns);
void warn(enum ShimProblemKind problem, long number, const char* text);
_Noreturn void give_up(enum ShimProblemKind problem, long number, const char* text);

// --- memory.c ---

// Returns whether the process joins a tree, as it does after an exec.
bool map_tree(void);
// The tree is private memory until the first fork or exec, and again in a snapshot.
void share_tree(void);
// Returns a descriptor of a copy, which join_tree() puts in the tree's place.
int copy_tree(void);
void join_tree(int copy);
void unshare_tree(void);
// These take and return memory of the tree.
void* allocate(long size);
void deallocate(void* block, long size);
// Returns the place for so many more bytes.
char* extend_buffer(Buffer* buffer, long size);
void free_buffer(Buffer* buffer);
void detach_segments(Process* process);
Handler on_mmap, on_munmap, on_madvise, on_shmget, on_shmat, on_shmdt, on_shmctl;

// --- scheduler.c ---

void start_watchdog(int64_t limit_ns);
void trace(long value);
// Returns 0 after a wake-up, -ETIMEDOUT or -EINTR.
long wait_for(enum Wait wait, int64_t deadline_ns);
void wake(Thread* thread, long result);
// Returns the thread that runs next, after as many turns of the supervisor as that takes.
Thread* choose_thread(void);
// Continues the thread, which may be one of another process. Without one, it chooses.
void switch_to(Thread* next);
// Returns a number that decides a switch of threads. Only a service takes it from the generator.
uint64_t draw_switch(uint64_t* generator);
void maybe_switch(void);
// Moves the clock by the time that the running thread has worked.
void charge(int64_t work_ns);
// Lets other threads run while the running one works for so long.
void work_for(int64_t work_ns);
// A thread that never waits would stop the clock, so it pauses whenever it has spent enough.
enum Effort { effort_none, effort_lock, effort_clock, effort_quiet_call, effort_call, effort_vain_call };
void spend(enum Effort effort);
void offer_slow_worker(void);
Handler on_yield;

// --- timing.c, which only a test command uses ---

enum { kTimingTick_ns = 1 << 16 };
int64_t round_up_to_tick(int64_t time_ns);
// The runnable thread with the highest one runs.
uint64_t priority_of(Thread* thread);
// Takes a thread that is about to be woken.
void delay_wake_up(Thread* thread);
// Takes the socket of a client, whose input is hidden until its timer expires.
void delay_response(Object* socket);
// Takes a thread or a process that the running thread has started.
void delay_start(Thread* child);
// The running thread has just let another one go on, and may lose its processor.
void maybe_lose_processor(void);
// Whether the threads that are runnable now also switch at locks and calls.
bool interleaves(void);
// These two return another number at each call.
uint64_t draw_for_running_thread(void);
uint64_t draw_for_switch(void);
void redraw_priorities(void);

// --- pauses.c, which has no pauses without --max-delay ---

// An empty name stands for a cluster's start or reset, which counts only until the first test has a name.
void begin_section(const char* name);
void report_passes(void);
// Takes bytes that a program is about to write.
void look_for_start_of_test(const char* bytes, long size);
// The running thread may lose time here, and its process too unless the site is site_work.
void offer_pause(enum PauseSite kind);
void number_thread(Thread* thread);

// --- clock_loops.c, which only a test command uses ---

// Returns the time that the running thread has worked before this reading of the clock.
int64_t work_before_reading(int clock);

// --- cases.c ---

// Returns the generator of random bytes for a request of this size.
uint64_t* entropy_for(long size);
// Takes a path of access(), and returns whether it was one of system/clock_link.h.
bool serve_test_path(const char* path);

// --- idling.c ---

// Marks the running thread by its new name.
void classify_thread(void);
void signal_foreground(int signal);
bool is_foreground(const Thread* thread);
// No thread can run before `due_ns`. Returns whether that may have changed.
bool attend_idle_test(int64_t due_ns);
void receive_input(long size);

// --- debugging.c ---

void offer_halt(enum ShimHaltReason reason);

// --- threads.c ---

// What clone, clone3, fork and vfork ask for.
typedef struct {
  long flags;
  char* stack;
  int *parent_id, *child_id;
  uintptr_t tls;
} Cloning;

Thread* new_thread(Process* process, int id);
void remove_threads(const Process* process, const Thread* spared);
int next_id(void);
Thread* find_thread(int id);
// Makes the running thread the one that glibc takes for the main thread.
void adopt_main_thread(void);
// Tells the next owner of each robust mutex that the thread holds.
void abandon_mutexes(const Thread* thread);
Handler on_clone, on_thread_exit, on_futex, on_gettid, on_set_tid_address, on_set_robust_list;

// --- children.c ---

// Lets the thread's process run, and returns Tree::running once this one may again.
Thread* hand_over(Thread* next);
// These are its two halves.
void give_baton(Process* taker, Thread* next);
Thread* await_baton(void);
// Passes the baton for the purposes of freezing.c, and returns when it is back.
void visit_process(Process* process);
long start_child(Call* call, const Cloning* cloning);
void release_vfork_caller(Process* child);
// Takes a wait status.
_Noreturn void end_process(int status, enum ShimCause cause);
enum { kContinued = 0xffff };  // This is a wait status.
// Tells the parent about the process's new `status`.
void notify_parent(Process* process);
// Takes a process that may be the shell of kShimCommands.
void signal_commands(Process* process, int signal);
Handler on_exit_group, on_wait;

// --- identity.c ---

Process* find_process(int pid);
// Takes the argument of kill() or waitpid().
bool is_selected(const Process* process, int selector);
bool is_alone(void);
void hide_user(void);
Handler on_getpid, on_getppid, on_get_group, on_setpgid, on_setsid, on_get_user, on_set_user, on_getgroups;

// --- time.c ---

// Returns the monotonic time. A snapshot that has seen it serves only one start time.
int64_t read_now(void);
int64_t to_ns(const struct timespec* time);
struct timespec to_timespec(int64_t time_ns);
// A null pointer is valid.
bool is_valid_time(const struct timespec* time);
// Returns the time of the clock at which the monotonic one is 0.
int64_t origin_of(int clock);
int64_t deadline_in(int64_t duration_ns);
int64_t deadline_after(const struct timespec* duration);
int64_t deadline_at(int clock, const struct timespec* time);
struct timespec time_until(int64_t deadline_ns);
struct timespec wall_time(void);
// The processor's counter has one tick for each nanosecond.
int64_t read_counter(void);
void redirect_vdso(const Elf64_Ehdr* vdso);
Handler on_clock_gettime, on_clock_getres, on_gettimeofday, on_time, on_getcpu, on_sleep;

// --- timers.c ---

bool has_foreground_timer(void);
// Returns when the next timer is due.
int64_t fire_timers(void);
Handler on_alarm, on_itimer, on_timerfd_create, on_timerfd_time, on_timer_create, on_timer;

// --- signals.c ---

void start_signals(void);
// Without a thread the signal is for the process.
void raise_signal(Process* process, Thread* thread, int signal, Origin origin);
uint64_t pending_signals(void);
// Returns whether the running thread must run a handler, stop or die.
bool has_due_signal(void);
void die_if_doomed(void);
// Returns 0 if none of the set is pending.
int take_signal(uint64_t set);
siginfo_t describe_signal(int signal, Origin origin);
// Sets the mask until the end of this call, unless it is null.
void mask_during_call(Call* call, const uint64_t* mask);
// Stores the result, and runs the handlers of pending signals.
void finish_call(Call* call, long result);
// These two surround each change of the stack.
void leave_signal_stack(void);
void install_signal_stack(void);
// The first keeps the frame of a new thread's first call off its own stack, and that call needs the second.
void lend_signal_stack(void);
void return_signal_stack(ucontext_t* context);
Handler on_sigaction, on_sigprocmask, on_sigpending, on_sigsuspend, on_sigtimedwait, on_sigaltstack, on_kill,
    on_thread_kill;

// --- lock_sites.c ---

// Takes the machine code of the main program.
void add_code(const void* begin, long size);
bool is_main_code(const void* instruction);
void find_lock_sites(void);
void arm_lock_sites(void);
// Returns false if the fault is not that of a lock site.
bool pass_lock_site(ucontext_t* context);

// --- snapshot.c ---

void receive_setup(void);
void control_process(void);
// A new real process does not inherit the permission that Yama demands.
void admit_debugger(void);
// Takes the snapshot, unless that has happened, and returns in each instance. It must precede all that can
// differ between instances.
void become_instance(void);
// Lets the run's seed reach a process of the snapshot.
void begin_instance_of_process(void);
// Returns at once if the tree cannot be frozen, and else in each fork.
void take_checkpoint(void);

// --- freezing.c ---

bool can_freeze(void);
// Returns in each fork of the tree, where settle_in() must follow once the run's paths are known.
void freeze(void);
void settle_in(void);
// Calls follow_copies() in each process.
void follow_copies_everywhere(void);
// A process that gets the baton calls this. It returns whether the baton came only for one of these, and has
// gone on.
bool serve_visitor(void);
// Each follows the copies of its files, or saves its coverage if the tree does that.
void visit_every_process(void);
// Takes the arguments of MADV_WIPEONFORK.
void note_wiped_range(void* begin, long size);

// --- python.c ---

// Takes each result of getrandom.
void note_python_seed(const unsigned char* key, long size);
void reseed_python(void);
void note_python_timeout(int64_t waited_ns);
void level_libc_heap(void);
// Returns the number of objects that the interpreter has allocated since the first call.
int64_t count_python_objects(void);
void give_python_a_heap(char* const* arguments, char* const* environment);

// --- tables.c ---

// A program or a library in memory.
typedef struct {
  uintptr_t base;
  const Elf64_Phdr *begin, *end;
} Image;

// Whether the code lies in a shared library whose file's name contains the word.
bool is_in_library(const void* code, const char* word);
// Finds the one that exports the symbol.
bool find_image(Image* image, const char* symbol);
// Returns whether the row begins with two pointers into the image.
bool has_two_pointers(const Image* image, const void* row);
// Visits each such place in the image's data.
void visit_rows(const Image* image, void (*visit_row)(const Image*, void*));

// --- java_locks.c and python_locks.c ---

void wrap_java_locks(void);
// Whether the futex is the interpreter lock, or belongs to it.
bool is_of_interpreter(const int* futex);
void preempt_python(void);
void wrap_python_locks(void);

// --- coverage.c ---

bool is_saving_coverage(void);
// Returns false if the call has nothing to do with a file of coverage.
bool pass_coverage_call(Call* call, long* result);
// After these, the process and the whole tree must end.
void save_own_coverage(void);
void save_all_coverage(void);

// --- go_environment.c ---

// Takes the part of the main program's data that starts as zeros.
void note_go_globals(const char* begin, const char* end);
void note_go_environment(char** first_environment);
// The first takes each sched_getaffinity, and the second precedes each new thread.
void hide_go_environment(const Call* call);
void reveal_go_environment(void);
bool is_padding(const char* variable);

// --- system.c ---

long fill_random(void* bytes, long size);
void fill_usage(struct rusage* usage, int64_t cpu_ns);
Handler on_getrandom, on_uname, on_sysinfo, on_scheduling, on_priority, on_disk_priority, on_getrusage,
    on_times, on_rlimit, on_prctl, on_capget, on_membarrier;

// --- loading.c ---

// Python's heap and the tree lie in this range.
#define kOwnMemory_begin 0x7e8000000000
#define kOwnMemory_bytes (66L << 30)

void find_auxiliary_vector(char** environment);
// A missing entry has the value 0.
uint64_t* auxiliary(uint64_t type);
// Nothing can be preloaded into a static program, so another was started with its arguments. Returns its
// base.
uintptr_t load_static_program(const char* path);
// Also loads the dynamic linker, and returns its entry. `placement` is the flag of mmap for fixed addresses.
uintptr_t load_dynamic_program(const char* path, int placement);
// Returns whether WT_RELOAD_VARIABLE has asked for that. The program must then be loaded, with a copy of the
// stack.
bool fix_addresses(char** arguments, char** environment);
// A debugger finds the program through /proc/PID/auxv, and some libraries the processor's features.
void describe_to_kernel(char** arguments, char** environment);
bool is_loaded_again(void);
// Returns the new arguments.
char** copy_stack(char** arguments);
// The shim and the loader each define it.
_Noreturn void fail_loading(long error);
// Returns the flag with which mmap places memory in the range above.
int placement_of_own_memory(void);
Handler on_brk;

// --- program.c and calls.c ---

Handler on_execve;
long perform_call(Call* call);
void on_system_call(int signal, siginfo_t* info, void* context);

// --- trap.c ---

void adopt_gate_of_loader(void);
bool has_loader(void);
// From now on every system call but those of the gate raises SIGSYS. Each new process and program calls it.
void trap_system_calls(void);

// --- patching.c ---

// The same bytes for each of some places, which lie in one mapping and in ascending order.
typedef struct {
  const Code* const* places;
  int count;
  const void* bytes;
  long size;
  int protection;           // That of the mapping.
  const void *begin, *end;  // The whole mapping, if the kernel cannot split it.
} Patch;
// Returns 0, or an error.
long patch_code(Patch patch);

// --- waits.c ---

// The first two enclose a wait at a futex without a deadline.
void begin_blocking(void);
void end_blocking(void);
void report_blocked_threads(void);
void request_stack_dumps(void);
