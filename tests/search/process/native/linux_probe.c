// `linux_probe` names its probes, and `linux_probe NAME` prints what one of them sees. That must be the same
// on Linux and in the simulation. A probe works in the current folder, and uses only loopback.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static void show(const char* expression, long value) {
  printf("%s: %ld %s\n", expression, value, value == -1 ? strerrorname_np(errno) : "");
}
#define SHOW(expression) show(#expression, (long)(expression))

static char block[1 << 20];
static int ends[2];

static void rest(void) {
  usleep(50000);
}

static int events_of(int descriptor) {
  struct pollfd entry = {descriptor, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&entry, 1, 0);
  return entry.revents;
}

static int status_of(pid_t child, int options) {
  int status = -1;
  waitpid(child, &status, options);
  return status;
}

// --- TCP ---

static struct sockaddr_in address;

static int listen_on(in_port_t port, int reuses_port) {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  socklen_t size = sizeof address;
  address = (struct sockaddr_in){AF_INET, port, {htonl(INADDR_LOOPBACK)}, {0}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEPORT, &reuses_port, sizeof reuses_port);
  if (bind(listener, (void*)&address, size) != 0 || listen(listener, 9) != 0) return -1;
  getsockname(listener, (void*)&address, &size);
  return listener;
}

static void connect_ends(void) {
  const int listener = listen_on(0, 0);
  ends[0] = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect(ends[0], (void*)&address, sizeof address));
  ends[1] = accept(listener, NULL, NULL);
}

static void resets(void) {
  for (int way = 0; way < 3; ++way) {
    connect_ends();
    if (way == 1) SHOW(send(ends[0], "unread", 6, 0));
    if (way == 2) setsockopt(ends[1], SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    SHOW(send(ends[1], "last", 4, 0));
    rest();
    close(ends[1]);
    rest();
    SHOW(events_of(ends[0]));
    for (int i = 0; i < 3; ++i) SHOW(recv(ends[0], block, 9, 0));
    SHOW(send(ends[0], "x", 1, MSG_NOSIGNAL));
    rest();
    SHOW(send(ends[0], "x", 1, MSG_NOSIGNAL));
  }
}

static void full_socket(void) {
  long sent = 0, size = 0;
  connect_ends();
  for (int round = 0; round < 4; ++round, rest()) {
    while (sent < 64L << 20 && (size = send(ends[0], block, sizeof block - 1, MSG_DONTWAIT)) > 0)
      sent += size;
  }
  SHOW(send(ends[0], block, sizeof block, MSG_DONTWAIT));
  SHOW(events_of(ends[0]));
  setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){0, 20000}, sizeof(struct timeval));
  SHOW(send(ends[0], block, sizeof block, 0) < (long)sizeof block);
  while (sent > 0 && (size = recv(ends[1], block, sizeof block, 0)) > 0) sent -= size;
  rest();
  SHOW(events_of(ends[0]));
}

static void shared_port(void) {
  SHOW(listen_on(0, 1) > 0);
  SHOW(listen_on(address.sin_port, 1) > 0);
  SHOW(listen_on(address.sin_port, 0));
  struct ifaddrs* interfaces = NULL;
  SHOW(getifaddrs(&interfaces));
  puts(interfaces->ifa_name);
}

static void next_listener(void) {
  const int first = listen_on(0, 1);
  ends[0] = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect(ends[0], (void*)&address, sizeof address));
  close(first);
  const int second = listen_on(address.sin_port, 1);
  rest();
  SHOW(events_of(second));
  SHOW(recv(ends[0], block, 1, 0));
}

static void* read_once(void* unused) {
  SHOW(read(ends[0], block, 99));
  return unused;
}

static void blocked_read(void) {
  pthread_t reader;
  int other[2];
  connect_ends();
  SHOW(pipe(other));
  pthread_create(&reader, NULL, read_once, NULL);
  for (int i = 0; i < 10; ++i) rest();
  dup2(other[0], ends[0]);
  SHOW(write(other[1], "for the next owner", 18));
  rest();
  send(ends[1], "own", 3, 0);
  pthread_join(reader, NULL);
}

// --- pipes and Unix sockets ---

