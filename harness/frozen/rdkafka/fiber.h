// A function with a stack of its own, which runs on the caller's thread and can be left for good at any
// point.
#pragma once

#include <ucontext.h>

#include <cstddef>
#include <functional>

namespace wt::rdkafka {

class Fiber {
 public:
  // `body` must not throw.
  explicit Fiber(std::function<void()> body);
  Fiber(const Fiber&) = delete;
  Fiber& operator=(const Fiber&) = delete;
  // Whatever is still on the stack is not destroyed.
  ~Fiber();

  // Runs the fiber until it suspends, leaves or returns. Another fiber may be the caller.
  void resume();
  // These two are called on the fiber itself.
  void suspend();
  [[noreturn]] void leave();

  bool has_started() const noexcept { return started_; }
  bool has_ended() const noexcept { return ended_; }
  // Keeps the stack mapped for ever, because another thread may still refer to it.
  void leak_stack() noexcept { stack_ = nullptr; }

 private:
  // The C++ runtime keeps this for each thread, and a fiber may be suspended while it handles an exception.
  struct ExceptionState {
    void* caught = nullptr;
    unsigned int uncaught = 0;
  };

  static void enter();
  void swap_exception_state();

  std::function<void()> body_;
  char* stack_;
  ucontext_t own_{};
  ucontext_t caller_{};
  ExceptionState exceptions_;
  const void* caller_stack_ = nullptr;  // AddressSanitizer needs these two.
  std::size_t caller_stack_bytes_ = 0;
  bool started_ = false;
  bool ended_ = false;
};

}  // namespace wt::rdkafka
