// The locks of java.util.concurrent begin with Unsafe.compareAndSetInt or compareAndSetLong. Without their
// intrinsics, compiled code calls these native methods too. lock_sites.c has `synchronized`.
#include <sys/mman.h>

#include "shim.h"

typedef unsigned char Exchange(void* thread, void* unsafe, void* object, long offset, long expected,
                               long wanted);

// This is a JNINativeMethod.
typedef struct {
  const char *name, *signature;
  Exchange* function;
} NativeMethod;

static Exchange *exchange_int, *exchange_long;

static void before_exchange(void) {
  if (tree->is_instance && tree->searches_locks) maybe_switch();
}

static unsigned char wrap_int(void* thread, void* unsafe, void* object, long offset, long expected,
                              long wanted) {
  before_exchange();
  return exchange_int(thread, unsafe, object, offset, expected, wanted);
}

static unsigned char wrap_long(void* thread, void* unsafe, void* object, long offset, long expected,
                               long wanted) {
  before_exchange();
  return exchange_long(thread, unsafe, object, offset, expected, wanted);
}

static void wrap_if_exchange(const Image* image, void* row) {
  NativeMethod* method = row;
  const bool is_int = is_same_text(method->name, "compareAndSetInt") &&
                      is_same_text(method->signature, "(Ljava/lang/Object;JII)Z");
  const bool is_long = is_same_text(method->name, "compareAndSetLong") &&
                       is_same_text(method->signature, "(Ljava/lang/Object;JJJ)Z");
  Exchange** original = is_int ? &exchange_int : &exchange_long;
  if ((!is_int && !is_long) || *original != NULL || method->function == NULL) return;
  *original = method->function;
  const Code* place = (const Code*)&method->function;
  const long error = patch_code((Patch){.places = &place,
                                        1,
                                        &(Exchange*){is_int ? wrap_int : wrap_long},
                                        sizeof(Exchange*),
                                        PROT_READ | PROT_WRITE});
  if (error != 0)
    warn(problem_patch, -error, "its threads do not switch at locks, and races can stay hidden");
}

// The launcher has loaded HotSpot when it starts the thread that registers the methods.
void wrap_java_locks(void) {
  static bool has_searched;
  Image image;
  if (has_searched) return;
  has_searched = true;
  if (find_image(&image, "gHotSpotVMStructs")) visit_rows(&image, wrap_if_exchange);
  if (exchange_int == NULL || exchange_long == NULL) warn(problem_no_locks, 0, "java.util.concurrent");
}
