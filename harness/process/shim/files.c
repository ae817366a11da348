// Files are real. Each change of a file that outlives the instance is an effect.
#include <linux/fs.h>
#include <linux/limits.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/stat.h>

#include "descriptors.h"

enum { kLockRetry_ns = 10 * kMillisecond_ns, kGrowthPerNotice_bytes = 4 << 20 };

// --- effects ---

static int announce_change(struct ShimChange change, const char* name) {
  return announce(kShimChange, &change.actor, &(struct iovec){(void*)name, strlen(name)}, 1);
}

static bool is_side_file(const Location* location) {
  const char* rest = below(location->path, tree->paths.folder);
  return !is_test() && location->place == place_scratch &&
         (location->log != 0 || (rest != NULL && after_prefix(rest, "/" WT_SCRATCH_FOLDER "/") != NULL));
}

// Returns whether the change of the path is an effect.
static bool announce_path(enum ShimChangeKind kind, int folder, const char* path, int use) {
  const Location location = visit(folder, path, use);
  if (location.is_settled || (location.place != place_folder && !is_side_file(&location))) return false;
  announce_change((struct ShimChange){.kind = kind,
                                      .is_side_file = is_side_file(&location),
                                      .is_sought = is_sought(path),
                                      .is_in_place = kind == change_write},
                  base_name(path));
  return true;
}

// Returns an error, or 0. A buffered stream tries a failed write again when it is closed, and the disk is
// still full then.
static int announce_write(const Call* call, Object* file) {
  const bool is_stream = call->number == SYS_write || call->number == SYS_writev;
  if (file->failed_bytes == call->a[2].n && tree->now_ns - file->failed_ns < kMillisecond_ns) return ENOSPC;
  char name[kName_bytes];
  const int error = announce_change((struct ShimChange){.kind = change_write,
                                                        .is_side_file = file->is_side_file,
                                                        .is_sought = file->is_sought,
                                                        .is_in_place = !is_stream},
                                    join_text(name, sizeof name, file->name, ""));
  if (error != 0) {
    file->failed_ns = tree->now_ns;
    file->failed_bytes = call->a[2].n;
  }
  return error;
}

static void conclude_change(void) {
  announce(kShimChanged, &(struct ShimChanged){{0}}.actor, NULL, 0);
}

static void stamp_after(int change, int folder, const Location* location) {
  if (!has_virtual_times(location->place) || change == kNoChange || change == kChangeOfAttributes) return;
  if (change == change_write || change == kChangeOfEntries)
    stamp_file(folder, location->path, change != change_write);
  if (change != change_write) stamp_parent(folder, location->path);
}

static int use_of_flags(int flags) {
  return ((flags & AT_SYMLINK_NOFOLLOW) != 0 ? use_link_itself : 0) |
         ((flags & AT_EMPTY_PATH) != 0 ? use_descriptor : 0);
}

static int use_of_name(const Call* call, const Paths* paths, bool is_source) {
  const int flags = call->number == SYS_linkat || call->number == SYS_renameat2 ? call->a[4].i : 0;
  if (paths->change == change_removal || call->number == SYS_rmdir) return use_entry;
  if (paths->change == change_rename)
    return use_entry | (is_source || (flags & RENAME_EXCHANGE) != 0 ? use_move : use_creation);
  if (!is_source) return use_new_entry;
  return use_hard_link | use_attributes | use_of_flags(flags) |
         ((flags & AT_SYMLINK_FOLLOW) != 0 ? 0 : use_link_itself);
}

static int use_of(const Call* call, const Paths* paths, bool is_source) {
  if (paths->change == change_write) return use_change;
  if (paths->change > change_write || paths->change == kChangeOfEntries)
    return use_change | use_of_name(call, paths, is_source);
  const int use = use_attributes | (paths->change == kNoChange ? 0 : use_change);
  switch (call->number) {
    case SYS_chdir:
    case SYS_statfs:
      return 0;
    case SYS_fchownat:
      return use | use_of_flags(call->a[4].i);
    case SYS_faccessat2:
    case SYS_fchmodat2:
      return use | use_of_flags(call->a[3].i);
    case SYS_lchown:
    case SYS_lgetxattr:
    case SYS_llistxattr:
    case SYS_lsetxattr:
    case SYS_lremovexattr:
      return use | use_link_itself;
    default:
      return use;
  }
}

