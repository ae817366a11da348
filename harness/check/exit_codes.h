// The outcomes that all commands share (docs/reference/outcomes.md). A pass is 0.
#pragma once

namespace wt::harness {

// --- failures ---
inline constexpr int kExitMissed = 1;      // A test or a step of a scenario fails.
inline constexpr int kExitDifference = 3;  // A recording or a scenario comes out differently.
inline constexpr int kExitUnsafe = 5;      // Clients saw what must never be, or an invariant was violated.
inline constexpr int kExitStuck = 6;       // Something never came to its end.
inline constexpr int kExitDied = 7;        // Wavetank itself failed.
// `wavetank test` passes its command's code on. As with timeout(1), its own lie above those that tests use.
inline constexpr int kExitDeadlock = 124;

// --- inconclusive runs ---
inline constexpr int kExitNeverEnds = 9;
inline constexpr int kExitNoService = 10;
inline constexpr int kExitInconclusive = 11;
inline constexpr int kExitInterrupted = 130;

// --- misuse ---
inline constexpr int kExitUsage = 2;
inline constexpr int kExitDamaged = 4;  // A file is missing, damaged or partial, or cannot be written.
inline constexpr int kExitFailsWithoutFaults = 4;
inline constexpr int kExitNotSimulated = 125;
inline constexpr int kExitNoCommand = 127;

}  // namespace wt::harness
