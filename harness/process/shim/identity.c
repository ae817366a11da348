// The ids of processes, of their groups and sessions, and of their users. No real id ever changes.
#include "shim.h"

enum { kNobody = 65534, kInit = 1 };

// --- processes ---

Process* find_process(int pid) {
  FOR_PROCESSES(process) {
    if (process->pid == pid) return process;
  }
  return NULL;
}

bool is_selected(const Process* process, int selector) {
  if (selector > 0) return process->pid == selector;
  return selector == -1 || process->group == (selector == 0 ? me->group : -selector);
}

bool is_alone(void) {
  FOR_PROCESSES(process) {
    if (process != first_process && !process->is_zombie) return false;
  }
  return me == first_process;
}

long on_getpid(Call* call) {
  return me->pid;
}

long on_getppid(Call* call) {
  if (me == first_process) return kShimFirstPid - 1;
  return me->parent == NULL ? kInit : me->parent->pid;
}

long on_get_group(Call* call) {
  const Process* process = call->number == SYS_getpgrp || call->a[0].i == 0 ? me : find_process(call->a[0].i);
  if (process == NULL) return -ESRCH;
  return call->number == SYS_getsid ? process->session : process->group;
}

long on_setpgid(Call* call) {
  Process* process = call->a[0].i == 0 ? me : find_process(call->a[0].i);
  if (call->a[1].i < 0) return -EINVAL;
  if (process == NULL || (process != me && process->parent != me)) return -ESRCH;
  const int group = call->a[1].i == 0 ? process->pid : call->a[1].i;
  bool exists = group == process->pid;
  FOR_PROCESSES(member) exists |= member->group == group && member->session == me->session;
  if (!exists || process->session == process->pid || process->session != me->session) return -EPERM;
  process->group = group;
  return 0;
}

long on_setsid(Call* call) {
  if (me->group == me->pid) return -EPERM;
  return me->group = me->session = me->pid;
}

// --- users ---

void hide_user(void) {
  if (me->effective_user == tree->real_user)
    me->user = me->effective_user = me->user_group = me->effective_user_group = kNobody;
}

long on_get_user(Call* call) {
  if (call->number == SYS_getuid) return me->user;
  if (call->number == SYS_geteuid) return me->effective_user;
  if (call->number == SYS_getgid) return me->user_group;
  if (call->number == SYS_getegid) return me->effective_user_group;
  const bool is_user = call->number == SYS_getresuid;
  *(int*)call->a[0].p = is_user ? me->user : me->user_group;
  *(int*)call->a[1].p = *(int*)call->a[2].p = is_user ? me->effective_user : me->effective_user_group;
  return 0;
}

// A process that has dropped root's rights still has them for files.
long on_set_user(Call* call) {
  const long number = call->number;
  const bool is_root = me->user == 0 || me->effective_user == 0;
  if (number == SYS_setgroups) return is_root ? 0 : -EPERM;
  const bool is_user = number == SYS_setuid || number == SYS_setreuid || number == SYS_setresuid;
  int* ids[] = {is_user ? &me->user : &me->user_group,
                is_user ? &me->effective_user : &me->effective_user_group};
  const int wanted[] = {call->a[0].i, call->a[number == SYS_setuid || number == SYS_setgid ? 0 : 1].i};
  for (int i = 0; i < COUNT_OF(ids); ++i) {
    if (!is_root && wanted[i] != -1 && wanted[i] != *ids[0] && wanted[i] != *ids[1]) return -EPERM;
  }
  for (int i = 0; i < COUNT_OF(ids); ++i) {
    if (wanted[i] != -1) *ids[i] = wanted[i];
  }
  return 0;
}

long on_getgroups(Call* call) {
  return me->effective_user == tree->real_user ? pass(call) : 0;
}
