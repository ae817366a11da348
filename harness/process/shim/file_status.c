// The times, owners and sizes of files. The files of a run really carry their virtual times.
#include <linux/limits.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <utime.h>

#include "descriptors.h"

// --- the times of the user's files, which must keep their real ones for the user's build tool ---

uint64_t hash_of_file(const struct stat* status) {
  return next_random(&(uint64_t){status->st_ino ^ status->st_dev << 40}) | 1;
}

// Returns a free slot if the file has no stamp.
static Stamp* find_stamp(uint64_t file) {
  for (uint64_t slot = file / 2;; ++slot) {
    Stamp* stamp = &tree->test.stamps[slot % tree->test.stamp_slots];
    if (stamp->file == file || stamp->file == 0) return stamp;
  }
}

static bool has_chosen_time(const Stamp* stamp) {
  return to_ns(&stamp->modified) != to_ns(&stamp->changed);
}

// Temporary files would fill any table, so only the times that a program has chosen stay for ever.
static void renew_stamps(void) {
  enum { kLeastSlots = 1 << 14 };
  Stamp* old = tree->test.stamps;
  const long old_slots = tree->test.stamp_slots;
  tree->test.stamp_count = 0;
  for (long slot = 0; slot < old_slots; ++slot) tree->test.stamp_count += has_chosen_time(&old[slot]);
  tree->test.stamp_slots =
      larger(kLeastSlots, 2 * tree->test.stamp_count > old_slots ? 2 * old_slots : old_slots);
  const long size = tree->test.stamp_slots * (long)sizeof(Stamp);
  tree->test.stamps = memset(allocate(size), 0, size);
  for (long slot = 0; slot < old_slots; ++slot) {
    if (has_chosen_time(&old[slot])) *find_stamp(old[slot].file) = old[slot];
  }
  if (old != NULL) deallocate(old, old_slots * (long)sizeof(Stamp));
}

static void remember_times(int folder, const char* path, int flags, const struct timespec* times) {
  struct stat status;
  if (REAL(newfstatat, folder, path == NULL ? "" : path, &status, AT_EMPTY_PATH | flags) != 0) return;
  if (4 * tree->test.stamp_count >= 3 * tree->test.stamp_slots) renew_stamps();
  Stamp* stamp = find_stamp(hash_of_file(&status));
  tree->test.stamp_count += stamp->file == 0;
  *stamp = (Stamp){hash_of_file(&status), to_ns(&status.st_mtim), times[0], times[1], wall_time()};
}

void recall_times(struct stat* status) {
  // Ninja writes the times that it sees into its log, and compares later edits with those.
  if (after_prefix(me->name, "ninja") != NULL) return;
  const Stamp* stamp = tree->test.stamps == NULL ? NULL : find_stamp(hash_of_file(status));
  if (stamp == NULL || stamp->file == 0 || stamp->real_ns != to_ns(&status->st_mtim)) return;
  status->st_atim = stamp->accessed;
  status->st_mtim = stamp->modified;
  status->st_ctim = stamp->changed;
}

// --- times ---

void stamp_file(int folder, const char* path, bool is_new) {
  if (is_test()) {
    remember_times(folder, path, 0, (struct timespec[]){wall_time(), wall_time()});
    return;
  }
  const struct timespec times[] = {is_new ? wall_time() : (struct timespec){0, UTIME_OMIT}, wall_time()};
  REAL(utimensat, folder, path, times);
}

void stamp_parent(int folder, const char* path) {
  static char parent[PATH_MAX];
  const long size = smaller(base_name(path) - path, sizeof parent - 2);
  memcpy(parent, path, size);
  join_text(parent + size, 2, ".", "");
  stamp_file(folder, parent, false);
}

// The kernel has set the time if the test or a mapping has written the file. Such a time is that of the
// file's last real change, or shortly before it.
static bool is_real_time(const struct timespec* time, const struct stat* status) {
  enum { kShortly_s = 3600 };
  const int64_t time_ns = to_ns(time), changed_ns = to_ns(&status->st_ctim);
  const bool may_be_virtual = time_ns >= tree->setup.boot_ns && time_ns <= tree->setup.boot_ns + tree->now_ns;
  return time_ns == changed_ns ||
         (!may_be_virtual && time_ns < changed_ns && time->tv_sec > status->st_ctime - kShortly_s);
}

