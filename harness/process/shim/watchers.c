// inotify. The kernel's would watch the user's files and not the run's, in real time. Instead each watched
// path has a mark in the run's folder, and whoever changes a marked path adds an event to a journal there. A
// watcher reads that at once after a change by its own instance, and periodically for the others.
#include <linux/limits.h>
#include <sys/inotify.h>

#include "descriptors.h"

enum { kLookInterval_ns = 250 * kMillisecond_ns, kMostQueued_bytes = 1 << 20 };

typedef struct {
  uint64_t path;  // The hash of the watched path.
  uint32_t mask, cookie;
  char name[NAME_MAX + 1];
} FileEvent;

// The index of a watch gives its descriptor, and a removed one has no mask.
typedef struct {
  uint64_t path;
  uint32_t mask;
} FileWatch;

// The mark 0 is the journal.
static const char* mark_of(uint64_t hash) {
  static char path[kShimPath_bytes + 64];
  return format_text(path, sizeof path, "%s/.watched-%d", tree->paths.folder, (long)hash);
}

// --- watchers ---

static FileWatch* watch_at(const Object* watcher, long number) {
  const bool exists = number > 0 && number * (long)sizeof(FileWatch) <= watcher->watched.end;
  return exists ? (FileWatch*)watcher->watched.bytes + number - 1 : NULL;
}

static void queue_event(Object* watcher, int number, const FileEvent* event) {
  enum { kAlignment = sizeof(struct inotify_event) };
  if (unread(watcher) >= kMostQueued_bytes) return;
  const long size = event->name[0] == 0 ? 0 : ((long)strlen(event->name) / kAlignment + 1) * kAlignment;
  memcpy(extend_buffer(&watcher->input, kAlignment),
         &(struct inotify_event){number, event->mask, event->cookie, size}, kAlignment);
  memcpy(extend_buffer(&watcher->input, size), event->name, size);
  if (unread(watcher) >= kMostQueued_bytes)
    memcpy(extend_buffer(&watcher->input, kAlignment), &(struct inotify_event){-1, IN_Q_OVERFLOW, 0, 0},
           kAlignment);
  mark_changed(watcher);
}

static void remove_watch(Object* watcher, int number) {
  *watch_at(watcher, number) = (FileWatch){0};
  queue_event(watcher, number, &(FileEvent){.mask = IN_IGNORED});
}

void collect_file_events(Object* watcher) {
  FileEvent event;
  const long journal = REAL(openat, AT_FDCWD, mark_of(0), O_RDONLY);
  for (; REAL(pread64, journal, &event, sizeof event, watcher->value) == sizeof event;
       watcher->value += sizeof event) {
    for (int number = 1; watch_at(watcher, number) != NULL; ++number) {
      const FileWatch* watch = watch_at(watcher, number);
      const bool is_wanted = (watch->mask & event.mask & IN_ALL_EVENTS) != 0;
      if (watch->path != event.path) continue;
      if (is_wanted) queue_event(watcher, number, &event);
      if (event.mask == IN_DELETE_SELF || (is_wanted && (watch->mask & IN_ONESHOT) != 0))
        remove_watch(watcher, number);
    }
  }
  REAL(close, journal);
}

long read_file_events(Object* watcher, const Transfer* transfer) {
  const char* first = watcher->input.bytes + watcher->input.begin;
  long size = 0;
  while (size < unread(watcher)) {
    const long more = (long)sizeof(struct inotify_event) + ((const struct inotify_event*)(first + size))->len;
    if (size + more > transfer->size) break;
    size += more;
  }
  scatter(transfer, 0, first, size);
  consume(watcher, size);
  return size == 0 ? -EINVAL : size;
}

// --- changes ---

static void record_event(const char* path, uint32_t mask, const char* name) {
  FileEvent event = {hash_of_text(path), mask, (mask & IN_MOVE) != 0 ? (uint32_t)tree->last_serial : 0, {0}};
  if (REAL(faccessat, AT_FDCWD, mark_of(event.path), F_OK) != 0) return;
  join_text(event.name, sizeof event.name, name, "");
  const long journal = REAL(openat, AT_FDCWD, mark_of(0), O_WRONLY | O_APPEND);
  REAL(write, journal, &event, sizeof event);
  REAL(close, journal);
  FOR_OBJECTS(watcher) {
    if (watcher->kind == kind_watcher) collect_file_events(watcher);
  }
}