// Start scripts make sure of modes, which mostly are right. A copy of a program would not find its libraries.
static bool is_vain_chmod(const Call* call, int folder, const Argument* path) {
  struct stat status;
  if (!has_overlay() || (call->number != SYS_chmod && call->number != SYS_fchmodat)) return false;
  const Location location = visit(folder, path->p, use_attributes);
  return location.place == place_outside && REAL(newfstatat, folder, location.path, &status) == 0 &&
         (status.st_mode & ALLPERMS) == (path[1].i & ALLPERMS);
}

// A file that left an outside path for the run's folder would be deleted with that.
static bool leaves_outside_path(const Call* call, const Location* source, const Location* target) {
  const bool exchanges = call->number == SYS_renameat2 && (call->a[4].i & RENAME_EXCHANGE) != 0;
  return has_overlay() && (source->place == place_outside ? target->place != place_outside
                                                          : exchanges && target->place == place_outside);
}

static uint32_t event_of(const Call* call, const Paths* paths, int folder, const char* path) {
  struct stat status;
  const int use = use_of(call, paths, false);
  if (call->number == SYS_rmdir || (call->number == SYS_unlinkat && call->a[2].i != 0))
    return IN_DELETE | IN_ISDIR;
  if (paths->change == change_removal) return IN_DELETE;
  const uint32_t kind =
      REAL(newfstatat, folder, path, &status, AT_SYMLINK_NOFOLLOW) == 0 && S_ISDIR(status.st_mode) ? IN_ISDIR
                                                                                                   : 0;
  if (paths->change == change_rename) return kind | IN_MOVED_TO;
  return kind |
         ((use & use_new_entry) != 0 ? IN_CREATE : ((use & use_attributes) != 0 ? IN_ATTRIB : IN_MODIFY));
}

// A service must not be blamed for what it does on a disk that only this machine has filled.
static long require_space(long result, enum Place place) {
  if ((result == -ENOSPC || result == -EDQUOT) && place >= place_scratch) give_up(problem_full_disk, 0, "");
  return result;
}

long call_with_paths(Call* call, const Paths* paths, Handler* handler) {
  Argument* first = &call->a[paths->first - 1];
  Argument* last = paths->second == 0 ? first : &call->a[paths->second - 1];
  if (first->p == NULL || last->p == NULL) return -EFAULT;
  if (paths->change == kNoChange && is_test() && serve_test_path(first->p)) return 0;
  const int first_folder = paths->is_at ? first[-1].i : AT_FDCWD,
            last_folder = paths->is_at ? last[-1].i : AT_FDCWD;
  if (is_vain_chmod(call, first_folder, first)) return 0;
  const char *first_path = first->p, *path = last->p;
  const int use = use_of(call, paths, false);
  const bool is_effect =
      paths->change >= 0 && !is_test() && announce_path(paths->change, last_folder, path, use);
  const Location source = visit(first_folder, first_path, last == first ? use : use_of(call, paths, true));
  const Location target = last == first ? source : visit(last_folder, path, use);
  first->p = (void*)source.path;
  last->p = (void*)target.path;
  long result = source.result != 0 ? source.result : target.result;
  if (result == 0 && leaves_outside_path(call, &source, &target)) result = -EXDEV;
  if (result == 0 && !target.is_settled) result = handler(call);
  if (paths->change != kChangeOfAttributes) require_space(result, target.place);
  if (result == 0 && !target.is_settled && paths->change != kNoChange) {
    const uint32_t event = is_anything_watched() ? event_of(call, paths, last_folder, target.path) : 0;
    stamp_after(paths->change, last_folder, &target);
    if (paths->change == change_rename) stamp_after(paths->change, first_folder, &source);
    if ((event & IN_MOVED_TO) != 0) report_file_event(first_folder, source.path, event ^ IN_MOVE);
    if (event != 0) report_file_event(last_folder, target.path, event);
    if (target.place == place_outside)
      note_real_change(last_folder, path, (use & (use_new_entry | use_creation)) != 0);
    if (paths->change == change_rename && source.place == place_outside)
      note_real_change(first_folder, first_path, false);
  }
  if (is_effect) conclude_change();
  return result;
}

