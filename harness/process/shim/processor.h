// What the folder of each processor provides, besides its abi.h.
#pragma once

#include "machine.h"

// --- gate.c, which the loader has too ---

// Takes the context of SIGSYS.
Call call_in(ucontext_t* context, long number);
void set_result(const Call* call, long result);
// Lets the thread make the call again.
void restart_call(const Call* call);
_Noreturn void enter_program(char** arguments, uintptr_t entry);

// --- start.c, which only the loader has ---

// Turns off or hides what would differ between runs, before any code of the program can see it.
void hide_processor_features(void);
// The entry point calls this with the kernel's stack.
_Noreturn void run_loader(long* stack) __asm__("run_loader");

// --- stacks.c ---

void switch_stack(void** from, void* to);
// Returns a stack pointer for switch_stack() that calls `entry` with this TLS.
void* prepare_stack(char* top, uintptr_t tls, void (*entry)(void));
uintptr_t current_tls(void);
// Returns the registers of a new thread. Without a stack, it keeps that of the context.
Registers registers_of_child(const ucontext_t* context, const char* stack);
// Continues behind a system call that has returned 0.
_Noreturn void load_registers(const Registers* registers);
// The context must be that of a function without a frame.
const void* return_address(const ucontext_t* context);

// --- instructions.c ---

// Makes a reading of the counter raise SIGSEGV. It gives up on a machine that lacks what the shim needs.
void control_processor(void);
// Returns false if the fault is not that of such a reading.
bool emulate_counter(ucontext_t* context);
// Fills kJump_bytes with the start of a function that only jumps to the target.
void encode_jump(void* code, uintptr_t target);
// Makes a system call that has no effect, and is trapped.
void raise_trap(void);

// --- locks.c ---

// It raises SIGSEGV with the code SI_KERNEL.
extern const Code kLockTrap;
// Stores the instructions at which locks are taken, in ascending order. Returns their number, or -1 after a
// warning that none can be used.
int scan_for_locks(const Code* begin, const Code* end, const Code** sites, int capacity);
// Does the work of the instruction that kLockTrap has replaced. Returns false if only the original can.
bool step_over_lock(ucontext_t* context, Code original);

// --- shortcuts.c, without which every call is trapped ---

#ifdef WT_HAS_SHORTCUTS
void allow_shortcuts(void);
void add_shortcut(const Call* call);
#endif
