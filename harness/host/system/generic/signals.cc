// Without sigtimedwait, a handler notes each signal.
#include "harness/host/system/signals.h"

#include <atomic>
#include <csignal>
#include <thread>

#include "harness/host/system/environment.h"

#ifdef _WIN32
#include <windows.h>
#endif

namespace wt::harness {
namespace {

std::atomic<bool> has_interrupt = false;
std::atomic<bool> has_hangup = false;

}  // namespace

#ifdef _WIN32

void hold_ending_signals() {
  const auto note = [](DWORD event) -> BOOL {
    const bool is_key = event == CTRL_C_EVENT || event == CTRL_BREAK_EVENT;
    (is_key ? has_interrupt : has_hangup) = true;
    if (!is_key) ::Sleep(INFINITE);  // Windows ends the process as soon as this handler returns.
    return TRUE;
  };
  ::SetConsoleCtrlHandler(note, TRUE);
  // A fixture cannot send a signal here.
  if (environment_variable("WAVETANK_STOP_ON_INPUT").empty()) return;
  std::thread([] {
    char byte = 0;
    DWORD count = 0;
    ::ReadFile(::GetStdHandle(STD_INPUT_HANDLE), &byte, 1, &count, nullptr);
    has_interrupt = true;
  }).detach();
}

void ignore_broken_pipes() {}

#else

void hold_ending_signals() {
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, [](int) { has_interrupt = true; });
  // Under nohup the signal stays ignored.
  if (std::signal(SIGHUP, SIG_IGN) != SIG_IGN) std::signal(SIGHUP, [](int) { has_hangup = true; });
}

void ignore_broken_pipes() {
  std::signal(SIGPIPE, SIG_IGN);
}

#endif

bool await_ending_signal(std::chrono::milliseconds limit) {
  constexpr std::chrono::milliseconds kLook(20);
  for (; !has_interrupt && !has_hangup && limit.count() > 0; limit -= kLook)
    std::this_thread::sleep_for(kLook);
  return has_interrupt.exchange(false) || has_hangup.exchange(false);
}

bool is_interrupted_by_signal() {
  return has_interrupt;
}

}  // namespace wt::harness
