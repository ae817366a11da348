// What ../../processor.h says about x86-64.
#pragma once

#include <elf.h>

#define WT_PROCESSOR_NAME "x86-64"
// gdb's names for the words that switch_stack() leaves on a stack. A dash is of no use for unwinding.
#define WT_SWITCHED_REGISTERS "- - r15 r14 r13 r12 rbp rbx pc"
// gdb changes orig_rax with the program counter, so that comes last.
#define WT_RESTORED_REGISTERS "sp orig_rax"

enum { kElfMachine = EM_X86_64, kHasUserDispatch = 1, kHasRoomForTsan = 1 };
