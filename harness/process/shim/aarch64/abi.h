// Linux's conventions on aarch64.
#pragma once

#include <stdint.h>
#include <sys/syscall.h>
#include <ucontext.h>

#include "harness/process/shim/protocol.h"

#define WT_VDSO_PREFIX "__kernel_"
#define INSTRUCTION_POINTER(context) ((context)->uc_mcontext.pc)
#define STACK_POINTER(context) ((context)->uc_mcontext.sp)

enum { kSystemCall_bytes = 4, kJump_bytes = 20, kRedZone_bytes = 0 };
enum { kCloneTls_index = 3, kCloneChildId_index = 4 };

typedef unsigned long long Register;
typedef uint32_t Code;  // An instruction.
typedef struct {
  Register general[31], stack, instruction;
  uint64_t floats[8];  // d8 to d15, which the caller of vfork expects back in the child.
} Registers;

// In most instructions this number stands for a register that reads as zero, and in an address for sp.
enum { kZeroRegister = 31 };

// aarch64 has only the successors of these calls. Their numbers lie beyond the real ones.
// clang-format off
enum {
  SYS_access = kShimRealCalls, SYS_alarm, SYS_arch_prctl, SYS_chmod, SYS_chown, SYS_creat, SYS_dup2,
  SYS_epoll_create, SYS_epoll_wait, SYS_eventfd, SYS_fork, SYS_futimesat, SYS_getpgrp, SYS_inotify_init,
  SYS_lchown, SYS_link, SYS_lstat, SYS_mkdir, SYS_mknod, SYS_open, SYS_pause, SYS_pipe, SYS_poll,
  SYS_readlink, SYS_rename, SYS_rmdir, SYS_select, SYS_signalfd, SYS_stat, SYS_symlink, SYS_time, SYS_unlink,
  SYS_utime, SYS_utimes, SYS_vfork
};
// clang-format on