static void give_virtual_times(struct stat* status, int folder, const char* path, int flags) {
  struct timespec real_now;
  if (!tree->is_instance) {
    status->st_atim = status->st_ctim = status->st_mtim = to_timespec(tree->setup.boot_ns);
    return;
  }
  if (is_real_time(&status->st_mtim, status)) {
    status->st_atim = status->st_mtim = wall_time();
    REAL(utimensat, folder, path[0] == 0 ? NULL : path, ((struct timespec[]){wall_time(), wall_time()}),
         flags & AT_SYMLINK_NOFOLLOW);
  }
  // As with `noatime`, reading changes no time.
  REAL(clock_gettime, CLOCK_REALTIME, &real_now);
  const bool was_read =
      to_ns(&status->st_atim) >= to_ns(&status->st_ctim) && to_ns(&status->st_atim) <= to_ns(&real_now);
  if (was_read || is_real_time(&status->st_atim, status)) status->st_atim = status->st_mtim;
  status->st_ctim = to_ns(&status->st_mtim) <= tree->setup.boot_ns + tree->now_ns
                        ? status->st_mtim
                        : to_timespec(tree->setup.boot_ns);
}

// A build tool would ignore each edit before a time in the future. The clock may also start in the past.
static bool may_be_virtual_time(const struct timespec* time) {
  struct timespec real_now;
  REAL(clock_gettime, CLOCK_REALTIME, &real_now);
  if (!is_valid_time(time)) return false;
  return time->tv_sec > real_now.tv_sec || to_ns(time) > to_ns(&real_now) ||
         (to_ns(time) >= tree->setup.boot_ns && to_ns(time) <= tree->setup.boot_ns + tree->now_ns);
}

static long set_times_of_real_file(int folder, const char* path, struct timespec* times, int flags) {
  struct stat before = {0};
  REAL(newfstatat, folder, path == NULL ? "" : path, &before, AT_EMPTY_PATH | flags);
  recall_times(&before);
  struct timespec real[2];
  for (int i = 0; i < COUNT_OF(real); ++i) {
    real[i] = may_be_virtual_time(&times[i]) ? (struct timespec){0, UTIME_NOW} : times[i];
    if (times[i].tv_nsec == UTIME_NOW) times[i] = wall_time();
    if (times[i].tv_nsec == UTIME_OMIT) times[i] = i == 0 ? before.st_atim : before.st_mtim;
  }
  const long result = REAL(utimensat, folder, path, real, flags);
  if (result == 0) remember_times(folder, path, flags, times);
  return result;
}

long on_set_times(Call* call) {
  const bool is_at = call->number == SYS_utimensat || call->number == SYS_futimesat;
  const int folder = is_at ? call->a[0].i : AT_FDCWD;
  const char* path = call->a[is_at].p;
  const void* given = call->a[is_at + 1].p;
  const bool follows = call->number != SYS_utimensat || (call->a[3].i & AT_SYMLINK_NOFOLLOW) == 0;
  const bool may_be_empty =
      path == NULL || (call->number == SYS_utimensat && (call->a[3].i & AT_EMPTY_PATH) != 0);
  if (path == NULL && folder == AT_FDCWD) return -EFAULT;
  const Location location = visit(
      folder, path == NULL ? "" : path,
      use_change | use_attributes | (follows ? 0 : use_link_itself) | (may_be_empty ? use_descriptor : 0));
  if (location.is_settled) return location.result;
  const bool is_real = location.place == place_outside || is_test();
  struct timespec times[2] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
  for (int i = 0; i < COUNT_OF(times); ++i) {
    if (given != NULL && call->number == SYS_utime) {
      times[i] = (struct timespec){((const time_t*)given)[i], 0};
    } else if (given != NULL) {
      times[i] = ((const struct timespec*)given)[i];  // A timeval has the same layout.
      if (call->number != SYS_utimensat) times[i].tv_nsec *= kMicrosecond_ns;
    }
    if (times[i].tv_nsec == UTIME_NOW && !is_real) times[i] = wall_time();
  }
  const char* file = path == NULL && location.path[0] == 0 ? NULL : location.path;
  const int flags = call->number == SYS_utimensat ? call->a[3].i : 0;
  const long result = is_real ? set_times_of_real_file(folder, file, times, flags)
                              : REAL(utimensat, folder, file, times, flags);
  if (result == 0) report_file_event(folder, location.path, IN_ATTRIB);
  if (result == 0 && path != NULL && location.place == place_outside) note_real_change(folder, path, false);
  return result;
}

// --- status ---

static void describe_object(const Object* object, struct stat* status) {
  const mode_t type = object->kind >= kind_unix ? S_IFSOCK : (object->kind <= kind_pipe ? S_IFIFO : 0);
  *status =
      (struct stat){.st_ino = object->serial != 0 ? object->serial : INT32_MAX - (object - tree->objects),
                    .st_nlink = 1,
                    .st_mode = type | 0600,
                    .st_uid = me->effective_user,
                    .st_gid = me->effective_user_group,
                    .st_blksize = kBlock_bytes};
}

