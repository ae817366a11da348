// Open files that must be opened again, with their positions and locks: those that a fork shares with a
// frozen process, and those of the user that the run has copied.
#include <sys/file.h>
#include <sys/stat.h>

#include "descriptors.h"

enum { kMaxKeptLocks = 64, kKeptName_bytes = 256 };

typedef struct {
  int descriptor;
  int command;  // It is 0 for flock().
  struct flock range;
} FileLock;

static long positions[kShimChannel];
static char names_in_run[kShimChannel][kKeptName_bytes];  // Each is below the run's folder, or empty.
static FileLock locks[kMaxKeptLocks];
static int lock_count;

static bool is_file(int descriptor) {
  return object_of(descriptor) != NULL && object_of(descriptor)->kind == kind_file;
}

// --- locks ---

static const char* next_field(const char* text) {
  while (*text > ' ') ++text;
  while (*text == ' ' || *text == '\t') ++text;
  return text;
}

// Takes a line such as "lock: 1: POSIX ADVISORY WRITE 123 08:01:456 0 EOF".
static FileLock parse_lock(const char* line, int descriptor) {
  enum { kKind = 2, kMode = 4, kBegin = 7, kEnd = 8 };
  const char* fields[kEnd + 1] = {line};
  for (int i = 1; i <= kEnd; ++i) fields[i] = next_field(fields[i - 1]);
  long begin = 0, end = -1;
  after_number(fields[kBegin], &begin);
  const bool has_end = after_number(fields[kEnd], &end) != NULL;
  return (FileLock){descriptor,
                    *fields[kKind] == 'P' ? F_SETLK : (*fields[kKind] == 'O' ? F_OFD_SETLK : 0),
                    {.l_type = *fields[kMode] == 'W' ? F_WRLCK : F_RDLCK,
                     .l_start = begin,
                     .l_len = has_end ? end - begin + 1 : 0}};
}

// Returns their number, of which the first `capacity` are stored.
static int read_locks(const Process* process, int descriptor, FileLock* out, int capacity) {
  static char text[kBlock_bytes];
  const long file =
      REAL(openat, AT_FDCWD,
           format_text(text, sizeof text, "/proc/%d/fdinfo/%d", (long)process->real_pid, (long)descriptor));
  const long size = larger(0, REAL(read, file, text, sizeof text - 1));
  REAL(close, file);
  text[size] = 0;
  int count = 0;
  for (const char* letter = text; *letter != 0; ++letter) {
    if (after_prefix(letter, "\nlock:") != NULL && count++ < capacity)
      out[count - 1] = parse_lock(letter + 1, descriptor);
  }
  return size == sizeof text - 1 ? kMaxKeptLocks + 1 : count;
}

static void note_locks(int descriptor) {
  const int room = kMaxKeptLocks - lock_count;
  lock_count += (int)smaller(room, read_locks(me, descriptor, locks + lock_count, room));
}

// Returns the last error, or 0.
static long apply_locks(bool holds) {
  long error = 0;
  for (const FileLock* lock = locks; lock < locks + lock_count; ++lock) {
    struct flock range = lock->range;
    const int mode = range.l_type == F_WRLCK ? LOCK_EX : LOCK_SH;
    if (!holds) range.l_type = F_UNLCK;
    const long result = lock->command == 0 ? REAL(flock, lock->descriptor, holds ? mode | LOCK_NB : LOCK_UN)
                                           : REAL(fcntl, lock->descriptor, lock->command, &range);
    if (result != 0) error = result;
  }
  return error;
}

// --- freezing ---

// The branches of a test command take turns in one folder, so they can use the frozen tree's open files.
static bool keeps_folder(void) {
  return is_test() && tree->is_instance;
}

static bool is_shared(const Object* file, const Process* holder) {
  FOR_PROCESSES(process) {
    for (int descriptor = 0; descriptor < kShimChannel && process != holder; ++descriptor) {
      if (process->objects[descriptor] == file) return true;
    }
  }
  return false;
}

