// How a program comes under control: at its start, after an exec, or loaded by the shim.
#include <link.h>
#include <linux/limits.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "descriptors.h"

enum { kSeed_bytes = 16 };

// --- exec ---

static long append_words(Buffer* text, char* const* words) {
  long count = 0;
  for (; words != NULL && words[count] != NULL; ++count) {
    const long size = (long)strlen(words[count]) + 1;
    memcpy(extend_buffer(text, size), words[count], size);
  }
  return count;
}

// What a process keeps of itself in another program. It also keeps the baton, so the time that the exec takes
// changes nothing.
static void prepare_exec(void) {
  remove_threads(me, self);
  *self = (Thread){.id = me->pid,
                   .process = me,
                   .key = self->key,
                   .blocked_signals = self->blocked_signals,
                   .pending_signals = self->pending_signals};
  tree->running = self;
  for (int signal = 1; signal <= kSignals; ++signal) {
    if (me->actions[signal].handler != (uintptr_t)SIG_IGN) me->actions[signal] = (Action){0};
  }
  memset(me->timers + 1, 0, sizeof me->timers - sizeof *me->timers);
  for (int descriptor = 0; descriptor < kShimChannel; ++descriptor) {
    if (object_of(descriptor) != NULL && REAL(fcntl, descriptor, F_GETFD) == FD_CLOEXEC)
      set_descriptor(me, descriptor, NULL);
  }
  detach_segments(me);
  release_vfork_caller(me);
  REAL(prctl, PR_SET_TSC, PR_TSC_ENABLE);
  start_watchdog(0);
}

static _Noreturn void replace_program(const Message* response) {
  const long size = response->header.payload_bytes, count = response->ShimProgram.arguments;
  Buffer* text = &tree->exec_text;
  receive_bytes(extend_buffer(text, size), size);
  await_resume();
  long total = 2;
  for (long i = 0; i < size; ++i) total += text->bytes[i] == 0;
  char** words = (char**)extend_buffer(&tree->exec_words, total * (long)sizeof(char*));
  memset(words, 0, total * sizeof(char*));
  long index = 0;
  for (char* word = text->bytes; word < text->bytes + size; word += strlen(word) + 1) {
    if (index == 2 + count) ++index;  // A null pointer ends the arguments.
    words[index++] = word;
  }
  me->has_own_program = true;
  me->traits = response->ShimProgram.traits;
  join_text(me->static_program, sizeof me->static_program, words[0], "");
  prepare_exec();
  give_up(problem_operation, -REAL(execve, words[1], words + 2, words + 3 + count),
          "an exec that fails with the error");
}

// The name of a link tells the runtime, as `sh` does, so the path stays as it is if it leads to the same
// file.
static const char* path_for_exec(const char* given, const char* real_path) {
  struct stat one, other;
  const char* plain = locate(AT_FDCWD, given).path;
  const bool is_same = REAL(newfstatat, AT_FDCWD, plain, &one) == 0 &&
                       REAL(newfstatat, AT_FDCWD, real_path, &other) == 0 && one.st_dev == other.st_dev &&
                       one.st_ino == other.st_ino;
  return is_same ? plain : real_path;
}