static long status_of(int folder, const char* path, int flags, struct stat* status) {
  const bool follows = (flags & AT_SYMLINK_NOFOLLOW) == 0;
  const Location location = visit(folder, path, follows ? 0 : use_link_itself);
  const Object* object = object_of(path[0] == 0 ? folder : (follows ? location.descriptor : -1));
  const long result =
      location.is_settled ? location.result : REAL(newfstatat, folder, location.path, status, flags);
  if (result != 0) return result;
  if (location.place == place_outside && S_ISDIR(status->st_mode))
    take_status_of_merged_folder(folder, location.path, status);
  // Libraries choose the sizes of their buffers by these, which differ between file systems.
  status->st_blksize = kBlock_bytes;
  if (S_ISDIR(status->st_mode)) status->st_size = kBlock_bytes;
  if ((int)status->st_uid == tree->real_user) status->st_uid = me->effective_user;
  if ((int)status->st_gid == tree->real_user_group) status->st_gid = me->effective_user_group;
  if (object != NULL && object->kind > kind_entropy) {
    describe_object(object, status);
  } else if (location.place == place_outside || (is_test() && location.place != place_machine)) {
    recall_times(status);
    if (location.place != place_outside) take_inode_of_original(status);
  } else if (location.place >= place_scratch) {
    give_virtual_times(status, folder, location.path, flags);
    take_inode_of_original(status);
  } else if (location.place == place_machine &&
             (location.subject == NULL || !is_same_text(location.entry, "/exe"))) {
    status->st_atim = status->st_ctim = status->st_mtim = to_timespec(tree->setup.boot_ns);
  }
  return 0;
}

long on_stat(Call* call) {
  const Argument* a = call->a;
  if (call->number == SYS_fstat) return a[0].i < 0 ? -EBADF : status_of(a[0].i, "", AT_EMPTY_PATH, a[1].p);
  const bool is_at = call->number == SYS_newfstatat;
  if (a[is_at].p == NULL) return -EFAULT;
  if (is_at) return status_of(a[0].i, a[1].p, a[3].i, a[2].p);
  return status_of(AT_FDCWD, a[0].p, call->number == SYS_lstat ? AT_SYMLINK_NOFOLLOW : 0, a[1].p);
}

static struct statx_timestamp to_timestamp(struct timespec time) {
  return (struct statx_timestamp){.tv_sec = time.tv_sec, .tv_nsec = time.tv_nsec};
}

long on_statx(Call* call) {
  struct stat status;
  if (call->a[1].p == NULL || call->a[4].p == NULL) return -EFAULT;
  const long result = status_of(call->a[0].i, call->a[1].p, call->a[2].i & ~AT_STATX_SYNC_TYPE, &status);
  if (result != 0) return result;
  *(struct statx*)call->a[4].p = (struct statx){.stx_mask = STATX_BASIC_STATS,
                                                .stx_blksize = status.st_blksize,
                                                .stx_nlink = status.st_nlink,
                                                .stx_uid = status.st_uid,
                                                .stx_gid = status.st_gid,
                                                .stx_mode = status.st_mode,
                                                .stx_ino = status.st_ino,
                                                .stx_size = status.st_size,
                                                .stx_blocks = status.st_blocks,
                                                .stx_atime = to_timestamp(status.st_atim),
                                                .stx_ctime = to_timestamp(status.st_ctim),
                                                .stx_mtime = to_timestamp(status.st_mtim),
                                                .stx_rdev_major = major(status.st_rdev),
                                                .stx_rdev_minor = minor(status.st_rdev),
                                                .stx_dev_major = major(status.st_dev),
                                                .stx_dev_minor = minor(status.st_dev)};
  return 0;
}

long on_statfs(Call* call) {
  enum { kExt4 = 0xef53 };
  struct statfs* status = call->a[1].p;
  const long result = pass(call);
  if (result != 0) return result;
  status->f_type = kExt4;
  status->f_bsize = status->f_frsize = kBlock_bytes;
  status->f_blocks = status->f_files = 1 << 25;
  status->f_bfree = status->f_bavail = status->f_ffree = 1 << 24;
  return 0;
}

// A process's own ids stand for the real ones.
long on_chown(Call* call) {
  Argument* ids = call->a + (call->number == SYS_fchownat ? 2 : 1);
  if (ids[0].i == me->effective_user) ids[0].n = tree->real_user;
  if (ids[1].i == me->effective_user_group) ids[1].n = tree->real_user_group;
  return pass(call);
}
