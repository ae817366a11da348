// What ../../processor.h says about aarch64.
#pragma once

#include <elf.h>

#define WT_PROCESSOR_NAME "aarch64"
// gdb's names for the words that switch_stack() leaves on a stack. A dash is of no use for unwinding.
#define WT_SWITCHED_REGISTERS "- - - - - - - - - - x19 x20 x21 x22 x23 x24 x25 x26 x27 x28 x29 pc"
#define WT_RESTORED_REGISTERS "sp"

// ThreadSanitizer leaves a program no range here that could hold the shim's memory.
enum { kElfMachine = EM_AARCH64, kHasUserDispatch = 0, kHasRoomForTsan = 0 };
