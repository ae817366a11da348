// The messages between a campaign and the shim in a service's process. Only one side runs at a time. Both
// come from the same build, and this header is read as C and as C++. All times are those of the cluster.
#pragma once

#include <stdint.h>

// A service sees the folder of its run under this name, so that no path differs between runs.
#define WT_RUN_FOLDER "/wavetank"
#define WT_SCRATCH_FOLDER ".tmp"

enum {
  kShimChannel = 1000,  // The descriptors below this one belong to the service.
  kShimLibrary = 1001,
  kShimFirstPid = 5000000,  // No real process has such an id.
  kShimPath_bytes = 1024,
  kShimMaxPayload_bytes = 1 << 20,
};

enum ShimKind {
  // The shim sends these and waits for shim_resume.
  shim_hello,    // The response carries a ShimSetup.
  shim_exec,     // Both carry the folder, the program, `a` arguments and the environment, each with a NUL.
  shim_idle,     // No thread can run before the time `a`. `b` is the hash of all calls and thread switches.
  shim_connect,  // `a` is the port. The response is a link, or 0.
  shim_bind,     // `a` is the port or 0. The response is the port, or 0 if it is taken.
  shim_changed,  // The change that shim_change announced is done.
  // The response to these three is 0, or the time after which the thread must ask again with `b` set.
  shim_send,    // `a` is the link.
  shim_change,  // It carries the name of a change to a file.
  shim_work,    // A worker thread has taken a job.

  // These have no response.
  shim_listen,    // `a` is the port.
  shim_unbind,    // `a` is the port.
  shim_shutdown,  // Either side sends no more on the link `a`.
  shim_close,     // Either side has given up the link `a`.
  shim_output,
  shim_ahead,     // What follows happens at the time `a`, which is before the horizon.
  shim_problem,   // `a` is a ShimProblem, which `b` and the payload detail.
  shim_snapshot,  // The process waits for shim_fork or shim_reap. `a` is the result of the previous one.

  // The campaign sends these.
  shim_resume,    // `a` is the response, and `b` the time.
  shim_horizon,   // Nothing else happens before the time `a`, so until then the shim needs no shim_idle.
  shim_data,      // `a` is the link.
  shim_incoming,  // The link `a` arrives at the port `b`.
  shim_signal,    // `a` is its number.
  shim_fork,      // It passes the instance's channel. Descendants of the process `a` may debug the instance.
  shim_reap,      // It kills the instance `a`, and returns its wait status.
};

enum ShimProblem {
  problem_system_call,
  problem_operation,
  problem_child,
  problem_address,
  problem_host_name,
  problem_unix_socket,
  problem_pipe,
  problem_spin,
  problem_limit,
  problem_machine,
  // The process goes on after these.
  problem_outside_file,
  problem_datagram,
};

enum ShimRuntime { runtime_wrapper, runtime_native, runtime_go, runtime_python, runtime_java, runtime_node };

struct ShimMessage {
  uint32_t kind;
  uint32_t size_bytes;
  int64_t a;
  int64_t b;
};

struct ShimSetup {
  uint64_t seed;
  int64_t now_ns;
  int64_t warm_up_ns;  // The program may run for so long before its snapshot.
  int64_t spin_limit_ns;
  int32_t runtime;
  int32_t pid;
  int32_t is_instance;
  char folder[kShimPath_bytes];           // This is the real path of WT_RUN_FOLDER.
  char snapshot_folder[kShimPath_bytes];  // A wrapper script has seen this one.
  char static_program[kShimPath_bytes];   // The shim loads it in place of the program that was started.
};
