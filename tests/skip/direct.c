// Waits for an hour in the way that its argument names, without the functions that the shared clock follows.
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

int main(int count, char** arguments) {
  const char* const way = arguments[count - 1];
  struct timespec hour = {3600, 0};
  struct epoll_event event = {EPOLLIN, {0}};
  const int events = epoll_create1(0);
  if (strcmp(way, "ppoll") == 0) syscall(SYS_ppoll, NULL, 0L, &hour, NULL, 8L);
  if (strcmp(way, "endless") == 0) syscall(SYS_ppoll, NULL, 0L, NULL, NULL, 8L);
  if (strcmp(way, "pselect6") == 0) syscall(SYS_pselect6, 0L, NULL, NULL, NULL, &hour, NULL);
  if (strcmp(way, "epoll_pwait") == 0) syscall(SYS_epoll_pwait, events, &event, 1L, 3600000L, NULL, 8L);
  if (strcmp(way, "nanosleep") == 0) syscall(SYS_nanosleep, &hour, &hour);
  if (strcmp(way, "timerfd") == 0) {
    const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    const struct itimerspec setting = {{0, 0}, hour};
    syscall(SYS_timerfd_settime, timer, 0L, &setting, NULL);
    epoll_ctl(events, EPOLL_CTL_ADD, timer, &event);
    epoll_wait(events, &event, 1, -1);
  }
  if (strcmp(way, "SO_RCVTIMEO") == 0) {
    int ends[2];
    const struct timeval limit = {hour.tv_sec, 0};
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    recv(ends[0], &event, 1, 0);
  }
  // ThreadSanitizer's background thread sleeps like this.
  while (strcmp(way, "sanitizer") == 0) {
    struct timespec moment = {0, 100000000};
    syscall(SYS_nanosleep, &moment, &moment);
  }
  return 0;
}
