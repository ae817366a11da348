// Starts real processes.
#pragma once

#include <sched.h>
#include <sys/types.h>

#include <map>
#include <string>
#include <vector>

namespace wt::harness::process {

struct Spawn {
  std::string path;
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  // The child gets each value under the number of its key, and no other descriptor. The standard ones that
  // are missing lead to /dev/null.
  std::map<int, int> descriptors;
  std::string folder = "/";
  bool has_own_group = true;
};

// The child has fixed addresses if can_fix_addresses().
pid_t spawn_child(const Spawn& spawn);
bool can_fix_addresses();
// Whether shim/loading.c can fix them instead, for which it reserves terabytes of addresses.
bool can_reload_programs();
// Returns the wait status.
int await_child(pid_t child);

// Keeps this thread on its current processor. A campaign and its instances take turns, and waking another
// processor for each turn costs more than most turns do.
class OneProcessor {
 public:
  OneProcessor();
  OneProcessor(const OneProcessor&) = delete;
  OneProcessor& operator=(const OneProcessor&) = delete;
  ~OneProcessor();
  // Moves the process to the processor that this thread is kept on, if any. `where` remembers its place.
  static void bring(pid_t process, int& where);

 private:
  cpu_set_t allowed_{};
  int outer_;
};

}  // namespace wt::harness::process
