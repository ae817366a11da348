// What both the supervisor and the shim know about the processor. One without a folder has no shim.
#pragma once

#ifdef __aarch64__
#include "harness/process/shim/aarch64/facts.h"
#else
#include "harness/process/shim/x86_64/facts.h"
#endif