static Call by_path(const Call* call, const char* path) {
  const Argument *a = call->a, name = {.p = (void*)path};
  if (call->number == SYS_fchmod) return (Call){SYS_fchmodat, {{AT_FDCWD}, name, a[1]}};
  if (call->number == SYS_fchown) return (Call){SYS_fchownat, {{AT_FDCWD}, name, a[1], a[2]}};
  return (Call){call->number == SYS_fsetxattr ? SYS_setxattr : SYS_removexattr,
                {name, a[1], a[2], a[3], a[4]}};
}

// A descriptor that is only open for reading can change attributes, and may still be that of the user's file.
// All but files are really /dev/null.
long on_file_attributes(Call* call) {
  const int descriptor = call->a[0].i;
  const Object* file = object_of(descriptor);
  if (file == NULL || file->kind != kind_file) return file == NULL ? -EBADF : 0;
  const Location location = visit(descriptor, "", use_change | use_attributes | use_descriptor);
  if (location.is_settled) return location.result;
  Call real = location.path[0] == 0 ? *call : by_path(call, location.path);
  const long result = call->number == SYS_fchown ? on_chown(&real) : pass(&real);
  if (result == 0) report_file_event(descriptor, location.path, IN_ATTRIB);
  return result;
}

// The kernel must be able to follow a link into the run's folder.
long on_symlink(Call* call) {
  const char* target = call->a[0].p;
  if (target != NULL && sees_run_folder() && after_prefix(target, WT_RUN_FOLDER "/") != NULL) {
    static char real_target[PATH_MAX];
    call->a[0].p =
        join_text(real_target, sizeof real_target, tree->paths.folder, after_prefix(target, WT_RUN_FOLDER));
  }
  return pass(call);
}

// --- opening ---

static long adopt_file(long descriptor, enum Place place, const char* name) {
  if (descriptor < 0) return attach_object(descriptor, NULL);
  Object* file = new_object(kind_file, O_RDWR);
  file->place = place;
  join_text(file->name, sizeof file->name, name, "");
  return attach_object(descriptor, file);
}

void adopt_inherited_files(void) {
  note_working_folder();
  if (is_test()) {
    tree->test.input = new_object(kind_pipe, O_RDONLY);
    ++tree->test.input->references;
    attach_object(0, tree->test.input);
  } else {
    adopt_file(0, place_outside, "null");
  }
  for (int output = 1; output <= 2; ++output) {
    attach_object(output, new_object(kind_output, O_WRONLY));
    object_of(output)->value = output;
  }
}

// Returns -ENODEV for an ordinary file.
static long open_special(const Location* location, int flags) {
  const char* path = location->path;
  Object* object = object_of(location->descriptor);
  if (object != NULL && object->kind != kind_file)
    return attach_object(
        REAL(fcntl, location->descriptor, (flags & O_CLOEXEC) != 0 ? F_DUPFD_CLOEXEC : F_DUPFD, 0), object);
  if (is_same_text(path, "/dev/urandom") || is_same_text(path, "/dev/random"))
    return open_object(new_object(kind_entropy, O_RDWR), flags);
  if (is_same_text(path, "/dev/tty")) return -ENXIO;
  if (is_same_text(path, "/dev/ptmx")) give_up(problem_operation, flags, "a pseudoterminal, with the flags");
  if (location->place != place_machine) return -ENODEV;
  if ((flags & O_ACCMODE) != O_RDONLY) return -EROFS;
  const char* content = (flags & O_DIRECTORY) != 0 ? NULL : generated_content(location);
  if (content == NULL) return -ENODEV;
  const long descriptor = REAL(memfd_create, "machine", (flags & O_CLOEXEC) != 0);
  REAL(pwrite64, descriptor, content, strlen(content));
  return adopt_file(descriptor, place_machine, "");
}

