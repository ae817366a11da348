#include "harness/frozen/rdkafka/fiber.h"

#include <cxxabi.h>
#include <sys/mman.h>

#include <cstdlib>
#include <cstring>
#include <new>
#include <utility>
#include <vector>

// These exist only if the user's program has the sanitizer, whether or not this library has it.
extern "C" {
[[gnu::weak]] void __sanitizer_start_switch_fiber(void** fake_stack, const void* bottom, std::size_t size);
[[gnu::weak]] void __sanitizer_finish_switch_fiber(void* fake_stack, const void** bottom, std::size_t* size);
[[gnu::weak]] void __asan_unpoison_memory_region(const volatile void* address, std::size_t size);
[[gnu::weak]] void __lsan_disable();
[[gnu::weak]] void __lsan_enable();
}

namespace wt::rdkafka {
namespace {

constexpr std::size_t kStack_bytes = 8 << 20;  // A main thread on Linux has as much.
constexpr std::size_t kGuard_bytes = 64 << 10;
constexpr std::size_t kMaxSpareStacks = 4;

// A new mapping would cost every run its page faults again.
class StackPool {
 public:
  ~StackPool() {
    for (char* stack : spare_) unmap(stack);
  }

  char* take() {
    if (!spare_.empty()) {
      char* const stack = spare_.back();
      spare_.pop_back();
      return stack;
    }
    void* const mapping = ::mmap(nullptr, kGuard_bytes + kStack_bytes, PROT_READ | PROT_WRITE,
                                 MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
    if (mapping == MAP_FAILED) throw std::bad_alloc();
    ::mprotect(mapping, kGuard_bytes, PROT_NONE);
    return static_cast<char*>(mapping) + kGuard_bytes;
  }

  void give_back(char* stack) {
    if (__asan_unpoison_memory_region != nullptr) __asan_unpoison_memory_region(stack, kStack_bytes);
    if (spare_.size() == kMaxSpareStacks) return unmap(stack);
    spare_.push_back(stack);
  }

 private:
  static void unmap(char* stack) { ::munmap(stack - kGuard_bytes, kGuard_bytes + kStack_bytes); }

  std::vector<char*> spare_;
};

thread_local StackPool stack_pool;
thread_local Fiber* entering_fiber = nullptr;

void start_switch(void** fake_stack, const void* bottom, std::size_t size_bytes) {
  if (__sanitizer_start_switch_fiber != nullptr)
    __sanitizer_start_switch_fiber(fake_stack, bottom, size_bytes);
}

void finish_switch(void* fake_stack, const void** bottom, std::size_t* size_bytes) {
  if (__sanitizer_finish_switch_fiber != nullptr)
    __sanitizer_finish_switch_fiber(fake_stack, bottom, size_bytes);
}

}  // namespace

Fiber::Fiber(std::function<void()> body) : body_(std::move(body)), stack_(stack_pool.take()) {
  ::getcontext(&own_);
  own_.uc_stack.ss_sp = stack_;
  own_.uc_stack.ss_size = kStack_bytes;
  ::makecontext(&own_, &Fiber::enter, 0);
  own_.uc_stack = {};  // AddressSanitizer would clear the shadow of the whole stack at every switch.
}

Fiber::~Fiber() {
  if (stack_ != nullptr) stack_pool.give_back(stack_);
}

void Fiber::enter() {
  Fiber& self = *entering_fiber;
  finish_switch(nullptr, &self.caller_stack_, &self.caller_stack_bytes_);
  self.body_();
  self.leave();
}

void Fiber::resume() {
  started_ = true;
  entering_fiber = this;
  swap_exception_state();
  // What a crashed service has allocated is lost by design, which is no leak of the user's.
  if (__lsan_disable != nullptr) __lsan_disable();
  void* fake_stack = nullptr;
  start_switch(&fake_stack, stack_, kStack_bytes);
  ::swapcontext(&caller_, &own_);
  finish_switch(fake_stack, nullptr, nullptr);
  if (__lsan_enable != nullptr) __lsan_enable();
  swap_exception_state();
}

void Fiber::suspend() {
  void* fake_stack = nullptr;
  start_switch(&fake_stack, caller_stack_, caller_stack_bytes_);
  ::swapcontext(&own_, &caller_);
  finish_switch(fake_stack, &caller_stack_, &caller_stack_bytes_);
}

void Fiber::leave() {
  ended_ = true;
  start_switch(nullptr, caller_stack_, caller_stack_bytes_);
  ::setcontext(&caller_);
  std::abort();
}

// The Itanium C++ ABI fixes the layout of what __cxa_get_globals() returns.
void Fiber::swap_exception_state() {
  void* const globals = abi::__cxa_get_globals();
  const ExceptionState own = exceptions_;
  std::memcpy(static_cast<void*>(&exceptions_), globals, sizeof own);
  std::memcpy(globals, &own, sizeof own);
}

}  // namespace wt::rdkafka
