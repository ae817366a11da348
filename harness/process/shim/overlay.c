// Leads each path to the user's file or to the run's copy of it. ../overlay.h describes the layers. The
// kernel knows nothing of them, so the shim follows links itself, and never gives a change the path of a
// user's file.
#include <dirent.h>
#include <linux/limits.h>
#include <sys/sysmacros.h>

#include "descriptors.h"

enum { kMostLinks = 40, kLongestPath_bytes = PATH_MAX - kShimPath_bytes };

// --- layers ---

// A merged folder has entries of the user and of the run. The user has let an outside path through.
enum Layer { layer_user, layer_merged, layer_copy, layer_run, layer_outside };

static long status_of_link(const char* path, struct stat* status) {
  return REAL(newfstatat, AT_FDCWD, path, status, AT_SYMLINK_NOFOLLOW);
}

static const char* in_run(const char* part, const char* path) {
  static char result[2 * PATH_MAX];
  return format_text(result, sizeof result, "%s/%s%s", tree->paths.folder, part, path);
}

static const char* among_logs(const char* path) {
  static char result[2 * PATH_MAX];
  return format_text(result, sizeof result, "%s%s", tree->paths.logs, path);
}

bool has_overlay(void) {
  return tree->paths.logs[0] != 0 && (!tree->setup.has_real_files || me->is_peer);
}

static bool has_claims(void) {
  return tree->is_instance && REAL(faccessat, AT_FDCWD, in_run(WT_OVERLAY_CLAIMS, ""), F_OK) == 0;
}

static bool has_logs(void) {
  return !is_test() && REAL(faccessat, AT_FDCWD, tree->paths.logs, F_OK) == 0;
}

static enum Layer layer_without_claims(const char* path) {
  if (below(path, tree->paths.folder) != NULL) return layer_run;
  for (const char* outside = tree->paths.outside; *outside != 0; outside += strlen(outside) + 1) {
    if (below(path, outside) != NULL || outside[1] == 0) return layer_outside;
  }
  return layer_user;
}

// The claim of a whole folder is a file, through which no path leads.
static enum Layer layer_of(const char* path) {
  struct stat claim;
  if (layer_without_claims(path) != layer_user) return layer_without_claims(path);
  const long result = status_of_link(in_run(WT_OVERLAY_CLAIMS, path), &claim);
  if (result != 0) return result == -ENOTDIR ? layer_copy : layer_user;
  return S_ISDIR(claim.st_mode) ? layer_merged : layer_copy;
}

const char* original_path(const char* path) {
  const char* rest = below(path, tree->paths.folder);
  if (rest != NULL) rest = below(rest, "/" WT_OVERLAY_COPIES);
  if (rest == NULL && has_overlay()) rest = below(path, tree->paths.logs);
  return rest == NULL ? path : (rest[0] == 0 ? "/" : rest);
}

const char* copy_of_inode(const struct stat* status) {
  char name[48];
  const char* path = in_run(WT_OVERLAY_INODES, format_text(name, sizeof name, "/%d-%d", (long)status->st_dev,
                                                           (long)status->st_ino));
  return REAL(faccessat, AT_FDCWD, path, F_OK) == 0 ? path : NULL;
}

void take_inode_of_original(struct stat* status) {
  char name[32];
  struct stat linked;
  if (!S_ISREG(status->st_mode) || status->st_nlink < 2) return;
  const char* link = in_run(WT_OVERLAY_INODES, format_text(name, sizeof name, "/%d", (long)status->st_ino));
  if (REAL(newfstatat, AT_FDCWD, link, &linked) != 0 || linked.st_ino != status->st_ino) return;
  uint64_t* number = &status->st_dev;
  status->st_dev = status->st_ino = 0;
  for (const char* letter = target_of(link); *letter != 0; ++letter) {
    if (*letter == '-') number = &status->st_ino;
    if (*letter != '-') *number = *number * 10 + *letter - '0';
  }
  --status->st_nlink;
}

const char* copy_of_folder(const char* link) {
  const char* path = target_of(link);
  return layer_of(path) == layer_copy ? in_run(WT_OVERLAY_COPIES, path) : NULL;
}

static bool is_own(const struct stat* status) {
  return tree->real_user == 0 || (int)status->st_uid == tree->real_user;
}

// --- following a path ---

typedef struct {
  char path[PATH_MAX];  // Absolute and without links. The root is empty.
  char real_path[2 * PATH_MAX];
  enum Layer layer;
  long error;  // That of looking at the last name, whose folder exists.
  struct stat status;
  const char* ending;  // A last "/", "/." or "/..", on which the kernel's errors depend.
  bool has_claims, has_logs;
} Walk;

