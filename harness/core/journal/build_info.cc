#include "harness/core/journal/build_info.h"

#include <lz4.h>
#include <xxhash.h>
#include <zlib.h>
#include <zstd.h>

#include "absl/base/config.h"

namespace wt::harness {

std::string code_version() {
  return WT_VERSION;
}

std::string compiler_version() {
#if defined(__clang__)
  return "clang " __clang_version__;
#else
  return "g++ " __VERSION__;
#endif
}

std::string library_versions() {
  // Those of the libraries that can change the bytes that a run sends.
  return std::string("zstd ") + ZSTD_versionString() + ", lz4 " + LZ4_versionString() + ", zlib " +
         zlibVersion() + ", xxhash " + std::to_string(XXH_versionNumber()) + ", abseil " +
         std::to_string(ABSL_LTS_RELEASE_VERSION);
}

std::string newer_format_message(std::string_view kind_of_file, std::int64_t format, int newest_known,
                                 std::string_view made_by) {
  return "the " + std::string(kind_of_file) + " has format version " + std::to_string(format) +
         ", and Wavetank " + code_version() + " reads up to version " + std::to_string(newest_known) +
         "; open it with a newer release" + (made_by.empty() ? "" : ", such as " + std::string(made_by));
}

}  // namespace wt::harness