// A folder of the machine keeps its whole path, for its listing and for the paths that start from it.
static const char* name_of_file(const Location* location, const char* path) {
  static char name[kName_bytes];
  if (location->place != place_machine || location->entry == NULL) return base_name(path);
  if (location->subject == NULL) return location->entry;
  return format_text(name, sizeof name, "/proc/%d%s", (long)location->subject->pid, location->entry);
}

// The appends to a log that the user has named in a variable also reach the real file.
static int use_of_opening(const char* path, int flags) {
  const int use = (flags & O_NOFOLLOW) != 0 ? use_link_itself : 0;
  if ((flags & (O_ACCMODE | O_CREAT | O_TRUNC)) == O_RDONLY || (flags & O_PATH) != 0 ||
      is_same_text(path, "/dev/null"))
    return use;
  const bool is_log = (flags & (O_ACCMODE | O_APPEND | O_TRUNC)) == (O_WRONLY | O_APPEND) && path[0] == '/' &&
                      !is_test() && is_value_of_variable(path) && !has_looked(path, look_content);
  return use | use_change | (is_log ? use_log : 0) | ((flags & O_CREAT) != 0 ? use_creation : 0) |
         ((flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL) ? use_new_entry : 0);
}

// Such a file leaves its folder as it is, but may later get a name among the run's files.
static Location locate_nameless_file(int folder, const char* path) {
  struct stat status;
  const Location location = visit(folder, path, 0);
  const bool is_users = has_overlay() && location.place < place_scratch &&
                        REAL(newfstatat, folder, location.path, &status) == 0 && S_ISDIR(status.st_mode);
  return is_users ? locate(AT_FDCWD, WT_RUN_FOLDER "/" WT_SCRATCH_FOLDER) : location;
}

long on_open(Call* call) {
  const bool is_at = call->number == SYS_openat;
  const int folder = is_at ? call->a[0].i : AT_FDCWD;
  Argument* a = call->a + is_at;
  const char* path = a[0].p;
  if (path == NULL) return -EFAULT;
  const int flags = call->number == SYS_creat ? O_CREAT | O_WRONLY | O_TRUNC : a[1].i;
  Location location = locate(folder, path);
  const long special = open_special(&location, flags);
  if (special != -ENODEV) return special;
  const int use = use_of_opening(path, flags);
  const bool writes = (use & use_change) != 0;
  if ((flags & O_ACCMODE) != O_WRONLY && (flags & (O_TRUNC | O_EXCL)) == 0)
    note_look(path, (flags & O_DIRECTORY) != 0 ? look_entries : look_content);
  if (writes || location.place >= place_scratch) become_instance();
  const bool is_nameless = (flags & O_TMPFILE) == O_TMPFILE;
  location = is_nameless ? locate_nameless_file(folder, path) : overlay(locate(folder, path), folder, use);
  if (location.is_settled) return location.result;
  struct stat status;
  const bool exists = REAL(newfstatat, folder, location.path, &status) == 0;
  if (exists && S_ISFIFO(status.st_mode) && (flags & O_PATH) == 0) give_up(problem_named_pipe, 0, path);
  a[0].p = (void*)location.path;
  const long descriptor =
      adopt_file(require_space(pass(call), location.place), location.place, name_of_file(&location, path));
  if (descriptor >= 0 && !writes && location.log != 0) POST(ShimReadCopy, location.log);
  if (descriptor < 0 || !writes) return descriptor;
  object_of((int)descriptor)->is_side_file = is_side_file(&location);
  object_of((int)descriptor)->is_sought = is_sought(path);
  object_of((int)descriptor)->is_written = true;
  object_of((int)descriptor)->value = location.log;
  if (!exists || (flags & O_TRUNC) != 0)
    report_file_event((int)descriptor, "", exists ? IN_MODIFY : IN_CREATE);
  if (location.place == place_outside && !is_nameless && (!exists || !S_ISCHR(status.st_mode)))
    note_real_change(folder, path, !exists);
  if (!has_virtual_times(location.place)) return descriptor;
  if (!exists || (flags & O_TRUNC) != 0) stamp_file((int)descriptor, NULL, !exists);
  if (!exists) stamp_parent(folder, location.path);
  return descriptor;
}