static void look(Walk* walk, bool may_be_claimed) {
  const char* path = walk->path[0] == 0 ? "/" : walk->path;
  walk->layer = may_be_claimed && walk->has_claims ? layer_of(path) : layer_without_claims(path);
  const bool is_log = walk->layer == layer_user && walk->has_logs &&
                      status_of_link(among_logs(path), &walk->status) == 0 && !S_ISDIR(walk->status.st_mode);
  if (is_log) path = among_logs(path);
  if (walk->layer == layer_copy) path = in_run(WT_OVERLAY_COPIES, path);
  join_text(walk->real_path, sizeof walk->real_path, path, "");
  walk->error = is_log && S_ISLNK(walk->status.st_mode) ? -ENOENT : status_of_link(path, &walk->status);
}

// Nothing in the run's folder is claimed, so a path there need not start at the root. Returns the rest.
static const char* start_at_root(Walk* walk, const char* path) {
  path = original_path(path);
  const char* rest = below(path, tree->paths.folder);
  join_text(walk->path, sizeof walk->path, rest != NULL ? tree->paths.folder : "", "");
  look(walk, true);
  return rest != NULL ? rest : path;
}

static void go_up(Walk* walk) {
  if (walk->path[0] != 0) walk->path[base_name(walk->path) - walk->path - 1] = 0;
  look(walk, true);
}

static long step(Walk* walk, const char* name, long size) {
  const long end = (long)strlen(walk->path);
  if (walk->error != 0 || !S_ISDIR(walk->status.st_mode)) return walk->error != 0 ? walk->error : -ENOTDIR;
  if (tree->real_user != 0 && walk->layer == layer_merged &&
      REAL(faccessat, AT_FDCWD, in_run(WT_OVERLAY_COPIES, walk->path), X_OK) == -EACCES)
    return -EACCES;
  if (size <= 2 && name[0] == '.' && name[size - 1] == '.') {
    if (size == 2) go_up(walk);
    walk->ending = size == 2 ? "/.." : "/.";
    return 0;
  }
  if (end + size + 2 > kLongestPath_bytes) return -ENAMETOOLONG;
  join_text(walk->path + end, size + 2, "/", name);
  walk->ending = name[size] == '/' ? "/" : "";
  look(walk, walk->layer != layer_user);
  return 0;
}

// Only the kernel can follow a link in /proc to a file without a name, which is nobody's data.
static bool leads_to_nameless_file(const Walk* walk) {
  struct stat status;
  return below(walk->path, "/proc") != NULL && REAL(newfstatat, AT_FDCWD, walk->path, &status) == 0 &&
         status.st_nlink == 0;
}

// Returns 0 once the walk stands at the last name, even if that does not exist.
static long walk_along(Walk* walk, const char* path, int use) {
  static char pending[2 * PATH_MAX], target[2 * PATH_MAX];
  const char* next = path[0] == '/' ? start_at_root(walk, path) : path;
  for (int links = 0;;) {
    while (*next == '/') ++next;
    if (*next == 0) return 0;
    const char* name = next;
    while (*next != 0 && *next != '/') ++next;
    const long result = step(walk, name, next - name);
    if (result != 0) return result;
    if (walk->error != 0 || !S_ISLNK(walk->status.st_mode)) continue;
    const char* rest = next;
    while (*rest == '/') ++rest;
    if (*rest == 0 && (use & (use_entry | use_new_entry | (*next == 0 ? use_link_itself : 0))) != 0) return 0;
    if (*rest == 0 && leads_to_nameless_file(walk)) {
      walk->layer = layer_run;
      return 0;
    }
    if (++links > kMostLinks) return -ELOOP;
    if (strlen(next) >= PATH_MAX) return -ENAMETOOLONG;
    next = join_text(pending, sizeof pending,
                     join_text(target, sizeof target, target_of(walk->real_path), next), "");
    if (next[0] == '/') {
      next = start_at_root(walk, next);
    } else {
      go_up(walk);
    }
  }
}

static long start_in_folder(Walk* walk, int folder) {
  if (folder != AT_FDCWD && object_of(folder) == NULL) return -EBADF;
  const char* base = original_path(target_of(folder == AT_FDCWD ? "/proc/self/cwd" : link_of(folder)));
  if (base[0] != '/' || strlen(base) > kLongestPath_bytes) return -ENAMETOOLONG;
  join_text(walk->path, sizeof walk->path, base[1] == 0 ? "" : base, "");
  look(walk, true);
  return walk->error;
}

// --- changes ---

static Location found(const char* path, const char* ending, enum Place place) {
  return (Location){
      .path = join_text(next_buffer(), PATH_MAX + 1, path, ending), .place = place, .descriptor = -1};
}

static bool is_in_working_folder(const char* path) {
  return below(path, tree->paths.working) != NULL;
}

