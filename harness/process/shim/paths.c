// Where the program's paths lead. The run's folder has a fixed name, and a folder of the supervisor stands
// for /proc and /sys, so that every call sees the same files there.
#include <linux/limits.h>

#include "descriptors.h"

const char* below(const char* path, const char* folder) {
  const char* rest = after_prefix(path, folder);
  return rest != NULL && (*rest == 0 || *rest == '/') ? rest : NULL;
}

// A path that is cut to this size is still too long for the kernel.
enum { kBuffer_bytes = 2 * PATH_MAX };

char* next_buffer(void) {
  static char buffers[4][kBuffer_bytes];
  static int turn;
  return buffers[turn = (turn + 1) % COUNT_OF(buffers)];
}

const char* link_of(long descriptor) {
  static char link[32];
  return format_text(link, sizeof link, "/proc/self/fd/%d", descriptor);
}

const char* target_of(const char* link) {
  static char target[PATH_MAX];
  target[larger(0, REAL(readlinkat, AT_FDCWD, link, target, sizeof target - 1))] = 0;
  return target;
}

const char* virtual_path(const char* path) {
  static char result[PATH_MAX];
  path = original_path(path);
  const char* rest = below(path, tree->paths.folder);
  if (rest != NULL) return join_text(result, sizeof result, WT_RUN_FOLDER, rest);
  rest = below(path, tree->paths.machine);
  return rest != NULL ? rest : path;
}

// --- /proc ---

// Returns what follows a process's folder in /proc, or null. A thread's folder is like that of its process.
static const char* below_process(const char* path, Process** process) {
  long id = 0;
  const char* rest = below(path, "/self");
  if (rest == NULL) rest = below(path, "/thread-self");
  *process = me;
  if (rest == NULL && path[0] == '/' && (rest = after_number(path + 1, &id)) != NULL)
    *process = find_thread((int)id) != NULL ? find_thread((int)id)->process : find_process((int)id);
  if (id == launcher.pid) *process = &launcher;
  if (rest == NULL || *process == NULL || (*rest != 0 && *rest != '/')) return NULL;
  const char* task = after_prefix(rest, "/task/");
  if (task == NULL || (task = after_number(task, &id)) == NULL) return rest;
  return find_thread((int)id) != NULL && find_thread((int)id)->process == *process ? task : NULL;
}

static Location locate_in_process(Process* process, const char* entry) {
  static const char* const kReal[] = {"/maps", "/exe",     "/fd",      "/fdinfo",
                                      "/cwd",  "/cmdline", "/environ", "/auxv"};
  Location location = {.place = place_machine, .descriptor = -1, .subject = process, .entry = entry};
  long descriptor = -1;
  const char* number = process == me ? after_prefix(entry, "/fd/") : NULL;
  if (number != NULL && (number = after_number(number, &descriptor)) != NULL && *number == 0)
    location.descriptor = (int)descriptor;
  if (object_of((int)descriptor) != NULL) location.place = object_of((int)descriptor)->place;
  if (after_prefix(entry, "/cwd/") != NULL && process != &launcher && has_overlay())
    location.place = place_outside;
  if (is_same_text(entry, "/exe") && process->static_program[0] != 0) location.path = process->static_program;
  if (is_same_text(entry, "/exe") && location.path == NULL && has_loader() && process != &launcher)
    location.path = format_text(next_buffer(), kBuffer_bytes, "/proc/%d/fd/%d", (long)process->real_pid,
                                (long)kShimProgramFile);
  for (int i = 0; i < COUNT_OF(kReal) && location.path == NULL && descriptor < kShimChannel; ++i) {
    if (below(entry, kReal[i]) != NULL && process != &launcher)
      location.path = format_text(next_buffer(), kBuffer_bytes, "/proc/%d%s", (long)process->real_pid, entry);
  }
  if (location.path == NULL)
    location.path = format_text(next_buffer(), kBuffer_bytes, "%s/proc/self%s", tree->paths.machine, entry);
  return location;
}

// --- all paths ---

Location settled(long result) {
  return (Location){.path = "/dev/null/nothing", .descriptor = -1, .is_settled = true, .result = result};
}

static Location in_folder(const char* folder, const char* rest, enum Place place) {
  return (Location){.path = format_text(next_buffer(), kBuffer_bytes, "%s%s", folder, rest), place, -1};
}

static Location locate_device(const char* path, const char* device) {
  static const char* const kStandard[][2] = {{"/stdin", "/fd/0"}, {"/stdout", "/fd/1"}, {"/stderr", "/fd/2"}};
  for (int i = 0; i < COUNT_OF(kStandard); ++i) {
    if (is_same_text(device, kStandard[i][0])) return locate_in_process(me, kStandard[i][1]);
  }
  if (below(device, "/fd") != NULL) return locate_in_process(me, device);
  const char* shared = below(device, "/shm");
  if (shared == NULL || !sees_run_folder()) return (Location){.path = path, place_outside, -1};
  tree->resists_freezing = true;
  return (Location){.path = format_text(next_buffer(), kBuffer_bytes, "%s/" WT_SHARED_MEMORY_FOLDER "%s",
                                        tree->paths.folder, shared),
                    place_scratch,
                    -1};
}

// No service's name begins with a dot.
enum Place place_in_run(const char* rest) {
  return after_prefix(rest, "/.") != NULL ? place_scratch : place_folder;
}

// Mockito attaches to its JVM through files that are named by a process id, which other runs have too.
static Location locate_real_file(const char* path) {
  if (is_test() &&
      (after_prefix(path, "/tmp/.java_pid") != NULL || after_prefix(path, "/tmp/.attach_pid") != NULL))
    return in_folder(tree->paths.folder, after_prefix(path, "/tmp"), place_scratch);
  return (Location){.path = path, place_outside, -1};
}

