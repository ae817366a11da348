// The loader's entry point on x86-64.
#include "../processor.h"

__asm__(
    ".pushsection .text\n"
    ".globl _start\n"
    "_start: mov %rsp, %rdi; call run_loader\n"
    ".popsection\n");

// Programs ask cpuid here, and not the auxiliary vector.
void hide_processor_features(void) {}