static void pipes(void) {
  SHOW(pipe2(ends, O_NONBLOCK));
  SHOW(fcntl(ends[1], F_SETPIPE_SZ, 5000));
  SHOW(fcntl(ends[0], F_GETPIPE_SZ));
  for (int i = 0; i < 2; ++i) SHOW(write(ends[1], block, sizeof block));
  SHOW(recv(ends[0], block, 1, 0));
  SHOW(fsync(ends[0]));
  close(ends[0]);
  SHOW(fsync(ends[0]));
  SHOW(events_of(ends[1]) & POLLERR);
}

static void packets(void) {
  const struct sockaddr_un name = {AF_UNIX, "door"};
  const int server = socket(AF_UNIX, SOCK_DGRAM, 0), client = socket(AF_UNIX, SOCK_DGRAM, 0);
  SHOW(connect(client, (const void*)&name, sizeof name));
  SHOW(bind(server, (const void*)&name, sizeof name));
  SHOW(bind(client, (const void*)&name, sizeof name));
  for (int size = 5; size >= 0; size -= 5)
    SHOW(sendto(client, "hello", size, 0, (const void*)&name, sizeof name));
  for (int i = 0; i < 3; ++i) SHOW(recv(server, block, 2, MSG_DONTWAIT | MSG_TRUNC));
  close(server);
  SHOW(connect(client, (const void*)&name, sizeof name));
}

static void passed_descriptors(void) {
  struct {
    struct cmsghdr head;
    int descriptors[2];
  } rights = {{sizeof rights, SOL_SOCKET, SCM_RIGHTS}, {0, 0}};
  struct msghdr message = {NULL, 0, &(struct iovec){block, 1}, 1, &rights, sizeof rights, 0};
  SHOW(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends));
  if (fork() == 0) {
    if (recvmsg(ends[1], &message, 0) < 0) _exit(1);
    _exit((int)sendfile(rights.descriptors[1], rights.descriptors[0], NULL, 99));
  }
  int passed[2];
  SHOW(pipe(passed));
  rights.descriptors[0] = open("file", O_RDWR | O_CREAT, 0600);
  rights.descriptors[1] = passed[1];
  SHOW(pwrite(rights.descriptors[0], "content", 7, 0));
  sendmsg(ends[0], &message, 0);
  close(passed[1]);
  SHOW(status_of(-1, 0));
  SHOW(lseek(rights.descriptors[0], 0, SEEK_CUR));
  SHOW(splice(passed[0], NULL, rights.descriptors[0], NULL, 99, 0));
  SHOW(read(passed[0], block, 9));
}

// --- processes ---

static void children(void) {
  pid_t child = fork();
  while (child == 0) pause();
  SHOW(setpgid(child, child));
  SHOW(waitpid(child, NULL, WNOHANG));
  kill(child, SIGSTOP);
  SHOW(status_of(child, WUNTRACED));
  kill(child, SIGCONT);
  SHOW(status_of(child, WCONTINUED));
  kill(-child, SIGTERM);
  SHOW(status_of(-child, 0));
  SHOW(kill(child, 0));
  SHOW(wait(NULL));
  SHOW(posix_spawn(&child, "/no/such", NULL, NULL, (char*[]){"x", NULL}, NULL));
  SHOW(posix_spawn(&child, "/bin/sh", NULL, NULL, (char*[]){"sh", "-c", "exit 5", NULL}, NULL));
  SHOW(status_of(child, 0));
}

static void senders(void) {
  sigset_t all;
  siginfo_t info;
  timer_t timer;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, NULL);
  const pid_t child = fork();
  if (child == 0) _exit(sigqueue(getppid(), SIGUSR1, (union sigval){7}) + 9);
  timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_value = {8}, .sigev_signo = SIGWINCH}, &timer);
  waitid(P_PID, child, &info, WEXITED | WNOWAIT);
  timer_settime(timer, 0, &(struct itimerspec){{0, 0}, {0, 9000000}}, NULL);
  for (int i = 0; i < 3; ++i) {
    SHOW(sigwaitinfo(&all, &info));
    printf("%d %d %d\n", info.si_code, info.si_pid == child, info.si_value.sival_int);
  }
}