// The supervisor looks at the program, and adds to the environment what its runtime needs.
long on_execve(Call* call) {
  if (call->a[0].p == NULL) return -EFAULT;
  const Location location = visit(AT_FDCWD, call->a[0].p, 0);
  if (location.is_settled) return location.result;
  const char* program = path_for_exec(call->a[0].p, location.path);
  struct stat status;
  const long result = REAL(newfstatat, AT_FDCWD, program, &status);
  if (result != 0) return result;
  if (!S_ISREG(status.st_mode) || REAL(faccessat, AT_FDCWD, program, X_OK) != 0) return -EACCES;
  share_tree();
  Buffer text = {0};
  append_words(&text, (char*[]){(char*)target_of("/proc/self/cwd"), (char*)program, call->a[0].p, NULL});
  const struct ShimExec exec = {(int32_t)append_words(&text, call->a[1].p), me == first_process};
  for (char** variable = call->a[2].p; variable != NULL && *variable != NULL; ++variable) {
    if (!is_padding(*variable)) append_words(&text, (char*[]){*variable, NULL});
  }
  const bool fits = text.end <= 2L * kShimMaxPayload_bytes;
  if (fits) post_parts(kShimExec, &exec, &(struct iovec){text.bytes, text.end}, 1);
  free_buffer(&text);
  if (!fits) return -E2BIG;
  const Message response = await_resume();
  if (response.ShimProgram.error != 0) return -response.ShimProgram.error;
  join_text(me->name, sizeof me->name, base_name(call->a[0].p), "");
  replace_program(&response);
}

// --- the start ---

void fail_loading(long error) {
  static const char kComplaint[] = "The simulation cannot load the program at fixed addresses.\n";
  if (me != NULL) give_up(problem_operation, error, "a static program whose loading fails with the error");
  REAL(write, 2, kComplaint, sizeof kComplaint - 1);
  for (;;) REAL(exit_group, 126);
}

// With the base UINTPTR_MAX, the segments' own address tells it.
static void note_segments(uintptr_t base, const Elf64_Phdr* segments, long count) {
  for (const Elf64_Phdr* segment = segments; segment < segments + count; ++segment) {
    if (segment->p_type == PT_PHDR && base == UINTPTR_MAX) base = (uintptr_t)segments - segment->p_vaddr;
    if (segment->p_type != PT_LOAD || base == UINTPTR_MAX) continue;
    const char* begin = (const char*)(base + segment->p_vaddr);
    if ((segment->p_flags & PF_X) != 0) add_code(begin, (long)segment->p_filesz);
    if (segment->p_memsz > segment->p_filesz)
      note_go_globals(begin + segment->p_filesz, begin + segment->p_memsz);
  }
}

static void plant_tree(const char* program) {
  me = first_process;
  tree->process_count = 1;
  receive_setup();
  me->pid = tree->setup.pid;
  me->began_ns = tree->now_ns;
  me->group = me->session = kShimFirstPid - 1;
  me->traits = tree->setup.traits;
  me->user = me->effective_user = tree->real_user = (int)REAL(geteuid, 0);
  me->user_group = me->effective_user_group = tree->real_user_group = (int)REAL(getegid, 0);
  me->descriptor_limit = (struct rlimit){kShimChannel, 1 << 16};
  join_text(me->name, sizeof me->name, base_name(program), "");
  join_text(me->static_program, sizeof me->static_program, tree->paths.static_program, "");
  tree->running = new_thread(me, me->pid);
  adopt_inherited_files();
  REAL(setrlimit, RLIMIT_CORE, &(struct rlimit){0});
  if (!is_test()) REAL(umask, 022);
}

static void take_control(void) {
  struct stat tasks;
  if (REAL(newfstatat, AT_FDCWD, "/proc/self/task", &tasks) == 0 && tasks.st_nlink > 3)
    give_up(problem_operation, (long)tasks.st_nlink - 3,
            "threads that started before the simulation, in all");
  self = tree->running;
  memcpy(self->name, me->name, sizeof self->name);
  adopt_main_thread();
  if (me->traits.hides_user) hide_user();
  if (*auxiliary(AT_SYSINFO_EHDR) != 0) redirect_vdso((const Elf64_Ehdr*)*auxiliary(AT_SYSINFO_EHDR));
  start_signals();
  control_processor();
  control_process();
}