Location locate(int folder, const char* path) {
  static char joined[PATH_MAX];
  if (path[0] != '/') {
    const Object* base = object_of(folder);
    const enum Place place =
        folder == AT_FDCWD ? me->working_place : (base == NULL ? place_outside : base->place);
    if (place != place_machine || base == NULL || path[0] == 0) return (Location){.path = path, place, -1};
    path = format_text(joined, sizeof joined, "%s/%s", base->name, path);
  }
  const char* rest = sees_run_folder() ? below(path, WT_RUN_FOLDER) : NULL;
  if (rest == NULL) rest = below(path, tree->paths.folder);
  if (rest != NULL) return in_folder(tree->paths.folder, rest, place_in_run(rest));
  if ((rest = below(path, "/dev")) != NULL) return locate_device(path, rest);
  Process* process = NULL;
  const char* entry = (rest = below(path, "/proc")) != NULL ? below_process(rest, &process) : NULL;
  const char* from_root = entry != NULL && is_test() ? below(entry, "/root") : NULL;
  if (from_root != NULL) return locate_real_file(from_root[0] == 0 ? "/" : from_root);
  if (entry != NULL) return locate_in_process(process, entry);
  if (rest == NULL && below(path, "/sys") == NULL && !is_same_text(path, "/etc/hosts") &&
      !is_same_text(path, "/etc/resolv.conf") && !is_same_text(path, "/etc/nsswitch.conf"))
    return locate_real_file(path);
  Location location = in_folder(tree->paths.machine, path, place_machine);
  location.entry = path;
  return location;
}

// A shell looks at its folder, but not into it. Every JVM looks there for options, which none writes.
static bool is_harmless_look(const char* path) {
  const char* name = after_prefix(path, WT_RUN_FOLDER "/");
  if (me->traits.runtime == runtime_shell && (is_same_text(path, ".") || name == base_name(path)))
    return REAL(faccessat, AT_FDCWD, locate(AT_FDCWD, path).path, F_OK) ==
           0;  // A snapshot lacks the folders of others.
  return path[0] == 0 || after_prefix(path, ".hotspot") != NULL;
}

// Launchers make sure of their folders, which mostly exist.
static bool is_vain_creation(int folder, const char* path, int use) {
  if ((use & use_new_entry) == 0 || locate(folder, path).place != place_outside) return false;
  return REAL(faccessat, folder, overlay(locate(folder, path), folder, 0).path, F_OK) == 0;
}

Location visit(int folder, const char* path, int use) {
  if ((use & use_change) == 0 && path[0] != 0) note_look(path, look_status);
  if (!tree->is_instance && is_vain_creation(folder, path, use)) return settled(-EEXIST);
  if (!tree->is_instance &&
      ((use & use_change) != 0 || (locate(folder, path).place >= place_scratch && !is_harmless_look(path))))
    become_instance();
  return overlay(locate(folder, path), folder, use);
}

void note_real_change(int folder, const char* path, bool is_new) {
  static char whole[2 * PATH_MAX];
  if (!is_test()) {
    warn(problem_outside_file, 0, path);
    return;
  }
  const char* base = path[0] == '/' ? "" : target_of(folder == AT_FDCWD ? "/proc/self/cwd" : link_of(folder));
  post_text(kShimTouched, &(struct ShimTouched){is_new},
            format_text(whole, sizeof whole, "%s/%s", base, path));
}

void note_working_folder(void) {
  me->working_place = locate(AT_FDCWD, virtual_path(target_of("/proc/self/cwd"))).place;
}

// --- calls ---

static const char* describe_link(const Location* location) {
  static char text[32];
  const Object* object = object_at(location, "/fd/");
  if (location->subject == NULL) return NULL;
  if (location->entry[0] == 0) return format_text(text, sizeof text, "%d", (long)me->pid);
  if (location->path == location->subject->static_program) return virtual_path(location->path);
  if (object == NULL || object->kind <= kind_entropy) return NULL;
  const char* kind =
      object->kind >= kind_unix ? "socket" : (object->kind <= kind_pipe ? "pipe" : "anon_inode");
  return format_text(text, sizeof text, "%s:[%d]", kind, object->serial);
}

long on_readlink(Call* call) {
  static char real_target[PATH_MAX];
  const bool is_at = call->number == SYS_readlinkat;
  const int folder = is_at ? call->a[0].i : AT_FDCWD;
  const Argument* a = call->a + is_at;
  if (a[0].p == NULL || a[2].i <= 0) return a[0].p == NULL ? -EFAULT : -EINVAL;
  const Location location = visit(folder, a[0].p, use_link_itself);
  if (location.is_settled) return location.result;
  const bool is_folder =
      location.subject != NULL && location.entry[0] == 0 && !is_same_text(base_name(a[0].p), "self");
  const char* target = is_folder ? NULL : describe_link(&location);
  if (target == NULL) {
    const long size = REAL(readlinkat, folder, location.path, real_target, sizeof real_target - 1);
    if (size < 0) return size;
    real_target[size] = 0;
    target = virtual_path(real_target);
  }
  const long size = smaller((long)strlen(target), a[2].i);
  memcpy(a[1].p, target, size);
  return size;
}

long on_getcwd(Call* call) {
  static char real_folder[PATH_MAX];
  const long result = REAL(getcwd, real_folder, sizeof real_folder);
  if (result < 0) return result;
  const char* path = virtual_path(real_folder);
  const long size = (long)strlen(path) + 1;
  if (size > call->a[1].n) return -ERANGE;
  memcpy(call->a[0].p, path, size);
  return size;
}

long on_chdir(Call* call) {
  const long result = pass(call);
  note_working_folder();
  return result;
}