// All copies belong to the user, so the kernel would not enforce the rights of another owner. A checkout
// often has another owner in a container, and counts as the user's.
static long check_foreign_rights(const Walk* walk, int use) {
  static char parent[PATH_MAX];
  struct stat of_parent;
  if (tree->real_user == 0 || is_in_working_folder(walk->path)) return 0;
  const bool is_foreign = walk->error == 0 && !is_own(&walk->status);
  if (walk->error == 0 && (use & use_entry) == 0) {
    if (!is_foreign || REAL(faccessat, AT_FDCWD, walk->real_path, W_OK) != -EACCES) return 0;
    return (use & use_attributes) != 0 ? -EPERM : -EACCES;
  }
  join_text(parent, base_name(walk->path) - walk->path + 1, walk->path, "");
  if (REAL(newfstatat, AT_FDCWD, parent, &of_parent) != 0 || is_own(&of_parent)) return 0;
  if (REAL(faccessat, AT_FDCWD, parent, W_OK) == -EACCES) return -EACCES;
  return is_foreign && (of_parent.st_mode & S_ISVTX) != 0 ? -EPERM : 0;
}

// A call that is bound to fail needs no copy.
static long check_change(const Walk* walk, int use) {
  if (walk->error != 0 && (walk->error != -ENOENT || (use & (use_creation | use_new_entry)) == 0))
    return walk->error;
  if (walk->error == 0 && (use & use_new_entry) != 0) return -EEXIST;
  if (walk->error == 0 && S_ISDIR(walk->status.st_mode) && (use & (use_entry | use_attributes)) == 0)
    return -EISDIR;
  if (below(walk->path, "/proc") != NULL || below(walk->path, "/sys") != NULL) return -EROFS;
  if ((use & use_move) != 0 && below(tree->paths.folder, walk->path) != NULL) return -EBUSY;
  return check_foreign_rights(walk, use);
}

// What is written to null, zero, full, random and urandom is gone at once.
static Location change_device(const Walk* walk, int use) {
  enum { kMemoryDevices = 1, kSinks = 1 << 3 | 1 << 5 | 1 << 7 | 1 << 8 | 1 << 9, kLastSink = 9 };
  const dev_t device = walk->status.st_rdev;
  if ((use & use_entry) != 0) return settled(-EACCES);
  if (!S_ISCHR(walk->status.st_mode) || major(device) != kMemoryDevices || minor(device) > kLastSink ||
      (kSinks >> minor(device) & 1) == 0)
    give_up(problem_device, 0, walk->path);
  return (use & use_attributes) != 0 ? settled(0) : found(walk->path, walk->ending, place_outside);
}

// A file of the working folder that the run has changed in another way is state, and no log.
static bool is_log(const Walk* walk, int use) {
  struct stat claim;
  if ((use & use_log) == 0 || (walk->error == 0 ? !S_ISREG(walk->status.st_mode) : (use & use_creation) == 0))
    return false;
  return walk->layer != layer_copy || !is_in_working_folder(walk->path) ||
         (status_of_link(in_run(WT_OVERLAY_CLAIMS, walk->path), &claim) == 0 && claim.st_size > 0);
}

static uint64_t log_key_of(const Walk* walk) {
  return hash_of_text(walk->path) | 1;
}

static Location claim(Walk* walk, int use) {
  const bool is_new = walk->layer != layer_copy;
  const mode_t mode = walk->error == 0 ? walk->status.st_mode : 0;
  const long error = is_new ? check_change(walk, use) : 0;
  if (error != 0) return settled(error);
  if (S_ISCHR(mode) || S_ISBLK(mode)) return change_device(walk, use);
  struct ShimClaim request = {
      (use & use_move) != 0 ? depth_whole : ((use & use_entry) != 0 ? depth_if_empty : depth_alone),
      (int16_t)((use & use_hard_link) != 0), (int16_t)!is_new, is_log(walk, use) ? log_key_of(walk) : 0};
  if (is_new || request.log != 0) {
    post_text(kShimClaim, &request, walk->path);
    await_resume();
  }
  if (is_new && S_ISDIR(mode) && request.depth != depth_alone) follow_copies_everywhere();
  Location location = found(in_run(WT_OVERLAY_COPIES, walk->path), walk->ending,
                            request.log != 0 ? place_scratch : place_folder);
  location.log = request.log;
  return location;
}