static void shared_memory(void) {
  const int segment = shmget(IPC_PRIVATE, 9999, 0600);
  pthread_mutex_t* mutex = shmat(segment, NULL, 0);
  pthread_mutexattr_t attributes;
  struct shmid_ds status;
  SHOW(shmctl(segment, IPC_RMID, NULL));
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(mutex, &attributes);
  SHOW(pipe(ends));
  if (fork() == 0) _exit(pthread_mutex_lock(mutex) + (int)write(ends[1], "x", 1) + usleep(50000));
  SHOW(read(ends[0], block, 1));
  SHOW(pthread_mutex_lock(mutex));
  SHOW(status_of(-1, 0));
  SHOW(shmctl(segment, IPC_STAT, &status) + status.shm_nattch);
  SHOW(shmdt(mutex));
  SHOW(shmctl(segment, IPC_STAT, &status));
}

static void descriptor_limit(void) {
  int last = 0;
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){50, 50}));
  while (dup(0) > 0) last = 1;
  SHOW(last ? pipe(ends) : 0);
}

// --- times and files ---

static long age_of(const char* path) {
  struct stat status;
  stat(path, &status);
  return labs(time(NULL) - status.st_mtime) > 5 ? status.st_mtime : 0;
}

static void file_times(void) {
  const struct timespec past[] = {{0, UTIME_OMIT}, {1000, 0}}, future[] = {{0, UTIME_OMIT}, {4000000000, 0}};
  mkdir("folder", 0700);
  utimensat(AT_FDCWD, "folder", past, 0);
  SHOW(age_of("folder"));
  const int file = creat("folder/file", 0600);
  SHOW(age_of("folder") + age_of("folder/file"));
  futimens(file, future);
  SHOW(age_of("folder/file"));
  utimensat(AT_FDCWD, "folder/file", NULL, 0);
  SHOW(age_of("folder/file"));
  utimensat(AT_FDCWD, "folder", past, 0);
  rename("folder/file", "moved");
  SHOW(age_of("folder"));
}

static void clocks(void) {
  struct timespec time;
  SHOW(nanosleep(&(struct timespec){0, 1000000000}, NULL));
  SHOW(clock_gettime(99, &time));
  usleep(300000);
  SHOW(clock() < CLOCKS_PER_SEC / 5);
}

static void proc_files(void) {
  char path[64], name[32] = "";
  int pid = 0, parent = 0;
  snprintf(path, sizeof path, "/proc/%d/stat", getpid());
  SHOW(fscanf(fopen(path, "r"), "%d %31s %*c %d", &pid, name, &parent));
  printf("%s %d %d\n", name, pid == getpid(), parent == getppid());
  SHOW(access("/proc/self/cgroup", R_OK) + (open("/proc/self/cgroup", O_RDONLY) < 0));
  SHOW(access("/proc/self/nothing", F_OK));
}

// After a thread has given up its signal stack, the memory is the program's again.
static void signal_stack(void) {
  SHOW(sigaltstack(&(stack_t){block, 0, 1 << 16}, NULL));
  SHOW(sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL));
  memset(block, 0, 1 << 16);
  SHOW(getppid() > 0);
  SHOW(memcmp(block, block + (1 << 16), 1 << 16) == 0);
}

// --- the table ---

#define PROBE(name) \
  { #name, name }
static const struct {
  const char* name;
  void (*function)(void);
} kProbes[] = {PROBE(resets),       PROBE(full_socket), PROBE(shared_port),   PROBE(next_listener),
               PROBE(blocked_read), PROBE(pipes),       PROBE(packets),       PROBE(passed_descriptors),
               PROBE(children),     PROBE(senders),     PROBE(shared_memory), PROBE(descriptor_limit),
               PROBE(file_times),   PROBE(clocks),      PROBE(proc_files),    PROBE(signal_stack)};

int main(int count, char** words) {
  setvbuf(stdout, NULL, _IONBF, 0);
  for (size_t i = 0; i < sizeof kProbes / sizeof *kProbes; ++i) {
    if (count == 1) puts(kProbes[i].name);
    if (count > 1 && strcmp(words[1], kProbes[i].name) == 0) kProbes[i].function();
  }
  return 0;
}
