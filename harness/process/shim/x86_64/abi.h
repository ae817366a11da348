// Linux's conventions on x86-64.
#pragma once

#include <sys/syscall.h>
#include <ucontext.h>

#define WT_HAS_SHORTCUTS
#define WT_VDSO_PREFIX "__vdso_"
#define INSTRUCTION_POINTER(context) ((context)->uc_mcontext.gregs[REG_RIP])
#define STACK_POINTER(context) ((context)->uc_mcontext.gregs[REG_RSP])

enum { kSystemCall_bytes = 2, kJump_bytes = 12, kRedZone_bytes = 128 };
enum { kCloneChildId_index = 3, kCloneTls_index = 4 };

typedef greg_t Register;
typedef unsigned char Code;  // The smallest instruction.
typedef struct {
  gregset_t general;
} Registers;
