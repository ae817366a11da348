// Remembers the files that an instance has looked for, which tells its state from a log or a health file.
//
// A start looks at thousands of paths, so a Bloom filter holds them. A file is known by its last name,
// without digits, because a program may spell its folder in several ways and number its checkpoints.
#include "descriptors.h"

enum { kBitsPerLook = 4, kLookBits = 8 * sizeof tree->looks };

// Takes the last name before `end`.
static uint64_t key_of_name(const char* path, const char* end, enum Look look) {
  uint64_t key = look;
  while (end > path && end[-1] == '/') --end;
  for (; end > path && end[-1] != '/'; --end) {
    if (end[-1] < '0' || end[-1] > '9') key = key * 0x100000001b3 + (uint8_t)end[-1];
  }
  return key;
}

static uint64_t key_of_path(const char* path, enum Look look) {
  return key_of_name(path, path + strlen(path), look);
}

static bool has_key(uint64_t key) {
  for (int i = 0; i < kBitsPerLook; ++i) {
    const uint64_t bit = next_random(&key) % kLookBits;
    if ((tree->looks[bit / 64] >> (bit % 64) & 1) == 0) return false;
  }
  return true;
}

void note_look(const char* path, enum Look look) {
  uint64_t key = key_of_path(path, look);
  for (int i = 0; i < kBitsPerLook; ++i) {
    const uint64_t bit = next_random(&key) % kLookBits;
    tree->looks[bit / 64] |= (uint64_t)1 << (bit % 64);
  }
}

bool has_looked(const char* path, enum Look look) {
  return has_key(key_of_path(path, look));
}

// An interpreter lists the working folder to find its modules.
bool is_sought(const char* path) {
  const uint64_t folder = key_of_name(path, base_name(path), look_entries);
  return has_looked(path, look_status) || has_looked(path, look_content) ||
         (folder != key_of_path(tree->paths.working, look_entries) && has_key(folder));
}