// The dynamic linker works before the shim has control, so the test would pass with stale code.
static void refuse_stale_libraries(void) {
  for (const struct link_map* library = _r_debug.r_map; library != NULL; library = library->l_next) {
    if (!contains_text(library->l_name, "/")) continue;
    const Location loaded = locate(AT_FDCWD, library->l_name);
    if (loaded.place == place_outside && overlay(loaded, AT_FDCWD, 0).place == place_folder)
      give_up(problem_private_library, 0, library->l_name);
  }
}

// The output is no terminal, but its lines must appear as they come. A sanitizer cannot take calls of libc
// yet.
static void begin_program_of_test(void) {
  if (has_overlay()) refuse_stale_libraries();
  const Object* output = object_of(STDOUT_FILENO);
  if (output != NULL && output->kind == kind_output && !me->traits.is_sanitized)
    setvbuf(stdout, NULL, _IOLBF, 0);
  if (me->traits.runtime != runtime_shell) offer_halt(halt_start);
}

// The linker's `initfirst` puts it before the constructors of all other libraries.
static char** first_environment;

bool is_value_of_variable(const char* text) {
  for (char** variable = first_environment; variable != NULL && *variable != NULL; ++variable) {
    const char* sign = *variable;
    while (*sign != 0 && *sign != '=') ++sign;
    if (*sign == '=' && is_same_text(sign + 1, text)) return true;
  }
  return false;
}

// The launcher does not get its variable, so that it is not launched in turn.
static void pass_to_launcher(char** arguments, char** environment) {
  for (char** variable = environment; *variable != NULL; ++variable) {
    char* path = (char*)after_prefix(*variable, WT_LAUNCHER_VARIABLE "=");
    if (path == NULL) continue;
    *variable = environment[0];
    arguments[-1] = path;  // That is the place of their count.
    fail_loading(-REAL(execve, path, arguments - 1, environment + 1));
  }
}

__attribute__((constructor)) static void start_shim(int count, char** arguments, char** environment) {
  first_environment = environment;
  if (REAL(fcntl, kShimChannel, F_GETFD) < 0) {
    pass_to_launcher(arguments, environment);
    return;
  }
  find_auxiliary_vector(environment);
  adopt_gate_of_loader();
  if (fix_addresses(arguments, environment)) {
    const uintptr_t entry = load_dynamic_program("/proc/self/exe", MAP_FIXED);
    enter_program(copy_stack(arguments), entry);
  }
  if (is_loaded_again() && !has_loader()) describe_to_kernel(arguments, environment);
  if (map_tree()) {
    me = tree->running->process;
    free_buffer(&tree->exec_text);
    free_buffer(&tree->exec_words);
  } else {
    plant_tree(count > 0 ? arguments[0] : "");
  }
  const bool is_static = me->static_program[0] != 0;
  const uintptr_t base = is_static ? load_static_program(me->static_program) : UINTPTR_MAX;
  note_segments(base, (const Elf64_Phdr*)*auxiliary(AT_PHDR), (long)*auxiliary(AT_PHNUM));
  if (me->traits.runtime == runtime_python) give_python_a_heap(arguments, environment);
  if (me->traits.runtime == runtime_python && !me->traits.is_sanitized && !is_static) wrap_python_locks();
  if (me->traits.runtime == runtime_go) note_go_environment(environment);
  take_control();
  const bool is_compiled = me->traits.runtime == runtime_native || me->traits.runtime == runtime_go;
  // Most compiled programs below a launcher are its tools. Go seeds itself before any call that would tell.
  const bool is_service = me == first_process || me->traits.runtime == runtime_go || me->traits.is_sanitized;
  if (!tree->is_instance && is_service && is_compiled) {
    find_lock_sites();
    if (me->traits.runtime == runtime_go) arm_lock_sites();
  }
  if (tree->setup.warm_up_ns == 0 || (is_service && is_compiled)) become_instance();
  fill_random((void*)*auxiliary(AT_RANDOM), kSeed_bytes);
  if (is_test()) begin_program_of_test();
  if (is_static) enter_program(arguments, *auxiliary(AT_ENTRY));
}