bool is_anything_watched(void) {
  return tree->is_instance && REAL(faccessat, AT_FDCWD, mark_of(0), F_OK) == 0;
}

void report_file_event(int folder, const char* path, uint32_t mask) {
  static char parent[PATH_MAX], whole[PATH_MAX], name[NAME_MAX + 2];
  if (!is_anything_watched()) return;
  if (path[0] == 0) path = target_of(link_of(folder));
  join_text(name, sizeof name, base_name(path), "");
  if (name[0] != 0 && name[strlen(name) - 1] == '/') name[strlen(name) - 1] = 0;
  join_text(parent, smaller(base_name(path) - path + 1, sizeof parent), path, "");
  const long opened = REAL(openat, folder, parent[0] == 0 ? "." : parent, O_PATH);
  join_text(parent, sizeof parent, virtual_path(target_of(link_of(opened))), "");
  REAL(close, opened);
  if ((mask & IN_MOVED_FROM) != 0) ++tree->last_serial;
  format_text(whole, sizeof whole, "%s/%s", parent[1] == 0 ? "" : parent, name);
  const uint32_t own = (mask & (IN_DELETE | IN_MOVED_TO)) != 0
                           ? IN_DELETE_SELF
                           : ((mask & IN_MOVED_FROM) != 0 ? IN_MOVE_SELF : mask);
  if ((mask & IN_CREATE) == 0) record_event(whole, own, "");
  record_event(parent, mask, name);
}

// --- calls ---

long on_inotify_init(Call* call) {
  return open_object(new_object(kind_watcher, O_RDONLY),
                     call->number == SYS_inotify_init1 ? call->a[0].i : 0);
}

long on_inotify_add_watch(Call* call) {
  const uint32_t mask = call->a[2].i;
  const bool follows = (mask & IN_DONT_FOLLOW) == 0;
  Object* watcher = object_of(call->a[0].i);
  if (watcher == NULL || call->a[1].p == NULL) return watcher == NULL ? -EBADF : -EFAULT;
  if (watcher->kind != kind_watcher || mask == 0) return -EINVAL;
  become_instance();
  const Location location = visit(AT_FDCWD, call->a[1].p, follows ? 0 : use_link_itself);
  if (location.is_settled) return location.result;
  const long file = REAL(openat, AT_FDCWD, location.path,
                         O_PATH | (follows ? 0 : O_NOFOLLOW) | ((mask & IN_ONLYDIR) != 0 ? O_DIRECTORY : 0));
  if (file < 0) return file;
  const uint64_t path = hash_of_text(virtual_path(target_of(link_of(file))));
  REAL(close, file);
  if ((mask & (IN_ACCESS | IN_OPEN | IN_CLOSE_NOWRITE)) != 0)
    warn(problem_ignored_argument, mask & (IN_ACCESS | IN_OPEN | IN_CLOSE_NOWRITE),
         "inotify's events of reading, with the mask");
  REAL(mknodat, AT_FDCWD, mark_of(0), S_IFREG | S_IRUSR | S_IWUSR);
  REAL(mknodat, AT_FDCWD, mark_of(path), S_IFREG | S_IRUSR | S_IWUSR);
  collect_file_events(watcher);
  watcher->timer = (Timer){.due_ns = tree->now_ns + kLookInterval_ns, .interval_ns = kLookInterval_ns};
  tree->next_timer_ns = 0;
  long number = 1;
  while (watch_at(watcher, number) != NULL && watch_at(watcher, number)->path != path) ++number;
  FileWatch* watch = watch_at(watcher, number);
  if (watch != NULL && (mask & IN_MASK_CREATE) != 0) return -EEXIST;
  const uint32_t kept = watch != NULL && (mask & IN_MASK_ADD) != 0 ? watch->mask : 0;
  if (watch == NULL) watch = (FileWatch*)extend_buffer(&watcher->watched, sizeof *watch);
  *watch = (FileWatch){path, mask | kept};
  return number;
}

long on_inotify_rm_watch(Call* call) {
  Object* watcher = object_of(call->a[0].i);
  if (watcher == NULL) return -EBADF;
  if (watch_at(watcher, call->a[1].i) == NULL || watch_at(watcher, call->a[1].i)->mask == 0) return -EINVAL;
  remove_watch(watcher, call->a[1].i);
  return 0;
}
