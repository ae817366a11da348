// The table of system calls. A call without a row ends the run.
#include "descriptors.h"

typedef struct {
  Handler* handler;
  bool may_switch;   // Another thread may run before the call.
  bool is_frequent;  // It gets a shortcut, so its handler may use neither the context nor a signal mask.
  Paths paths;
} Row;

static long succeed(Call* call) {
  return 0;
}

// A kernel may lack these calls, so their callers know another way.
static long is_absent(Call* call) {
  warn(problem_absent_call, call->number, "");
  return -ENOSYS;
}

// Runtimes try these by themselves, and nothing that a service does depends on them.
static long is_unused(Call* call) {
  return -ENOSYS;
}

#define CALL(name, function) [SYS_##name] = {.handler = (function)}
#define SWITCHING(name, function) [SYS_##name] = {.handler = (function), .may_switch = true}
#define FREQUENT(name, function) \
  [SYS_##name] = {.handler = (function), .may_switch = true, .is_frequent = true}
#define WITH_PATHS(name, function, ...) [SYS_##name] = {.handler = (function), .paths = {__VA_ARGS__}}

static const Row kRows[] = {
    // Threads and processes.
    FREQUENT(futex, on_futex),
    CALL(clone, on_clone),
    CALL(clone3, on_clone),
    CALL(fork, on_clone),
    CALL(vfork, on_clone),
    CALL(exit, on_thread_exit),
    CALL(exit_group, on_exit_group),
    CALL(execve, on_execve),
    CALL(sched_yield, on_yield),
    CALL(gettid, on_gettid),
    CALL(set_tid_address, on_set_tid_address),
    CALL(getpid, on_getpid),
    CALL(set_robust_list, on_set_robust_list),
    CALL(getppid, on_getppid),
    CALL(getpgrp, on_get_group),
    CALL(getpgid, on_get_group),
    CALL(getsid, on_get_group),
    CALL(setpgid, on_setpgid),
    CALL(setsid, on_setsid),
    SWITCHING(wait4, on_wait),
    SWITCHING(waitid, on_wait),
    CALL(getuid, on_get_user),
    CALL(geteuid, on_get_user),
    CALL(getgid, on_get_user),
    CALL(getegid, on_get_user),
    CALL(getresuid, on_get_user),
    CALL(getresgid, on_get_user),
    CALL(getgroups, on_getgroups),
    CALL(setuid, on_set_user),
    CALL(setgid, on_set_user),
    CALL(setreuid, on_set_user),
    CALL(setregid, on_set_user),
    CALL(setresuid, on_set_user),
    CALL(setresgid, on_set_user),
    CALL(setgroups, on_set_user),
    CALL(prctl, on_prctl),
    CALL(arch_prctl, pass),
    CALL(personality, pass),
    // Time.
    CALL(clock_gettime, on_clock_gettime),
    CALL(clock_getres, on_clock_getres),
    CALL(gettimeofday, on_gettimeofday),
    CALL(time, on_time),
    CALL(nanosleep, on_sleep),
    CALL(clock_nanosleep, on_sleep),
    CALL(alarm, on_alarm),
    CALL(getitimer, on_itimer),
    CALL(setitimer, on_itimer),
    CALL(timerfd_create, on_timerfd_create),
    CALL(timerfd_settime, on_timerfd_time),
    CALL(timerfd_gettime, on_timerfd_time),
    CALL(timer_create, on_timer_create),
    CALL(timer_settime, on_timer),
    CALL(timer_gettime, on_timer),
    CALL(timer_getoverrun, on_timer),
    CALL(timer_delete, on_timer),
    // Signals.
    CALL(rt_sigaction, on_sigaction),
    CALL(rt_sigprocmask, on_sigprocmask),
    CALL(rt_sigpending, on_sigpending),
    CALL(rt_sigsuspend, on_sigsuspend),
    CALL(pause, on_sigsuspend),
    CALL(rt_sigtimedwait, on_sigtimedwait),
    CALL(sigaltstack, on_sigaltstack),
    CALL(kill, on_kill),
    CALL(rt_sigqueueinfo, on_kill),
    CALL(tkill, on_thread_kill),
    CALL(tgkill, on_thread_kill),
    CALL(rt_tgsigqueueinfo, on_thread_kill),
    CALL(signalfd, on_signalfd),
    CALL(signalfd4, on_signalfd),
    // Descriptors.
    SWITCHING(read, on_read),
    SWITCHING(readv, on_read),
    FREQUENT(recvfrom, on_read),
    FREQUENT(recvmsg, on_read),
    SWITCHING(write, on_write),
    SWITCHING(writev, on_write),
    FREQUENT(sendto, on_write),
    FREQUENT(sendmsg, on_write),
    SWITCHING(sendmmsg, on_many_messages),
    SWITCHING(recvmmsg, on_many_messages),
    SWITCHING(sendfile, on_copy),
    SWITCHING(splice, on_copy),
    SWITCHING(copy_file_range, on_copy),
    FREQUENT(poll, on_poll),
    SWITCHING(ppoll, on_poll),
    SWITCHING(select, on_select),
    SWITCHING(pselect6, on_select),
    FREQUENT(epoll_wait, on_epoll_wait),
    SWITCHING(epoll_pwait, on_epoll_wait),
    SWITCHING(epoll_pwait2, on_epoll_wait),
    CALL(epoll_create, on_epoll_create),
    CALL(epoll_create1, on_epoll_create),
    CALL(epoll_ctl, on_epoll_ctl),
    CALL(close, on_close),
    CALL(close_range, on_close_range),
    CALL(dup, on_dup),
    CALL(dup2, on_dup),
    CALL(dup3, on_dup),
    CALL(fcntl, on_fcntl),
    CALL(ioctl, on_ioctl),
    CALL(pipe, on_pipe),
    CALL(pipe2, on_pipe),
    CALL(eventfd, on_eventfd),
    CALL(eventfd2, on_eventfd),
    // Sockets.
    CALL(socket, on_socket),
    CALL(socketpair, on_socketpair),
    CALL(connect, on_connect),
    CALL(bind, on_bind),
    CALL(listen, on_listen),
    CALL(accept, on_accept),
    CALL(accept4, on_accept),
    CALL(shutdown, on_shutdown),
    CALL(getsockname, on_socket_name),
    CALL(getpeername, on_socket_name),
    CALL(getsockopt, on_getsockopt),
    CALL(setsockopt, on_setsockopt),
    // Files.
    CALL(open, on_open),
    CALL(openat, on_open),
    CALL(creat, on_open),
    CALL(memfd_create, on_memfd),
    CALL(pwrite64, on_file_write),
    CALL(pwritev, on_file_write),
    CALL(pwritev2, on_file_write),
    CALL(ftruncate, on_file_write),
    CALL(fallocate, on_file_write),
    CALL(lseek, on_seek),
    CALL(pread64, on_seek),
    CALL(preadv, on_seek),
    CALL(preadv2, on_seek),
    CALL(flock, on_lock),
    CALL(fsync, on_sync),
    CALL(fdatasync, on_sync),
    CALL(syncfs, on_sync),
    CALL(sync_file_range, on_sync),
    CALL(fadvise64, on_sync),
    CALL(readahead, on_sync),
    CALL(fstat, on_stat),
    CALL(fstatfs, on_statfs),
    CALL(getcwd, on_getcwd),
    CALL(fchdir, on_chdir),
    CALL(getdents64, on_getdents),
    CALL(fchmod, on_file_attributes),
    CALL(fchown, on_file_attributes),
    CALL(umask, pass),
    CALL(fgetxattr, pass),
    CALL(flistxattr, pass),
    CALL(fsetxattr, on_file_attributes),
    CALL(fremovexattr, on_file_attributes),
    CALL(inotify_init, on_inotify_init),
    CALL(inotify_init1, on_inotify_init),
    CALL(inotify_add_watch, on_inotify_add_watch),
    CALL(inotify_rm_watch, on_inotify_rm_watch),
    CALL(stat, on_stat),
    CALL(lstat, on_stat),
    CALL(newfstatat, on_stat),
    CALL(statx, on_statx),
    CALL(readlink, on_readlink),
    CALL(readlinkat, on_readlink),
    CALL(utime, on_set_times),
    CALL(utimes, on_set_times),
    CALL(futimesat, on_set_times),
    CALL(utimensat, on_set_times),
    WITH_PATHS(statfs, on_statfs, 1, 0, false, kNoChange),
    WITH_PATHS(chdir, on_chdir, 1, 0, false, kNoChange),
    WITH_PATHS(access, pass, 1, 0, false, kNoChange),
    WITH_PATHS(getxattr, pass, 1, 0, false, kNoChange),
    WITH_PATHS(lgetxattr, pass, 1, 0, false, kNoChange),
    WITH_PATHS(listxattr, pass, 1, 0, false, kNoChange),
    WITH_PATHS(llistxattr, pass, 1, 0, false, kNoChange),
    WITH_PATHS(faccessat, pass, 2, 0, true, kNoChange),
    WITH_PATHS(faccessat2, pass, 2, 0, true, kNoChange),
    WITH_PATHS(mkdir, pass, 1, 0, false, kChangeOfEntries),
    WITH_PATHS(rmdir, pass, 1, 0, false, kChangeOfEntries),
    WITH_PATHS(chmod, pass, 1, 0, false, kChangeOfAttributes),
    WITH_PATHS(chown, on_chown, 1, 0, false, kChangeOfAttributes),
    WITH_PATHS(lchown, on_chown, 1, 0, false, kChangeOfAttributes),
    WITH_PATHS(setxattr, pass, 1, 0, false, kChangeOfAttributes),
    WITH_PATHS(lsetxattr, pass, 1, 0, false, kChangeOfAttributes),
    WITH_PATHS(removexattr, pass, 1, 0, false, kChangeOfAttributes),
    WITH_PATHS(lremovexattr, pass, 1, 0, false, kChangeOfAttributes),
    WITH_PATHS(mknod, pass, 1, 0, false, kChangeOfEntries),
    WITH_PATHS(mknodat, pass, 2, 0, true, kChangeOfEntries),
    WITH_PATHS(mkdirat, pass, 2, 0, true, kChangeOfEntries),
    WITH_PATHS(fchmodat, pass, 2, 0, true, kChangeOfAttributes),
    WITH_PATHS(fchownat, on_chown, 2, 0, true, kChangeOfAttributes),
    WITH_PATHS(fchmodat2, pass, 2, 0, true, kChangeOfAttributes),
    WITH_PATHS(truncate, pass, 1, 0, false, change_write),
    WITH_PATHS(unlink, pass, 1, 0, false, change_removal),
    WITH_PATHS(unlinkat, pass, 2, 0, true, change_removal),
    WITH_PATHS(rename, pass, 1, 2, false, change_rename),
    WITH_PATHS(renameat, pass, 2, 4, true, change_rename),
    WITH_PATHS(renameat2, pass, 2, 4, true, change_rename),
    WITH_PATHS(link, pass, 1, 2, false, change_link),
    WITH_PATHS(linkat, pass, 2, 4, true, change_link),
    WITH_PATHS(symlink, on_symlink, 2, 0, false, change_link),
    WITH_PATHS(symlinkat, on_symlink, 3, 0, true, change_link),
    // Memory and the machine.
    CALL(mmap, on_mmap),
    CALL(munmap, on_munmap),
    CALL(madvise, on_madvise),
    CALL(brk, on_brk),
    CALL(mprotect, pass),
    CALL(mremap, pass),
    CALL(mincore, pass),
    CALL(msync, pass),
    CALL(shmget, on_shmget),
    CALL(shmat, on_shmat),
    CALL(shmdt, on_shmdt),
    CALL(shmctl, on_shmctl),
    CALL(membarrier, on_membarrier),
    CALL(sched_get_priority_min, pass),
    CALL(sched_get_priority_max, pass),
    CALL(capget, on_capget),
    CALL(getrandom, on_getrandom),
    CALL(uname, on_uname),
    CALL(sysinfo, on_sysinfo),
    CALL(getcpu, on_getcpu),
    CALL(sched_getaffinity, on_scheduling),
    CALL(sched_setaffinity, on_scheduling),
    CALL(sched_getparam, on_scheduling),
    CALL(sched_setparam, on_scheduling),
    CALL(sched_getscheduler, on_scheduling),
    CALL(sched_setscheduler, on_scheduling),
    CALL(sched_rr_get_interval, on_scheduling),
    CALL(getpriority, on_priority),
    CALL(setpriority, on_priority),
    CALL(ioprio_get, on_disk_priority),
    CALL(ioprio_set, on_disk_priority),
    CALL(getrusage, on_getrusage),
    CALL(times, on_times),
    CALL(getrlimit, on_rlimit),
    CALL(setrlimit, on_rlimit),
    CALL(prlimit64, on_rlimit),
    // These make no difference on a machine that never loses power and runs one thread at a time.
    CALL(sync, succeed),
    CALL(mlock, succeed),
    CALL(mlock2, succeed),
    CALL(munlock, succeed),
    CALL(mlockall, succeed),
    CALL(munlockall, succeed),
    CALL(rseq, is_unused),
    CALL(pkey_alloc, is_unused),
    CALL(execveat, is_absent),
    CALL(openat2, is_absent),
    CALL(io_setup, is_absent),
    CALL(io_uring_setup, is_absent),
    CALL(pidfd_open, is_absent),
    CALL(get_mempolicy, is_absent),
    CALL(set_mempolicy, is_absent),
    CALL(mbind, is_absent),
};

// How often a program reads its code and its settings depends on the host, for example on caches of bytecode.
static bool reads_outside_file(const Call* call) {
  const Object* file = call->number == SYS_read || call->number == SYS_readv ? object_of(call->a[0].i) : NULL;
  return file != NULL && file->kind == kind_file && file->place <= place_machine;
}

long perform_call(Call* call) {
  const Row* row = &kRows[call->number];
  long passed = 0;
  if (pass_coverage_call(call, &passed)) return passed;
  spend(row->may_switch && !reads_outside_file(call) ? effort_call : effort_quiet_call);
  if (row->may_switch && !reads_outside_file(call)) {
    trace(call->number);
    if (!is_test()) charge(kMicrosecond_ns);
    maybe_switch();
  }
  const long result =
      row->paths.first == 0 ? row->handler(call) : call_with_paths(call, &row->paths, row->handler);
  release_held(self);
  return result;
}

void on_system_call(int signal, siginfo_t* info, void* context) {
  Call call = call_in(context, info->si_syscall);
  return_signal_stack(context);
  if (call.number < 0 || call.number >= smaller(COUNT_OF(kRows), kShimRealCalls) ||
      kRows[call.number].handler == NULL)
    give_up(problem_system_call, call.number, "");
  const bool is_done = self->has_result;
  self->has_result = false;
#ifdef WT_HAS_SHORTCUTS
  if (kRows[call.number].is_frequent) add_shortcut(&call);
#endif
  finish_call(&call, is_done ? self->result : perform_call(&call));
}