long on_memfd(Call* call) {
  become_instance();
  return adopt_file(pass(call), place_scratch, "");
}

// --- open files ---

// The supervisor holds the run's files against their limit.
static void note_growth(int descriptor, long bytes, long reserved_bytes) {
  struct stat status;
  if (is_test()) return;
  tree->written_bytes += larger(bytes, kBlock_bytes) + reserved_bytes;
  if (tree->written_bytes < kGrowthPerNotice_bytes || REAL(fstat, descriptor, &status) != 0) return;
  tree->written_bytes = 0;
  ASK(ShimGrown, larger(status.st_blocks * 512, reserved_bytes));
}

static void forward_to_log(const Call* call, uint64_t log, long size) {
  const bool is_plain = call->number == SYS_write || call->number == SYS_pwrite64;
  // A pointer and a size in a row have the layout of an iovec.
  for (const struct iovec* part = is_plain ? (const void*)&call->a[1] : call->a[1].p; size > 0; ++part) {
    for (long done = 0; done < (long)part->iov_len && size > 0;) {
      const long piece = smaller(smaller((long)part->iov_len - done, size), kShimMaxPayload_bytes);
      post_parts(kShimAppend, &(struct ShimAppend){log}, &(struct iovec){(char*)part->iov_base + done, piece},
                 1);
      done += piece;
      size -= piece;
    }
  }
  flush_channel();
}

long on_file_write(Call* call) {
  const int descriptor = call->a[0].i;
  Object* file = object_of(descriptor);
  if (file == NULL) return -EBADF;
  if (file->kind > kind_entropy) return call->number == SYS_ftruncate ? -EINVAL : -ESPIPE;
  const enum Place place = file->place;
  const bool is_effect = (place == place_folder && !is_test()) || file->is_side_file;
  const int error = is_effect ? announce_write(call, file) : 0;
  if (error != 0) return -error;
  if (call->number == SYS_fallocate && call->a[1].i == 0 && tree->is_instance)
    note_growth(descriptor, 0, larger(0, call->a[3].n));
  const long result = require_space(pass(call), place);
  if (result > 0 && place == place_scratch && file->value != 0) forward_to_log(call, file->value, result);
  if (result >= 0 && file->is_written) report_file_event(descriptor, "", IN_MODIFY);
  if (result >= 0 && has_virtual_times(place)) stamp_file(descriptor, NULL, false);
  if (tree->is_instance && !is_same_text(file->name, "null")) note_growth(descriptor, result, 0);
  if (!is_effect) return result;
  // A database may write uninitialised padding with pwrite, so only its sizes are compared between runs.
  for (long i = 0; place == place_folder && call->number == SYS_write && i < result; ++i)
    trace(((const char*)call->a[1].p)[i]);
  trace(result);
  conclude_change();
  return result;
}

long on_seek(Call* call) {
  Object* object = object_of(call->a[0].i);
  if (object == NULL || object->kind > kind_entropy) return object == NULL ? -EBADF : -ESPIPE;
  if (call->number != SYS_lseek || object->input.bytes == NULL) return pass(call);
  return seek_listing(object, call->a[1].n + (call->a[2].i == SEEK_CUR ? object->input.begin : 0));
}

// The machine never loses power.
long on_sync(Call* call) {
  const Object* object = object_of(call->a[0].i);
  if (object == NULL) return -EBADF;
  if (object->kind == kind_file) return 0;
  return call->number == SYS_fadvise64 || call->number == SYS_sync_file_range ? -ESPIPE : -EINVAL;
}

// The holder of the lock runs only while this process waits in virtual time.
long on_lock(Call* call) {
  become_instance();
  int* operation = &call->a[1].i;
  if (call->number == SYS_flock) {
    if ((*operation & LOCK_NB) != 0) return pass(call);
    *operation |= LOCK_NB;
  } else {
    *operation = *operation == F_SETLKW ? F_SETLK : F_OFD_SETLK;
  }
  for (;;) {
    const long result = pass(call);
    if (result != -EAGAIN) return result;
    if (wait_for(wait_sleep, tree->now_ns + kLockRetry_ns) == -EINTR) return -kRestartable;
  }
}