static Location end_of(Walk* walk, int use) {
  const bool changes = (use & use_change) != 0;
  if (strlen(walk->ending) > 1) {
    // No call can remove or replace "." or "..", and the kernel has an error for each.
    if ((use & (use_entry | use_new_entry)) != 0) return found(walk->real_path, walk->ending, place_outside);
    walk->ending = "";
  }
  if (walk->layer == layer_run) {
    const char* rest = below(walk->path, tree->paths.folder);
    return found(walk->path, walk->ending, rest == NULL ? place_scratch : place_in_run(rest));
  }
  if (walk->layer == layer_outside) return found(walk->real_path, walk->ending, place_outside);
  if (changes) return claim(walk, use);
  if (walk->error != 0) return settled(walk->error);
  if (walk->layer == layer_copy ||
      (walk->layer == layer_merged && (use & use_attributes) != 0 && is_own(&walk->status))) {
    Location location = found(in_run(WT_OVERLAY_COPIES, walk->path), walk->ending, place_folder);
    location.log = log_key_of(walk);
    return location;
  }
  const bool has_other_names = S_ISREG(walk->status.st_mode) && walk->status.st_nlink > 1;
  const char* copy = has_other_names && walk->has_claims ? copy_of_inode(&walk->status) : NULL;
  return copy != NULL ? found(copy, walk->ending, place_folder)
                      : found(walk->real_path, walk->ending, place_outside);
}

Location overlay(Location location, int folder, int use) {
  static Walk walk;
  static char link[32];
  const bool changes = (use & use_change) != 0;
  const char* path = location.path;
  if (location.place == place_machine) return changes ? settled(-EROFS) : location;
  if (!has_overlay()) return location;
  if ((path[0] == 0 || location.descriptor >= 0) && (!changes || location.place != place_outside))
    return location;
  if (path[0] == 0) {
    if ((use & use_descriptor) == 0) return settled(-ENOENT);
    if (folder != AT_FDCWD && object_of(folder) == NULL) return settled(-EBADF);
    path = folder == AT_FDCWD ? "." : join_text(link, sizeof link, link_of(folder), "");
    use &= ~use_link_itself;
  }
  walk.has_claims = has_claims();
  walk.has_logs = has_logs();
  walk.ending = "";
  if (!changes && !walk.has_claims && !walk.has_logs && location.place == place_outside) return location;
  long error = path[0] == '/' ? 0 : start_in_folder(&walk, folder);
  if (error != 0 && !changes && is_same_text(path, "."))
    return location;  // A removed folder still has a status.
  if (error == 0) error = walk_along(&walk, path, use);
  return error != 0 ? settled(error) : end_of(&walk, use);
}

// --- merged folders ---

void take_status_of_merged_folder(int folder, const char* path, struct stat* status) {
  struct stat of_copy;
  if (!has_overlay() || !has_claims()) return;
  if (path[0] != '/') path = target_of(folder == AT_FDCWD ? "/proc/self/cwd" : link_of(folder));
  if (layer_of(path) != layer_merged ||
      REAL(newfstatat, AT_FDCWD, in_run(WT_OVERLAY_COPIES, path), &of_copy) != 0)
    return;
  recall_times(&of_copy);
  status->st_mtim = status->st_ctim = of_copy.st_mtim;
  status->st_nlink = 1;  // As in overlayfs, this tells `find` not to count on the number of subfolders.
  if (!is_own(status)) return;
  status->st_mode = of_copy.st_mode;
  status->st_uid = of_copy.st_uid;
  status->st_gid = of_copy.st_gid;
}

static void keep_entries(Buffer* entries, long begin, const char* folder, bool are_copies) {
  static char path[PATH_MAX];
  long end = begin;
  for (long offset = begin; offset < entries->end;) {
    const struct dirent64* entry = (const struct dirent64*)(entries->bytes + offset);
    const long size = entry->d_reclen;
    const bool is_copy =
        layer_of(format_text(path, sizeof path, "%s/%s", folder, entry->d_name)) == layer_copy;
    if (is_copy == are_copies && (is_copy || target_of(among_logs(path))[0] == 0)) {
      for (long i = 0; i < size; ++i) entries->bytes[end++] = entries->bytes[offset + i];
    }
    offset += size;
  }
  entries->end = end;
}

void merge_claimed_entries(Buffer* entries, int descriptor) {
  static char folder[PATH_MAX];
  if (!has_overlay()) return;
  join_text(folder, sizeof folder, target_of(link_of(descriptor)), "");
  if (layer_of(folder) == layer_user && REAL(faccessat, AT_FDCWD, among_logs(folder), F_OK) != 0) return;
  if (folder[1] == 0) folder[0] = 0;
  keep_entries(entries, 0, folder, false);
  const long copies =
      REAL(openat, AT_FDCWD, in_run(WT_OVERLAY_COPIES, folder), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (copies < 0) return;
  const long begin = entries->end;
  append_entries(entries, (int)copies);
  REAL(close, copies);
  keep_entries(entries, begin, folder, true);
}
