#include "harness/process/supervisor/spawn.h"

#include <sys/personality.h>
#include <sys/resource.h>

#include <cerrno>

#include "harness/host/system/environment.h"
#include "harness/process/shim/processor_facts.h"
#include "harness/process/supervisor/problem.h"

namespace wt::harness::process {
namespace {

// A personality belongs to one thread, and children inherit it.
class FixedAddresses {
 public:
  FixedAddresses()
      : previous_(static_cast<unsigned>(::personality(0xffffffff))),
        holds_(::personality(previous_ | ADDR_NO_RANDOMIZE) != -1) {}
  FixedAddresses(const FixedAddresses&) = delete;
  FixedAddresses& operator=(const FixedAddresses&) = delete;
  ~FixedAddresses() { ::personality(previous_); }
  bool holds() const { return holds_; }

 private:
  unsigned previous_;
  bool holds_;
};

thread_local int kept_processor = -1;

void move_to_processor(pid_t process, int processor) {
  cpu_set_t one{};
  CPU_SET(processor, &one);
  ::sched_setaffinity(process, sizeof one, &one);
}

}  // namespace

OneProcessor::OneProcessor() : outer_(kept_processor) {
  if (::sched_getaffinity(0, sizeof allowed_, &allowed_) != 0) return;
  kept_processor = ::sched_getcpu();
  move_to_processor(0, kept_processor);
}

OneProcessor::~OneProcessor() {
  ::sched_setaffinity(0, sizeof allowed_, &allowed_);
  kept_processor = outer_;
}

void OneProcessor::bring(pid_t process, int& where) {
  if (kept_processor < 0 || where == kept_processor) return;
  where = kept_processor;
  move_to_processor(process, where);
}

bool can_fix_addresses() {
  return FixedAddresses().holds();
}

bool can_reload_programs() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur == RLIM_INFINITY;
}

bool uses_loader() {
  return kHasUserDispatch == 0 || environment_variable("WT_TRAP") == "seccomp";
}

pid_t spawn_child(const Spawn& spawn) {
  const FixedAddresses fixed;
  const pid_t child = start_program(spawn);
  if (const int error = errno; child < 0) throw_system_problem("starting '" + spawn.path + "'", error);
  return child;
}

}  // namespace wt::harness::process
