// Changes the machine code of the running process.
#include <sys/mman.h>

#include "shim.h"

// A write through /proc/self/mem leaves the mappings as they are, and reaches sealed ones too. Since
// Linux 7.1 the kernel forbids it by default.
long patch_code(Patch patch) {
  const long memory = REAL(openat, AT_FDCWD, "/proc/self/mem", O_RDWR);
  int done = 0;
  while (done < patch.count &&
         REAL(pwrite64, memory, patch.bytes, patch.size, patch.places[done]) == patch.size)
    ++done;
  REAL(close, memory);
  if (done == patch.count) return 0;
  const long begin = (long)(patch.begin != NULL ? patch.begin : patch.places[done]) & -page_bytes;
  const long end =
      (long)(patch.end != NULL ? patch.end : (const char*)patch.places[patch.count - 1] + patch.size);
  // The code stays executable, because a hardened kernel would not give that right back.
  const long result = REAL(mprotect, begin, end - begin, patch.protection | PROT_WRITE);
  if (result != 0) return result;
  for (; done < patch.count; ++done) {
    char* place = memcpy((void*)patch.places[done], patch.bytes, patch.size);
    __builtin___clear_cache(place, place + patch.size);
  }
  return REAL(mprotect, begin, end - begin, patch.protection);
}
