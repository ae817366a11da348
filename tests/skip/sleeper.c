// Sleeps for a second and a half.
#include <time.h>

#ifdef WT_LIKE_GO
// Every Go program has this section.
__attribute__((section(".go.buildinfo"), used)) const char build_info[] = "go";
#endif

int main(void) {
  const struct timespec duration = {1, 500000000};
  return nanosleep(&duration, NULL);
}