// The forks of two processes would no longer share their position and locks in a file. A checkpoint keeps the
// run's files by their names, and no lock outside the run.
bool can_keep_files(const Process* process) {
  int all_locks = 0;
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) {
    const Object* file = process->objects[descriptor];
    if (file == NULL || file->kind != kind_file) continue;
    char link[64];
    struct stat status = {0};
    REAL(newfstatat, AT_FDCWD,
         format_text(link, sizeof link, "/proc/%d/fd/%d", (long)process->real_pid, (long)descriptor),
         &status);
    if (!keeps_folder() && !S_ISCHR(status.st_mode) && is_shared(file, process)) return false;
    if (!tree->is_instance) continue;
    const int own_locks = read_locks(process, descriptor, NULL, 0);
    all_locks += own_locks;
    const bool has_name = keeps_folder() || (S_ISREG(status.st_mode) && status.st_nlink > 0);
    if (all_locks > kMaxKeptLocks || (file->place < place_scratch ? own_locks > 0 : !has_name)) return false;
  }
  return true;
}

void release_files(void) {
  lock_count = 0;
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) {
    if (!is_file(descriptor)) continue;
    positions[descriptor] = REAL(lseek, descriptor, 0, SEEK_CUR);
    const char* name = below(target_of(link_of(descriptor)), tree->paths.folder);
    const bool has_name = name != NULL && tree->is_resumed && strlen(name) < kKeptName_bytes;
    join_text(names_in_run[descriptor], kKeptName_bytes, has_name ? name : "", "");
    if (tree->is_resumed) note_locks(descriptor);
  }
  apply_locks(false);
}

// Returns whether the path could be opened.
static bool reopen(int descriptor, const char* path, long position) {
  int first = 0;
  while (object_of(first) != object_of(descriptor)) ++first;
  const long copy = first < descriptor
                        ? REAL(dup, first)
                        : REAL(openat, AT_FDCWD, path, REAL(fcntl, descriptor, F_GETFL) & ~O_NOFOLLOW);
  REAL(lseek, copy, position, SEEK_SET);
  REAL(dup3, copy, descriptor, REAL(fcntl, descriptor, F_GETFD) == FD_CLOEXEC ? O_CLOEXEC : 0);
  REAL(close, copy);
  return copy >= 0;
}

// Its name in /proc must be that of this run.
void reopen_files(void) {
  static char path[kShimPath_bytes + kKeptName_bytes];
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) {
    if (!is_file(descriptor)) continue;
    if (keeps_folder() && tree->is_resumed) {
      REAL(lseek, descriptor, positions[descriptor], SEEK_SET);
      continue;
    }
    join_text(path, sizeof path, tree->paths.folder, names_in_run[descriptor]);
    if (names_in_run[descriptor][0] == 0 || !reopen(descriptor, path, positions[descriptor]))
      reopen(descriptor, link_of(descriptor), positions[descriptor]);
  }
  const long error = apply_locks(true);
  if (error != 0) give_up(problem_operation, -error, "a lock whose renewal fails with the error");
}

// --- the user's files ---

// Returns the path at which the run keeps its copy of that file, if it has one.
static const char* copy_of_open_file(int descriptor) {
  struct stat status;
  if (!is_file(descriptor) || REAL(fstat, descriptor, &status) != 0) return NULL;
  return S_ISDIR(status.st_mode) ? copy_of_folder(link_of(descriptor)) : copy_of_inode(&status);
}

// Of the processes that have shared an exclusive lock, the first keeps it.
void follow_copies(void) {
  if (!has_overlay()) return;
  const char* folder = copy_of_folder("/proc/self/cwd");
  if (folder != NULL) REAL(chdir, folder);
  lock_count = 0;
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) {
    if (copy_of_open_file(descriptor) != NULL) note_locks(descriptor);
  }
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) {
    const char* copy = copy_of_open_file(descriptor);
    if (copy != NULL && reopen(descriptor, copy, REAL(lseek, descriptor, 0, SEEK_CUR)))
      object_of(descriptor)->place = place_folder;
  }
  apply_locks(true);
}
