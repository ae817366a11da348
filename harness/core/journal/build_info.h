// What a recording says about the program that made it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace wt::harness {

// "0.1.0+2f1c0de4a9b3"; without the commit where the sources come without their history.
std::string code_version();
std::string compiler_version();
std::string library_versions();

// Why a stored file is rejected: "the history has format version 3, and Wavetank 0.2.0 reads up to version 1;
// open it with a newer release". `made_by` is the version that wrote the file, if the file names it.
std::string newer_format_message(std::string_view kind_of_file, std::int64_t format, int newest_known,
                                 std::string_view made_by = {});

}  // namespace wt::harness
