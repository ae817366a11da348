// The loader's entry point on aarch64.
#include <sys/prctl.h>

#include "../shim.h"

__asm__(
    ".pushsection .text\n"
    ".globl _start; .balign 4\n"
    "_start: mov x0, sp; bl run_loader\n"
    ".popsection\n");

// These are the bits of AT_HWCAP and then of AT_HWCAP2, of which older headers lack some.
enum { kEventStream = 2, kIdRegisters = 11, kSignedAddresses = 30, kSignedData = 31, kGuardedStack = 32 };
enum { kRandomNumbers = 16, kBranchTargets = 17, kMemoryTags = 18, kAsymmetricTags = 22, kTimedWaits = 31 };

void hide_processor_features(void) {
  enum { kSetEnabledKeys = 60, kAddressKeys = 0xf };
  // The keys are random, and no function that has signed its return address may be running when they go.
  const long result = REAL(prctl, kSetEnabledKeys, kAddressKeys, 0);
  if (result == 0) *auxiliary(AT_HWCAP) &= ~(1UL << kSignedAddresses);
  // Each of these yields real time or chance. The id registers would reveal them, and differ between cores.
  *auxiliary(AT_HWCAP) &= ~(1UL << kEventStream | 1UL << kSignedData | 1UL << kIdRegisters);
  *auxiliary(AT_HWCAP2) &=
      ~(1UL << kRandomNumbers | 1UL << kMemoryTags | 1UL << kAsymmetricTags | 1UL << kTimedWaits);
  // These would forbid the shim's jumps and its changes of the stack.
  *auxiliary(AT_HWCAP) &= ~(1UL << kGuardedStack);
  *auxiliary(AT_HWCAP2) &= ~(1UL << kBranchTargets);
}
