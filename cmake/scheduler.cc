// The CMake target wavetank::scheduler compiles this into a test program, which then runs below
// `wavetank test` whoever starts it.
#include <wavetank/frameworks.h>

#ifdef __linux__
// It precedes the program's static objects, which would otherwise be made twice. glibc passes the arguments.
__attribute__((constructor(101))) static void restart_below_scheduler(int /*count*/, char** arguments) {
  wavetank::detail::restart_below_scheduler(arguments);
}
#endif
