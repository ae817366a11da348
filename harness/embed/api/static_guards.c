// The linker sends the library's initializations of local statics through these functions (--wrap).
//
// C++ orders such an initialization before every use, with a load that the compiler inlines. ThreadSanitizer
// cannot see that load in a library that was compiled without it. It would take a table that one cluster's
// thread has built and another's reads for a race, so it is told to ignore the initializer, and nothing else.

int __real___cxa_guard_acquire(void* guard);
void __real___cxa_guard_release(void* guard);
void __real___cxa_guard_abort(void* guard);

// These are null unless the program has ThreadSanitizer.
__attribute__((weak)) void AnnotateIgnoreWritesBegin(const char* file, int line);
__attribute__((weak)) void AnnotateIgnoreWritesEnd(const char* file, int line);

__attribute__((used)) int __wrap___cxa_guard_acquire(void* guard) {
  const int must_initialize = __real___cxa_guard_acquire(guard);
  if (must_initialize && AnnotateIgnoreWritesBegin) AnnotateIgnoreWritesBegin(__FILE__, __LINE__);
  return must_initialize;
}

__attribute__((used)) void __wrap___cxa_guard_release(void* guard) {
  if (AnnotateIgnoreWritesEnd) AnnotateIgnoreWritesEnd(__FILE__, __LINE__);
  __real___cxa_guard_release(guard);
}

__attribute__((used)) void __wrap___cxa_guard_abort(void* guard) {
  if (AnnotateIgnoreWritesEnd) AnnotateIgnoreWritesEnd(__FILE__, __LINE__);
  __real___cxa_guard_abort(guard);
}
